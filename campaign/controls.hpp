// Control runs rule out faultrig's own instruments as the cause of a finding. The instruments are
// fast clocks, and the trapping of system calls that thread stalls need. The delays of a stall are
// not an instrument but a fault, since any thread may be held up in production.
//
// Clock faults have a side effect that is treated in the same way. Unless waits are trapped, the
// kernel compares a deadline from the node's clock with the host's clock, so a thread may hang.
// Trapping them is an instrument too. Clock faults need it to reach timers, so a finding that needs
// the faults counts even if it needs the trap as well.
//
// A finding under an instrument is confirmed if it recurs without the instrument. It is also
// confirmed if it needs the faults and the instrument does not explain it: it does not recur with
// the instrument alone, nor in most runs with the instrument and the faults other than stalls. That
// keeps the rare bugs that only many fast runs reach. Any other finding is unconfirmed.
//
// A finding is unconfirmed without any new run if suspect_checks.hpp attributes it to the setup.
//
// Updates that are missing get the control runs of missing_work.hpp first, with or without an
// instrument.
//
// A run without a finding may need the control runs of discarded_data.hpp, service_exits.hpp,
// repeated_times.hpp and masked_losses.hpp.
//
// Cost: one run for a finding that recurs readily and at most nine for any other, once a campaign.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "campaign/discarded_data.hpp"
#include "campaign/masked_losses.hpp"
#include "campaign/missing_work.hpp"
#include "campaign/repeated_times.hpp"
#include "campaign/service_exits.hpp"
#include "campaign/suspect_checks.hpp"
#include "runner/runner.hpp"

namespace faultrig {

struct Instruments {
  bool fast_clocks = false;
  bool stalls = false;
  bool untrapped_waits = false;  // under clock faults; only a run can show this, not its plan
  bool trapped_waits = false;    // by `trap_waits` alone

  bool any() const { return fast_clocks || stalls || untrapped_waits || trapped_waits; }
  bool operator==(const Instruments&) const = default;
};
Instruments instruments_of(const RunPlan& plan);

// Adds a warning that the run's findings may be unconfirmed. It is for runs whose control runs
// another process makes.
void note_pending_controls(Trial& trial);

// Begins the hint in a run's record that says why a finding counts.
inline constexpr const char* confirmed_by_controls = "control runs confirmed";

struct UnconfirmedFinding {
  std::string name;              // Finding::name
  std::string reason;            // what the control runs showed, as a clause
  std::filesystem::path folder;  // the folder of the first run that showed it, which is kept
  std::uint64_t runs = 0;        // how many runs showed it
};

// Confirms findings or sets them aside. It remembers its decisions, so one object should serve a
// whole campaign. It is thread-safe.
class ControlRuns {
 public:
  // The runner is borrowed. A finding whose control runs are cancelled is unconfirmed.
  ControlRuns(Runner& runner, Cancellation cancellation)
      : runner_(runner), cancellation_(std::move(cancellation)) {}

  // Makes the control runs that this run's findings need, and returns them. In the run and in its
  // controls, unconfirmed findings move to Trial::unconfirmed, and a check that has no other
  // finding becomes unknown.
  std::vector<Trial> review(Trial& trial);

  // Returns the findings that were set aside and that no later run has confirmed.
  std::vector<UnconfirmedFinding> unconfirmed() const;

 private:
  // An unconfirmed finding, and the instruments that may have caused it.
  struct Doubt {
    UnconfirmedFinding finding;
    Instruments suspected = {};  // none if the control runs were not completed
    int reviews = 0;             // how often it was reviewed under the suspected instruments
  };
  struct Case;
  class Examination;

  // The part of `review` for an invalid run.
  std::vector<Trial> review_findings(Trial& trial);
  // If this run's faults could hide a crash or lost updates, or an emptied /tmp may explain its
  // anomaly, makes control runs that would show the bug. If one does, or cannot be made, this run
  // becomes unknown. Returns the control run that confirms a bug, if any.
  std::vector<Trial> review_hidden_bugs(Trial& trial);
  // Records the result of such control runs in this run. Returns the one that confirms a bug.
  std::vector<Trial> apply_result(ControlResult found, Trial& trial);
  // Tests whether a list that stopped at a usual page size really has pages. Returns the control
  // run that confirms stopped work instead, if any.
  std::vector<Trial> review_page_size(Trial& trial, const std::string& check);
  // Sets aside the run's findings that `suspect_checks_` attributes to the setup.
  void review_setup(Trial& trial);
  // Sets the run's finding of missing updates aside if `missing_work_` finds a harmless cause.
  void review_missing_work(Trial& trial);
  // Lists a finding as unconfirmed because of `cause`, and keeps the first run that it applies to.
  void note_explained(const Finding& explained, const std::string& cause, const Trial& trial);
  // Returns what may have caused the run's findings, other than the system.
  Instruments suspects_in(const Trial& trial) const;
  // Waits until no other thread reviews the run's findings, then reserves those that need a review.
  std::vector<Case> claim_cases(const Trial& trial);
  // Records each case as confirmed or doubted, and wakes waiting threads. Requires `mutex_`.
  void close_cases(const std::vector<Case>& cases, const std::vector<Trial>& runs, Trial& trial);
  void confirm(const Finding& finding);
  void set_aside_unconfirmed(Trial& trial);

  Runner& runner_;
  Cancellation cancellation_;
  SuspectChecks suspect_checks_;
  MissingWorkControls missing_work_;
  DiscardedDataControls discarded_data_;
  ServiceExitControls service_exits_;
  RepeatedTimeControl repeated_times_;
  MaskedLossControls masked_losses_;
  mutable std::mutex mutex_;  // guards the members below; findings are keyed by `failure_of`'s name
  std::condition_variable case_closed_;
  std::set<std::string> confirmed_, under_review_;
  std::map<std::string, Doubt> doubts_;
  // The findings that may have a harmless cause, by Finding::name.
  std::map<std::string, UnconfirmedFinding> explained_;
};

}  // namespace faultrig
