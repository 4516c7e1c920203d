#include "campaign/search/live_search.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "experiment/suspicion.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/store.hpp"
#include "live/machine/work_folder.hpp"
#include "nemesis/targets.hpp"
#include "runner/backend.hpp"

namespace faultrig {
namespace {

using std::chrono::seconds;

PlanVariation variation_of(const std::string& more_of_plan = "",
                           const std::string& target = "raft_kv") {
  const RunPlan plan = read_plan("[run]\ntarget = '" + target + "'\n" + more_of_plan, "plan.toml");
  return {plan, PlanSource::file, resolve_plan(plan, PlanSource::file, 1), seconds(20)};
}

// The kinds that a plan's words stand for.
std::set<std::string> kinds_in(const RunPlan& plan) {
  std::set<std::string> kinds;
  for (const std::string& word : plan.faults) {
    if (find_fault(word) != nullptr) kinds.insert(word);
    for (const std::string& kind : useful_kinds(word, static_cast<std::size_t>(plan.nodes)))
      kinds.insert(kind);
  }
  return kinds;
}

TEST(PlanVariation, traps_waits_on_request_unless_the_user_has_turned_that_off) {
  const auto traps_waits = [](PlanVariation variation) {
    variation.trap_waits();
    RunPlan plan = variation.with_everything_varied(1);
    return own_backend_options(plan).boolean("trap_waits", false);
  };
  EXPECT_TRUE(traps_waits(variation_of()));
  EXPECT_FALSE(traps_waits(variation_of("[local]\ntrap_waits = false\n")));
}

TEST(PlanVariation, gives_every_group_a_turn_and_leaves_out_corruption) {
  PlanVariation variation = variation_of();
  const std::vector<FaultGroup> groups = variation.groups();
  ASSERT_GE(groups.size(), 5u);
  std::set<int> nodes, rates;
  for (std::size_t seed = 0; seed < 3 * groups.size(); ++seed) {
    const RunPlan plan = variation.with_everything_varied(seed);
    const std::set<std::string> kinds = kinds_in(plan);
    const FaultGroup& first = groups[seed % groups.size()];
    EXPECT_TRUE(std::ranges::any_of(first.kinds, [&](const auto& kind) {
      return kinds.contains(kind);
    })) << first.name;
    EXPECT_FALSE(kinds.contains("packet-corrupt") || kinds.contains("disk-flip"));
    EXPECT_LE(plan.duration, seconds(20));
    // A child process gets the plan as a file.
    EXPECT_NO_THROW(resolve_plan(read_plan(to_toml(plan), "plan.toml"), PlanSource::file, 1));
    nodes.insert(plan.nodes);
    rates.insert(plan.rate);
  }
  EXPECT_GT(nodes.size(), 1u);
  EXPECT_GT(rates.size(), 1u);
  EXPECT_TRUE(variation.left_out().contains("disk-flip"));
}

TEST(PlanVariation, makes_most_runs_light) {
  PlanVariation variation = variation_of();
  int light = 0;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    const RunPlan plan = variation.with_everything_varied(seed);
    if (plan.nodes == 3 && plan.clients == 3 && plan.rate <= 30) ++light;
  }
  EXPECT_GT(light, 35);
  EXPECT_LT(light, 55);
}

TEST(PlanVariation, keeps_what_the_user_has_named) {
  PlanVariation variation = variation_of(
      "nodes = 5\nrate = 77\nclients = 4\nduration_ms = 45000\nworkload = 'register'\n"
      "[nemesis]\nfaults = ['kill']\ninterval_ms = 900\n[nemesis.kill]\nduration_ms = 123\n");
  EXPECT_FALSE(variation.varies_faults());
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const RunPlan plan = variation.with_everything_varied(seed);
    EXPECT_EQ(std::tuple(plan.nodes, plan.rate, plan.clients), std::tuple(5, 77, 4));
    EXPECT_EQ(plan.duration, seconds(45));
    EXPECT_EQ(plan.workload, "register");
    EXPECT_EQ(plan.faults, std::vector<std::string>{"kill"});
    EXPECT_FALSE(plan.fault_options.at(0).has("interval_ms"));
    EXPECT_EQ(plan.fault_options.at(0).integer("duration_ms", 0, 0, 9'999), 123);
  }
}

TEST(PlanVariation, leaves_out_workloads_that_check_more_than_the_system_promises) {
  const live::WorkFolder folder(std::filesystem::temp_directory_path());
  const std::string manifest = folder.path() / "target.toml";
  write_file(manifest,
             "name = 'x'\nworkloads = ['set', 'bank', 'register']\npromises = ['convergent']\n"
             "node.command = ['sleep', '9']\n");
  PlanVariation variation = variation_of("", manifest);
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    EXPECT_EQ(variation.with_everything_varied(seed).workload, "set");
  }
}

TEST(PlanVariation, neither_reads_the_manifest_again_nor_asks_for_the_version) {
  const live::WorkFolder folder(std::filesystem::temp_directory_path());
  const std::string manifest = folder.path() / "target.toml";
  write_file(manifest,
             "name = 'x'\nworkloads = ['register', 'set']\nnode.command = ['sleep', '9']\n"
             "programs.version = ['sh', '-c', 'echo call >>{manifest}/calls; echo 1.0']\n"
             "options = {password = 'tulip', size = 7}\nvary.size = [1, 2]\n");
  PlanVariation variation = variation_of("", manifest);
  std::filesystem::remove(manifest);
  const RunPlan smoke_test = variation.smoke_test(1);
  EXPECT_EQ(smoke_test.target_options.integer("size", 0, 0, 9), 7);
  EXPECT_FALSE(smoke_test.target_options.has("password"));
  for (std::uint64_t seed = 1; seed <= 4; ++seed) variation.with_everything_varied(seed);
  EXPECT_EQ(read_file(folder.path() / "calls"), "call\n");
}

TEST(PlanVariation, keeps_the_services_that_a_compose_file_asks_for) {
  const live::WorkFolder folder(std::filesystem::temp_directory_path());
  const std::string file = folder.path() / "compose.yaml";
  write_file(file,
             "services: {web: {image: web}, store: {image: store}}\n"
             "x-faultrig: {ask: [web], protocol: http, port: 80, workload: unique_ids,\n"
             "             generate: GET /id}\n");
  PlanVariation variation = variation_of("", file);
  for (const RunPlan& plan : {variation.smoke_test(1), variation.with_everything_varied(2)}) {
    EXPECT_NO_THROW(resolve_plan(read_plan(to_toml(plan), "plan.toml"), PlanSource::file, 1));
  }
}

// A system whose nodes crash if one is paused, and that loses a write if a link is cut. A run has
// two faults of each kind in its plan.
class ScriptedSystem final : public Runner {
 public:
  ScriptedSystem()
      : Runner(resolve_plan(read_plan("[run]\ntarget = 'raft_kv'\n", "plan.toml"), PlanSource::file,
                            1),
               {.runs_folder = "search"}) {}

