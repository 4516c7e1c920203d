// `--search` on a live backend: runs of varied plans until the budget ends, grouped by what they
// find.
//
// It begins with a run without faults, and probes that choose the speed of the clocks. It goes on
// after a finding, and spends a share of its runs on reproducing it. The folder of a finding is on
// disk before the finding is announced. If a finding stays unconfirmed (controls.hpp), the rest of
// the search does without the instrument that may have caused it.
//
// Showing that a system never recovers takes a minute. Once one run has waited that long, later
// runs with the same symptom are stopped after a brief wait, and only counted.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "campaign/campaign.hpp"
#include "campaign/search/search_findings.hpp"
#include "campaign/search/search_logs.hpp"
#include "campaign/search/search_speed.hpp"
#include "campaign/search/variation.hpp"
#include "campaign/seeds.hpp"
#include "experiment/membership_outcome.hpp"
#include "reports/search_report.hpp"
#include "runner/runner.hpp"

namespace faultrig {

class LiveSearch final : public Strategy {
 public:
  // Called whenever the report has changed, never concurrently, with the names of the new findings.
  using Progress = std::function<void(const LiveSearchReport&, const std::vector<std::string>&)>;

  // The runner and the variation are borrowed. The runner must allow several runs at once. Until
  // there is a finding, control runs and runs that wait for recovery outlast `budget`, unless a
  // signal has ended it.
  LiveSearch(Runner& runner, PlanVariation& variation, SeedRange seeds, bool stops_at_failure,
             Progress progress, Cancellation budget = {});

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_, false}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  // Fills in the request just before it runs, with a newly varied plan or an attempt to reproduce a
  // finding. Preliminary tests keep their plans.
  void prepare(RunRequest& request) override;
  // Marks the run's findings as known while its control runs are under way, so that other runs with
  // the same symptom can stop early.
  void preview(const Trial& trial) override;
  // Records the run's findings and coverage, adapts the clock speed and faults of later runs, and
  // returns how the run counts toward the verdict.
  RunRole inspect(std::size_t index, Trial& trial) override;
  // Records the time that a control run took, and any finding that only it has shown.
  void inspect_control(const Trial& trial) override;
  // Returns false, which ends the search, if the first run without faults showed a broken setup.
  bool learn(std::size_t index, const RunResult& result) override;
  // Returns why the search cannot count as valid, such as an unresolved possible bug or the lack of
  // any valid varied run, or else nothing.
  std::optional<CampaignDoubt> doubt() const override;

  // After `deadline`, new runs explore only if no finding needs shrinking. Running ones continue.
  void prefer_shrinking_after(Cancellation deadline) { exploring_time_ = std::move(deadline); }
  // Runs the search until its seeds are used up or it is cancelled, and returns its tally.
  Tally explore(CampaignOptions options);

  // Returns the first, fault-free run if it could not get a request through, which ends the search.
  const std::optional<Trial>& failed_smoke_test() const { return failed_smoke_test_; }
  // Returns whether the search has recorded a finding. It may be called from any thread.
  bool has_findings() const;
  // Returns whether some finding still lacks a small plan that is confirmed to reproduce it. It may
  // be called from any thread.
  bool needs_shrinking() const;

  // Only tries to reproduce the findings, until that is done or cancelled. These runs may add
  // findings of their own.
  void shrink_findings(const CampaignOptions& options);
  // Returns the final report and stores the runs that it names. Call it even after an error.
  LiveSearchReport finish();

 private:
  enum class Phase { opening, probing, exploring, shrinking };
  // Runs that share a warning, a symptom or a reason for being unknown.
  struct Group {
    std::uint64_t runs = 0;
    Trial example;
    std::string note;  // the warning, or why the example is unknown
    bool is_suspicious = false;
  };

  // Returns the smoke test, and also the sync test if the two may run at the same time.
  std::vector<RunRequest> opening_tests();
  // Returns the next run that tests a clock speed or stalls, or none once the speed is chosen.
  std::vector<RunRequest> next_probe();
  // Records how long a restart took, and excludes disk and power faults if they cannot work.
  void learn_from_sync_test(const Trial& trial);
  // Passes the measured start times to `variation_`, and creates `speed_` from the smoke test.
  void choose_pace();
  // Collects the logged errors and the time of any run, and counts one that was stopped for a
  // symptom.
  void observe(const Trial& trial);
  // Adds the run's real time to `times_`, split by activity.
  void note_time(const Trial& trial);
  // Drops the activity check if it only lacks a successful CAS, and one has succeeded in another
  // run.
  void excuse_missing_cas(RunResult& result);
  // Returns whether a finding of this name has been recorded or is awaiting its control runs.
  bool is_known_symptom(const std::string& symptom) const;
  // Records for the report what the run exercised, its warnings, and why it was unknown if it was.
  void note_coverage(const Trial& trial);
  void count_faults(const Trial& trial);
  // Turns off fast clocks, or else stalls, for later runs. Requires an unconfirmed finding.
  void avoid_instrument_of(const Trial& trial);
  // Calls `progress_` with the current report and the names of the new findings.
  void announce(const Tally& tally);
  // Returns why the runs that may outlast the budget must stop, if they must.
  Stop reason_to_end_overtime() const;
  LiveSearchReport report() const;
  // Lists in `report` the kinds of fault and the workloads that the search did not test, by reason.
  void add_not_exercised(LiveSearchReport& report) const;

  Runner& runner_;
  PlanVariation& variation_;
  SeedRange seeds_;
  bool stops_at_failure_;
  bool checks_responses_;
  Progress progress_;
  Cancellation budget_, exploring_time_;
  ControlRuns controls_;
  Phase phase_ = Phase::opening;      // changes only between batches
  std::optional<RunPlan> sync_test_;  // until it starts; also changes only between batches

  mutable std::mutex mutex_;                    // guards the members below
  std::uint64_t explored_ = 0, attempted_ = 0;  // runs that were started
  std::optional<Trial> failed_smoke_test_;
  std::optional<Trial> smoke_test_;  // until the speed is chosen
  std::optional<Duration> restart_time_;
  std::optional<SearchSpeed> speed_;
  bool has_cas_worked_ = false;
  std::uint64_t valid_ = 0, invalid_ = 0, unknown_ = 0;  // copied from the tally
  std::uint64_t valid_varied_runs_ = 0;
  MembershipOutcome membership_ = MembershipOutcome::not_tried;
  SearchFindings findings_;
  std::vector<std::string> unannounced_;  // the names of new findings
  std::vector<Trial> announced_;  // their folders stay until the stored report no longer names them
  std::map<WhyUnknown, Group> unknowns_;
  std::map<std::string, Group> warnings_;  // by kind
  std::map<std::string, Group> stopped_;   // runs that were cut short, by their symptom
  std::multimap<std::uint64_t, std::string> under_review_;  // names of findings, by the run's seed
  std::map<std::string, Duration> times_;                   // see LiveSearchReport
  TracebackTally tracebacks_;
  ErrorLineTally error_lines_;
  std::map<std::string, FaultCount> faults_;           // by kind
  std::map<std::string, bool> checked_workloads_;      // whether each was checked under faults
  std::map<std::string, std::uint64_t> unknown_runs_;  // by workload
  std::set<std::string> setup_errors_;                 // the workloads that had one
};

}  // namespace faultrig
