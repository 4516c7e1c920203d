// Items graded on a reference system, with its planted bugs in the place of students' mistakes.
#include <gtest/gtest.h>

#include <memory>
#include <numeric>
#include <stdexcept>
#include <utility>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/grade_class.hpp"
#include "campaign/grade/students_tests.hpp"
#include "campaign/grade/time_limits.hpp"
#include "experiment/targets.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/plan/plan.hpp"
#include "runner/bundled.hpp"
#include "runner/simulation_runner.hpp"

namespace faultrig {
namespace {

LabItem item_with(Guarantee guarantee, const std::string& faults, const std::string& bug = "") {
  LabItem item;
  item.id = "one";
  item.guarantee = guarantee;
  item.points = 10;
  item.answered = 10;
  item.plan = read_plan(
      "[run]\ntarget = \"raft_kv\"\nbackend = \"sim\"\nworkload = \"register\"\nnodes = 3\n"
      "clients = 6\nrate = 300\nduration_ms = 3000\n[target]\nbugs = [" +
          (bug.empty() ? "" : "\"" + bug + "\"") + "]\n[nemesis]\nfaults = [" + faults +
          "]\nfirst_ms = 500\ninterval_ms = 300\nduration_ms = 500\n",
      "plan.toml");
  return item;
}

ReadySimulation simulation(const LabItem& item,
                           const TargetManifest& target = find_target("raft_kv")) {
  return read_simulation(item.plan, target);
}

ItemRunners ready(const LabItem& item, const TargetManifest& target = find_target("raft_kv")) {
  return {{make_simulation_runner(experiment_of(simulation(item, target)))}};
}

ItemGrade judged(const LabItem& item, std::size_t seeds) {
  std::vector<std::uint64_t> all(seeds);
  std::iota(all.begin(), all.end(), 1);
  return check_item(item, ready(item), all, {});
}

TEST(JudgeItem, what_does_not_fail_says_how_much_that_means) {
  const ItemGrade grade = judged(item_with(Guarantee::safe, "\"partition-leader\""), 10);
  EXPECT_EQ(grade.status, ItemStatus::earned) << grade.reason << grade.story;
  EXPECT_EQ(grade.reason, "no failure in 10 seeds: the failure rate is below 26 %");
  EXPECT_EQ(grade.points(), 10);
}

TEST(JudgeItem, without_a_verdict_is_not_called_free_of_failures) {
  LabItem item = item_with(Guarantee::safe, "\"partition-leader\"");
  for (const char* weight :
       {"cas_weight", "write_weight"}) {  // nobody writes once faults have struck
    item.plan.workload_options.set(weight, Value(0));
  }
  const ItemGrade grade = judged(item, 3);
  EXPECT_EQ(grade.status, ItemStatus::ungraded) << grade.reason;
  EXPECT_EQ(grade.points(), 0);
  ASSERT_EQ(grade.for_staff.size(), 1U);
  EXPECT_TRUE(grade.for_staff[0].starts_with("none of 3 runs was conclusive; seed 1: "))
      << grade.for_staff[0];
}

TEST(JudgeItem, judged_by_one_seed_of_many_is_not_judged) {
  ItemGrading judging;
  int asked = 0;
  judging.is_over = [&asked] { return ++asked > 1; };
  std::vector<std::uint64_t> seeds(100);
  std::iota(seeds.begin(), seeds.end(), 1);
  const LabItem item = item_with(Guarantee::works, "");
  const ItemGrade grade = check_item(item, ready(item), seeds, judging);
  EXPECT_EQ(grade.status, ItemStatus::ungraded) << grade.reason;
  EXPECT_EQ(grade.for_staff, std::vector<std::string>{"time ran out after 2 of 100 seeds"});
}

TEST(JudgeItem, is_lost_at_the_cpu_limit_only_if_the_sheet_states_it) {
  const std::string reason = std::string(cpu_limit_reached) + " 30 s in one run";
  ItemGrading judging;
  judging.make_run_limit = [&reason] { return [&reason] { return Stop(reason); }; };
  const LabItem item = item_with(Guarantee::works, "");
  EXPECT_EQ(check_item(item, ready(item), {1}, judging).finding, "too slow");
  judging.is_cpu_limit_stated = false;
  const ItemGrade grade = check_item(item, ready(item), {1}, judging);
  EXPECT_EQ(grade.status, ItemStatus::ungraded) << grade.reason;
  EXPECT_EQ(grade.for_staff, std::vector<std::string>{"seed 1: " + reason});
}

TEST(JudgeItem, whose_nodes_log_no_leader_has_shown_no_election) {
  LabItem item = item_with(Guarantee::safe, "\"kill-leader\"");
  item.logs = {"raft.become_leader"};
  EXPECT_EQ(judged(item, 12).status, ItemStatus::earned) << judged(item, 12).reason;
  item.logs = {"became_king"};
  const ItemGrade grade = judged(item, 12);
  EXPECT_EQ(grade.finding, "events are missing");
  EXPECT_NE(grade.reason.find("no node logged `became_king` in 10 seeds"), std::string::npos)
      << grade.reason;
}

TEST(JudgeItem, whose_events_lack_a_field_is_lost_and_not_left_to_staff) {
  LabItem item = item_with(Guarantee::safe, "\"kill-leader\"");
  item.logs = {"raft.become_leader"};
  item.plan.rules = "raft.become_leader: one node per epoch";
  const ItemGrade grade = judged(item, 2);
  EXPECT_EQ(grade.finding, "events are missing");
  EXPECT_NE(grade.reason.find("had epoch"), std::string::npos) << grade.reason;
}

TEST(JudgeItem, may_ask_for_requests_that_succeed) {
  LabItem item = item_with(Guarantee::safe, "");
  item.succeeded = 1;
  EXPECT_EQ(judged(item, 1).status, ItemStatus::earned);
  item.succeeded = 100;  // some cas meets another value
  EXPECT_EQ(judged(item, 1).finding, "too few succeed");
}

// Its runs fail, or do not, in the given order.
struct ScriptedRunner final : Runner {
  ScriptedRunner(Trial good_run, std::vector<bool> order, bool is_deterministic)
      : Runner({}, {}),
        good(std::move(good_run)),
        fails(std::move(order)),
        repeats(is_deterministic) {}
  BackendTraits traits() const override {
    return {.name = "scripted", .is_deterministic = repeats};
  }
  Trial run(const RunRequest&, const Cancellation&) override {
    Trial trial = good;
    if (fails.at(runs++)) trial.run.record.ready.reset();
    return trial;
  }

