#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "tests/harness/run/run_support.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

TEST(Run, goes_from_set_up_to_tear_down) {
  FakeExperiment experiment;
  const RunRecord record = experiment.run();
  ASSERT_TRUE(record.ready && record.main_ended && record.healed && record.connected &&
              record.recovered && record.ended);
  EXPECT_LT(*record.ready, *record.main_ended);
  EXPECT_GE(*record.main_ended - *record.ready, milliseconds(990));
  EXPECT_LE(*record.main_ended - *record.ready, milliseconds(1010));
  EXPECT_LE(*record.main_ended, *record.healed);
  EXPECT_LE(*record.healed, *record.connected);
  EXPECT_LE(*record.connected, *record.recovered);
  EXPECT_LE(*record.recovered, *record.ended);
  EXPECT_TRUE(record.connectivity.whole());
  EXPECT_FALSE(record.interrupted);
  EXPECT_FALSE(record.environment_error);
  EXPECT_TRUE(record.warnings.empty());
  EXPECT_EQ(record.folder, experiment.folder->path().string());
  EXPECT_EQ(record.started_at.size(), 20u);
  ASSERT_EQ(record.nodes.size(), 3u);
  EXPECT_EQ(record.nodes[1].name, "n2");
  EXPECT_EQ(record.nodes[1].log_file, "nodes/n2/log.txt");
}

TEST(Run, greets_only_nodes_that_clients_ask) {
  struct GreetingDriver : VirtualDriver {
    using VirtualDriver::VirtualDriver;
    void greet(int, const std::vector<std::string>& nodes) override { greeted = nodes; }
    std::vector<std::string> greeted;
  };
  FakeExperiment experiment;
  GreetingDriver driver(experiment.clock, experiment.service);
  RunObservers observers;
  RunParts parts{experiment.cluster,
                 driver,
                 experiment.injector,
                 experiment.codec,
                 experiment.main,
                 experiment.final,
                 nullptr,
                 observers};
  parts.liars = {"n2"};
  run_experiment(experiment.plan, parts);
  EXPECT_EQ(driver.greeted, (std::vector<std::string>{"n1", "n3", "n3", "n1"}));
}

TEST(Run, keeps_its_history_plan_and_record) {
  FakeExperiment experiment;
  const RunRecord record = experiment.run();
  const History history = experiment.history();
  std::int64_t writes = 0, reads = 0;
  for (const Operation& operation : history.operations()) {
    EXPECT_EQ(operation.outcome, Outcome::ok);
    (operation.f == "write" ? writes : reads) += 1;
    EXPECT_GE(operation.invoke_time, *record.ready);
  }
  EXPECT_NEAR(static_cast<double>(writes), 500, 60);
  EXPECT_EQ(reads, 4);
  const RunPlan plan = read_plan(experiment.file("plan.toml"), "plan.toml");
  EXPECT_EQ(plan.seed, 7u);
  EXPECT_EQ(plan.clients, 4);
  const Value stored = parse_json(experiment.file("run.json"));
  EXPECT_EQ(stored.integer_or("ready", -1), record.ready->count());
  EXPECT_EQ(stored, to_value(record));
}

TEST(Run, the_same_seed_gives_the_same_history) {
  FakeExperiment first, second, other;
  other.plan.seed = 8;
  first.run();
  second.run();
  other.run();
  EXPECT_EQ(first.file("history.jsonl"), second.file("history.jsonl"));
  EXPECT_NE(first.file("history.jsonl"), other.file("history.jsonl"));
}

TEST(Run, starts_every_node_and_ends_every_node) {
  FakeExperiment experiment;
  experiment.run();
  for (const char* node : {"n1", "n2", "n3"}) {
    EXPECT_TRUE(experiment.called(std::string("start ") + node));
    EXPECT_EQ(experiment.cluster.states[node].state, NodeState::stopped);
  }
}

