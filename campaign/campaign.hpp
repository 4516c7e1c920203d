// A campaign is a series of runs with one verdict. A strategy only chooses the next runs; the loop
// here executes them on any runner and counts their results. ending.hpp turns the counts into
// reports and an exit code.
//
// A result is recorded before the strategy sees it, and an invalid run counts whatever its purpose
// was. Only control runs (controls.hpp) can set a finding aside, and then the campaign is at best
// unknown.
//
// Runs execute on several threads. Deterministic runs are counted in the order in which they were
// chosen, so the result does not depend on the number of threads. Live runs are counted as they
// end.
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "campaign/controls.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"
#include "runner/runner.hpp"

namespace faultrig {

// Counts the unknown runs of a campaign by cause, and keeps one reason for each cause to print.
class UnknownRuns {
 public:
  void add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs = 1);
  bool empty() const { return groups_.empty(); }
  // Returns the number of runs with each cause, keyed by the reason of the first such run. The key
  // starts with "for example: " if the other runs' reasons differ from it.
  std::map<std::string, std::uint64_t> counts() const;

 private:
  struct Group {
    std::string first_reason;
    bool reasons_differ = false;
    std::uint64_t runs = 0;
  };
  std::map<WhyUnknown, Group> groups_;
};

// Returns whether a run is weak, that is, unknown only for lack of evidence: its faults had no
// effect, or too few operations succeeded. Such a run suggests no problem in the system or the
// host.
bool lacks_evidence(std::span<const Verdict> verdicts);

inline constexpr std::uint64_t max_weak_percent = 10;
// Returns whether the weak runs are few enough for the other runs to decide the verdict.
constexpr bool are_weak_runs_tolerable(std::uint64_t weak_runs, std::uint64_t all_runs) {
  return weak_runs * 100 <= all_runs * max_weak_percent;
}

// When a campaign stops, and how its results are interpreted.
struct CampaignRules {
  std::uint64_t max_runs = 0;
  bool stops_at_failure = false;
  // Whether the runs are a random sample of the plan's behavior. If so, a metric that exceeds its
  // limit is a failure, and a few weak runs are tolerated.
  bool is_random_sample = true;
};

// The purpose of a run, which decides how it counts toward the campaign's verdict.
enum class RunRole {
  sample,   // a run of the unchanged plan
  variant,  // a run of a changed plan; `unknown` is tolerated unless it is live and suspicious
  probe,    // only informs the strategy, and is not counted unless it has a finding
  repeat,   // tries to reproduce a finding, so it counts only if it is the first invalid run
  // Stopped by its own chooser because other runs cover the same interleavings; never counted. A
  // run without a chooser cannot be abandoned, and is treated as a probe.
  abandoned,
};

// A reason why a campaign is at best unknown, even if all its runs are valid.
struct CampaignDoubt {
  enum class Cause {
    nondeterminism,  // the program's runs cannot be reproduced
    incomplete,      // the runs did not test what they were meant to
    suspected_bug,   // a possible bug was neither confirmed nor ruled out
    error,           // a problem with the setup or the host ended the campaign
  };
  Cause cause;
  std::string message;  // for the user
};

// The accumulated results of a campaign.
struct Tally {
  CampaignRules rules;
  std::uint64_t valid = 0, invalid = 0, unknown = 0;
  std::uint64_t variants = 0, unknown_variants = 0;  // counted runs that are not samples
  // a subset of the unknown variants; see experiment/suspicion.hpp
  std::uint64_t suspicious_variants = 0;
  std::map<std::string, std::uint64_t> anomalies = {};  // invalid runs by their first finding
  UnknownRuns unknowns = {};                   // the unknown samples and suspicious variants
  std::vector<std::uint64_t> weak_seeds = {};  // the seeds of weak samples; see `lacks_evidence`
  std::vector<Verdict> checks = {};            // each checker's worst verdict in the other samples
  ScriptMetrics figures = {};                  // the workload's metrics over all samples
  bool met_expectation = false;                // some run had the verdict that the plan expects