  bool starts = true, syncs = true, has_bugs = true;
  std::function<void(Trial&)> amend = [](Trial&) {};  // is called with each run
  std::set<std::string> kept;

  Trial run(const RunRequest& request, const Cancellation&) override {
    Trial trial{request};
    RunRecord& record = trial.run.record;
    record.plan = plan_for(request);
    const auto inject = [&](const std::string& kind, std::int64_t at_ms) {
      FaultRecord& fault = record.faults.emplace_back();
      fault.kind = kind;
      fault.family = find_fault(kind)->family_name();
      fault.took_effect = syncs || kind != "disk-slow";
      fault.order = Value::map({{"fault", kind}, {"at_ms", at_ms}});
      if (fault.took_effect) ++trial.result.effective_faults;
    };
    for (const Options& step : record.plan.fault_script) inject(step.text("fault", ""), 0);
    for (const std::string& kind : kinds_in(record.plan)) {
      for (int i = 0; i < 2 && record.plan.fault_script.empty(); ++i) inject(kind, i);
    }
    RunResult& result = trial.result;
    const auto has = [&](const char* family) {
      return has_bugs && std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
               return fault.kind.starts_with(family);
             });
    };
    if (has("pause")) result.findings.push_back({"crashes", "x < y"});
    if (has("partition")) result.findings.push_back({"linearizable", "lost write"});
    result.validity = result.findings.empty() ? Validity::valid : Validity::invalid;
    result.workload = record.plan.workload;
    result.updates_under_faults = 1;
    if (starts) result.operations["write"] = {1, 0, 0};
    if (!starts) result = unfinished_result(UnknownCause::never_ready, "n1 never listened");
    const std::lock_guard lock(mutex_);
    amend(trial);
    trial.folder = "search/" + std::to_string(++runs_);
    return trial;
  }
  Trial keep(const Trial& trial) override {
    kept.insert(trial.folder.filename());
    return trial;
  }

 private:
  std::mutex mutex_;
  int runs_ = 0;
};