TEST(Run, waits_until_the_target_is_ready) {
  FakeExperiment experiment;
  experiment.cluster.reachable_at["n2"] = milliseconds(1200);
  const RunRecord record = experiment.run();
  ASSERT_TRUE(record.ready);
  EXPECT_GE(*record.ready, milliseconds(1200));
}

TEST(Run, waits_for_a_node_that_is_being_set_up) {
  FakeExperiment experiment;
  experiment.cluster.reachable_at["n2"] = milliseconds(9'000);
  write_file(experiment.folder->file("nodes/n2/log.txt"), "faultrig: setting up\n");
  EXPECT_TRUE(experiment.run().ready);
}

TEST(Run, a_node_that_never_gets_ready_is_named_with_its_log) {
  FakeExperiment experiment;
  experiment.cluster.reachable_at["n2"] = milliseconds(1'000'000);
  write_file(experiment.folder->file("nodes/n2/log.txt"), "starting\nwaiting for a disk\n");
  const RunRecord record = experiment.run();
  EXPECT_FALSE(record.ready);
  EXPECT_FALSE(record.main_ended);
  EXPECT_EQ(
      record.environment_error.value().message,
      "the cluster did not become ready: node n2 accepted no connections within 2000 ms (c1 -> "
      "n2: connection refused)");
  ASSERT_TRUE(record.environment_error.value().last_lines);
  EXPECT_EQ(record.environment_error.value().last_lines->node, "n2");
  EXPECT_EQ(record.environment_error.value().last_lines->file, "nodes/n2/log.txt");
  EXPECT_EQ(record.environment_error.value().last_lines->lines,
            (std::vector<std::string>{"starting", "waiting for a disk"}));
  EXPECT_EQ(record.nodes[1].log_tail, (std::vector<std::string>{"starting", "waiting for a disk"}));
  EXPECT_TRUE(experiment.called("kill n1"));
  EXPECT_TRUE(record.ended);
  EXPECT_EQ(experiment.file("history.jsonl"), "");
}

TEST(Run, a_node_that_does_not_say_it_is_ready_is_named_with_its_log) {
  FakeExperiment experiment;
  write_file(experiment.folder->file("nodes/n3/log.txt"), "/lib/x: run as root\n");
  struct NeverReady final : RunObserver {
    RunHooks attach(RunParts&) override { return {}; }
    std::optional<AwaitedNode> unready_node() override {
      return AwaitedNode{"n3", "did not log \"ready\""};
    }
  };
  NeverReady never_ready;
  experiment.extra_observers = {&never_ready};
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.environment_error.value().message,
            "the cluster did not become ready: n3 did not log \"ready\" within 2000 ms; the "
            "program refuses to run as root; "
            "set node.user = 1000 in the manifest");
  ASSERT_TRUE(record.environment_error.value().last_lines);
  EXPECT_EQ(record.environment_error.value().last_lines->node, "n3");
}

TEST(Run, a_node_that_exits_early_is_named_with_how_it_ended) {
  FakeExperiment experiment;
  experiment.cluster.before_probe = [&] {
    experiment.cluster.states["n3"] = {NodeState::exited, "signal 11 (SIGSEGV)"};
  };
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.environment_error.value().message,
            "the cluster did not become ready: node n3 exited unexpectedly (signal 11 (SIGSEGV)); "
            "its log "
            "nodes/n3/log.txt is empty");
  EXPECT_LT(*record.ended, milliseconds(1000));  // did not wait for the others
}

TEST(Run, a_machine_that_refuses_to_start_a_node_is_noted) {
  FakeExperiment experiment;
  experiment.cluster.refusals.insert({"start n2", {"cannot start", "node n2", 0}});
  const RunRecord record = experiment.run();
  EXPECT_EQ(record.environment_error.value().message, "cannot start node n2");
  EXPECT_TRUE(experiment.called("heal"));
  EXPECT_TRUE(experiment.called("kill n1"));
}

