// What a run observed while it waited for the system to recover after healing: whether every node
// started again, whether a client was served, and whether the replicas caught up.
// experiment/check_recovery.hpp turns this into verdicts.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/operation.hpp"
#include "harness/cluster.hpp"

namespace faultrig {

struct FailurePolicy;
struct RunPlan;

// A node that exited each time it was started on its own data.
struct FailedStart {
  std::string node;
  int attempts = 0;
  std::string exit;              // how the last attempt ended: "exit status 1"
  std::vector<std::string> log;  // its last lines
  std::string cause = {};        // see cause_of_exit; may be empty
};

// A membership change that has been requested and has not succeeded.
struct PendingChange {
  std::string node;
  MemberChange change{};
  bool has_precedent = false;  // such a change has succeeded before
  bool is_command = false;     // else it is a request, which goes to every node in turn
  std::vector<std::string> responses = {};  // the last lines that the attempts have printed
  std::string exit = {};                    // how the node has exited meanwhile; usually empty
};

struct RecoveryRecord {
  Duration timeout{};
  bool needs_operator = false;  // the manifest says that recovery may need manual steps
  // These three are filled in only after the whole timeout has passed.
  std::vector<FailedStart> failed_starts = {};
  std::vector<std::string> not_listening = {};  // nodes that run and refuse connections
  std::optional<Time> unserved_since = {};      // no request was served from then on
  std::string starvation = {};  // why the host may be to blame for any of that; usually empty
  // Nodes that had exited without a crash report or a reason, and were started again after healing.
  std::vector<std::string> revived = {};
  // Nodes at which every request timed out for the whole timeout, while others responded.
  std::vector<std::string> unresponsive = {};
  // Nodes that served no update for the whole timeout, though they had before
  // (update_recovery.hpp).
  std::vector<std::string> without_updates = {};
  // Why the setup may be to blame if no request is served (setup_check.hpp); usually empty.
  std::string setup_doubt = {};
  // Nodes that refused every request for the whole timeout, though all nodes had served before.
  std::vector<std::string> refusing = {};
  // Unfinished membership changes. Those with a precedent have had the whole timeout, and the
  // others the plan's `settle`.
  std::vector<PendingChange> pending_changes = {};
  // Nodes that had not served again when the timeout passed. They may have done so later.
  std::set<std::string> late = {};
  // The requests that were sent after the history had ended (recovery_history.hpp).
  std::vector<Operation> later_operations = {};
};

// Returns the kind of failure, such as "a node does not respond", or "" if the record shows none.
std::string recovery_failure(const RecoveryRecord& recovery);
inline constexpr std::string_view failed_start_name = "a node cannot start";
inline constexpr std::string_view no_updates_name = "a node serves no updates";

// While a live run waits for a system that is slow to recover, this file in its folder holds
// RunRecord::symptom.
inline constexpr const char* symptom_file = "symptom.txt";

// The outcome of waiting for all replicas to reach the position of the most advanced one.
struct CatchUpRecord {
  struct Replica {
    std::string node;
    std::optional<std::int64_t> position;  // unset if it never reported one
    Time reported{};                       // when it first had that position
    bool has_logged_snapshot = false;      // it has since logged a snapshot that covers the goal
    bool may_be_buffered = false;          // its lag may only be due to buffered log output
  };

  Duration timeout{};
  std::optional<Time> began = {}, ended = {};  // of the wait; unset if the run never got that far
  std::optional<Replica> furthest = {};        // the most advanced replica when the wait began
  std::vector<Replica> behind = {};            // those that had not reached it when the wait ended
  bool missed_lines = false;                   // a node logged faster than its log was read
  std::string setup_doubt = {};  // why the setup may be to blame for those behind; usually empty
};

// Returns the manifest's `recovery.within`. The default is a minute, or the time that the plan
// allows for settling or for getting ready if that is longer.
Duration recovery_timeout(const FailurePolicy& policy, const RunPlan& plan);

// Whether the event shows that a node served a request. A definite answer such as "no such key"
// counts; a refusal or a timeout does not.
bool shows_service(const Event& event);

// Part of a warning that a deadline has passed, but that the host may have caused that.
inline constexpr const char* host_overloaded = "the host was overloaded";
// How such a warning begins for the final reads of a set, a counter or a bank.
inline constexpr const char* lag_unchecked = "`workload.within_ms` was not checked: ";

// Returns a message if the host was too overloaded for a wait of this length to count against the
// system, and otherwise "". `cpu_wait` is the longest time that a thread waited for a processor,
// and `stalled` the time for which faultrig itself did not run.
std::string starvation_during(Duration length, Duration cpu_wait, Duration stalled);

}  // namespace faultrig