struct LiveSearchOfSystem : testing::Test {
  Tally explore() { return live_search.explore({3}); }

  ScriptedSystem system;
  PlanVariation variation = variation_of();
  std::vector<std::string> announced;
  LiveSearch live_search{
      system, variation, {1, 30}, false, [this](const LiveSearchReport&, const auto& fresh) {
        announced.insert(announced.end(), fresh.begin(), fresh.end());
      }};
};

TEST_F(LiveSearchOfSystem, goes_on_after_a_find_and_shrinks_each_distinct_finding) {
  // Shrinking is a random search, which only one thread repeats exactly.
  EXPECT_EQ(live_search.explore({1}).runs(), 31u);  // with the smoke test
  live_search.shrink_findings({1});
  const LiveSearchReport report = live_search.finish();
  ASSERT_EQ(report.findings.size(), 2u);
  EXPECT_EQ(announced.size(), 2u);
  for (const SearchFinding& finding : report.findings) {
    EXPECT_GT(finding.runs, 1u);
    ASSERT_EQ(finding.faults.size(), 1u) << finding.name;
    const std::string& kind = finding.faults.front().kind;
    EXPECT_TRUE(kind.starts_with(finding.check == "crashes" ? "pause" : "partition")) << kind;
    EXPECT_GE(finding.attempts, 3u);
    EXPECT_EQ(finding.reproduced, finding.attempts);
    EXPECT_TRUE(system.kept.contains(finding.folder));
  }
  EXPECT_EQ(system.kept.size(), 2u);
}

TEST_F(LiveSearchOfSystem, counts_neither_control_runs_nor_attempts_with_several_threads) {
  EXPECT_EQ(explore().runs(), 31u);
  EXPECT_EQ(announced.size(), 2u);
}

TEST_F(LiveSearchOfSystem, counts_a_run_that_was_cut_short_only_for_an_anomaly) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    if (trial.request.seed < 2) return;
    trial.was_cancelled = true;
    if (trial.request.seed > 30) return;  // an attempt to reproduce
    const char* const check = trial.request.seed == 3 ? "linearizable" : "service-limits";
    trial.result.validity = Validity::invalid;
    trial.result.verdicts.emplace_back().checker = check;
    trial.result.verdicts.back().validity = Validity::invalid;
    trial.result.findings.push_back({check});
  };
  const Tally tally = explore();
  EXPECT_EQ(tally.runs(), 3u) << "the smoke test, and seeds 1 and 3";
  EXPECT_EQ(validity_of(tally), Validity::invalid);
  EXPECT_EQ(announced, std::vector<std::string>{"linearizable"});
}

TEST_F(LiveSearchOfSystem, keeps_its_findings_after_an_error) {
  system.amend = [](const Trial& trial) {
    if (trial.request.seed == 25) throw UsageError("the workload has a typo");
  };
  const Tally tally = explore();
  EXPECT_TRUE(tally.error);
  EXPECT_EQ(validity_of(tally), Validity::invalid);
  EXPECT_TRUE(system.kept.contains(live_search.finish().findings.at(0).folder));
}

TEST_F(LiveSearchOfSystem, ends_with_an_error_that_comes_before_any_finding) {
  system.amend = [](const Trial&) { throw UsageError("the workload has a typo"); };
  EXPECT_THROW(explore(), UsageError);
}

TEST_F(LiveSearchOfSystem, reports_what_only_a_shrinking_run_has_found) {
  system.amend = [](Trial& trial) {
    if (trial.run.record.plan.label != "shrunk") return;
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"crashes", "another"});
  };
  explore();
  live_search.shrink_findings({3});
  EXPECT_EQ(live_search.finish().findings.size(), 3u);
  EXPECT_EQ(std::ranges::count(announced, "crashes: another"), 1);
}