TEST(Run, faults_are_injected_recorded_and_healed_before_the_final_reads) {
  FakeExperiment experiment;
  experiment.main = clients_and_nemesis(
      experiment.main, sequence({sleep(milliseconds(300)), operation("start-kill", "n2")}));
  std::optional<Time> first_read;
  const auto answer = experiment.service;
  experiment.service = [&](const Invocation& invocation, const Value& body) {
    if (invocation.f == "read" && !first_read) first_read = experiment.clock.now;
    return answer(invocation, body);
  };
  const RunRecord record = experiment.run();
  ASSERT_EQ(record.faults.size(), 1u);
  EXPECT_TRUE(record.faults[0].took_effect);
  EXPECT_EQ(record.faults[0].started, *record.ready + milliseconds(300));
  EXPECT_EQ(record.faults[0].ended, record.healed);
  EXPECT_GE(*first_read, *record.healed);
  EXPECT_TRUE(record.nodes[1].deaths.empty());
  EXPECT_LT(experiment.place_of_call("injector heal"), experiment.place_of_call("heal"));
  const History history = experiment.history();
  for (const Operation& operation : history.operations()) {
    EXPECT_NE(operation.f, "start-kill");
  }
}

TEST(Run, how_wrong_the_clocks_were_stands_in_the_history) {
  FakeExperiment experiment;
  experiment.main = clients_and_nemesis(
      experiment.main, sequence({sleep(milliseconds(300)), operation("start-clock", "n2")}));
  const RunRecord record = experiment.run();
  const Time begun = record.faults.at(0).started, ended = *record.faults.at(0).ended;
  ASSERT_GE(record.clocks.size(), 3u) << "when it begins, meanwhile, when it has ended";
  EXPECT_GE(record.clocks.front().at, begun);
  EXPECT_LE(record.clocks.front().at, begun + milliseconds(50));
  EXPECT_GE(record.clocks.back().at, ended);
  for (const ClockReading& reading : record.clocks) {
    EXPECT_EQ(reading.offsets.at("n1").count(), 0);
    EXPECT_EQ(reading.offsets.at("n2"), std::chrono::hours(reading.at < ended ? 1 : 0));
  }
  const std::string text = experiment.file("history.jsonl");
  EXPECT_TRUE(holds(
      text,
      fmt::format(R"({{"time":{},"type":"info","process":"nemesis","f":"clock-offsets","value":)"
                  R"({{"n1":0,"n2":3600000000000,"n3":0}}}})",
                  record.clocks.front().at.count())))
      << text;
  EXPECT_FALSE(experiment.history().operations().empty()) << "no checker stumbles over them";
}

TEST(Run, without_faults_of_clocks_nobody_reads_them) {
  FakeExperiment experiment;
  experiment.main = clients_and_nemesis(
      experiment.main, sequence({sleep(milliseconds(300)), operation("start-kill", "n2")}));
  EXPECT_TRUE(experiment.run().clocks.empty());
  EXPECT_FALSE(holds(experiment.file("history.jsonl"), "nemesis"));
}

TEST(Run, recovery_is_the_first_success_after_healing) {
  FakeExperiment experiment;
  experiment.final = clients(until_ok(repeat(operation("read"))));
  experiment.service = [&](const Invocation& invocation, const Value&) {
    VirtualAnswer answer{milliseconds(50), Value(), TransportFailure::timed_out};
    if (invocation.f == "write" || experiment.clock.now > milliseconds(1400)) {
      answer.failure = std::nullopt;
    }
    return answer;
  };
  const RunRecord record = experiment.run();
  ASSERT_TRUE(record.recovered);
  EXPECT_GE(*record.recovered, milliseconds(1450));
  EXPECT_LE(*record.recovered, milliseconds(1550));
}

TEST(Run, without_final_reads_there_is_no_recovery_to_measure) {
  FakeExperiment experiment;
  experiment.final = nullptr;
  const RunRecord record = experiment.run();
  EXPECT_FALSE(record.recovered);
  EXPECT_TRUE(record.warnings.empty());
}

