// The one loop that makes many runs. A strategy only chooses the next runs; this loop makes them on
// any runner and counts their results. ending.hpp turns the count into reports and an exit code.
//
// A result is recorded before the strategy sees it, and an invalid one counts whatever the run was
// made for. Only control runs (controls.hpp) can set a finding aside, and then the campaign is at
// best unknown.
//
// Runs go on in several threads. Deterministic ones are counted in the order in which they were
// chosen, so the result does not depend on the number of threads. Live ones are counted as they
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

// Counts the unknown runs of a campaign by their cause, and keeps one reason for each to show.

class UnknownRuns {
 public:
  void add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs = 1);
  bool empty() const { return groups_.empty(); }
  // The number of runs with each cause, under the reason of the first. "like this: " precedes it if
  // the others have different figures.
  std::map<std::string, std::uint64_t> counts() const;

 private:
  struct Group {
    std::string first_reason;
    bool reasons_differ = false;
    std::uint64_t runs = 0;
  };
  std::map<WhyUnknown, Group> groups_;
};

// Whether a run is unknown only because it showed too little: its faults had no effect, or its
// clients got too little done. Nothing in such a run points at the system or at the host.
bool showed_too_little(std::span<const Verdict> verdicts);

// Whether so few of all runs showed too little that the others decide the verdict.
inline constexpr std::uint64_t max_weak_percent = 10;
constexpr bool are_few(std::uint64_t weak_runs, std::uint64_t all_runs) {
  return weak_runs * 100 <= all_runs * max_weak_percent;
}

struct CampaignRules {
  std::uint64_t max_runs = 0;
  bool stops_at_failure = false;
  // The runs are a random sample of what the plan does. Then figures beyond their limits are a
  // failure, and a few runs that showed too little are tolerated.
  bool is_random_sample = true;
};

enum class RunRole {
  sample,   // a run of the plan as it is
  variant,  // a run of a changed plan, which may be unknown unless it is live and suspicious
  probe,    // it only informs the strategy, unless it has a finding
  repeat,   // it looks for a known finding again, so it counts only as the first invalid run
  // Its own chooser stopped it, because other runs cover what it would do. A run without a chooser
  // cannot be abandoned, and is taken for a probe.
  abandoned,
};

struct Tally {
  CampaignRules rules;
  std::uint64_t valid = 0, invalid = 0, unknown = 0;
  std::uint64_t variants = 0, unknown_variants = 0;  // among these
  std::uint64_t suspicious_variants = 0;  // among the unknown ones; see experiment/suspicion.hpp
  std::map<std::string, std::uint64_t> anomalies = {};  // by the name of the first finding
  UnknownRuns unknowns = {};                            // of samples and suspicious variants
  std::vector<std::uint64_t> weak_seeds = {};  // unknown samples that only showed too little
  std::vector<Verdict> checks = {};            // the worst verdict of each in the other samples
  Figures figures = {};                        // of all samples together
  bool met_expectation = false;                // some run had the verdict that the plan expects

  std::vector<UnconfirmedFinding> unconfirmed = {};

  // Among live runs, the first that fails as the plan expects replaces an earlier one.
  std::optional<Trial> first_failure = {};
  std::uint64_t first_failure_number = 0;  // among the runs, from 1

  // Stored runs have been reported already.
  std::vector<ExitCode> stored_codes = {};  // an unknown variant counts as valid here
  ExitCode last_stored_code = ExitCode::valid;
  std::vector<std::string> unknown_folders = {};

  bool was_cancelled = false;
  std::exception_ptr error = {};  // that ended the campaign after a run had been invalid
  std::string doubt = {};         // see Strategy::doubt

  std::uint64_t runs() const { return valid + invalid + unknown; }
};

// The verdict of all runs, without the limits of figures. It is unknown if no run was valid.
Validity validity_of(const Tally& tally);

// For a run that was cut short. Rates and shares are promised for a whole run, so any part of it
// may miss them; all other anomalies stand.
void ignore_goals(RunResult& result);

class Strategy {
 public:
  virtual ~Strategy() = default;

  virtual CampaignRules rules() const = 0;
  // The next runs, which may go on at once; none when the campaign is over. All earlier runs have
  // been counted by then.
  virtual std::vector<RunRequest> next_batch(Tally& tally) = 0;
  // Is called on the thread that is about to make the run, and may fill in the request's plan.
  virtual void prepare(RunRequest&) {}
  // Is called with a run that has a finding, before its control runs and on the same thread.
  virtual void preview(const Trial&) {}
  // Is called on the thread that made run `index` of the batch, and may correct its result unless
  // that is invalid.
  virtual RunRole inspect(std::size_t /*index*/, Trial&) { return RunRole::sample; }
  // Is called after `inspect` with each control run that the run needed.
  virtual void inspect_control(const Trial&) {}
  // Is called when the run has been counted, one call at a time. False ends the campaign.
  virtual bool learn(std::size_t /*index*/, const RunResult&) { return true; }
  // Why the campaign is not valid even if all its runs are; empty if there is no such reason.
  virtual std::string doubt() const { return ""; }
};

struct CampaignOptions {
  unsigned threads = 1;
  Cancellation cancellation = {};  // runs that it cuts short count only if they are invalid
  std::function<void(const Tally&)> progress = {};  // after every run, one call at a time
  // Is called with every run, even one that does not count, on the thread that made it.
  std::function<void(const Trial&)> observe = {};
  ControlRuns* controls = nullptr;  // borrowed; by default the campaign has its own
  bool makes_controls = true;       // false only if another process does
};

// An exception ends the campaign. It is rethrown unless some run was invalid; see Tally::error.
Tally run_campaign(Runner& runner, Strategy& strategy, const CampaignOptions& options);

// Whether a run has shown that its program does not repeat. No search can go back to a moment of
// such a program, and no find of it could be run again.

// The node, and the first two lines in which it answered the same input differently; empty when
// none did.
inline std::string difference_within(const RunRecord& record) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.end_causes.contains(EndCause::differing_answers)) continue;
    return node.name + ": " + (node.deaths.empty() ? node.down_at_end : node.deaths.front());
  }
  return "";
}

}  // namespace faultrig