TEST_F(LiveSearchOfSystem, lists_programming_errors_and_then_rare_tracebacks_first) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    const auto log = [&](const std::string& message) {
      trial.run.record.tracebacks.add({message, message, {"send (a.java:4)"}, {}, "", "n1"});
    };
    log("Broken pipe");
    if (trial.request.seed % 2 == 0) log("NullPointerException");
    trial.was_cancelled = trial.request.seed == 30;
    if (trial.was_cancelled) log("Snapshot not found");
  };
  EXPECT_EQ(validity_of(explore()), Validity::valid);
  const LiveSearchReport report = live_search.finish();
  ASSERT_EQ(report.tracebacks.size(), 3u);
  EXPECT_EQ(report.tracebacks[0].runs, 15u);
  EXPECT_TRUE(system.kept.contains(report.tracebacks[1].folder));
  for (const std::string& text :
       {search_text(report), search_page(report, ""), search_json(report)}) {
    EXPECT_LT(text.find("NullPointerException"), text.find("Snapshot not found")) << text;
    EXPECT_LT(text.find("Snapshot not found"), text.find("Broken pipe")) << text;
    EXPECT_NE(text.find("Broken pipe"), std::string::npos) << text;
  }
}

TEST_F(LiveSearchOfSystem, shrinks_a_failure_that_shows_in_one_run_of_four) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    const auto has = [&](const char* family) {
      return std::ranges::count(trial.run.record.faults, family, &FaultRecord::family) > 0;
    };
    if (!has("kill") || !has("partition") || trial.request.seed % 4 != 0) return;
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"crashes", "rare"});
  };
  LiveSearch longer{
      system, variation, {1, 100}, false, [](const LiveSearchReport&, const auto&) {}};
  longer.explore({1});
  longer.shrink_findings({1});
  const SearchFinding finding = longer.finish().findings.at(0);
  EXPECT_LE(finding.faults.size(), 5u);
  EXPECT_GT(finding.reproduced, 0u);
  EXPECT_LT(finding.reproduced, finding.attempts);
}

TEST_F(LiveSearchOfSystem, lists_a_finding_under_the_one_that_it_always_follows) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    const std::uint64_t seed = trial.request.seed;
    std::vector<Finding>& findings = trial.result.findings;
    if (seed == 5 || seed == 9) findings = {{"invariants", "one-vote"}, {"catch-up"}};
    if (seed == 12) findings = {{"linearizable", "stale read"}};
    if (seed == 13) findings = {{"linearizable", "lost write"}};
    if (!findings.empty()) trial.result.validity = Validity::invalid;
  };
  explore();
  std::map<std::string, std::string> causes;
  for (const SearchFinding& finding : live_search.finish().findings)
    causes[finding.name] = finding.cause;
  EXPECT_EQ(causes, (decltype(causes){{"one-vote", ""},
                                      {"catch-up", "one-vote"},
                                      {"linearizable: lost write", ""},
                                      {"linearizable: stale read", "linearizable: lost write"}}));
}

struct SpeedOfSearch : LiveSearchOfSystem {
  // The speeds of the varied runs, in their order.
  std::vector<int> speeds(int percent_of_core, const std::function<void(Trial&)>& more) {
    std::vector<int> seen;
    system.has_bugs = false;
    system.amend = [&](Trial& trial) {
      RunRecord& record = trial.run.record;
      record.cpu = CpuUse{seconds(100), seconds(percent_of_core)};
      more(trial);
      if (!record.plan.faults.empty() && record.plan.label != "control")
        seen.push_back(clock_speed(record.plan));
    };
    live_search.explore({1});
    return seen;
  }
  void SetUp() override {
    if (!backend_cannot("local", Capability::stall).empty()) {
      GTEST_SKIP() << "NOT TESTED, this host has no fast clocks";
    }
  }
};

TEST_F(SpeedOfSearch, follows_from_the_cpu_that_a_run_uses) {
  const auto [slowest, fastest] = std::ranges::minmax(speeds(40, [](Trial&) {}));
  EXPECT_EQ(fastest, 4);
  EXPECT_LT(slowest, 4) << "runs with many requests are slower";
  EXPECT_TRUE(live_search.finish().clocks.starts_with("4 times as fast"));
}

TEST_F(SpeedOfSearch, is_normal_for_nodes_that_spin) {
  EXPECT_EQ(speeds(100, [](Trial&) {}), std::vector(30, 1));
}

