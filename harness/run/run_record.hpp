// Everything that is known about a finished or interrupted run, apart from its history. Reports are
// made from this plain data, which is stored as run.json in the run folder.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"
#include "harness/crash/crash.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/crash/thread_dump.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/link_use.hpp"
#include "harness/run/recovery.hpp"

namespace faultrig {

// The kind of reason for which a run ends early. It decides exit codes and grades.
enum class StopCause {
  other,
  signal,  // such as SIGINT from Ctrl-C
  flood,   // the nodes sent each other more than a lab allows
};

// A reason to end a run or a phase early, with a message for the user. A Stop without a message
// converts to false, and means that the run continues.
struct Stop {
  Stop() = default;
  Stop(std::string words, StopCause by = StopCause::other)
      : why(std::move(words)), cause(why.empty() ? StopCause::other : by) {}
  Stop(const char* words) : why(words) {}
  explicit operator bool() const { return !why.empty(); }

  std::string why;
  StopCause cause = StopCause::other;
};

struct NodeRecord {
  NodeName name;
  std::string address;
  std::string log_file;               // relative to the run folder
  std::vector<std::string> log_tail;  // its last lines
  std::vector<std::string> deaths;    // exits that no fault caused: "exit 1 at 3.2 s"
  // Why the node was down at the end of the run, after healing: "exit 1". Empty if it was running.
  std::string down_at_end = {};
  std::set<EndCause> end_causes = {};  // the known causes of `deaths` and `down_at_end`
  std::string version = {};  // the build that it ran at the end, if the run could upgrade nodes
  std::vector<ThreadGroup> threads = {};  // its stack traces at the end, if the system was stuck
  std::string service = {};  // the service that it belongs to; empty except in an application
};

// Adds `cause` to the node's `end_causes`, unless it is unknown.
void note_end(NodeRecord& node, EndCause cause);

// A violation of one of the system's internal invariants, found in the nodes' state or events.
struct BrokenInvariant {
  std::string property;  // "election-safety"
  std::string what;
  std::vector<std::string> circumstances;  // facts that tell one defect from another
  Time at{};
  NodeName node;           // the node whose step revealed it
  std::uint64_t step = 0;  // the number of that step in a simulation
  // It concerns a response to a client, so it is a symptom, not a cause.
  bool is_about_answer = false;
  // If two events conflict: a plain summary, and the events in order. Otherwise both are empty.
  struct LoggedEvent {
    NodeName node;
    Time at{};
    std::string words;  // "became_leader with term 1"
  };
  std::string headline = {};
  std::vector<LoggedEvent> events = {};
  std::string purpose = {};         // what its rule protects, in a sentence; may be empty
  bool has_partly_drained = false;  // some rows of an eventual query have left; not stored
};

// The result of a liveness check: whether clients are served while only a majority is healthy.
struct ProgressRecord {
  std::vector<NodeName> core;  // the nodes of that majority
  Time begun{};
  std::chrono::milliseconds within{};  // the time limit
  std::optional<Time> reached;         // when a request first succeeded; unset if none did
};

// The result of a liveness check: whether the nodes agree after all faults are healed.
struct ConvergenceRecord {
  Time begun{};
  std::chrono::milliseconds within{};  // the time limit
  std::optional<Time> reached;         // when they agreed; unset if they never did
  std::string disagreement;            // the last difference that was seen
  NodeName behind = {};                // the node that was missing data then; empty if unknown
};

// The timing of the final reads, which give each node's final state after healing.
struct FinalReadsRecord {
  Time begun{};
  Duration unchanged{};  // for how long clients had seen no node's response change by then
};

// How far the wall clocks of the nodes were from the true time, as measured.
struct ClockReading {
  Time at{};
  std::map<NodeName, std::chrono::nanoseconds> offsets;
};

// The last lines that a node logged before the run gave up waiting for it.
struct LastLines {
  NodeName node;
  std::string file;  // relative to the run folder
  std::vector<std::string> lines;
};

// The fingerprint and the size of a simulated run.
struct SimulationRecord {
  std::string digest;  // runs with equal digests are identical
  std::uint64_t steps = 0;
  std::uint64_t events = 0;
};

// How much of the nodes' traces was available for checking.
struct TraceRecord {
  std::uint64_t lines = 0;
  std::vector<NodeName> with_gaps;  // nodes whose traces have missing lines
};

// The time in which the query of an invariant returned some row.
struct RowSpan {
  Time appeared{};
  std::optional<Time> left = {};
};

// The rules that were checked against the nodes' events. Violations are in `broken_invariants`.
struct RulesRecord {
  std::vector<std::string> names;
  std::vector<std::string> not_judged;  // why some could not be checked: "no node logged `voted`"
  // The entries of `not_judged` whose cause is that no node logged the event or its fields.
  std::vector<std::string> lacking_events = {};
  std::uint64_t queries = 0;  // how many results of SQL invariants were checked
  // In a control run that sets the clocks ahead, when the eventual invariants returned each row.
  std::vector<RowSpan> row_spans = {};
};

// What the nodes reported about their terms, votes and states; violations are broken invariants.
struct StatusRecord {
  std::uint64_t terms = 0, votes = 0;         // how many reports of each were read
  std::uint64_t states = 0;                   // reports that were compared with another one
  std::vector<std::string> not_checked = {};  // why: "no line matched `roles.term_log`"
};

// The part of a long run's history that was checked and discarded during the run.
struct DroppedRecord {
  Time until{};  // the stored history is complete from this time on
  std::int64_t operations = 0;
  std::vector<std::string> doubts;  // reasons why the discarded part is not known to be valid
};

// faultrig's own overhead for a run, as measured by the runner.
struct RunCosts {
  // The time from the program's start to the first request.
  std::optional<Duration> first_operation;
  std::int64_t operations = 0;  // how many were checked
  Duration judging{};           // the time spent checking
  Duration reporting{};
};

// What the threads of a live run, ours included, got from the host during the main phase. These are
// real times, however fast the run's clock is. The waits of threads that have ended are left out.
struct CpuUse {
  Duration elapsed{};
  Duration used{};       // by all threads together
  Duration max_wait{};   // the longest total time that one thread waited for a processor
  Duration mean_wait{};  // the mean wait for a processor each time a thread became runnable
};

// A failure of the host or of the setup that ended a run.
struct RunError {
  std::string message;
  NodeName unready = {};                     // the node that did not become ready, if any
  std::optional<LastLines> last_lines = {};  // the end of that node's log; it is not stored
};

struct RunRecord {
  RunPlan plan;
  std::string target_summary;
  std::vector<std::string> varied_options;  // those of the manifest's [vary]: "mode = fast"
  std::string folder;                       // "runs/0007-raft_kv"
  std::string started_at;                   // wall clock, RFC 3339
  std::string version;                      // of faultrig
  std::string repeat_with;                  // the command that repeats this run

