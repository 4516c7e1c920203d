// Transactions from a run to its report, and the stored history checked again.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Transactions : testing::Test {
  ScratchFolder scratch;
  Result call(std::vector<std::string> arguments, const std::vector<std::string>& more = {}) {
    arguments.insert(arguments.end(), more.begin(), more.end());
    return faultrig(arguments, scratch.path());
  }
  bool report_says(const std::string& words) {
    return read_file(scratch.path() / "runs/latest/report.html").find(words) != std::string::npos;
  }
};

bool tells(const Result& result, const std::string& words) {
  return result.output.find(words) != std::string::npos;
}

TEST_F(Transactions, a_store_on_raft_is_strictly_serializable) {
  for (const char* workload : {"append", "txn"}) {
    const Result run = call({"run", "raft_kv", "-w", workload, "--backend", "sim", "--seed", "1"});
    EXPECT_EQ(run.exit_code, 0) << run.output;
    EXPECT_TRUE(tells(run, "strict-serializable")) << run.output;
    const Result again = call({"check", "runs/latest/history.jsonl"});
    EXPECT_EQ(again.exit_code, 0) << again.output;
  }
}

// Snapshot isolation, checked against more than it promises.
TEST_F(Transactions, write_skew_is_named_with_two_transactions_and_what_still_holds) {
  const std::vector<std::string> run = {
      "run", "mvcc_kv",  "--backend", "sim",   "--seed",
      "1",   "--faults", "partition", "--set", "target.isolation=snapshot"};
  const Result skewed = call(run, {"--promise", "serializable"});
  EXPECT_EQ(skewed.exit_code, 1) << skewed.output;
  EXPECT_TRUE(tells(skewed, "rite skew")) << skewed.output;
  EXPECT_TRUE(tells(skewed, "snapshot")) << skewed.output;
  EXPECT_TRUE(report_says("rite skew"));
  const std::vector<std::string> check = {"check", "runs/latest/history.jsonl", "--consistency"};
  EXPECT_EQ(call(check, {"serializable"}).exit_code, 1);
  EXPECT_EQ(call(check, {"snapshot-isolation"}).exit_code, 0);
  EXPECT_EQ(call(run, {"--promise", "strong-snapshot-isolation"}).exit_code, 0);
}

TEST_F(Transactions, what_a_plan_cannot_mean_is_refused) {
  const std::vector<std::string> run = {"run", "mvcc_kv", "--backend", "sim", "--seed", "1"};
  const Result isolation = call(run, {"--set", "target.isolation=repeatable"});
  EXPECT_EQ(isolation.exit_code, 254) << isolation.output;
  EXPECT_TRUE(tells(isolation, "unknown isolation `repeatable`")) << isolation.output;
  EXPECT_EQ(call(run, {"--promise", "serialisable"}).exit_code, 254);
  EXPECT_EQ(call(run, {"--set", "workload.distribution=zipf"}).exit_code, 254);
}

}  // namespace
}  // namespace faultrig::end_to_end
