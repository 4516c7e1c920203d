// Figures on how well clients were served, which show whether a run exercised the system.
//
// Cost: O(n log f) for n operations and f faults.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// The figures of one kind of operation.
struct KindService {
  bool updates = false;                 // it may change something
  std::uint64_t ok = 0;                 // answered, and done
  std::uint64_t after_first_fault = 0;  // of these, completed after the first fault struck
  std::uint64_t under_faults = 0;       // of these, completed while a fault was in force
  // Answered with a reason not to do it, as a cas that met another value, after the first fault.
  std::uint64_t declined_after_first_fault = 0;
  friend bool operator==(const KindService&, const KindService&) = default;
};

struct NodeService {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;  // with whatever: a refusal is a sign of life
  friend bool operator==(const NodeService&, const NodeService&) = default;
};

struct ServiceRecord {
  std::map<std::string, KindService> kinds;
  std::map<std::string, NodeService> nodes;  // those that were asked
  // Whole seconds of the main phase, and those in which an update succeeded; any operation, where
  // the workload has no updates.
  std::uint64_t seconds = 0;
  std::uint64_t served_seconds = 0;
  friend bool operator==(const ServiceRecord&, const ServiceRecord&) = default;
};

// The times at which some fault was in force.
class FaultWindows {
 public:
  explicit FaultWindows(std::span<const FaultRecord> faults);
  bool contains(Time time) const;
  // When the first one struck; the end of time where none did.
  Time first() const { return windows_.empty() ? Time::max() : windows_.front().first; }

 private:
  std::vector<std::pair<Time, Time>> windows_;  // both ends belong to them; ascending and apart
};

// From `begun` to `ended` is the main phase. `codec` tells updates from what changes nothing.
ServiceRecord measure_service(std::span<const Operation> operations,
                              std::span<const FaultRecord> faults, Time begun, Time ended,
                              const ClientCodec& codec);

// Under these names reports find "27 of 30" among the figures of a verdict.
inline constexpr std::string_view seconds_with_update = "seconds with an update";
inline constexpr std::string_view seconds_with_answer = "seconds with an answer";

// Whether the node did what was asked or said why not; "no leader" is no such answer.
bool is_answered(const Operation& operation);
bool may_change_something(const Operation& operation, const ClientCodec& codec);
bool has_updates(const ServiceRecord& service);
std::uint64_t updates_under_faults(const ServiceRecord& service);  // that succeeded

Value to_value(const ServiceRecord& service);
ServiceRecord service_record_from(const Value& stored);

}  // namespace faultrig
