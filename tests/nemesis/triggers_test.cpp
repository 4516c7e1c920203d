#include "nemesis/triggers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <set>

#include "nemesis/nemesis.hpp"
#include "tests/nemesis/cluster_support.hpp"

namespace faultrig {
namespace {

using TriggerTimeline = std::vector<std::string>;

// Runs the schedule of a plan in steps of 1 ms. Node n3 is elected at the given times.
class TriggeredRun {
 public:
  TriggeredRun(const std::string& nemesis_table, const std::set<int>& elections, int length_ms) {
    const RunPlan plan = read_plan("[run]\ntarget = 'x'\n" + nemesis_table, "plan.toml");
    nemesis = make_nemesis(read_faults(plan, scene_of(cluster_)), 1, cluster_, roles_, {});
    Random rng(1);
    GeneratorContext context{{}, {nemesis_worker}, {nemesis_worker}, &rng};
    for (int ms = 0; ms < length_ms; ++ms) {
      context.now = std::chrono::milliseconds(ms);
      if (elections.contains(ms)) nemesis.triggers->observe({"n3", "lead", Value()}, "lead");
      while (take_due(context, ms)) {
      }
    }
  }

  Nemesis nemesis;
  TriggerTimeline timeline;  // "700 start-kill n3"

 private:
  bool take_due(const GeneratorContext& context, int ms) {
    const Offer offer = nemesis.schedule.offer(context);
    const auto* operation = std::get_if<OfferedOperation>(&offer);
    if (operation == nullptr || operation->time > context.now) return false;
    nemesis.schedule.take();
    if (operation->f == begin_faults) return true;
    timeline.push_back(fmt::format("{} {}", ms, operation->f));
    for (const std::string& node : fault_order_from(operation->value).targets) {
      timeline.back() += " " + node;
    }
    return true;
  }

  FakeCluster cluster_{3};
  Roles roles_{"lead"};
};

constexpr const char* triggered_step =
    "[[nemesis.script]]\nat_ms = 500\nfault = 'kill-one'\nfor_ms = 100\ntrigger = 'leader'\n"
    "[[nemesis.script]]\nat_ms = 600\nfault = 'pause-one'\nfor_ms = 300\n";
constexpr const char* triggered_kills =
    "[nemesis]\nfaults = ['kill-one']\nfirst_ms = 0\ntrigger = 'leader'\n"
    "trigger_timeout_ms = 200\n";

TEST(Triggers, a_step_waits_for_the_first_firing_after_its_time_and_delays_no_other) {
  const TriggeredRun run(triggered_step, {100, 700, 750}, 2'000);
  EXPECT_EQ(run.timeline, TriggerTimeline({"600 start-pause", "700 start-kill n3", "800 stop-kill",
                                           "900 stop-pause"}));
  EXPECT_EQ(warnings_of(run.nemesis), TriggerTimeline());
}

TEST(Triggers, a_step_whose_trigger_never_fires_is_left_out_and_reported) {
  const TriggeredRun run(triggered_step, {}, 5'000);
  EXPECT_EQ(run.timeline, TriggerTimeline({"600 start-pause", "900 stop-pause"}));
  EXPECT_EQ(warnings_of(run.nemesis), TriggerTimeline({"trigger `leader` never fired"}));
}

TEST(Triggers, a_random_fault_waits_until_the_timeout) {
  EXPECT_EQ(TriggeredRun(triggered_kills, {50, 60}, 500).timeline,
            TriggerTimeline({"50 start-kill n3"}));
  EXPECT_EQ(TriggeredRun(triggered_kills, {}, 500).timeline, TriggerTimeline({"200 start-kill"}));
}

TEST(Triggers, a_fault_that_timed_out_makes_way_for_a_triggered_one) {
  EXPECT_EQ(TriggeredRun(triggered_kills, {300, 400}, 500).timeline,
            TriggerTimeline({"200 start-kill", "300 stop-kill", "300 start-kill n3"}));
}

TEST(Triggers, an_event_soon_after_a_fault_that_timed_out_starts_the_next) {
  const std::string rare =
      std::string(triggered_kills) + "duration_ms = 10\ninterval_ms = 900000\n";
  const TriggerTimeline timeline = TriggeredRun(rare, {400, 450}, 500).timeline;
  ASSERT_EQ(timeline.size(), 4U);
  EXPECT_EQ(timeline[2], "400 start-kill n3");
}

TEST(Triggers, a_random_leave_isolated_comes_with_a_partition) {
  const TriggeredRun run("[nemesis]\nfaults = ['leave-isolated']\nfirst_ms = 0\n", {}, 500);
  EXPECT_EQ(run.timeline, TriggerTimeline({"0 start-partition", "0 start-membership"}));
}

TEST(Triggers, one_that_cannot_fire_is_refused) {
  FaultScene scene = scene_before("local", 3, [](Capability) { return ""; });
  const auto read = [&](const char* name) {
    Options options("plan.toml", "nemesis");
    options.set("trigger", name);
    return read_trigger(options, {}, scene);
  };
  EXPECT_EQ(read("log:snap.*").name, "log:snap.*");
  EXPECT_THROW(read("log:("), UsageError);
  scene.knows_leader = false;
  EXPECT_THROW(read("leader"), UsageError);
  scene.backend = "sim";
  EXPECT_THROW(read("log:snap.*"), UsageError);
}

}  // namespace
}  // namespace faultrig