  // Instants on the run's clock; empty when the phase was not reached.
  std::optional<Time> ready;  // the target accepted connections; the main phase began
  std::optional<Time> main_ended;
  std::optional<Time> healed;     // all faults had been undone
  std::optional<Time> connected;  // a probe then found the network fully connected
  bool reads_at_end = true;       // the workload has final reads, by which recovery is measured
  bool has_empty_data = false;  // no node had a file in {data} at the end, as far as that is known
  std::string discarded_file;   // data that a kill removed from a node's /tmp; may be empty
  // A database file that concurrent runs have shared (experiment/shared_data.hpp); usually empty.
  std::string shared_file;
  // The elements whose only row in the last list says that it failed, as a declined payment's does.
  std::set<std::int64_t> declined_elements;
  std::optional<Time> recovered;  // first successful operation after healing
  std::optional<Time> ended;

  // These two are set if the plan asks for the check and the run got that far.
  std::optional<ProgressRecord> progress;
  std::optional<ConvergenceRecord> convergence;
  std::optional<FinalReadsRecord> final_reads;  // set if the workload marks its final reads
  std::vector<FaultRecord> faults;
  std::vector<CrashSite> crash_sites;
  // Clock offsets, measured when a clock fault begins or ends, and regularly while one is active.
  std::vector<ClockReading> clocks;
  std::vector<BrokenInvariant> broken_invariants;  // in the order of discovery
  std::optional<SimulationRecord> simulation;
  std::optional<TraceRecord> traces;           // set if trace invariants were checked
  std::optional<RulesRecord> rules;            // set if there are rules
  std::optional<MessageCounts> messages;       // set if the nodes' messages were counted
  std::optional<DroppedRecord> dropped;        // set if a long run discarded part of its history
  std::optional<CrashList> crashes;            // absent if the nodes were never supervised
  CrashList tracebacks;                        // logged by processes that kept running
  std::optional<AssertionsRecord> assertions;  // present if a node uses an Antithesis SDK
  ErrorLines error_lines;                      // error messages in the nodes' logs
  // The name of the finding that a live run gets if the system does not recover any further. It is
  // empty until the run has waited for a while after healing.
  std::string symptom;
  // These four are not stored in run.json, because the verdicts say all that they hold.
  std::optional<RecoveryRecord> recovery;
  std::optional<CatchUpRecord> catch_up;
  std::optional<StatusRecord> status;
  std::size_t terms_checked = 0;  // how many terms were checked for having a single leader
  std::vector<NodeRecord> nodes;
  std::vector<std::string> unasked_services;  // those that the clients were not connected to
  Connectivity connectivity;                  // the last measurement after healing
  std::vector<std::string> hints;  // advice for the user, such as which bug a failure resembles
  // Sentences about the moment and the faults that caused the failure; added by `faultrig branch`.
  std::vector<std::string> decided_by;
  std::vector<std::string> warnings;
  Stop interrupted;        // what ended the run before its final reads; false if nothing did
  std::string saw_enough;  // why an observer ended the main phase early; empty if none did
  std::optional<RunError> environment_error;  // the first one; later ones are among the warnings
  std::optional<RunCosts> costs;
  std::optional<CpuUse> cpu;
  std::optional<Time> slowed_down;  // when fast clocks went back to normal speed
  // These are inputs of the verdict and are not stored.
  std::optional<NodeLinks> links = {};
  std::set<NodeName> without_clients = {};  // nodes that clients were told never to ask
  Duration harness_delay{};  // for how long requests were overdue in the main phase; see SendDelay
};

// Returns whether an interruption or an error ended the run early.
inline bool was_cut_short(const RunRecord& record) {
  return record.interrupted || record.environment_error;
}
// Returns the message of that error, or else the reason for that interruption, or else "".
inline const std::string& why_cut_short(const RunRecord& record) {
  return record.environment_error ? record.environment_error->message : record.interrupted.why;
}

// Returns the offsets in nanoseconds, as in {"n1":3600000000000,"n2":0}.
Value offsets_value(const ClockReading& reading);

// Returns the record as one JSON object, without the plan, which has its own file.
Value to_value(const RunRecord& record);
Value to_value(const CrashList& list);
Value to_value(const AssertionsRecord& assertions);
// Reads the parts of a stored record that reports need, which excludes the plan, faults, traces,
// connectivity and costs. Missing or damaged fields stay empty.
RunRecord run_record_from(const Value& stored);
// Returns why a stored run was interrupted. Also reads the records of older releases.
StopCause stop_cause_in(const Value& stored);

}  // namespace faultrig
