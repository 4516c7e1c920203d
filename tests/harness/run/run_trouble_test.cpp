#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "tests/expected_text.hpp"
#include "tests/harness/run/run_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

TEST(Run, a_death_that_no_fault_caused_is_recorded) {
  FakeExperiment experiment;
  const auto answer = experiment.service;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    if (experiment.clock.now > milliseconds(500)) {
      experiment.cluster.states["n2"] = {NodeState::exited, "exit 1"};
    }
    return answer(invocation, body);
  };
  const RunRecord record = experiment.run();
  ASSERT_EQ(record.nodes[1].deaths.size(), 1u);
  EXPECT_TRUE(record.nodes[1].deaths[0].starts_with("exit 1 at 0.")) << record.nodes[1].deaths[0];
  EXPECT_TRUE(record.nodes[0].deaths.empty());
  ASSERT_FALSE(record.warnings.empty());
  EXPECT_EQ(record.warnings[0], "node n2 is not running after the faults were healed: exit 1");
  EXPECT_EQ(record.nodes[0].down_at_end, "");
  EXPECT_EQ(record.nodes[1].down_at_end, "exit 1");
  EXPECT_FALSE(record.environment_error);
}

TEST(Run, where_no_node_runs_after_healing_nothing_is_waited_for) {
  FakeExperiment experiment;
  const auto answer = experiment.service;
  bool is_final = false;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    for (auto& [name, status] : experiment.cluster.states) status = {NodeState::exited, "exit 1"};
    return answer(invocation, body);
  };
  experiment.callbacks.progress = [&](const RunProgress& progress) {
    is_final = is_final || progress.phase == RunPhase::final_reads;
  };
  const RunRecord record = experiment.run();
  ASSERT_TRUE(record.main_ended && record.healed && record.ended);
  EXPECT_FALSE(record.connected);
  EXPECT_EQ(record.connectivity.pairs, 0u);
  EXPECT_FALSE(is_final);
  EXPECT_EQ(*record.ended, *record.healed);
  EXPECT_EQ(record.warnings.size(), 3u);
  EXPECT_EQ(record.nodes[2].down_at_end, "exit 1");
}

TEST(Run, a_node_that_ends_during_the_final_reads_is_down_at_the_end) {
  FakeExperiment experiment;
  const auto answer = experiment.service;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    if (invocation.f == "read") experiment.cluster.states["n3"] = {NodeState::exited, "exit 2"};
    return answer(invocation, body);
  };
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.nodes[2].down_at_end, "exit 2");
  EXPECT_TRUE(record.warnings.empty());
}

TEST(Run, a_network_that_stays_broken_is_a_warning) {
  FakeExperiment experiment;
  experiment.callbacks.progress = [&](const RunProgress& progress) {
    if (progress.phase == RunPhase::healing) {
      experiment.cluster.reachable_at["n3"] = milliseconds(1'000'000);
    }
  };
  const RunRecord record = experiment.run();
  EXPECT_FALSE(record.connected);
  EXPECT_FALSE(record.connectivity.whole());
  ASSERT_EQ(record.warnings.size(), 1u);
  EXPECT_TEXT(record.warnings[0]);
  EXPECT_TRUE(record.recovered);  // the final reads are tried all the same
}

TEST(Run, a_system_that_does_not_recover_is_a_warning) {
  FakeExperiment experiment;
  experiment.final = clients(until_ok(repeat(operation("read"))));
  const auto answer = experiment.service;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    if (invocation.f == "read") {
      return VirtualAnswer{milliseconds(50), Value(), TransportFailure::timed_out};
    }
    return answer(invocation, body);
  };
  const RunRecord record = experiment.run();
  EXPECT_FALSE(record.recovered);
  ASSERT_EQ(record.warnings.size(), 1u);
  EXPECT_EQ(record.warnings[0], "no final read succeeded in the 1500 ms after healing");
  EXPECT_LE(*record.ended - *record.connected, milliseconds(1600));
}

TEST(Run, an_interruption_heals_and_keeps_the_history) {
  FakeExperiment experiment;
  experiment.main = clients_and_nemesis(experiment.main, operation("start-kill", "n2"));
  experiment.callbacks.should_stop = [&] {
    return Stop(experiment.clock.now > milliseconds(400) ? "interrupted by SIGINT" : "",
                StopCause::signal);
  };
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.interrupted.why, "interrupted by SIGINT");
  EXPECT_EQ(record.interrupted.cause, StopCause::signal);
  EXPECT_FALSE(record.environment_error);
  ASSERT_TRUE(record.main_ended && record.healed && record.ended);
  EXPECT_LT(*record.ended, milliseconds(600));
  EXPECT_FALSE(record.recovered);
  ASSERT_EQ(record.faults.size(), 1u);
  EXPECT_TRUE(record.faults[0].ended);
  const History history = experiment.history();
  EXPECT_GT(history.operations().size(), 100u);
  const auto cut_off = std::count_if(history.operations().begin(), history.operations().end(),
                                     [](const Operation& operation) {
                                       return operation.error == "cut off: interrupted by SIGINT";
                                     });
  EXPECT_LE(cut_off, 4);
}

