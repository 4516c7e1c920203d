// The quick reader of plain JSON beside the library: of one opinion, whatever the text is.
#include "checkers/history/text/plain_scanner.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

#include "checkers/history/json.hpp"

namespace faultrig {
namespace {

std::optional<Value> quickly(const std::string& text) {
  try {
    return parse_json(text);
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

// A real is never plain, so the library reads what stands beside one.
std::optional<Value> by_the_library(const std::string& text) {
  try {
    const Value both = parse_json("[0.5," + text + "]");
    if (both.as_list().size() == 2) return both.as_list().back();
  } catch (const JsonError&) {
    // no value
  }
  return std::nullopt;
}

std::string random_json(std::mt19937& random, int depth) {
  static const std::vector<std::string> leaves = {"0",
                                                  "-7",
                                                  "12345678901234567",
                                                  "1234567890123456789012",
                                                  "01",
                                                  "-0",
                                                  "1.5",
                                                  "1e3",
                                                  "null",
                                                  "true",
                                                  "false",
                                                  "nul",
                                                  "\"\"",
                                                  "\"a b\"",
                                                  R"("\n[{\"k\":1}]")",
                                                  R"("\u000a")",
                                                  R"("\u00e9")",
                                                  R"("\x")",
                                                  "\"é\"",
                                                  "\"\x01\"",
                                                  R"("\ud83d\ude00")",
                                                  "\"open",
                                                  "\":key\"",
                                                  " 7 "};
  const auto below = [&](std::size_t limit) { return random() % limit; };
  if (depth == 0 || below(3) == 0) return leaves[below(leaves.size())];
  const bool is_map = below(2) == 0;
  std::string text(1, is_map ? '{' : '[');
  for (std::size_t count = below(4), i = 0; i < count; ++i) {
    if (i > 0) text += below(20) == 0 ? " , " : ",";
    if (is_map) text += std::string("\"") + "abcd"[below(4)] + "\":";  // some twice
    text += random_json(random, depth - 1);
  }
  return text + (is_map ? '}' : ']');
}

TEST(PlainScanner, it_is_of_one_opinion_with_the_library) {
  std::mt19937 random(19);
  int read = 0;
  for (int round = 0; round < 20'000; ++round) {
    const std::string text = random_json(random, 4);
    const std::optional<Value> expected = by_the_library(text);
    EXPECT_EQ(quickly(text), expected) << text;
    if (expected) {
      ++read;
      EXPECT_EQ(quickly(text)->to_string(), expected->to_string()) << text;
    }
  }
  EXPECT_GT(read, 2'000);
}

TEST(PlainScanner, what_programs_print_is_plain) {
  for (const std::string text :
       {R"({"dest":"c1","body":{"type":"read_ok","value":null,"in_reply_to":7}})",
        R"({"append":"log","text":"\n[{\"term\":4}]","id":1})", R"([1,[-2,"a"],{},[]])"}) {
    Value value;
    EXPECT_TRUE(read_plain_json(text, value)) << text;
    EXPECT_EQ(value, by_the_library(text));
  }
  for (const std::string text : {"1.5", "\"é\"", "[[[[[[[[[1]]]]]]]]]", "{} {}", ""}) {
    Value value;
    EXPECT_FALSE(read_plain_json(text, value)) << text;
  }
}

}  // namespace
}  // namespace faultrig
