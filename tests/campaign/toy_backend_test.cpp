// A backend is one class. This one is known to no other file, and gets seeds, attempts, a search,
// shrinking and suites from the code that serves the real backends.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <functional>

#include "campaign/ending.hpp"
#include "campaign/search/search.hpp"
#include "campaign/seeds.hpp"
#include "campaign/shrink.hpp"
#include "campaign/suite/run.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "experiment/run_folder.hpp"
#include "harness/store.hpp"
#include "live/host/folder_lock.hpp"
#include "live/machine/work_folder.hpp"
#include "runner/simulation_runner.hpp"
#include "tests/campaign/plans_support.hpp"

namespace faultrig {
namespace {

// Its "cluster" is one register, which forgets a write if n2 is cut off. A run has three faults,
// and every fourth seed draws that partition as the second.
class ToyBackend final : public InProcessRunner {
 public:
  using InProcessRunner::InProcessRunner;
  BackendTraits traits() const override { return {.name = "toy", .is_deterministic = true}; }

  std::function<void(const RunRequest&, const Cancellation&)> before_run;  // may be empty

 private:
  JudgedRun execute(const RunRequest& request, const RunFolder* folder,
                    const Cancellation& cancellation) override {
    if (before_run) before_run(request, cancellation);
    JudgedRun run;
    RunRecord& record = run.record;
    const RunPlan& plan = record.plan = plan_for(request);
    record.ready = Time{};
    record.main_ended = record.ended = plan.duration;
    const auto inject = [&](const std::string& kind, std::int64_t at_ms) {
      FaultRecord& fault = record.faults.emplace_back();
      fault.kind = kind;
      fault.started = std::chrono::milliseconds(at_ms);
      fault.order = Value::map({{"fault", kind}, {"at_ms", at_ms}});
    };
    for (const Options& step : plan.fault_script) {
      inject(step.text("fault", ""), step.integer("at_ms", 0, 0, INT64_MAX));
    }
    for (int i = 1; i <= 3 && plan.fault_script.empty() && !plan.faults.empty(); ++i) {
      inject(i == 2 && request.seed % 4 == 0 ? "partition-one" : "pause-one",
             std::int64_t{500} * i);
    }
    const bool forgets = std::ranges::count(record.faults, "partition-one", &FaultRecord::kind) > 0;
    const std::string history =
        R"({"index":0,"time":1,"type":"invoke","process":0,"f":"write","value":7}
{"index":1,"time":2,"type":"ok","process":0,"f":"write","value":7}
{"index":2,"time":3,"type":"invoke","process":0,"f":"read","value":null}
{"index":3,"time":4,"type":"ok","process":0,"f":"read","value":)" +
        std::string(forgets ? "null" : "7") + "}\n";
    if (folder != nullptr) {
      record.folder = folder->path().string();
      write_file(folder->file("plan.toml"), to_toml(plan));
      write_file(folder->file("history.jsonl"), history);
    }
    run.history = read_history_jsonl(history, "toy").history;
    const std::unique_ptr<Checker> checkers[] = {make_linearizability_checker("cas-register")};
    run.judgement = judge(run.history, checkers, budget_of(plan), nullptr);
    return run;
  }
};

struct Toy : testing::Test {
  Toy() {
    RunPlan plan = simulated_plan("", "[nemesis]\nfaults = [\"pause\"]\n[expect]\nattempts = 9\n");
    Experiment experiment = experiment_of(read_simulation(plan, raft_kv_manifest()));
    experiment.simulation.reset();
    experiment.plan.backend = "toy";
    OutputOptions output{.runs_folder = scratch.path() / "runs", .quiet = true};
    runner = std::make_shared<ToyBackend>(std::move(experiment), std::move(output));
  }
  RunResult latest() const { return read_run_result(scratch.path() / "runs/latest").result; }

