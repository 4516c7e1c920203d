#include "experiment/promises.hpp"

#include <gtest/gtest.h>

#include <string>

namespace faultrig {
namespace {

using std::chrono::milliseconds;

milliseconds progress_of(const std::string& run, const std::string& options) {
  const TargetManifest manifest = read_manifest(
      "name = 'x'\nworkloads = ['register']\n[node]\ncommand = ['run']\n"
      "[options]\nelection_ms = 300\n[progress]\nunit = 'election_ms'\nwithin = 40\n",
      "target.toml");
  RunPlan plan = read_plan("[run]\ntarget = 'x'\n" + run + "[target]\n" + options, "plan.toml");
  promise_progress(plan, manifest);
  return plan.progress;
}

TEST(Promises, progress_takes_as_many_elections_as_promised) {
  EXPECT_EQ(progress_of("", ""), milliseconds(12'000));
  EXPECT_EQ(progress_of("", "election_ms = 200\n"), milliseconds(8'000));
}

// The network does not get faster with them.
TEST(Promises, short_elections_leave_time_for_several) {
  EXPECT_EQ(progress_of("", "election_ms = 15\n"), milliseconds(6'000));
  EXPECT_EQ(progress_of("progress_ms = 70\n", "election_ms = 15\n"), milliseconds(70));
}

// What a plan without a promise of its own is held to on a target that promises these.
std::string held_to(const std::string& workload, const std::string& promises) {
  const TargetManifest manifest =
      read_manifest("name = 'x'\nworkloads = ['" + workload + "']\npromises = " + promises +
                        "\n[node]\ncommand = ['run']\n",
                    "target.toml");
  RunPlan plan = read_plan("[run]\ntarget = 'x'\nworkload = '" + workload + "'\n", "plan.toml");
  promise_consistency(plan, manifest);
  return plan.promise;
}

TEST(Promises, transactions_are_held_to_the_level_that_is_promised) {
  for (const char* workload : {"append", "txn"}) {
    EXPECT_EQ(held_to(workload, "['snapshot-isolation']"), "snapshot-isolation");
    EXPECT_EQ(held_to(workload, "['read-committed', 'serializable']"), "serializable");
    EXPECT_EQ(held_to(workload, "['linearizable', 'snapshot-isolation']"), "snapshot-isolation")
        << "single objects are another matter";
    EXPECT_EQ(held_to(workload, "['linearizable', 'strict-serializable']"), "") << "as always";
    EXPECT_EQ(held_to(workload, "['linearizable']"), "");
    EXPECT_EQ(held_to(workload, "[]"), "") << "silent";
    EXPECT_EQ(held_to(workload, "['convergent']"), "none");
  }
}

TEST(Promises, single_objects_are_held_to_the_strongest_that_is_promised) {
  EXPECT_EQ(held_to("register", "['strict-serializable']"), "") << "which contains the usual one";
  EXPECT_EQ(held_to("register", "['monotonic-reads', 'causal-convergence']"), "causal-convergence");
  EXPECT_EQ(held_to("register", "['serializable']"), "none");
}

// A user's manifest with one workload, and a plan for it.
struct OwnSystem {
  OwnSystem(const std::string& workload, const std::string& declarations)
      : manifest(read_manifest(
            "name = 'x'\nworkloads = ['" + workload + "']\nnode.command = ['run']\n" + declarations,
            "target.toml")),
        plan(read_plan("[run]\ntarget = './target.toml'\nworkload = '" + workload + "'\n",
                       "plan.toml")) {
    promise_convergence(plan, manifest);
    promise_consistency(plan, manifest);
  }
  TargetManifest manifest;
  RunPlan plan;
};

TEST(Promises, a_strictly_serializable_set_or_counter_is_linearizable) {
  for (const char* workload : {"set", "counter"}) {
    OwnSystem system(workload, "consistency = ['strict-serializable']");
    EXPECT_EQ(system.plan.workload_options.text("promise", ""), "linearizable") << workload;
  }
}

TEST(Promises, a_declaration_that_no_workload_tests_gets_a_warning) {
  const auto is_named = [](const std::string& workload, const std::string& declarations) {
    const OwnSystem system(workload, declarations);
    return !(unchecked_consistency(system.plan, system.manifest) +
             unchecked_convergence(system.plan, system.manifest))
                .empty();
  };
  EXPECT_TRUE(is_named("set", "consistency = ['read-your-writes']"));
  EXPECT_FALSE(is_named("register", "consistency = ['read-your-writes']"));
  EXPECT_FALSE(is_named("set", "consistency = ['linearizable']"));
  EXPECT_TRUE(is_named("exactly_once",
                       "options.mode = 'a'\n[[guarantees]]\nwhen = { mode = 'a' }\n"
                       "consistency = ['linearizable']"));
  EXPECT_TRUE(is_named("exactly_once", "convergence.within = '5s'"));
  EXPECT_FALSE(is_named("set", "convergence.within = '5s'"));
  EXPECT_TRUE(is_named("set", "convergence.within = '100ms'"));
  EXPECT_TRUE(is_named("unique_ids", "convergence.within = '5s'"));
  EXPECT_TRUE(is_named("unique_ids", "consistency = ['linearizable']"));
  EXPECT_TRUE(is_named("session", "consistency = ['linearizable']"));
  EXPECT_FALSE(is_named("session", "consistency = ['read-your-writes']"));
  EXPECT_TRUE(is_named("long_fork", "consistency = ['strict-serializable']"));
  EXPECT_TRUE(is_named("delete", "consistency = ['sequential']"));
  EXPECT_FALSE(is_named("delete", "consistency = ['linearizable']"));
}

// Whether a run of this workload can be valid at all.
bool is_graded(const std::string& workload, const std::string& promise, const std::string& rest) {
  const RunPlan plan = read_plan("[run]\ntarget = 'x'\nworkload = '" + workload + "'\n" + rest +
                                     "[check]\npromise = '" + promise + "'\n",
                                 "plan.toml");
  return make_workload(plan).judges_answers;
}

TEST(Promises, where_nothing_is_promised_that_a_workload_looks_at_nothing_is_judged) {
  EXPECT_FALSE(is_graded("register", "none", ""));
  EXPECT_FALSE(is_graded("append", "none", ""));
  EXPECT_TRUE(is_graded("bank", "none", "")) << "its total is looked at all the same";
  EXPECT_TRUE(is_graded("register", "causal", ""));
  EXPECT_TRUE(is_graded("register", "none", "backend = 'sim'\nconverge_ms = 500\n"))
      << "a simulation sees whether nodes agree";
}

}  // namespace
}  // namespace faultrig
