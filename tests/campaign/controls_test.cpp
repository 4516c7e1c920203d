// No mode of making many runs may lose an invalid one, and only control runs may doubt it.
#include "campaign/controls.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "campaign/ending.hpp"
#include "campaign/search/live_search.hpp"
#include "campaign/search/search.hpp"
#include "campaign/seeds.hpp"
#include "checkers/possible_anomaly.hpp"
#include "harness/plan/clock_speed.hpp"
#include "runner/backend.hpp"

namespace faultrig {
namespace {

// What a mock run knows about itself.
struct MockRun {
  int number = 0;  // from 1, in the order of starting
  bool is_fast = false, is_trapped = false, is_stalled = false, has_kill = false;
  bool has_faults = false, traps_waits = false;
  Duration duration{};
};
// Returns the crash that the run shows, or nothing.
using MockBug = std::function<std::string(const MockRun&)>;

RunPlan mock_plan(const std::string& more) {
  return read_plan("[run]\ntarget = 'raft_kv'\n" + more, "plan.toml");
}

class MockSystem final : public Runner {
 public:
  MockSystem(const RunPlan& plan, MockBug bug)
      : Runner(resolve_plan(plan, PlanSource::file, 1), {.quiet = true}), bug_(std::move(bug)) {}

  int runs() const { return runs_; }

  Trial run(const RunRequest& request, const Cancellation&) override {
    Trial trial{request};
    RunRecord& record = trial.run.record;
    const RunPlan& plan = record.plan = plan_for(request);
    record.cpu = CpuUse{std::chrono::seconds(100), std::chrono::seconds(1)};
    std::vector<std::string> kinds = is_scripted(plan) ? std::vector<std::string>() : plan.faults;
    for (const Options& step : plan.fault_script) kinds.push_back(step.text("fault", ""));
    for (const std::string& kind : kinds) {
      FaultRecord& fault = record.faults.emplace_back();
      fault.kind = kind;
      fault.took_effect = true;
      fault.order = Value::map({{"fault", kind}, {"at_ms", 0}});
    }
    const Instruments instruments = instruments_of(plan);
    const std::string crash =
        bug_({++runs_, instruments.fast_clocks, instruments.stalls,
              std::ranges::count(kinds, "stall") > 0, std::ranges::count(kinds, "kill-one") > 0,
              !kinds.empty(), own_backend_options(record.plan).boolean("trap_waits", false),
              plan.duration});
    trial.folder = "runs/mock";
    RunResult& result = trial.result;
    result.operations["write"] = {1, 0, 0};
    result.validity = crash.empty() ? Validity::valid : Validity::invalid;
    result.exit_code = exit_code_of(result.validity);
    Verdict& verdict = result.verdicts.emplace_back();
    verdict.checker = "crashes";
    verdict.validity = result.validity;
    if (!crash.empty()) result.findings.push_back({"crashes", crash});
    return trial;
  }
  Trial keep(const Trial& trial) override { return trial; }
  Trial present(const Trial& trial) override { return trial; }

 private:
  MockBug bug_;
  std::atomic<int> runs_ = 0;
};

struct CampaignMode {
  std::string name, plan;
  std::function<ExitCode(Runner&, const RunPlan&)> run;
};
void PrintTo(const CampaignMode& mode, std::ostream* out) { *out << mode.name; }

ExitCode end_of(Runner& runner, Strategy&& strategy) {
  return end_campaign(runner, run_campaign(runner, strategy, {2}), "");
}

// Its phases are the smoke test, the test of syncs, the probes of speed and stalls, and varied
// runs.
ExitCode end_of_live_search(Runner& runner, const RunPlan& plan, bool stops_at_failure) {
  PlanVariation variation(plan, PlanSource::file, runner.experiment(), std::chrono::seconds(20));
  LiveSearch search(runner, variation, {1, 4}, stops_at_failure, [](const auto&, const auto&) {});
  const Tally tally = search.explore({1});
  const LiveSearchReport report = search.finish();
  EXPECT_EQ(report.invalid, tally.invalid);
  EXPECT_EQ(report.findings.empty(), tally.invalid == 0);
  EXPECT_EQ(report.unconfirmed.size(), tally.unconfirmed.size());
  return end_campaign(runner, tally, "");
}

// A strategy that does all it can to hide its runs.
class Concealing final : public Strategy {
 public:
  explicit Concealing(RunRole role) : role_(role) {}
  CampaignRules rules() const override { return {4}; }
  std::vector<RunRequest> next_batch(Tally&) override {
    return std::vector<RunRequest>(std::exchange(left_, 0));
  }
  RunRole inspect(std::size_t index, Trial& trial) override {
    trial.result.validity = Validity::valid;
    return index == 0 ? RunRole::sample : role_;
  }

