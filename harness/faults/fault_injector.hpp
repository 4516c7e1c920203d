// The interpreter's interface to the nemesis. An injector performs the fault operations that the
// generator emits, records each fault with evidence that it took effect, and heals them all.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/client.hpp"

namespace faultrig {

// An observation that shows that a fault took effect, or why it did not. Its functions are in
// fault_evidence.cpp.
struct FaultEvidence {
  std::string target;  // a node or a link ("n1 -> n2"); empty: all of the fault's targets
  std::string what;    // "1 process ended"
  friend bool operator==(const FaultEvidence&, const FaultEvidence&) = default;
};

// Formats evidence as it is stored and listed: "n1: 1 process ended".
std::string to_text(const FaultEvidence& evidence);
// Joins all items into one line, separated by semicolons.
std::string to_text(const std::vector<FaultEvidence>& evidence);
// Whether the evidence is of a power failure that lost some data.
bool shows_lost_writes(const FaultEvidence& evidence);
// Ends the evidence of a slow disk that saw only syncs of the whole file system.
inline constexpr const char* undelayed_syncs = "; `sync` and `syncfs` are not delayed";
// Parses the text of one item of evidence, for a fault with the given `targets`.
FaultEvidence fault_evidence_from(const std::string& text, const std::vector<std::string>& targets);

// A reply that the fault `link-lost-reply` dropped.
struct LostReply {
  std::string from, to;
  Time at{};
};

// One fault from its start to its end.
struct FaultRecord {
  int id = 0;                        // 1, 2 ... in order of starting
  std::string family;                // "partition", "kill", "clock" ...
  std::string kind;                  // "partition-leader" ...
  std::vector<std::string> targets;  // nodes, or "n1 -> n2" for links
  std::string detail;                // a readable description: "n2 | n1 n3 n4 n5"
  Time started{};
  std::optional<Time> ended;  // empty while the fault is active
  bool took_effect = false;   // the evidence shows an effect; stored under the key "bit"
  std::vector<FaultEvidence> evidence;
  // The script step that repeats this fault exactly ({"fault":...,"targets":[...],...}), with all
  // roles and random choices resolved. It includes `at_ms`; `for_ms` follows from `started` and
  // `ended`.
  Value order = {};
  // The kind that was requested, if it was meant for the leader and hit another node; otherwise
  // empty. `kind` is then what really happened, such as "kill-one" for "kill-leader".
  std::string asked_kind = {};
  std::vector<LostReply> lost_replies = {};

  bool kills_nodes() const { return family == "kill" || family == "power"; }
};

// A file operation at which the fault `crash-point` can kill a node. The counts cover all nodes.
struct CrashSite {
  std::string name;  // "after rename snapshot-N.tmp"
  std::uint64_t seen = 0;
  std::uint64_t hits = 0;  // how often a node was killed there
};

// Returns whether the fault keeps its targets down while it is active, together or in turn.
bool holds_down(const FaultRecord& record);
// Returns whether this is a clock fault.
bool strikes_clocks(const FaultRecord& record);
// Whether the name of the kind claims that it hit the leader.
bool is_leader_kind(std::string_view kind);
// Relabels a fault that missed the leader as the kind that hits any one node.
void note_missed_leader(FaultRecord& record);

// Converts a record to its JSON object in faults.jsonl.
Value to_value(const FaultRecord& record);
// Returns the record's line in faults.jsonl, without the newline.
std::string to_stored_line(const FaultRecord& fault);
// Reads a record from its JSON object. Throws JsonError.
FaultRecord fault_record_from(const Value& value);

class FaultInjector {
 public:
  virtual ~FaultInjector() = default;
  // Performs one nemesis operation, whose `f` is the action ("start-partition") and whose value has
  // its parameters. Returns `ok` with what was done, or `info` with the error if the backend
  // failed.
  virtual Completion apply(const Invocation& operation, Time now) = 0;
  // Undoes every active fault. Safe to call at any time, and more than once.
  virtual void heal(Time now) = 0;
  // Heals only the `core` nodes, the links between them, and their links to clients. Faults on
  // other nodes stay active. The default implementation heals everything.
  virtual void heal_within(const std::vector<std::string>& core, Time now) {
    (void)core;
    heal(now);
  }
  // Advances slow work that a fault or its healing has started, such as a node joining the cluster.
  // The run calls this periodically. Throws EnvironmentError.
  virtual void tend(Time now) { (void)now; }
  // Describes what is still not undone although no fault is active, as in "n3 has not joined
  // again". Returns "" if healing is complete.
  virtual std::string unsettled() const { return ""; }
  // Returns the nodes that are currently not members of the cluster, so that clients can avoid
  // them.
  virtual std::set<std::string> outside() const { return {}; }
  // Returns all faults injected so far, active or ended, in the order in which they started.
  virtual const std::vector<FaultRecord>& records() const = 0;
  // Returns the file operations at which `crash-point` can kill a node, with their counts, sorted
  // by name. Returns none if the run has had no such fault.
  virtual std::vector<CrashSite> crash_sites() const { return {}; }
};

}  // namespace faultrig