TEST(Run, an_interruption_while_starting_ends_it_at_once) {
  FakeExperiment experiment;
  experiment.cluster.reachable_at["n1"] = milliseconds(1'000'000);
  experiment.callbacks.should_stop = [] { return "enough"; };
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.interrupted.why, "enough");
  EXPECT_FALSE(record.ready);
  EXPECT_TRUE(experiment.called("kill n1"));
}

TEST(Run, a_refusal_in_the_middle_ends_the_run_but_not_the_record) {
  FakeExperiment experiment;
  const auto answer = experiment.service;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    if (experiment.clock.now > milliseconds(300)) {
      experiment.cluster.refusals.insert({"trace", {"cannot read", "the trace of n1", EIO}});
    }
    return answer(invocation, body);
  };
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.environment_error.value().message,
            "cannot read the trace of n1: Input/output error");
  EXPECT_FALSE(record.interrupted);
  EXPECT_TRUE(experiment.called("heal"));
  EXPECT_LT(*record.ended, milliseconds(500));
  EXPECT_GT(experiment.history().operations().size(), 50u);
}

TEST(Run, an_exception_of_the_driver_is_noted_and_what_was_in_flight_is_cut_off) {
  FakeExperiment experiment;
  experiment.injector.refusal = EnvironmentError("cannot kill", "node n2", EPERM);
  experiment.main = clients_and_nemesis(
      experiment.main, sequence({sleep(milliseconds(200)), operation("start-kill", "n2")}));
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.environment_error.value().message,
            "cannot kill node n2: Operation not permitted");
  EXPECT_TRUE(record.healed);
  const History history = experiment.history();
  for (const Operation& operation : history.operations()) {
    EXPECT_TRUE(operation.complete_time.has_value());
  }
}

TEST(Run, a_healing_that_fails_is_noted_and_the_rest_is_still_done) {
  FakeExperiment experiment;
  experiment.cluster.refusals.insert({"heal", {"cannot clear", "link n1 -> n2", EIO}});
  const RunRecord record = experiment.run();
  EXPECT_TRUE(holds(record.environment_error.value().message, "cannot clear link n1 -> n2"));
  EXPECT_FALSE(record.healed);
  EXPECT_TRUE(experiment.called("injector heal"));
  EXPECT_TRUE(experiment.called("kill n3"));
}

TEST(Run, a_full_disk_ends_the_run_after_healing) {
  if (!std::filesystem::exists("/dev/full")) GTEST_SKIP() << "no /dev/full here";
  FakeExperiment experiment;
  std::filesystem::create_symlink("/dev/full", experiment.folder->file("history.jsonl"));
  const RunRecord record = experiment.run();
  EXPECT_TRUE(
      holds(record.environment_error.value().message, "history.jsonl: No space left on device"))
      << record.environment_error.value().message;
  EXPECT_TRUE(holds(record.environment_error.value().message, "free some space"))
      << record.environment_error.value().message;
  EXPECT_TRUE(record.healed);
  EXPECT_LT(*record.ended, milliseconds(200));
}

TEST(Run, a_bug_of_a_workload_heals_before_it_is_reported) {
  FakeExperiment experiment;
  experiment.main =
      clients(sequence({operation("write"), operation("")}));  // an operation without a name
  EXPECT_THROW(experiment.run(), std::logic_error);
  EXPECT_TRUE(experiment.called("heal"));
  EXPECT_TRUE(experiment.called("kill n1"));
}

TEST(Run, an_injector_that_leaves_a_fault_open_is_a_bug_told_after_everything_is_undone) {
  FakeExperiment experiment;
  experiment.injector.forgets_to_heal = true;
  experiment.main = clients_and_nemesis(experiment.main, operation("start-kill", "n2"));
  const std::string complaint = "fault injector: kill-one #1 is still open after healing";
  try {
    experiment.run();
    ADD_FAILURE() << "nobody complained";
  } catch (const std::logic_error& error) {
    EXPECT_EQ(error.what(), complaint);
  }
  EXPECT_LT(experiment.place_of_call("injector heal"), experiment.place_of_call("heal"));
  EXPECT_TRUE(experiment.called("kill n1"));
  const Value stored = parse_json(experiment.file("run.json"));
  EXPECT_EQ(stored.find("warnings")->as_list(), Value::List{Value(complaint)});
  EXPECT_TRUE(stored.find("healed")->is_nil());
}

}  // namespace
}  // namespace faultrig
