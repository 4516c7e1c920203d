// `--search` on a live backend: runs of varied plans until the budget ends, grouped by what they
// find.
//
// It begins with a run without faults, and probes that choose the speed of the clocks. It goes on
// after a finding, and spends a share of its runs on reproducing it. The folder of a finding is on
// disk before the finding is announced. If a finding stays unconfirmed (controls.hpp), the rest of
// the search does without the instrument that may have caused it.
#pragma once

#include <deque>
#include <filesystem>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "campaign/campaign.hpp"
#include "campaign/search_findings.hpp"
#include "campaign/seeds.hpp"
#include "campaign/variation.hpp"
#include "experiment/membership_outcome.hpp"
#include "reports/search_report.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// The distinct tracebacks that nodes have logged in the runs of a search while they kept running.
//
// Correct servers log the same few network errors in every run. A bug is more likely behind a
// traceback that names a programming error or is rare, so those are listed first.

class TracebackTally {
 public:
  void add(const Trial& trial);
  // Folders are given relative to `search_folder`.
  std::vector<SearchTraceback> ranked(const std::filesystem::path& search_folder) const;
  void keep_examples(Runner& runner) const;

 private:
  struct Entry {
    SearchTraceback traceback;
    std::optional<Trial> example;  // the first run; only a limited number of entries have one
  };

  std::map<std::string, Entry> entries_;  // by Crash::identity
};

// Chooses how fast the clocks of a live search run, and whether its threads can be stalled.
//
// The speed follows from the CPU that a fault-free run used at normal speed. A probe, which is the
// same run at that speed, must then do as well. Later, runs whose threads wait too long for a
// processor halve the speed.

class SearchSpeed {
 public:
  struct Probe {
    int speed = 1;
    bool has_stalls = false;
  };

  // `normal` is the fault-free run. `given` is a speed that must not be changed.
  SearchSpeed(const Trial& normal, std::optional<int> given, bool wants_stalls);

  // Nothing once the choice is made.
  std::optional<Probe> next_probe() const;
  void learn_from_probe(const Trial& probe);
  void learn_from_run(const RunRecord& record);
  // Returns to normal speed after this unconfirmed finding. False if the speed was given.
  bool distrust_fast_clocks(const Finding& finding);

  int speed() const { return speed_; }
  bool allows_stalls() const { return allows_stalls_; }
  // How the last probe with stalls misbehaved; empty if it did not.
  const std::string& obstacle() const { return obstacle_; }
  // What was chosen and why, as a sentence; empty if there was no choice.
  const std::string& note() const { return note_; }

 private:
  std::string new_warning(const Trial& probe) const;
  std::string misbehavior(const Trial& probe) const;

  RunResult normal_;
  std::vector<std::string> normal_warnings_;
  bool is_given_;
  int speed_ = 1;
  bool allows_stalls_ = false;
  std::deque<Probe> probes_;
  std::deque<bool> starved_;  // for each of the latest runs at this speed
  std::string obstacle_, note_;
};

// Warnings that begin alike, apart from numbers, are of one kind.
std::string kind_of_warning(std::string warning);

class LiveSearch final : public Strategy {
 public:
  // Is called whenever the report has changed, one call at a time, with the names of the findings
  // that are new.
  using Progress = std::function<void(const LiveSearchReport&, const std::vector<std::string>&)>;

  // The runner and the variation are borrowed. The runner must allow several runs at once. Until
  // there is a finding, control runs and runs that wait for recovery outlast `budget`, unless a
  // signal has ended it.
  LiveSearch(Runner& runner, PlanVariation& variation, SeedRange seeds, bool stops_at_failure,
             Progress progress, Cancellation budget = {});

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_, false}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  void prepare(RunRequest& request) override;
  RunRole inspect(std::size_t index, Trial& trial) override;
  void inspect_control(const Trial& trial) override;
  bool learn(std::size_t index, const RunResult& result) override;
  std::string doubt() const override;

  Tally explore(CampaignOptions options);

  // The first run has no faults. If it gets no request to the system, it is the only one.
  const std::optional<Trial>& failed_smoke_test() const { return failed_smoke_test_; }
  // These two may be called from any thread.
  bool has_findings() const;
  bool needs_shrinking() const;

  // Only tries to reproduce the findings, until that is done or cancelled. These runs may add
  // findings of their own.
  void shrink_findings(const CampaignOptions& options);
  // Keeps the runs that the report names. It must be called even after an error.
  LiveSearchReport finish();

 private:
  enum class Phase { opening, probing, exploring, shrinking };
  struct Group {
    std::uint64_t runs = 0;
    Trial example;
    std::string note;  // the warning, or why the example is unknown
  };

  std::vector<RunRequest> opening_tests() const;
  std::vector<RunRequest> next_probe();
  void learn_from_sync_test(const RunResult& result);
  void note_tracebacks(const Trial& trial);
  void note_coverage(const Trial& trial);
  void avoid_instrument_of(const Trial& trial);
  void announce(const Tally& tally);
  Stop reason_to_end_overtime() const;
  LiveSearchReport report() const;
  void add_not_exercised(LiveSearchReport& report) const;

  Runner& runner_;
  PlanVariation& variation_;
  SeedRange seeds_;
  bool stops_at_failure_;
  bool checks_responses_;
  Progress progress_;
  Cancellation budget_;
  ControlRuns controls_;
  Phase phase_ = Phase::opening;  // changes only between batches

  mutable std::mutex mutex_;                    // guards the members below
  std::uint64_t explored_ = 0, attempted_ = 0;  // runs that were started
  std::optional<Trial> failed_smoke_test_;
  std::optional<SearchSpeed> speed_;
  std::uint64_t valid_ = 0, invalid_ = 0, unknown_ = 0;  // copied from the tally
  std::uint64_t valid_varied_runs_ = 0;
  MembershipOutcome membership_ = MembershipOutcome::not_tried;
  SearchFindings findings_;
  std::vector<std::string> unannounced_;  // the names of new findings
  std::vector<Trial> announced_;  // their folders stay until the stored report no longer names them
  std::map<WhyUnknown, Group> unknowns_;
  std::map<std::string, Group> warnings_;  // by kind
  TracebackTally tracebacks_;
  std::map<std::string, FaultCount> faults_;  // by kind
  std::set<std::string> checked_workloads_;
};

}  // namespace faultrig
