#include "checkers/history/micro_operation.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"

namespace faultrig {
namespace {

std::string wrong(const char* request, const char* answer) {
  return why_no_answer(parse_json(request), parse_json(answer));
}

TEST(MicroOperation, an_answer_repeats_the_request_and_fills_in_what_was_read) {
  EXPECT_EQ(wrong(R"([["r",1,null],["w",2,3]])", R"([["r",1,5],["w",2,3]])"), "");
  EXPECT_EQ(wrong(R"([["read",1,null]])", R"([["r","1",5]])"), "") << "keys are text";
  EXPECT_EQ(wrong(R"([["w",2,3]])", "null"), "") << "writes have nothing to tell";
  EXPECT_EQ(wrong(R"([["w",2,3]])", R"([["w",2,null]])"), "");
  EXPECT_EQ(wrong(R"([["w",2,null]])", R"([["w",2,3]])"), "") << "told in the end";
  EXPECT_EQ(wrong("[]", "[]"), "");
}

TEST(MicroOperation, whatever_else_comes_back_is_no_answer) {
  EXPECT_EQ(wrong(R"([["r",1,null],["w",2,3]])", R"([["r",1,5]])"),
            "2 reads and writes were requested, but the response has 1");
  EXPECT_EQ(wrong(R"([["r",1,null]])", R"([["r",2,5]])"),
            R"(["r",1,null] was requested, but the response has ["r",2,5])");
  EXPECT_NE(wrong(R"([["r",1,null]])", R"([["w",1,5]])"), "") << "another kind";
  EXPECT_NE(wrong(R"([["w",1,4]])", R"([["w",1,5]])"), "") << "another value";
  EXPECT_NE(wrong(R"([["r",1,null]])", "[5]"), "");
  EXPECT_NE(wrong(R"([["r",1,null]])", "true"), "");
  EXPECT_EQ(wrong(R"([["r",1,null]])", "null"),
            "the response is nil and does not show what was read");
}

}  // namespace
}  // namespace faultrig
