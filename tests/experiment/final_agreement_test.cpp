#include "experiment/final_agreement.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <utility>
#include <vector>

namespace faultrig {
namespace {

using Round = std::vector<std::pair<const char*, int>>;  // the nodes and their counts

// Rounds of final reads, 3 s apart, with a deadline of 2 s. Returns nullopt without a verdict.
std::optional<Validity> agreement_of(const std::vector<Round>& rounds) {
  JudgedRun run;
  run.record.plan =
      read_plan("run = { target = './target.toml', workload = 'counter', nodes = 3 }", "plan.toml");
  run.record.plan.convergence = std::chrono::seconds(2);
  std::vector<Operation> reads;
  Time now{};
  for (const Round& round : rounds) {
    now += std::chrono::seconds(3);
    for (const auto& [node, count] : round) {
      Operation& read = reads.emplace_back();
      read.f = "read";
      read.node = node;
      read.input = "final";
      read.output = count;
      read.outcome = Outcome::ok;
      read.invoked_at = 2 * std::ssize(reads) - 2;
      read.completed_at = read.invoked_at + 1;
      read.complete_time = read.invoke_time = now += std::chrono::milliseconds(1);
    }
  }
  run.history = history_of(reads);
  check_final_agreement(run);
  if (run.judgement.verdicts.empty()) return std::nullopt;
  return run.judgement.verdicts.front().validity;
}

TEST(FinalAgreement, fails_only_if_two_values_outlast_the_deadline) {
  const Round same = {{"n1", 5}, {"n2", 5}}, different = {{"n1", 5}, {"n2", 3}};
  EXPECT_EQ(agreement_of({same}), Validity::valid);
  EXPECT_EQ(agreement_of({different, same}), Validity::valid);
  EXPECT_EQ(agreement_of({different, different}), Validity::invalid);
  EXPECT_EQ(agreement_of({different, {{"n1", 7}, {"n2", 5}}}), Validity::unknown);
}

TEST(FinalAgreement, sees_replicas_behind_one_node_only_if_they_differ) {
  const Round different = {{"proxy", 5}, {"proxy", 3}};
  EXPECT_EQ(agreement_of({different, different}), Validity::invalid);
  EXPECT_EQ(agreement_of({{{"proxy", 5}, {"proxy", 5}}}), std::nullopt);
}

}  // namespace
}  // namespace faultrig
