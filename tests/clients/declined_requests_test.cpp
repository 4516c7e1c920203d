#include "live/clients/declined_requests.hpp"

#include <gtest/gtest.h>

namespace faultrig::live {
namespace {

CasResponses::Update begin_write(CasResponses& responses, int value) {
  return responses.begin(Value::map({{"type", "write"}, {"key", 0}, {"value", value}}));
}

bool is_cas_acknowledged(CasResponses& responses, int from, int to, const std::string& body) {
  const CasResponses::Update cas =
      responses.begin(Value::map({{"type", "cas"}, {"key", 0}, {"from", from}, {"to", to}}));
  const bool is_acknowledged = responses.acknowledges(cas, body);
  responses.end(cas, is_acknowledged);
  return is_acknowledged;
}

TEST(CasResponses, learns_success_only_from_a_request_that_had_to_succeed) {
  for (const auto& [yes, no] : {std::pair(R"({"rows": 1})", R"({"rows": 0})"),
                                std::pair(R"({"conflict": false})", R"({"conflict": true})"),
                                std::pair("done", "mismatch")}) {
    CasResponses responses;
    responses.end(begin_write(responses, 1), true);
    const CasResponses::Update racing = begin_write(responses, 2);
    for (int to = 3; to < 9; ++to) EXPECT_FALSE(is_cas_acknowledged(responses, 1, to, no));
    responses.end(racing, true);
    responses.end(begin_write(responses, 9), true);
    EXPECT_TRUE(is_cas_acknowledged(responses, 9, 10, yes));
    EXPECT_FALSE(is_cas_acknowledged(responses, 9, 11, no));
    EXPECT_TRUE(is_cas_acknowledged(responses, 10, 12, yes));
  }
}

TEST(CasResponses, trusts_a_server_that_declines_with_a_status_or_always_responds_alike) {
  CasResponses with_status, alike;
  with_status.note_refusal();
  EXPECT_TRUE(is_cas_acknowledged(with_status, 1, 2, R"({"deleted": false})"));
  for (int i = 1; i < 30; ++i) EXPECT_FALSE(is_cas_acknowledged(alike, 1, 2, "OK"));
  EXPECT_TRUE(is_cas_acknowledged(alike, 1, 2, "OK"));
}

}  // namespace
}  // namespace faultrig::live
