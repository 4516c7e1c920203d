// How simulated runs end: by what their plan promises, and when they are told to.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sched.h>

#include <csignal>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Endings : testing::Test {
  ScratchFolder scratch;
  Result call(const std::vector<std::string>& arguments) {
    return faultrig(arguments, scratch.path());
  }
  static std::size_t times(const Result& result, const std::string& words) {
    std::size_t count = 0;
    for (std::size_t at = 0; (at = result.output.find(words, at)) != std::string::npos; ++at) {
      ++count;
    }
    return count;
  }
};

std::string plan(const std::string& expected) {
  return "[run]\ntarget = \"raft_kv\"\nbackend = \"sim\"\nduration_ms = 2000\n[nemesis]\n"
         "faults = [\"partition\"]\n[expect]\n" +
         expected;
}

TEST_F(Endings, a_promised_anomaly_that_never_came_is_unknown_after_all_attempts) {
  scratch.write("p.toml", plan("verdict = \"invalid\"\nattempts = 3\n"));
  const Result one = call({"run", "--plan", "p.toml", "--seed", "1", "--quiet"});
  EXPECT_EQ(one.exit_code, 2) << one.output;
  EXPECT_EQ(times(one, "no invalid run yet"), 2u) << one.output;
  EXPECT_EQ(times(one, "the plan expected invalid, but the run did not show it"), 1u) << one.output;
  const Result many = call({"run", "--plan", "p.toml", "--seeds", "1..3", "--quiet"});
  EXPECT_EQ(many.exit_code, 2) << many.output;
  EXPECT_EQ(times(many, "the plan expected invalid, but no seed showed it"), 1u) << many.output;
}

TEST_F(Endings, a_plan_that_expects_a_valid_run_gets_all_its_attempts) {
  scratch.write("p.toml", plan("verdict = \"valid\"\nattempts = 3\n"));
  const Result kept =
      call({"run", "--plan", "p.toml", "--seed", "1", "--duration", "10s", "--quiet"});
  EXPECT_EQ(kept.exit_code, 0) << kept.output;
  EXPECT_EQ(times(kept, "3 of 3 attempts: 3 valid"), 1u) << kept.output;
}

// Runs of this length end before the first fault for some seeds, which makes those unknown.
TEST_F(Endings, attempts_end_with_a_tally_and_the_worst_exit_code) {
  const auto run = [&](int seed, int attempts) {
    return call({"run", "raft_kv", "--backend", "sim", "--duration", "2s", "--quiet", "--seed",
                 std::to_string(seed), "--attempts", std::to_string(attempts)});
  };
  int seed = 1;
  while (seed < 40 && (run(seed, 1).exit_code != 2 || run(seed + 1, 1).exit_code != 0)) ++seed;
  ASSERT_LT(seed, 40) << "no unknown seed is followed by a valid one";
  const Result both = run(seed, 2);
  EXPECT_EQ(both.exit_code, 2) << both.output;
  EXPECT_EQ(times(both, "1 valid, 0 invalid, 1 unknown"), 1u) << both.output;
}

// One of these seeds takes a minute at least.
TEST_F(Endings, seeds_end_at_the_first_interruption_and_not_after_the_seed) {
  Background seeds({program("faultrig"), "run", "raft_kv", "--backend", "sim", "--duration", "10h",
                    "--seeds", "1..2"},
                   scratch.path());
  while (!handles(seeds.pid(), SIGTERM)) sched_yield();
  seeds.signal(SIGTERM);
  const Result result = seeds.wait();
  EXPECT_EQ(result.exit_code, 130) << result.output;
  EXPECT_EQ(times(result, "0 of 2 seeds"), 1u) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
