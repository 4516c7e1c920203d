// What generators may know about a run apart from its workers: how available the system has been,
// and the settings that affect their timing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>

#include "checkers/history/event.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Tracks the availability of the system during a run, so that the fault schedule can let it
// recover.
//
// A silence is the time between two successful operations. One that is much longer than those
// before the first fault is an outage, and the next fault is expected to cause an average outage.
// That fault may start when the system is serving clients, and its total uptime exceeds all outages
// including the expected one. A slow system thus gets fewer faults, and a fast one gets as many as
// scheduled. Cost: a few additions for each response.
class ServiceSoFar {
 public:
  // `normal_silence` is the expected time between two responses of a healthy system.
  explicit ServiceSoFar(Duration normal_silence = {});

  // Marks the time at which clients start sending requests.
  void begin(Time now);
  // Records a successful operation. `now` must never decrease.
  void note(Time now, bool is_update = true);
  // Records that no client has a request to send. A system that was available still counts as
  // available, unless a request has been refused or has timed out since.
  void note_idle(Time now);
  // Records that a request was refused or timed out. `note_idle` then has no effect until the next
  // success.
  void note_failure() { is_failing_ = true; }
  // Records that a fault was injected. Only silences after the first fault can be outages.
  void disturb() {
    is_disturbed_ = true;
    ++faults_;
  }
  // Returns whether the system has been available for long enough that the next fault may start. It
  // also returns true after a very long outage, so that the schedule does not wait forever.
  bool can_bear_a_fault(Time now) const;
  // Returns whether the system has been available for less than a quarter of the time, or, before
  // the first fault, has not yet acknowledged a few updates that a fault could lose. Waiting on
  // this weaker test lets several faults fall within one outage. Returns false after a very long
  // outage.
  bool is_starved(Time now) const;
  // Returns whether there have been too few updates, or too little uptime, to evaluate the faults.
  bool needs_more_time(Time now) const;
  // Marks the run as past its planned end. Faults that wait for availability no longer start.
  void set_overtime() { is_overtime_ = true; }
  // Returns the time since the last successful operation.
  Duration silence(Time now) const { return now - last_.value_or(now); }

 private:
  Duration max_normal_silence_;  // a longer silence is an outage
  bool is_disturbed_ = false, is_overtime_ = false, is_failing_ = false;
  std::optional<Time> last_;      // the time of the last success
  Duration served_{}, silent_{};  // total uptime, and the total length of finished outages
  // The number of outages, and of successful updates before and since the first fault.
  std::int64_t outages_ = 0, before_faults_ = 0, since_first_fault_ = 0;
  std::int64_t faults_ = 0;
};

// Information about the run that generators use to time faults and final reads.
struct RunFacts {
  std::size_t nodes = 1;  // worker w sends its requests to node w modulo this count
  // The availability so far, which the default fault schedule waits on. Empty if it is not tracked.
  std::optional<ServiceSoFar> service = std::nullopt;
  // How long reads must stay unchanged before replication counts as finished. Zero if there is no
  // replication to wait for, or if the plan sets a fixed wait.
  Duration unrest{};
  // Replaces `unrest` while the nodes disagree with each other; zero if that makes no difference.
  Duration divergence_timeout{};
  // Asked when updates are still missing after a `within_ms` that is shorter than `unrest`. If it
  // returns true, the host is too overloaded for that deadline, and `unrest` applies. May be null.
  std::function<bool()> excuses_lag = {};
  // The mean time between requests, if the plan sets a rate and the harness could fall behind it.
  std::optional<Duration> request_gap = std::nullopt;
  bool has_silences = false;      // the load comes in bursts
  bool has_rare_updates = false;  // if so, a successful read also counts as availability
  bool has_workers = false;       // services without a port, which may redo a request at any time
  std::size_t faults_started = 0;
  bool is_checking_setup = false;  // random faults wait while this is true
};

// Returns the initial facts for a plan. Simulated runs do not track availability, because their
// timing must depend only on the seed.
RunFacts facts_of(const RunPlan& plan);
// Whether the plan says `workload.load = "bursts"`.
bool has_bursts(const RunPlan& plan);

}  // namespace faultrig