  Trial good;
  std::vector<bool> fails;
  bool repeats;
  std::size_t runs = 0;
};

// The grade for one seed of such a runner.
ItemGrade judged_outside(const std::vector<bool>& fails, bool repeats) {
  const LabItem right = item_with(Guarantee::safe, "");
  const auto runner =
      std::make_shared<ScriptedRunner>(ready(right).for_seed(1).run({1}, {}), fails, repeats);
  ItemGrade grade = check_item(right, {{runner}}, {1}, {});
  EXPECT_EQ(runner->runs, fails.size());
  return grade;
}

TEST(JudgeItem, is_not_lost_by_a_run_outside_that_does_not_repeat) {
  EXPECT_EQ(judged_outside({true, true}, true).status, ItemStatus::lost);
  EXPECT_EQ(judged_outside({true, false}, true).status, ItemStatus::ungraded);
  EXPECT_EQ(judged_outside({true, false, true, false, false, true}, false).status,
            ItemStatus::lost);
  const ItemGrade once = judged_outside({true, true, false, false, false, false}, false);
  EXPECT_EQ(once.status, ItemStatus::ungraded);
  EXPECT_NE(once.for_staff.at(0).find("could not be reproduced"), std::string::npos);
}

TEST(JudgeItem, seeds_take_turns_among_schedules) {
  const LabItem right = item_with(Guarantee::safe, "\"partition-leader\"");
  const LabItem wrong =
      item_with(Guarantee::safe, "\"partition-leader\"", "raft-stale-read-from-old-leader");
  const ItemRunners turns{{ready(right).runners[0], ready(wrong).runners[0]}};
  std::vector<std::uint64_t> even(40), odd(40);
  for (std::uint64_t i = 0; i < 40; ++i) {
    even[i] = i * 2;
    odd[i] = i * 2 + 1;
  }
  EXPECT_EQ(check_item(right, turns, even, {}).status, ItemStatus::earned);
  EXPECT_EQ(check_item(right, turns, odd, {}).status, ItemStatus::lost);
}

TEST(JudgeItem, a_failure_has_its_story_and_its_seed) {
  const LabItem item =
      item_with(Guarantee::safe, "\"partition-leader\"", "raft-stale-read-from-old-leader");
  const ItemGrade grade = judged(item, 40);
  EXPECT_EQ(grade.status, ItemStatus::lost) << grade.reason;
  EXPECT_NE(grade.repeat_with.find("--item one --seed "), std::string::npos);
  EXPECT_NE(grade.story.find("INVALID"), std::string::npos) << grade.story;
  EXPECT_EQ(judged(item, 40).reason, grade.reason);
}

// A node of the target that ends once in this process, at its hundredth step, and never again.
std::optional<NodeFailure> why_it_ends;  // empty: it does not
bool ends_always = false;

class MortalNode final : public Node {
 public:
  explicit MortalNode(std::unique_ptr<Node> node) : node_(std::move(node)) {}
  void step(const Clocks& clocks, const Input& input, Effects& effects) override {
    if (++steps_ == 100 && why_it_ends) {
      const NodeFailure end = *why_it_ends;
      if (!ends_always) why_it_ends.reset();
      throw end;
    }
    node_->step(clocks, input, effects);
  }
  std::string describe() const override { return node_->describe(); }
  std::unique_ptr<Node> clone() const override { return node_->clone(); }

