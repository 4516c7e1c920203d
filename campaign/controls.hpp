// Control runs rule out faultrig's own instruments as the cause of a finding. The instruments are
// fast clocks, and the trapping of system calls that thread stalls need. The delays of a stall are
// not an instrument but a fault, since any thread may be held up in production.
//
// A finding under an instrument is confirmed if it recurs without the instrument. It is also
// confirmed if it needs the faults and the instrument does not explain it: it does not recur with
// the instrument alone, nor in most runs with the instrument and the faults other than stalls. That
// keeps the rare bugs that only many fast runs reach. Any other finding is unconfirmed.
//
// Updates that are missing get the control runs of missing_work.hpp first, with or without an
// instrument.
//
// A run without a finding may need a control too. In a counter, a bank or a queue, every update
// with an unknown outcome can make up for a lost one, and faults cause hundreds. A short run
// without faults has none.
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

#include "campaign/missing_work.hpp"
#include "runner/runner.hpp"

namespace faultrig {

struct Instruments {
  bool fast_clocks = false;
  bool stalls = false;

  bool any() const { return fast_clocks || stalls; }
  bool operator==(const Instruments&) const = default;
};
Instruments instruments_of(const RunPlan& plan);

// For a run whose control runs another process makes: warns that its findings may be unconfirmed.
void note_pending_controls(Trial& trial);

struct UnconfirmedFinding {
  std::string name;              // Finding::name
  std::string reason;            // what the control runs showed, as a clause
  std::filesystem::path folder;  // of the first run that showed it; it is kept
  std::uint64_t runs = 0;        // that showed it
};

// Remembers its decisions, so one object should serve a whole campaign. It is thread-safe.
class ControlRuns {
 public:
  // The runner is borrowed. A finding whose control runs are cancelled is unconfirmed.
  ControlRuns(Runner& runner, Cancellation cancellation)
      : runner_(runner), cancellation_(std::move(cancellation)) {}

  // Makes the control runs that the findings of this run need, and returns them. In all these runs,
  // unconfirmed findings move to Trial::unconfirmed, and a check with no other becomes unknown.
  std::vector<Trial> review(Trial& trial);

  // Without those that a later run has confirmed.
  std::vector<UnconfirmedFinding> unconfirmed() const;

 private:
  struct Doubt {
    UnconfirmedFinding finding;
    Instruments suspected = {};  // none if the control runs were not completed
    int reviews = 0;             // under the suspected instruments
  };
  struct Case;
  class Examination;

  std::vector<Trial> review_unknown_outcomes(Trial& trial);
  void review_missing_work(Trial& trial);
  std::vector<Case> claim_cases(const Trial& trial);
  void close_cases(const std::vector<Case>& cases, const std::vector<Trial>& runs, Trial& trial);
  void confirm(const Finding& finding);
  void set_aside_unconfirmed(Trial& trial);

  Runner& runner_;
  Cancellation cancellation_;
  MissingWorkControls missing_work_;
  mutable std::mutex mutex_;  // guards the members below, which use the names of failure_of
  std::condition_variable case_closed_;
  std::set<std::string> confirmed_, under_review_;
  std::set<std::string> checked_without_faults_;  // workloads
  std::map<std::string, Doubt> doubts_;
  std::map<std::string, UnconfirmedFinding> explained_;  // by missing_work_; by Finding::name
};

}  // namespace faultrig