TEST_F(SpeedOfSearch, is_normal_after_a_finding_that_only_fast_runs_show) {
  const auto fail_if_fast = [](Trial& trial) {
    if (clock_speed(trial.run.record.plan) == 1) return;
    trial.run.record.warnings.emplace_back("it reads the counter");
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"crashes", "too fast"});
  };
  EXPECT_EQ(speeds(1, fail_if_fast), std::vector(30, 1));
  const LiveSearchReport report = live_search.finish();
  EXPECT_TRUE(report.findings.empty());
  EXPECT_TRUE(report.clocks.ends_with("it reads the counter")) << report.clocks;
  for (const std::string& text :
       {search_text(report), search_page(report, ""), search_json(report)}) {
    EXPECT_NE(text.find("crashes: too fast"), std::string::npos) << text;
  }
}

TEST_F(SpeedOfSearch, returns_to_normal_if_a_varied_run_has_an_unconfirmed_finding) {
  const std::vector<int> seen = speeds(1, [](Trial& trial) {
    if (clock_speed(trial.run.record.plan) == 1 || trial.request.seed < 5) return;
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"crashes", "too fast"});
  });
  EXPECT_EQ(std::vector(seen.end() - 20, seen.end()), std::vector(20, 1));
  const LiveSearchReport report = live_search.finish();
  EXPECT_TRUE(report.findings.empty());
  ASSERT_EQ(report.unconfirmed.size(), 1U);
  EXPECT_TRUE(system.kept.contains(report.unconfirmed.front().folder));
}

TEST_F(SpeedOfSearch, is_normal_for_each_workload_that_checks_a_deadline) {
  const live::WorkFolder folder(std::filesystem::temp_directory_path());
  const std::string manifest = folder.path() / "target.toml";
  write_file(manifest,
             "name = 'x'\nworkloads = ['register', 'cache']\nnode.command = ['sleep', '9']\n");
  PlanVariation both = variation_of("rate = 30\n", manifest);
  both.set_speed(10);
  std::map<std::string, std::set<int>> seen;
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    const RunPlan plan = both.with_everything_varied(seed);
    seen[plan.workload].insert(clock_speed(plan));
  }
  EXPECT_EQ(seen, (decltype(seen){{"cache", {1}}, {"register", {10}}}));
}

TEST_F(SpeedOfSearch, keeps_stalls_only_if_the_finding_of_their_probe_is_confirmed) {
  const auto allows_stalls = [](bool is_confirmed) {
    Trial normal;
    normal.result.validity = Validity::valid;
    SearchSpeed speed(normal, 1, true);
    Trial probe;
    probe.result.validity = is_confirmed ? Validity::invalid : Validity::unknown;
    (is_confirmed ? probe.result.findings : probe.unconfirmed).push_back({"crashes", "found"});
    probe.run.record.warnings.emplace_back("something went wrong");
    speed.learn_from_probe(probe);
    EXPECT_FALSE(speed.next_probe());
    return speed.allows_stalls();
  };
  EXPECT_TRUE(allows_stalls(true));
  EXPECT_FALSE(allows_stalls(false));
}

TEST_F(LiveSearchOfSystem, reports_a_smaller_plan_for_a_hang_only_after_a_full_wait) {
  system.has_bugs = false;
  bool has_hung = false;
  // One run hangs. After it, the system is only slower to recover than a trial run allows.
  system.amend = [&](Trial& trial) {
    const bool is_first = trial.run.record.faults.size() > 5 && !std::exchange(has_hung, true);
    if (!is_first && confirms_liveness(trial.run.record.plan)) return;
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"catch-up", ""});
  };
  explore();
  live_search.shrink_findings({1});
  const LiveSearchReport report = live_search.finish();
  ASSERT_EQ(report.findings.size(), 1U);
  EXPECT_EQ(report.findings.front().faults.size(), report.findings.front().first_size);
  EXPECT_EQ(report.findings.front().reproduced, 0U);
}

TEST_F(SpeedOfSearch, is_normal_at_once_after_a_warning_about_fast_clocks) {
  Trial normal;
  normal.run.record.cpu = CpuUse{seconds(100), seconds(1)};
  SearchSpeed speed(normal, std::nullopt, false);
  ASSERT_EQ(speed.speed(), 10);
  Trial probe;
  probe.run.record.warnings.emplace_back("it reads the counter");
  speed.learn_from_probe(probe);
  EXPECT_EQ(speed.speed(), 1);
  EXPECT_FALSE(speed.next_probe());
}