  live::WorkFolder scratch{std::filesystem::temp_directory_path()};
  std::shared_ptr<ToyBackend> runner;
};

TEST_F(Toy, gets_seeds_and_keeps_the_first_that_fails) {
  SeedStrategy seeds({1, 12}, false);
  const Tally tally = run_campaign(*runner, seeds, {2});
  EXPECT_EQ(tally.valid, 9u);
  EXPECT_EQ(tally.invalid, 3u);
  EXPECT_EQ(end_campaign(*runner, tally, "the first"), ExitCode::anomaly);
  EXPECT_EQ(latest().seed, 4u);
  EXPECT_EQ(latest().findings.at(0).name(), tally.first_failure->result.findings.at(0).name());
}

TEST_F(Toy, a_seed_that_was_cut_short_counts_if_it_is_invalid) {
  bool is_late = false;
  runner->before_run = [&](const RunRequest& request, const Cancellation& cancellation) {
    is_late = is_late || request.seed == 4;
    cancellation.is_requested();
  };
  SeedStrategy seeds({1, 12}, false);
  const Cancellation budget([&] { return is_late ? "the budget ended" : ""; });
  const Tally tally = run_campaign(*runner, seeds, {1, budget});
  EXPECT_EQ(tally.runs(), 4u);
  EXPECT_EQ(end_campaign(*runner, tally, "the first"), ExitCode::anomaly);
}

TEST_F(Toy, an_anomaly_wins_over_later_errors) {
  runner->before_run = [](const RunRequest& request, const Cancellation&) {
    if (request.seed == 6 || request.is_stored) throw EnvironmentError("cannot", "go on", 0);
  };
  SeedStrategy seeds({1, 12}, false);
  const Tally tally = run_campaign(*runner, seeds, {2});
  EXPECT_EQ(end_campaign(*runner, tally, "the first"), ExitCode::anomaly);
}

TEST_F(Toy, the_printed_verdict_includes_the_expectation) {
  Experiment experiment = runner->experiment();
  experiment.plan.expected_verdict = "invalid";
  ToyBackend expecting(std::move(experiment), runner->output());
  SeedStrategy seeds({1, 3}, false);
  const Tally tally = run_campaign(expecting, seeds, {1});
  EXPECT_EQ(validity_of(tally), Validity::valid);
  EXPECT_EQ(final_validity(expecting, tally), Validity::unknown);
  EXPECT_EQ(end_campaign(expecting, tally, ""), ExitCode::unknown);
}

TEST_F(Toy, shrinking_keeps_its_best_run_after_an_error) {
  const Trial original = runner->run({4}, {});
  const auto break_backend = [&](const Shrunk&) {
    runner->before_run = [](const RunRequest&, const Cancellation&) {
      throw EnvironmentError("cannot", "go on", 0);
    };
  };
  const Shrunk shrunk =
      shrink(*runner, original, failure_of(original.result.findings).value(), {1}, break_backend);
  EXPECT_TRUE(shrunk.best && shrunk.error);
}

TEST_F(Toy, gets_attempts) {
  EXPECT_EQ(run_attempts(*runner, 6), ExitCode::anomaly);
  EXPECT_EQ(latest().seed, 8u);
}

TEST_F(Toy, gets_a_search) {
  SearchStrategy search(*runner, {1, 40}, false);
  const Tally tally = run_campaign(*runner, search, {2});
  EXPECT_EQ(tally.runs(), 40u);
  EXPECT_GT(tally.variants, 0u);
  EXPECT_EQ(end_campaign(*runner, tally, "the first"), ExitCode::anomaly);
}

TEST_F(Toy, gets_shrinking) {
  const Trial original = runner->run({4}, {});
  ASSERT_EQ(original.run.record.faults.size(), 3u);
  const Shrunk shrunk =
      shrink(*runner, original, failure_of(original.result.findings).value(), {2});
  ASSERT_TRUE(shrunk.best);
  ASSERT_EQ(shrunk.best->run.record.faults.size(), 1u);
  EXPECT_EQ(shrunk.best->run.record.faults[0].kind, "partition-one");
}

struct ToySuite : Toy {
  SuiteFolder run_cells(const std::vector<std::uint64_t>& seeds) {
    std::vector<PlannedCell> cells;
    for (const std::uint64_t seed : seeds) {
      cells.push_back({.cell = {}, .seed = seed, .backend = runner->traits(), .runner = runner});
      cells.back().cell.id = std::to_string(seed);
    }
    SuiteFolder folder =
        SuiteFolder::create(scratch.path() / "suites", "toy", {}, live::lock_folder);
    const SuiteRunOptions options;
    SuiteRun(folder, cells, options).run();
    return folder;
  }
};

TEST_F(ToySuite, checks_a_cell_that_a_signal_cuts_short) {
  runner->before_run = [](const RunRequest&, const Cancellation& cancellation) {
    std::raise(SIGTERM);  // in the copy of this process that runs the cell
    cancellation.is_requested();
  };
  EXPECT_EQ(run_cells({4}).finished().at("4").status, CellStatus::anomaly);
}

TEST_F(ToySuite, keeps_the_run_that_fails) {
  const SuiteFolder folder = run_cells({3, 4});
  EXPECT_EQ(folder.finished().at("3").verdict, Validity::valid);
  const CellResult& failed = folder.finished().at("4");
  EXPECT_EQ(failed.status, CellStatus::anomaly);
  EXPECT_EQ(failed.backend, "toy");
  EXPECT_TRUE(std::filesystem::exists(folder.path() / failed.page)) << failed.page;
}

}  // namespace
}  // namespace faultrig
