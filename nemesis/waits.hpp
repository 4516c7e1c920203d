// Lets a fault or a script step wait for something to happen in the system.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/faults/fault_catalog.hpp"
#include "harness/generators/generator.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

// Script steps that wait for the system, so that a scenario works whatever timeouts the nodes use.
//
// A script has its own clock, which all its faults and scripted operations follow. A `wait` step
// stops that clock until something has happened: an event, messages on a link, or a successful
// operation. Whatever the script has at that millisecond or later is postponed, including the ends
// of active faults. A wait that times out ends the script: the scenario did not come about.
//
// Cost: the condition is polled every millisecond while the clock is stopped.

// The run traces this event, with the field `what`, if a script ended at one of its waits.
inline constexpr const char* unmet_wait_event = "faultrig.unmet_wait";

struct ScriptWait {
  std::chrono::milliseconds at{};
  std::chrono::milliseconds since{};  // the script's time from which it counts; below `at`
  std::chrono::milliseconds timeout{};
  std::string condition;        // "leader", "messages", "success" or the name of an event
  std::vector<NodeName> nodes;  // on any of which it must happen; empty: all
  std::vector<Link> links;      // for "messages"
  std::uint64_t count = 1;
  std::string required_by;  // the property that a timeout violates; empty: none
};

bool is_wait(const Options& step);
bool has_waits(const RunPlan& plan);
// Ordered by time. Throws UsageError.
std::vector<ScriptWait> read_waits(const RunPlan& plan, const FaultScene& scene);

struct UnmetWait {
  std::string what;      // "the script waited 10.0 s at 1.500 s for a new leader on n1"
  std::string violates;  // the wait's property if it timed out; else empty
  Time at{};
};

class ScriptClock {
 public:
  // `length`: the script's time at which its last fault ends. `cluster` is borrowed.
  ScriptClock(std::vector<ScriptWait> waits, std::chrono::milliseconds length, Cluster& cluster,
              std::string leader_event);

  // The generators borrow this clock, and end when a wait times out. `paced` runs on the script's
  // time. `limited` runs on the run's time, and ends with the script.
  GeneratorPtr paced(GeneratorPtr generator);
  GeneratorPtr limited(GeneratorPtr generator);

  void observe(const TraceEvent& event, Time now);
  void observe(const Event& event);

  // After the run: the first wait that was not satisfied.
  std::optional<UnmetWait> unmet() const;

 private:
  class Follower;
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
  struct Baseline {
    Time at{};
    std::uint64_t messages = 0;
  };

  void advance(Time now);
  // On the run's clock. Time::max() after the last checkpoint.
  Time next_checkpoint() const;
  bool is_satisfied(std::size_t wait) const;
  std::uint64_t messages_on(const std::vector<Link>& links) const;

  std::vector<ScriptWait> waits_;
  std::chrono::milliseconds length_;
  Cluster& cluster_;
  std::string leader_event_;
  std::vector<Checkpoint> checkpoints_;  // ascending
  std::vector<Baseline> baselines_;      // by wait
  std::vector<Sighting> sightings_;
  std::size_t next_ = 0;      // checkpoint
  std::optional<Time> base_;  // when the script began
  Duration delay_{};          // how long the clock has been stopped by finished waits
  std::optional<Time> timed_out_;
};

// Triggers let a fault wait for a moment inside the system, such as the election of a leader.
//
// A trigger is `leader`, the name of an event, or `log:` and a regular expression for a log line.
// The run passes every event to a TriggerLog, which counts them; a schedule polls those counts.
// Source: the state-guided fault injection of Mallory (Meng et al., 2023). Cost: one comparison for
// each event and trigger.

inline constexpr std::string_view log_trigger_prefix = "log:";

struct Trigger {
  std::string name;  // empty: none
  // After this time a fault of a random schedule is injected without its trigger.
  std::chrono::milliseconds timeout{3'000};
  friend bool operator==(const Trigger&, const Trigger&) = default;
};

// Reads `trigger` and `trigger_timeout_ms`. Throws UsageError for a trigger that cannot fire there.
Trigger read_trigger(const Options& options, const Trigger& fallback, const FaultScene& scene);

class TriggerLog {
 public:
  struct Firings {
    std::uint64_t count = 0;
    NodeName node;  // of the last one
    bool has_started_fault = false;
  };

  void watch(const Trigger& trigger);
  std::vector<std::string> names() const;
  // A log line arrives as an event that has the name of its trigger.
  void observe(const TraceEvent& event, const std::string& leader_event);
  // Requires a trigger that is watched.
  const Firings& firings(const Trigger& trigger) const { return firings_.at(trigger.name); }
  void note_fault(const Trigger& trigger) { firings_.at(trigger.name).has_started_fault = true; }

 private:
  std::map<std::string, Firings, std::less<>> firings_;
};

}  // namespace faultrig