 private:
  RunRole role_;
  std::size_t left_ = 4;
};

std::vector<CampaignMode> campaign_modes() {
  const auto attempts = [](unsigned threads) {
    return [=](Runner& runner, const RunPlan&) {
      return run_attempts(runner, 1, {.threads = threads});
    };
  };
  const auto seeds = [](bool stops) {
    return [=](Runner& runner, const RunPlan&) {
      return end_of(runner, SeedStrategy({1, 4}, stops));
    };
  };
  const auto live_search = [](bool stops) {
    return [=](Runner& runner, const RunPlan& plan) {
      return end_of_live_search(runner, plan, stops);
    };
  };
  const auto concealing = [](RunRole role) {
    return [=](Runner& runner, const RunPlan&) { return end_of(runner, Concealing(role)); };
  };
  const std::string simulated = "backend = 'sim'\n", four = "[expect]\nattempts = 4\n";
  return {
      {"single", "", attempts(1)},
      {"attempts", four, attempts(1)},
      {"attempts_that_expect_valid", four + "verdict = 'valid'\n", attempts(1)},
      {"parallel_attempts", four, attempts(2)},
      {"parallel_attempts_that_expect_valid", four + "verdict = 'valid'\n", attempts(2)},
      {"seeds", simulated, seeds(false)},
      {"until_anomaly", simulated, seeds(true)},
      {"simulated_search", simulated,
       [](Runner& runner, const RunPlan&) {
         return end_of(runner, SearchStrategy(runner, {1, 8}, false));
       }},
      {"live_search", "", live_search(false)},
      {"live_search_until_anomaly", "", live_search(true)},
      {"probes", simulated, concealing(RunRole::probe)},
      {"repeats", simulated, concealing(RunRole::repeat)},
      {"abandoned_runs", "", concealing(RunRole::abandoned)},
  };
}

class EveryRunCounts : public testing::TestWithParam<CampaignMode> {};

TEST_P(EveryRunCounts, whichever_run_is_invalid) {
  const RunPlan plan = mock_plan(GetParam().plan);
  MockSystem correct(plan, [](const MockRun&) { return ""; });
  ASSERT_EQ(GetParam().run(correct, plan), ExitCode::valid);
  ASSERT_GE(correct.runs(), plan.expected_attempts);
  for (int unlucky = 1; unlucky <= correct.runs(); ++unlucky) {
    bool is_doubtful = false;  // it shows once, on fast clocks and without a fault
    MockSystem system(plan, [&](const MockRun& run) {
      if (run.number != unlucky) return "";
      is_doubtful = run.is_fast && !run.has_faults;
      return "x";
    });
    const ExitCode code = GetParam().run(system, plan);
    EXPECT_EQ(code, is_doubtful ? ExitCode::unknown : ExitCode::anomaly) << "run " << unlucky;
  }
}

INSTANTIATE_TEST_SUITE_P(All, EveryRunCounts, testing::ValuesIn(campaign_modes()),
                         testing::PrintToStringParamName());

struct ControlCase {
  std::string name;
  bool is_fast;
  std::vector<std::string> faults;
  bool (*crashes)(const MockRun&);
  Validity verdict;
};
void PrintTo(const ControlCase& one, std::ostream* out) { *out << one.name; }

std::vector<ControlCase> control_cases() {
  using Run = const MockRun&;
  constexpr Validity invalid = Validity::invalid, unknown = Validity::unknown;
  return {
      {"a_bug_at_any_speed", true, {}, [](Run) { return true; }, invalid},
      {"a_bug_after_a_kill", true, {"kill-one"}, [](Run run) { return run.has_kill; }, invalid},
      {"a_rare_bug_after_a_kill",
       true,
       {"kill-one"},
       [](Run run) { return run.number == 1; },
       invalid},
      {"a_bug_that_the_first_control_misses",
       true,
       {"kill-one"},
       [](Run run) { return run.has_kill && run.number != 2; },
       invalid},
      {"a_race", false, {"stall"}, [](Run run) { return run.is_stalled; }, invalid},
      {"a_race_after_a_kill",
       true,
       {"stall", "kill-one"},
       [](Run run) { return run.is_stalled && run.has_kill; },
       invalid},
      {"fast_clocks", true, {}, [](Run run) { return run.is_fast; }, unknown},
      {"fast_clocks_once", true, {}, [](Run run) { return run.number == 1; }, unknown},
      {"fast_clocks_beside_a_kill",
       true,
       {"kill-one"},
       [](Run run) { return run.is_fast; },
       unknown},
      {"fast_clocks_after_a_kill",
       true,
       {"kill-one"},
       [](Run run) { return run.is_fast && run.has_kill; },
       unknown},
      {"traps", false, {"stall"}, [](Run run) { return run.is_trapped; }, unknown},
      {"traps_after_a_kill",
       false,
       {"stall", "kill-one"},
       [](Run run) { return run.is_trapped && run.has_kill; },
       unknown},
  };
}

// The mock needs no host that has fast clocks, so the plan is not resolved again.
Trial instrumented_run(Runner& runner, bool is_fast, const std::vector<std::string>& faults) {
  RunPlan plan = runner.experiment().plan;
  plan.faults = faults;
  if (is_fast) own_backend_options(plan).set("speed", 10);
  return runner.run({1, plan}, {});
}

class ControlRule : public testing::TestWithParam<ControlCase> {};

TEST_P(ControlRule, blames_the_system_or_lists_the_finding) {
  const ControlCase& given = GetParam();
  MockSystem system(mock_plan(""),
                    [&](const MockRun& run) { return given.crashes(run) ? "x" : ""; });
  ControlRuns controls(system, {});
  Trial trial = instrumented_run(system, given.is_fast, given.faults);
  ASSERT_EQ(trial.result.validity, Validity::invalid);
  controls.review(trial);
  EXPECT_EQ(trial.result.validity, given.verdict);
  EXPECT_EQ(trial.result.exit_code, exit_code_of(given.verdict));
  EXPECT_EQ(controls.unconfirmed().size(), given.verdict == Validity::unknown ? 1U : 0U);
}

INSTANTIATE_TEST_SUITE_P(All, ControlRule, testing::ValuesIn(control_cases()),
                         testing::PrintToStringParamName());

TEST(ControlRuns, that_fail_or_are_cancelled_leave_the_finding_unconfirmed) {
  for (const bool is_cancelled : {false, true}) {
    MockSystem system(mock_plan(""), [](const MockRun& run) {
      if (run.number > 1) throw EnvironmentError("cannot", "start", 0);
      return "x";
    });
    ControlRuns controls(system, Cancellation([=] { return is_cancelled ? "interrupted" : ""; }));
    Trial trial = instrumented_run(system, true, {"kill-one"});
    controls.review(trial);
    EXPECT_EQ(trial.result.validity, Validity::unknown);
    EXPECT_EQ(controls.unconfirmed().size(), 1U);
  }
}

TEST(ControlRuns, are_made_once_for_a_confirmed_finding) {
  MockSystem system(mock_plan(""), [](const MockRun&) { return "x"; });
  ControlRuns controls(system, {});
  for (const std::size_t expected : {1U, 0U}) {
    Trial trial = instrumented_run(system, true, {});
    EXPECT_EQ(controls.review(trial).size(), expected);
    EXPECT_EQ(trial.result.validity, Validity::invalid);
  }
}

TEST(ControlRuns, yield_to_a_later_run_without_instruments) {
  bool is_general = false;
  MockSystem system(mock_plan(""),
                    [&](const MockRun& run) { return run.is_fast || is_general ? "x" : ""; });
  ControlRuns controls(system, {});
  Trial fast = instrumented_run(system, true, {});
  controls.review(fast);
  ASSERT_EQ(controls.unconfirmed().size(), 1U);
  is_general = true;
  Trial normal = instrumented_run(system, false, {});
  controls.review(normal);
  EXPECT_TRUE(controls.unconfirmed().empty());
}

TEST(ControlRuns, count_like_any_run_if_they_find_another_bug) {
  if (!backend_cannot("local", Capability::stall).empty()) {
    GTEST_SKIP() << "NOT TESTED, this host has no fast clocks";
  }
  MockSystem system(mock_plan("[local]\nspeed = 10\n"),
                    [](const MockRun& run) { return run.is_fast ? "artifact" : "bug"; });
  SeedStrategy once({1, 1}, false);
  const Tally tally = run_campaign(system, once, {});
  EXPECT_EQ(tally.anomalies, (decltype(tally.anomalies){{"crashes: bug", 1}}));
  ASSERT_EQ(tally.unconfirmed.size(), 1U);
  EXPECT_EQ(tally.unconfirmed.front().name, "crashes: artifact");
}

// A campaign whose runs crash while `crash` is set.
struct SuspectSetup : testing::Test {
  void blame_setup(const std::string& check, const std::vector<std::string>& faults) {
    Trial trial = instrumented_run(system, false, faults);
    trial.result.findings.clear();
    Verdict& verdict = trial.result.verdicts.front();
    trial.result.validity = verdict.validity = Validity::unknown;
    verdict.checker = check;
    verdict.why = {UnknownCause::undecided, suspect_setup};
    verdict.reasons = {"a variable is unset"};
    controls.review(trial);
  }
  Validity next_run() {
    Trial trial = instrumented_run(system, false, {"kill-one"});
    controls.review(trial);
    return trial.result.validity;
  }

