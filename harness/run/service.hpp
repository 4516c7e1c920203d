// Measures whether a run exercised the system: how well clients were served, and whether the faults
// took effect.
//
// Cost: O(n log f) for n operations and f faults.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/client.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/run/operation_errors.hpp"

namespace faultrig {

// The counts for one kind of operation.
struct OperationCounts {
  bool updates = false;                 // operations of this kind may change the state
  std::uint64_t ok = 0;                 // successes
  std::uint64_t after_first_fault = 0;  // successes after the first fault was injected
  std::uint64_t under_faults = 0;       // successes while a fault was active
  // Definite negative responses after the first fault, such as a cas that found another value.
  std::uint64_t declined_after_first_fault = 0;
  friend bool operator==(const OperationCounts&, const OperationCounts&) = default;
};

// How many requests were sent to one node, and how many got a response.
struct NodeResponseCounts {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;  // includes refusals, which also show that the node is alive
  friend bool operator==(const NodeResponseCounts&, const NodeResponseCounts&) = default;
};

// How well the clients of a run were served, by kind of operation, by node and over time.
struct ServiceRecord {
  std::map<std::string, OperationCounts> kinds;
  std::map<std::string, NodeResponseCounts> nodes;  // only nodes that got requests
  // The length of the main phase in whole seconds, and the number of those in which an update
  // succeeded. If the workload has no updates, any operation counts.
  std::uint64_t seconds = 0;
  std::uint64_t served_seconds = 0;
  friend bool operator==(const ServiceRecord&, const ServiceRecord&) = default;
};

// The times at which some fault was active.
class FaultWindows {
 public:
  explicit FaultWindows(std::span<const FaultRecord> faults);
  bool contains(Time time) const;
  // Returns when the first fault was injected, or Time::max() if there was none.
  Time first() const { return windows_.empty() ? Time::max() : windows_.front().first; }

 private:
  std::vector<std::pair<Time, Time>> windows_;  // closed intervals, sorted and disjoint
};

// Computes the counts. The main phase lasts from `begun` to `ended`. `codec` identifies updates.
// A copy of an accepted request of `workload` is no update, since it changes nothing.
ServiceRecord measure_service(std::span<const Operation> operations,
                              std::span<const FaultRecord> faults, Time begun, Time ended,
                              const ClientCodec& codec, std::string_view workload = "");

// The names of the verdict's statistics that show `served_seconds`, as in "27 of 30".
inline constexpr std::string_view seconds_with_update = "seconds with an update";
inline constexpr std::string_view seconds_with_answer = "seconds with an answer";

// Returns whether the operation succeeded or the node responded with an error, even an indefinite
// one. A refusal such as "no leader" does not count.
bool is_answered(const Operation& operation);
bool may_change_state(const Operation& operation, const ClientCodec& codec);
bool has_updates(const ServiceRecord& service);  // whether any was sent, successful or not
std::uint64_t updates_under_faults(const ServiceRecord& service);  // counts only successful ones

Value to_value(const ServiceRecord& service);
ServiceRecord service_record_from(const Value& stored);

// Returns the first of the plan's fault names in `words` (families or kinds) that has not taken
// effect yet but still may, so that the run should wait for it. Returns "" if there is none. A name
// is not awaited if several of its faults have ended without effect, or if one has been active for
// some seconds, since healing will show its effect. A swarm is awaited until any of its faults
// takes effect.
std::string awaited_effect(const std::vector<std::string>& words,
                           const std::vector<FaultRecord>& faults, Time now);

}  // namespace faultrig
