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

std::optional<bool> meaning_of_zero(CasResponses& responses, int from) {
  const CasResponses::Update cas =
      responses.begin(Value::map({{"type", "cas"}, {"key", 0}, {"from", from}, {"to", 99}}));
  const std::optional<bool> acknowledges = responses.does_zero_acknowledge(cas);
  responses.end(cas, acknowledges.value_or(false));
  return acknowledges;
}

TEST(CasResponses, the_first_certain_outcome_decides_what_zero_means) {
  for (const bool succeeds : {false, true}) {
    CasResponses responses;
    const CasResponses::Update racing = begin_write(responses, 1);
    EXPECT_EQ(meaning_of_zero(responses, 1), std::nullopt);
    responses.end(racing, true);
    responses.end(begin_write(responses, 2), true);
    EXPECT_EQ(meaning_of_zero(responses, succeeds ? 2 : 1), succeeds);
    responses.end(begin_write(responses, 3), true);
    EXPECT_EQ(meaning_of_zero(responses, succeeds ? 1 : 3), succeeds);
  }
  CasResponses unwritten;
  EXPECT_EQ(meaning_of_zero(unwritten, 1), false);
}

}  // namespace
}  // namespace faultrig::live