 private:
  std::unique_ptr<Node> node_;
  int steps_ = 0;
};

const SimulatedTarget* mortal_target(const TargetManifest&) {
  static const SimulatedTarget mortal = [] {
    SimulatedTarget target = *find_simulated_target(find_target("raft_kv"));
    target.make_observer = nullptr;  // it knows the nodes themselves
    target.make_node = [make = target.make_node](const NodeSettings& settings) {
      return std::make_unique<MortalNode>(make(settings));
    };
    return target;
  }();
  return &mortal;
}

TEST(JudgeItem, who_ended_once_is_not_blamed_and_who_gave_two_answers_is) {
  find_program_target = mortal_target;
  TargetManifest manifest = find_target("raft_kv");
  manifest.command = {"{bin}/faultrig_stdio", "--", "program"};
  const LabItem item = item_with(Guarantee::works, "");
  const ItemRunners mortal = ready(item, manifest);

  why_it_ends.emplace("it ended with exit code 1");
  const ItemGrade spared = check_item(item, mortal, {1, 2, 3}, {});
  EXPECT_EQ(spared.status, ItemStatus::earned) << spared.reason << spared.story;
  ASSERT_EQ(spared.for_staff.size(), 1u);
  EXPECT_NE(spared.for_staff[0].find("it ended with exit code 1"), std::string::npos)
      << spared.for_staff[0];

  why_it_ends.emplace(answers_differ, EndCause::differing_answers);
  const ItemGrade blamed = check_item(item, mortal, {1, 2, 3}, {});
  EXPECT_EQ(blamed.finding, "not repeatable") << blamed.reason;
  find_program_target = nullptr;
}

TEST(JudgeItem, who_kills_itself_in_every_run_is_not_called_safe) {
  find_program_target = mortal_target;
  TargetManifest manifest = find_target("raft_kv");
  manifest.command = {"{bin}/faultrig_stdio", "--", "program"};
  const LabItem item = item_with(Guarantee::safe, "");
  const ItemRunners mortal = ready(item, manifest);
  why_it_ends.emplace("it was ended by signal 9 (Killed)", EndCause::killed);
  ends_always = true;
  const ItemGrade grade = check_item(item, mortal, {1, 2, 3}, {});
  EXPECT_EQ(grade.status, ItemStatus::lost) << grade.reason;
  EXPECT_NE(grade.reason.find("signal 9"), std::string::npos) << grade.reason;
  ends_always = false;
  why_it_ends.reset();
  find_program_target = nullptr;
}

TEST(JudgeItem, messages_count_for_efficiency) {
  LabItem item = item_with(Guarantee::efficient, "");
  item.messages = 1;
  std::uint64_t sent = 0;
  ItemGrading judging;
  judging.messages = [&sent] { return sent += 100'000; };
  const ItemRunners target = ready(item);
  EXPECT_EQ(check_item(item, target, {1, 2}, judging).finding, "too many messages");
  judging.messages = nullptr;
  EXPECT_EQ(check_item(item, target, {1, 2}, judging).status, ItemStatus::earned);
}

TEST(JudgeItem, time_that_is_up_costs_points_only_where_the_work_took_it) {
  Grade grade;
  grade.items = {pending_item_grade(item_with(Guarantee::safe, "")),
                 pending_item_grade(item_with(Guarantee::safe, ""))};
  Grade slow = grade;
  slow.items[0].status = ItemStatus::lost;
  slow.items[0].finding = "too slow";
  Grade ended = slow, tests = grade;
  abandon_remaining_items(grade, "the time was up", GradingAbortCause::late);
  EXPECT_EQ(grade.ungraded_points(), 20);
  abandon_remaining_items(slow, "the time was up", GradingAbortCause::late);
  EXPECT_EQ(slow.ungraded_points(), 0);
  abandon_remaining_items(ended, "the worker ended", GradingAbortCause::worker_ended);
  EXPECT_EQ(ended.ungraded_points(), 10);
  abandon_remaining_items(tests, "the time was up", GradingAbortCause::late_tests);
  EXPECT_EQ(tests.ungraded_points(), 0);
}

TEST(JudgeItem, tests_find_a_bug_only_when_they_pass_without_it) {
  const LabItem with_bug =
      item_with(Guarantee::finds, "\"partition-leader\"", "raft-stale-read-from-old-leader");
  const LabItem without = item_with(Guarantee::finds, "\"partition-leader\"");
  StudentTestRunners tests{make_simulation_runner(experiment_of(simulation(with_bug))),
                           make_simulation_runner(experiment_of(simulation(without))),
                           [](const JudgedRun& run) { return run.judgement.validity; }};
  std::vector<std::uint64_t> seeds(40);
  std::iota(seeds.begin(), seeds.end(), 1);
  EXPECT_EQ(grade_tests(with_bug, tests, seeds, {}).status, ItemStatus::earned);
  // With fewer seeds, the lab's own decide whether the bug is found.
  const auto real_verdict = tests.verdict;
  tests.verdict = [&](const JudgedRun& run) {
    return run.record.plan.seed == 1u ? Validity::valid : real_verdict(run);
  };
  ItemGrading of_lab;
  of_lab.lab_seeds = seeds;
  EXPECT_EQ(grade_tests(with_bug, tests, {1}, {}).status, ItemStatus::lost);
  EXPECT_EQ(grade_tests(with_bug, tests, {1}, of_lab).status, ItemStatus::earned);
  // A false alarm now and then is one, too.
  tests.verdict = [](const JudgedRun& run) {
    return run.record.plan.seed == 40u ? Validity::invalid : run.judgement.validity;
  };
  const ItemGrade alarm = grade_tests(with_bug, tests, seeds, {});
  EXPECT_EQ(alarm.finding, "false alarm");
  EXPECT_EQ(alarm.repeat_with, "--item one --seed 40");
  tests.verdict = [](const JudgedRun&) { return Validity::valid; };
  EXPECT_EQ(grade_tests(with_bug, tests, {1, 2}, {}).reason,
            "your tests pass with this bug, in 2 seeds");
  tests.verdict = [](const JudgedRun&) { return Validity::unknown; };
  EXPECT_EQ(grade_tests(with_bug, tests, {1, 2}, {}).reason,
            "your tests do not find this bug in 2 seeds; in 2 they are inconclusive");
}

}  // namespace
}  // namespace faultrig
