// The port from the interpreter to the nemesis: it performs fault operations when the generator
// asks for them, keeps a record of each with the evidence that it took effect, and undoes them all.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/client.hpp"

namespace faultrig {

// What was seen of a fault: proof that it took effect, or why it did not.
// Implemented in fault_evidence.cpp.

struct FaultEvidence {
  std::string target;  // a node or a link, "n1 -> n2"; empty: all that the fault struck
  std::string what;    // "1 process ended"
  friend bool operator==(const FaultEvidence&, const FaultEvidence&) = default;
};

// "n1: 1 process ended", as it is stored and listed.
std::string to_text(const FaultEvidence& evidence);
// All of it in one line, with semicolons.
std::string to_text(const std::vector<FaultEvidence>& evidence);
// Back from that text, for a fault that struck `targets`.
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
  std::string detail;                // for people: "n2 | n1 n3 n4 n5"
  Time started{};
  std::optional<Time> ended;
  bool took_effect = false;  // proven; stored as "bit"
  std::vector<FaultEvidence> evidence;
  // What was done, with everything that chance or roles decided filled in: the parameters of a
  // script step that does exactly the same again ({"fault":...,"targets":[...],...}), its at_ms
  // included; for_ms is what lies between `started` and `ended`.
  Value order = {};
  // The kind that was ordered, if it was aimed at the leader and hit another node. `kind` is then
  // what really happened: "kill-one" for "kill-leader". Empty otherwise.
  std::string asked_kind = {};
  std::vector<LostReply> lost_replies = {};
};

// A file operation at which the fault `crash-point` can kill a node. The counts cover all nodes.
struct CrashSite {
  std::string name;  // "after rename snapshot-N.tmp"
  std::uint64_t seen = 0;
  std::uint64_t hits = 0;  // how often a node was killed there
};

// While it is active its targets are down on purpose, each or in turn.
bool holds_down(const FaultRecord& record);
bool strikes_clocks(const FaultRecord& record);
// Whether the name of the kind claims that it hit the leader.
bool is_leader_kind(std::string_view kind);
// Renames a fault of such a kind to the kind that hits any one node.
void note_missed_leader(FaultRecord& record);

// A record as one JSON object, for faults.jsonl; and back. Throws JsonError.
Value to_value(const FaultRecord& record);
// The same as a line of faults.jsonl, without its end.
std::string to_stored_line(const FaultRecord& fault);
FaultRecord fault_record_from(const Value& value);

class FaultInjector {
 public:
  virtual ~FaultInjector() = default;
  // Performs one nemesis operation: f names the action ("start-partition"), value its parameters.
  // ok with what was done; info with the error when the machine refused.
  virtual Completion apply(const Invocation& operation, Time now) = 0;
  // Undoes every fault still in force. Safe to call at any time, also twice.
  virtual void heal(Time now) = 0;
  // Undoes what faults do to these nodes, and to the links between them and from and to clients;
  // what strikes the others stays in force. Where an injector cannot tell, it heals everything.
  virtual void heal_within(const std::vector<std::string>& core, Time now) {
    (void)core;
    heal(now);
  }
  // Goes on with what takes its time, as a node that joins does, in force or being undone. Called
  // again and again during a run. Throws EnvironmentError.
  virtual void tend(Time now) { (void)now; }
  // What a fault has changed and is not undone yet, though no fault is active: "n3 has not joined
  // again"; empty: nothing.
  virtual std::string unsettled() const { return ""; }
  // Nodes that do not belong to the system just now, which clients know.
  virtual std::set<std::string> outside() const { return {}; }
  virtual const std::vector<FaultRecord>& records() const = 0;
  // Sorted by name; empty if the run has had no `crash-point` fault.
  virtual std::vector<CrashSite> crash_sites() const { return {}; }
};

}  // namespace faultrig