TEST_F(SpeedOfSearch, leaves_a_node_time_to_restart) {
  Trial normal;
  normal.run.record.cpu = CpuUse{seconds(100), seconds(1)};
  EXPECT_EQ(SearchSpeed(normal, std::nullopt, false, std::chrono::milliseconds(300)).speed(), 3);
  EXPECT_EQ(SearchSpeed(normal, std::nullopt, false, seconds(4)).speed(), 1);
}

TEST_F(SpeedOfSearch, is_not_probed_if_the_cluster_is_slow_to_start) {
  int runs = 0;
  const auto start_slowly = [&](Trial& trial) {
    ++runs;
    trial.run.record.ready = seconds(40);
  };
  EXPECT_EQ(speeds(1, start_slowly), std::vector(30, 1));
  EXPECT_EQ(runs, variation.sync_test(1) ? 32 : 31);
}

TEST(VariedRuns, that_are_unknown_prevent_a_valid_result_only_if_they_are_suspicious) {
  using enum UnknownCause;
  const std::pair<WhyUnknown, bool> cases[] = {{{too_few_changes}, false},
                                               {{undecided, "linearizable"}, false},
                                               {{no_recovery, awaits_operator}, false},
                                               {{undecided, possible_anomaly}, true},
                                               {{undecided, suspect_setup}, true},
                                               {{node_down, "n2"}, true},
                                               {{no_recovery}, true}};
  for (const auto& [why, is_suspicious] : cases) {
    ScriptedSystem system;
    system.has_bugs = false;
    system.amend = [&why = why](Trial& trial) {
      if (trial.request.seed != 3) return;
      trial.result = unfinished_result(why.cause, "something is odd");
      trial.result.verdicts.front().why = why;
    };
    PlanVariation variation = variation_of();
    LiveSearch search(system, variation, {1, 4}, false, [](const auto&, const auto&) {});
    const Tally tally = search.explore({1});
    EXPECT_EQ(tally.suspicious_variants, is_suspicious ? 1U : 0U);
    EXPECT_EQ(validity_of(tally), is_suspicious ? Validity::unknown : Validity::valid);
    EXPECT_EQ(search_text(search.finish()).find("unresolved") != std::string::npos, is_suspicious);
  }
}

TEST_F(LiveSearchOfSystem, waits_once_for_a_symptom_and_counts_the_later_runs) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    const auto& is_known = trial.request.is_known_symptom;
    if (!is_known || trial.request.seed % 10 != 5) return;
    trial.run.record.symptom = "catch-up";
    trial.was_cancelled = trial.had_known_symptom = is_known("catch-up");
    EXPECT_FALSE(is_known("recovery: a node cannot join"));
    if (trial.was_cancelled) return;
    trial.result.validity = Validity::invalid;
    trial.result.findings.push_back({"catch-up"});
  };
  EXPECT_FALSE(live_search.explore({1}).was_cancelled);
  const SearchFinding finding = live_search.finish().findings.at(0);
  EXPECT_EQ(finding.runs, 1U);
  EXPECT_EQ(finding.stopped_runs, 2U);
}

TEST_F(LiveSearchOfSystem, is_not_valid_if_a_run_was_stopped_with_a_symptom) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    trial.was_cancelled = trial.request.seed == 30;
    if (trial.was_cancelled) trial.run.record.symptom = "catch-up";
  };
  EXPECT_EQ(validity_of(explore()), Validity::unknown);
  EXPECT_TRUE(system.kept.contains(live_search.finish().unfinished.at(0).folder));
}

TEST_F(LiveSearchOfSystem, needs_no_successful_cas_in_a_run_once_another_has_had_one) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    RunResult& result = trial.result;
    result.operations = {{"read", {20, 0, 0}}, {"write", {20, 0, 0}}};
    if (trial.request.seed == 5) result.operations["cas"].ok = 1;
    if (trial.request.seed != 3 && trial.request.seed != 7) return;
    result.validity = Validity::unknown;
    result.verdicts.emplace_back().checker = "activity";
    add_doubt(result.verdicts.back(), {UnknownCause::no_success, "cas"}, "no cas succeeded");
  };
  EXPECT_EQ(live_search.explore({1}).unknown, 1U);
}

