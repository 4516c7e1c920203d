// What clients got from the system: success rates, refusals, and whether the faults have had an
// effect.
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
#include "harness/client.hpp"
#include "harness/faults/fault_injector.hpp"

namespace faultrig {

// Figures on how well clients were served, which show whether a run exercised the system.
//
// Cost: O(n log f) for n operations and f faults.

// The figures of one kind of operation.
struct KindService {
  bool updates = false;                 // it may change something
  std::uint64_t ok = 0;                 // answered, and done
  std::uint64_t after_first_fault = 0;  // of these, completed after the first fault struck
  std::uint64_t under_faults = 0;       // of these, completed while a fault was active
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

// The times at which some fault was active.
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

// Reads the `error` of an operation. The history format puts a code first: "timed-out: after 1 s".
// harness/client.hpp writes these codes.

// The code of an operation that was still in flight when the run stopped.
inline constexpr std::string_view cut_off_word = "cut off";

// The code that the error begins with; a view of `error`.
std::string_view error_word(std::string_view error);
// Why no answer came; nothing for any other error.
std::optional<TransportFailure> transport_failure_of(std::string_view error);
// Whether the node did no work for the client: nothing was sent, the connection broke, or the node
// said that it cannot serve. A timeout is no refusal, nor is an answer such as "another value".
bool is_refusal(std::string_view error);
// Whether the error is one with which Redis and SQL servers refuse a request whatever it asks for.
bool says_unavailable(std::string_view error);
// Whether the error's text speaks of a session, a token or a login.
bool mentions_login(std::string_view error);
// Whether a response came, but was not what the client expects.
bool is_unreadable_response(std::string_view error);
// Without the code `crash` before an HTTP status, where it only means that the outcome is unknown.
std::string_view error_for_users(std::string_view error);
// The status in an error of the HTTP client, or 0.
int http_status_in(std::string_view error);

// Whether a run should go on since faults that its plan asks for have had no effect yet.

// The first of a plan's words (a family or a kind) none of whose faults took effect, though one
// still may: not where several have come and gone without any, nor where one has been active for
// some seconds, whose effect healing will show. A swarm is awaited until any fault of it took
// effect. Empty where there is nothing to wait for.
std::string awaited_effect(const std::vector<std::string>& words,
                           const std::vector<FaultRecord>& faults, Time now);

}  // namespace faultrig
