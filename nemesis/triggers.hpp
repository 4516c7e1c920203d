// Triggers let a fault wait for a moment inside the system, such as the election of a leader.
//
// A trigger is `leader`, the name of an event, or `log:` and a regular expression for a log line.
// The run passes every event to a TriggerLog, which counts them; a schedule polls those counts.
// Source: the state-guided fault injection of Mallory (Meng et al., 2023). Cost: one comparison for
// each event and trigger.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/trace_event.hpp"
#include "harness/plan/options.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

inline constexpr std::string_view log_trigger_prefix = "log:";

// An event in the system that a fault waits for before it is injected.
struct Trigger {
  std::string name;  // empty: none
  // After this time a fault of a random schedule is injected without its trigger.
  std::chrono::milliseconds timeout{3'000};
  friend bool operator==(const Trigger&, const Trigger&) = default;
};

// Reads `trigger` and `trigger_timeout_ms`. Throws UsageError for a trigger that cannot fire there.
Trigger read_trigger(const Options& options, const Trigger& fallback, const FaultScene& scene);

// Counts how often each watched trigger has fired.
class TriggerLog {
 public:
  struct Firings {
    std::uint64_t count = 0;
    NodeName node;  // where it fired last
    bool has_started_fault = false;
  };

  // Starts counting how often the trigger fires. A trigger without a name is ignored.
  void watch(const Trigger& trigger);
  // Returns the names of all watched triggers, whether or not they have fired.
  std::vector<std::string> names() const;
  // Counts the event for the triggers that it matches. A log line arrives as an event that has the
  // name of its trigger.
  void observe(const TraceEvent& event, const std::string& leader_event);
  // Returns how often and where a trigger has fired. The trigger must be watched.
  const Firings& firings(const Trigger& trigger) const { return firings_.at(trigger.name); }
  // Records that this watched trigger has started a fault.
  void note_fault(const Trigger& trigger) { firings_.at(trigger.name).has_started_fault = true; }

 private:
  std::map<std::string, Firings, std::less<>> firings_;
};

}  // namespace faultrig