TEST(Reproduction, first_tries_no_faults) {
  ScriptedSystem system;
  const Trial failed = system.run({1, variation_of().with_other_faults(1)}, {});
  const RunPlan plan = Reproduction(failed.result.findings.at(0), failed).next(Random(1)).plan;
  EXPECT_TRUE(fault_words(plan).empty());
}

TEST_F(SpeedOfSearch, falls_on_a_starved_host) {
  const std::vector<int> seen = speeds(
      1, [](Trial& trial) { trial.run.record.cpu->mean_wait = std::chrono::milliseconds(4); });
  EXPECT_EQ(std::ranges::max(seen), 10);
  EXPECT_LE(seen.back(), 2);
}

TEST_F(LiveSearchOfSystem, is_unknown_if_no_membership_change_works) {
  system.has_bugs = false;
  system.amend = [](Trial& trial) {
    std::erase_if(trial.run.record.faults,
                  [](const auto& one) { return one.family == "membership"; });
    trial.run.record.faults.push_back({1, "membership", "join", {"n3"}, "", {}, {}, false, {}});
  };
  EXPECT_EQ(validity_of(explore()), Validity::unknown);
}

TEST_F(LiveSearchOfSystem, is_valid_without_findings) {
  system.has_bugs = false;
  EXPECT_EQ(validity_of(explore()), Validity::valid);
  EXPECT_TRUE(live_search.finish().findings.empty());
}

TEST_F(LiveSearchOfSystem, names_a_workload_that_was_checked_only_without_faults) {
  system.has_bugs = false;
  const std::vector<std::string>& workloads = system.experiment().manifest.workloads;
  system.amend = [&](Trial& trial) {
    trial.result.workload = workloads.at(trial.run.record.faults.empty() ? 0 : 1);
  };
  explore();
  EXPECT_EQ(live_search.finish().not_exercised["this workload was checked only without faults"],
            std::vector{workloads.at(0)});
}

TEST_F(LiveSearchOfSystem, stops_if_the_system_does_not_start_without_faults) {
  system.starts = false;
  const Tally tally = explore();
  EXPECT_EQ(tally.runs(), 1u);
  EXPECT_EQ(validity_of(tally), Validity::unknown);
  EXPECT_TRUE(live_search.failed_smoke_test());
}

TEST_F(LiveSearchOfSystem, spares_a_system_that_never_syncs_from_power_failures_and_says_so) {
  if (!backend_cannot("local", Capability::power).empty()) {
    GTEST_SKIP() << "NOT TESTED, this host has no disk faults";
  }
  ASSERT_TRUE(variation.sync_test(1));
  system.syncs = false;
  explore();
  const LiveSearchReport report = live_search.finish();
  for (const auto& [kind, count] : report.faults) EXPECT_FALSE(kind.starts_with("power")) << kind;
  EXPECT_NE(search_text(report).find("power-one"), std::string::npos);
  EXPECT_TRUE(variation.left_out().at("power-one").starts_with("no node synced"));
}

TEST(LiveSearchReport, links_to_folders_with_any_name) {
  LiveSearchReport report;
  report.unknowns.push_back({1, "why", "2/0001-x"});
  EXPECT_NE(
      search_page(report, "./a#b?c 100%/").find("'./a%23b%3Fc%20100%25/2/0001-x/report.html'"),
      std::string::npos);
}

TEST(LiveSearchReport, shows_what_a_system_wrote_as_text) {
  const std::string hostile = "<script>\x1b[2J";
  LiveSearchReport report{.target = hostile, .folder = "runs"};
  report.findings.push_back({"crashes", hostile, 1, {hostile}, hostile, hostile, hostile});
  report.findings.back().faults.push_back({1, hostile, hostile, {}, hostile, {}, {}, false, {}});
  report.findings.back().explanation = report.clocks = hostile;
  report.unknowns.push_back({1, hostile, hostile});
  report.unfinished = report.error_lines = report.unknowns;
  report.tracebacks.push_back({1, hostile, {hostile}, hostile, false, hostile});
  report.unconfirmed.push_back({hostile, 1, hostile, hostile});
  report.not_exercised[hostile] = {hostile};
  const std::string page = search_page(report, "");
  EXPECT_EQ(page.find("<script>\x1b"), std::string::npos);
  EXPECT_EQ(page.find("<script>\\u001b"), std::string::npos);
  EXPECT_EQ(search_text(report).find('\x1b'), std::string::npos);
}

}  // namespace
}  // namespace faultrig
