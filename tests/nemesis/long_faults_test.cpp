// The long faults of an application, and random faults that wait for the check of the setup.
#include "nemesis/long_faults.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "harness/generators/run_facts.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using FaultLines = std::vector<std::string>;

FaultLines long_faults_of(int duration_s, const std::string& nemesis = "",
                          std::set<NodeName> spared = {}) {
  RunPlan plan = read_plan(
      "run.target = 'a'\n[nemesis]\nfaults = ['kill-one', 'pause-one']\n" + nemesis, "plan.toml");
  plan.duration = seconds(duration_s);
  FaultScene scene{
      "local", {"db", "cache", "api-1", "api-2"}, {"c1"}, [](Capability) { return std::string(); }};
  scene.service_links = FaultLines{"clients -> api", "api -> db", "api -> cache"};
  scene.is_application = true;
  scene.spared = std::move(spared);
  FaultLines lines;
  for (const ScriptedFault& fault : read_faults(plan, scene).long_faults) {
    lines.push_back(fmt::format("{}-{} {} {}", fault.at / seconds(1),
                                (fault.at + fault.length) / seconds(1), fault.order.kind,
                                fmt::join(fault.order.targets, ", ")));
  }
  return lines;
}

TEST(LongFaults, fill_the_end_of_a_run_that_has_time_for_them) {
  EXPECT_EQ(long_faults_of(20), FaultLines{});
  EXPECT_EQ(long_faults_of(30), (FaultLines{"20-28 kill-one cache", "22-30 kill-one db"}));
  EXPECT_EQ(long_faults_of(120),
            (FaultLines{"29-64 pause-one random of api", "66-101 pause-one cache, db",
                        "103-118 kill-one cache", "105-120 kill-one db"}));
  EXPECT_EQ(long_faults_of(180),
            (FaultLines{"74-109 pause-one random of api", "111-146 pause-one cache, db",
                        "148-163 kill-one cache", "165-180 kill-one db"}));
}

TEST(LongFaults, leave_out_what_the_plan_or_the_manifest_controls) {
  EXPECT_EQ(long_faults_of(30, "kill.duration_ms = 100"), FaultLines{});
  EXPECT_EQ(long_faults_of(30, "", {"cache"}), FaultLines{"22-30 kill-one db"});
}

TEST(LongFaults, outlast_the_deadline_of_a_cluster_for_progress) {
  const auto faults_of = [](int duration_s, milliseconds deadline) {
    RunPlan plan =
        read_plan("run.target = './target.toml'\nnemesis.faults = ['partition']", "plan.toml");
    plan.duration = seconds(duration_s);
    FaultScene scene{"local", {"n1", "n2", "n3"}, {"c1"}, [](Capability) { return std::string(); }};
    scene.progress_deadline = deadline;
    return read_faults(plan, scene).long_faults;
  };
  const std::vector<ScriptedFault> faults = faults_of(40, seconds(10));
  ASSERT_EQ(faults.size(), 1U);
  EXPECT_EQ(faults[0].order.kind, "partition-leader");
  EXPECT_GT(faults[0].length, seconds(12));
  EXPECT_LT(faults[0].at + faults[0].length, seconds(40));
  EXPECT_TRUE(faults_of(20, seconds(10)).empty());
  EXPECT_TRUE(faults_of(40, {}).empty());
}

// When the faults of a minute start, if the check of the setup takes that long.
std::vector<Time> starts_after_setup(Time setup_ends, QuietPeriod quiet) {
  FaultStreamOptions stream;
  stream.family = "kill";
  stream.choices = {{"", "kill-one", {}, {}}};
  GeneratorPtr schedule = random_schedule({stream}, Random(1), nullptr, {}, quiet);
  Random rng(1);
  RunFacts facts;
  GeneratorContext context{{}, {nemesis_worker}, {nemesis_worker}, &rng, &facts};
  std::vector<Time> starts;
  for (; context.now < seconds(60); context.now += milliseconds(10)) {
    facts.is_checking_setup = context.now < setup_ends;
    const Offer offer = schedule.offer(context);
    const auto* const offered = std::get_if<OfferedOperation>(&offer);
    if (offered == nullptr || offered->time > context.now) continue;
    if (offered->f.starts_with("start-")) starts.push_back(context.now);
    schedule.take();
  }
  return starts;
}

TEST(RandomFaults, wait_for_the_setup_only_if_it_is_late) {
  EXPECT_EQ(starts_after_setup(milliseconds(200), {}), starts_after_setup({}, {}));
  EXPECT_EQ(starts_after_setup(seconds(7), {}).front(), seconds(7));
}

TEST(RandomFaults, leave_services_time_to_start_before_a_long_outage_or_pause) {
  for (const char* kind : {"kill-one", "pause-one"}) {
    for (int at = 20; at < 30; ++at) {
      const std::vector<ScriptedFault> fault = {{{"", kind, {}, {}}, seconds(at), seconds(8)}};
      const std::vector<Time> starts = starts_after_setup({}, quiet_period_for(fault));
      EXPECT_GT(*std::ranges::lower_bound(starts, Time(seconds(at - 5))), seconds(at + 8)) << at;
    }
  }
}

TEST(RandomFaults, do_not_start_in_a_quiet_period) {
  const std::vector<Time> starts = starts_after_setup({}, {seconds(20), seconds(40)});
  EXPECT_EQ(*std::ranges::lower_bound(starts, Time(seconds(20))), seconds(40));
}

}  // namespace
}  // namespace faultrig