TEST(Run, trace_lines_reach_whoever_wants_them) {
  FakeExperiment experiment;
  experiment.cluster.trace = {{"n1", "raft.become_leader", Value::map({{"term", 3}})}};
  experiment.run();
  ASSERT_EQ(experiment.traced.size(), 1u);
  EXPECT_EQ(experiment.traced[0].node, "n1");
  const auto polls =
      std::count(experiment.cluster.calls.begin(), experiment.cluster.calls.end(), "trace");
  EXPECT_GT(polls, 30);
  EXPECT_LT(polls, 60);  // every 20 ms of one second, and at the ends of phases
}

TEST(Run, progress_is_shown_a_few_times_a_second_and_at_every_phase) {
  FakeExperiment experiment;
  experiment.main = clients_and_nemesis(experiment.main, operation("start-kill", "n2"));
  std::vector<RunProgress> shown;
  experiment.callbacks.progress = [&](const RunProgress& progress) { shown.push_back(progress); };
  const RunRecord record = experiment.run();
  std::vector<std::string> phases;
  for (const RunProgress& progress : shown) phases.emplace_back(to_string(progress.phase));
  EXPECT_GE(std::count(phases.begin(), phases.end(), "main"), 4);
  phases.erase(std::unique(phases.begin(), phases.end()), phases.end());
  EXPECT_EQ(phases,
            (std::vector<std::string>{"starting", "main", "healing", "final reads", "stopping"}));
  for (const RunProgress& progress : shown) {
    if (progress.phase != RunPhase::main || progress.ok == 0) continue;
    EXPECT_EQ(progress.faults, (std::vector<std::string>{"kill-one"}));
    EXPECT_EQ(progress.phase_ends, *record.ready + milliseconds(1000));
  }
  EXPECT_GT(shown.back().ok, 300);  // other seeds: 364 to 519
}

TEST(Run, a_plan_without_a_seed_is_a_bug) {
  FakeExperiment experiment;
  experiment.plan.seed = std::nullopt;
  EXPECT_THROW(experiment.run(), std::logic_error);
}

// What nodes write while they are ended is read too.
TEST(Run, trace_is_read_once_more_when_the_nodes_are_stopped) {
  FakeExperiment experiment;
  experiment.run();
  const auto& calls = experiment.cluster.calls;
  const auto last_kill = std::find(calls.rbegin(), calls.rend(), "kill n3");
  ASSERT_NE(last_kill, calls.rend());
  EXPECT_NE(std::find(calls.rbegin(), last_kill, "trace"), last_kill);
}

struct Rest final : RunObserver {
  FakeExperiment experiment;
  int asked = 0;
  int rested = 0;
  int settles_at = 0;
  RunHooks attach(RunParts&) override { return {.settle_timeout = std::chrono::seconds(5)}; }
  bool has_settled(Duration) override { return ++asked >= settles_at; }
  void after_rest() override { ++rested; }
  // It has settled when it is asked the `settled`th time.
  RunRecord run(int settled) {
    settles_at = settled;
    experiment.extra_observers = {this};
    return experiment.run();
  }
};

TEST(Run, the_rest_ends_when_everything_has_settled) {
  Rest settled;
  const RunRecord at_once = settled.run(1);
  EXPECT_EQ(settled.asked, 1);
  EXPECT_EQ(settled.rested, 1);
  Rest later;
  const RunRecord record = later.run(11);
  EXPECT_EQ(later.asked, 11);
  EXPECT_LT(*record.ended - *at_once.ended, std::chrono::milliseconds(200));
  Rest never;
  const RunRecord waited = never.run(1'000'000);
  EXPECT_EQ(never.rested, 1);
  EXPECT_GE(*waited.ended - *waited.recovered, std::chrono::seconds(5));
}

TEST(Run, an_interrupted_rest_is_none) {
  Rest rest;
  rest.experiment.callbacks.should_stop = [&] { return rest.asked > 3 ? "enough" : ""; };
  rest.run(1'000'000);
  EXPECT_EQ(rest.rested, 0);
}

}  // namespace
}  // namespace faultrig