  std::string crash = "x";
  MockSystem system{mock_plan(""), [this](const MockRun&) { return crash; }};
  ControlRuns controls{system, {}};
};

TEST_F(SuspectSetup, explains_later_findings_until_a_run_passes_the_check) {
  blame_setup("crashes", {});
  EXPECT_EQ(next_run(), Validity::unknown);
  ASSERT_EQ(controls.unconfirmed().size(), 1U);
  EXPECT_TRUE(controls.unconfirmed().front().reason.ends_with("a variable is unset"));
  crash = "";
  EXPECT_EQ(next_run(), Validity::valid);
  crash = "x";
  EXPECT_EQ(next_run(), Validity::invalid);
}

TEST_F(SuspectSetup, leaves_other_checks_alone) {
  blame_setup("catch-up", {});
  EXPECT_EQ(next_run(), Validity::invalid);
}

TEST_F(SuspectSetup, needs_a_run_without_faults) {
  blame_setup("crashes", {"kill-one"});
  EXPECT_EQ(next_run(), Validity::invalid);
}

TEST_F(SuspectSetup, does_not_withdraw_a_finding_that_has_counted) {
  EXPECT_EQ(next_run(), Validity::invalid);
  blame_setup("crashes", {});
  EXPECT_EQ(next_run(), Validity::invalid);
}

TEST(ControlRuns, rule_out_trapped_waits_unless_a_finding_needs_the_faults) {
  const auto verdict_if = [](const std::function<bool(const MockRun&)>& crashes) {
    MockSystem system(mock_plan("[local]\ntrap_waits = true"),
                      [&](const MockRun& run) { return crashes(run) ? "x" : ""; });
    Trial trial = instrumented_run(system, false, {"clock-jump"});
    ControlRuns(system, {}).review(trial);
    return trial.result.validity;
  };
  EXPECT_EQ(verdict_if([](const MockRun& run) { return run.traps_waits; }), Validity::unknown);
  EXPECT_EQ(verdict_if([](const MockRun& run) { return run.traps_waits && run.has_faults; }),
            Validity::invalid);
  EXPECT_EQ(verdict_if([](const MockRun&) { return true; }), Validity::invalid);
}

TEST(ControlRuns, last_as_long_as_a_run_that_was_extended) {
  MockSystem system(mock_plan("duration_ms = 10000"), [](const MockRun& run) {
    return run.is_fast && (run.number == 1 || run.duration >= std::chrono::seconds(14)) ? "x" : "";
  });
  Trial trial = instrumented_run(system, true, {"kill-one", "stall"});
  trial.run.record.ready = std::chrono::seconds(1);
  trial.run.record.main_ended = std::chrono::seconds(15);
  ControlRuns(system, {}).review(trial);
  EXPECT_EQ(trial.result.validity, Validity::unknown);
}

TEST(ControlRuns, remove_the_warning_that_they_are_pending) {
  MockSystem system(mock_plan(""), [](const MockRun&) { return "x"; });
  Trial trial = instrumented_run(system, true, {});
  note_pending_controls(trial);
  ASSERT_EQ(trial.run.record.warnings.size(), 1U);
  ControlRuns(system, {}).review(trial);
  EXPECT_TRUE(trial.run.record.warnings.empty());
}

}  // namespace
}  // namespace faultrig
