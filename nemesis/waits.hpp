// Script steps that wait for the system, so that a scenario works whatever timeouts the nodes use.
//
// A script has its own clock, which all its faults and scripted operations follow. A `wait` step
// stops that clock until something has happened: an event, messages on a link, or a successful
// operation. Whatever the script has at that millisecond or later is postponed, including the ends
// of active faults. A wait that times out ends the script: the scenario did not come about.
//
// Cost: the condition is polled every millisecond while the clock is stopped.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "harness/faults/fault_catalog.hpp"
#include "harness/generators/generator.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// The run traces this event, with the field `what`, if a script ended at one of its waits.
inline constexpr const char* unmet_wait_event = "faultrig.unmet_wait";

// A `wait` step of a script, which stops the script's clock at `at` until its condition holds.
struct ScriptWait {
  std::chrono::milliseconds at{};
  std::chrono::milliseconds since{};  // events count from this script time, which is before `at`
  std::chrono::milliseconds timeout{};
  std::string condition;        // "leader", "messages", "success" or the name of an event
  std::vector<NodeName> nodes;  // it must happen on one of these; empty: on any node
  std::vector<Link> links;      // for "messages"
  std::uint64_t count = 1;
  std::string required_by;  // the property that a timeout violates; empty: none
};

bool is_wait(const Options& step);
bool has_waits(const RunPlan& plan);
// Returns the script's waits, ordered by time. Throws UsageError.
std::vector<ScriptWait> read_waits(const RunPlan& plan, const FaultScene& scene);

// A wait whose condition never became true.
struct UnmetWait {
  std::string what;      // "the script waited 10.0 s at 1.500 s for a new leader on n1"
  std::string violates;  // the wait's property if it timed out; else empty
  Time at{};
};

// The clock of a script, which is paused during each wait.
class ScriptClock {
 public:
  // `length` is the script time at which the last fault ends. `cluster` must outlive this.
  ScriptClock(std::vector<ScriptWait> waits, std::chrono::milliseconds length, Cluster& cluster,
              std::string leader_event);

  // Wraps a generator so that it runs on the script's clock, which pauses during waits, and ends if
  // a wait times out. The result must not outlive this.
  GeneratorPtr paced(GeneratorPtr generator);
  // Wraps a generator so that it stays on the run's clock, but ends with the script or if a wait
  // times out. The result must not outlive this.
  GeneratorPtr limited(GeneratorPtr generator);

  // Records a node's trace event, such as becoming the leader, if some wait has it as its
  // condition.
  void observe(const TraceEvent& event, Time now);
  // Records an `ok` completion from the history, for the waits whose condition is "success".
  void observe(const Event& event);

  // After the run: the first wait that was not satisfied.
  std::optional<UnmetWait> unmet() const;

 private:
  class Follower;
  // An observed event that may satisfy a wait.
  struct Sighting {
    std::string condition;
    NodeName node;
    Time at{};
  };
  // Where a wait starts to count, or where it stops the clock.
  struct Checkpoint {
    std::chrono::milliseconds at{};
    bool starts_count = false;
    std::size_t wait = 0;
  };
  // The time and the message count when a wait started counting.
  struct Baseline {
    Time at{};
    std::uint64_t messages = 0;
  };

  // Passes the checkpoints that are due, and stops at the first unsatisfied wait, which may time
  // out.
  void advance(Time now);
  // Returns the time of the next checkpoint on the run's clock, or Time::max() after the last.
  Time next_checkpoint() const;
  bool is_satisfied(std::size_t wait) const;
  // Returns how many packets have entered the links so far, whether or not they were delivered.
  std::uint64_t messages_on(const std::vector<Link>& links) const;

  std::vector<ScriptWait> waits_;
  std::chrono::milliseconds length_;
  Cluster& cluster_;
  std::string leader_event_;
  std::vector<Checkpoint> checkpoints_;  // ascending
  std::vector<Baseline> baselines_;      // by wait
  std::vector<Sighting> sightings_;
  std::size_t next_ = 0;      // an index into `checkpoints_`
  std::optional<Time> base_;  // when the script began
  Duration delay_{};          // how long the clock has been stopped by finished waits
  std::optional<Time> timed_out_;
};

}  // namespace faultrig