  std::vector<UnconfirmedFinding> unconfirmed = {};  // findings that control runs set aside

  // The invalid run to report. Among live runs, the first that fails as the plan expects replaces
  // an earlier one.
  std::optional<Trial> first_failure = {};
  std::uint64_t first_failure_number = 0;  // its position among the runs, from 1

  // These three describe the stored runs, which have written their folders and reports already.
  std::vector<ExitCode> stored_codes = {};  // an unknown variant counts as valid here
  ExitCode last_stored_code = ExitCode::valid;
  std::vector<std::string> unknown_folders = {};

  bool was_cancelled = false;
  std::exception_ptr error = {};  // set if an exception ended the campaign after an invalid run
  std::optional<CampaignDoubt> doubt = {};  // see Strategy::doubt

  std::uint64_t runs() const { return valid + invalid + unknown; }
};

// Returns the combined verdict of all runs, ignoring limits on metrics. Valid requires a valid run,
// and no doubt, unconfirmed finding, suspicious variant or unknown sample, except a few weak ones.
Validity validity_of(const Tally& tally);

// Drops the checks of performance and availability from the result of a run that was cut short.
// Those goals apply to a whole run, so a part of it may miss them. All other anomalies remain.
void ignore_goals(RunResult& result);

// Chooses the runs of a campaign, such as a range of seeds, a search, or candidates for shrinking.
class Strategy {
 public:
  virtual ~Strategy() = default;

  // Returns when the campaign stops, and how its results are interpreted.
  virtual CampaignRules rules() const = 0;
  // Returns the next runs, which may execute in parallel, or none if the campaign is over. All
  // earlier runs have been counted by then.
  virtual std::vector<RunRequest> next_batch(Tally& tally) = 0;
  // Called on the thread that is about to execute the run. It may fill in the request's plan.
  virtual void prepare(RunRequest&) {}
  // Called for a run that has a finding, before its control runs and on the same thread.
  virtual void preview(const Trial&) {}
  // Returns the role of run `index` of the batch, and may correct its result unless that is
  // invalid. Called on the thread that executed the run.
  virtual RunRole inspect(std::size_t /*index*/, Trial&) { return RunRole::sample; }
  // Called after `inspect` for each control run that the run needed.
  virtual void inspect_control(const Trial&) {}
  // Receives the result of run `index` of the batch once it has been counted, never concurrently.
  // Returns false to end the campaign.
  virtual bool learn(std::size_t /*index*/, const RunResult&) { return true; }
  // Returns why the campaign cannot be valid even if all its runs are, or nothing.
  virtual std::optional<CampaignDoubt> doubt() const { return std::nullopt; }
};

struct CampaignOptions {
  unsigned threads = 1;
  Cancellation cancellation = {};  // runs that it cuts short count only if they are invalid
  std::function<void(const Tally&)> progress = {};  // called after each run, never concurrently
  // Called for every run, even one that does not count, on the thread that executed it.
  std::function<void(const Trial&)> observe = {};
  ControlRuns* controls = nullptr;  // borrowed; by default the campaign has its own
  bool makes_controls = true;       // false only if the parent process makes the control runs
};

// Executes the runs that the strategy chooses, and returns their tally. An exception ends the
// campaign, and is rethrown unless some run was invalid; see Tally::error.
Tally run_campaign(Runner& runner, Strategy& strategy, const CampaignOptions& options);

// Evidence that a node responded differently to the same input. Such a program cannot be searched,
// because no run of it can be reproduced.
struct NondeterministicNode {
  std::string name;
  std::string difference;  // the first two lines that differed

  std::string message() const { return name + ": " + difference; }
};
// Returns the first node that responded differently to the same input in this run, if any.
std::optional<NondeterministicNode> find_nondeterministic_node(const RunRecord& record);

}  // namespace faultrig
