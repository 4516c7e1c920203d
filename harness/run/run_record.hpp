// Everything a finished (or broken-off) run knows about itself, beside its history: what reports
// are made of. Plain data; stored as run.json in the run folder.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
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

namespace faultrig {

// What a run observed while it waited for the system to recover from the healed faults: whether
// every node started again, whether a client was served, and whether the replicas caught up.
// experiment/check_recovery.hpp turns this into verdicts.
// Implemented in recovery.cpp.

struct FailurePolicy;
struct RunPlan;

// A node that exited each time it was started on its own data.
struct FailedStart {
  std::string node;
  int attempts = 0;
  std::string exit;              // of the last attempt: "exit status 1"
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
  bool needs_operator = false;  // the manifest says so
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
  // Those with a precedent have had the whole timeout, and the others the plan's `settle`.
  std::vector<PendingChange> pending_changes = {};
};

// The kind of failure, such as "a node does not respond". Empty if the record has none.
std::string recovery_failure(const RecoveryRecord& recovery);
inline constexpr std::string_view failed_start_name = "a node cannot start";
inline constexpr std::string_view no_updates_name = "a node serves no updates";

// While a live run waits for a system that is slow to recover, this file in its folder holds
// RunRecord::symptom.
inline constexpr const char* symptom_file = "symptom.txt";

struct CatchUpRecord {
  struct Replica {
    std::string node;
    std::optional<std::int64_t> position;  // nothing: it never reported one
    Time reported{};                       // when it first had that position
    bool has_logged_snapshot = false;      // since then, and one that covers the goal
    bool may_be_buffered = false;          // its log has never advanced by less than the node lags
  };

  Duration timeout{};
  std::optional<Time> began = {}, ended = {};  // of the wait; unset if the run never got that far
  std::optional<Replica> furthest = {};        // when the wait began
  std::vector<Replica> behind = {};            // when it ended
  bool missed_lines = false;                   // a node logged faster than its log was read
  std::string setup_doubt = {};  // why the setup may be to blame for those behind; usually empty
};

// `recovery.within` of the manifest. The default is a minute, or the time that the plan allows for
// settling or for getting ready if that is longer.
Duration recovery_timeout(const FailurePolicy& policy, const RunPlan& plan);

// Whether the event shows that a node served a request. A definite answer such as "no such key"
// counts; a refusal or a timeout does not.
bool shows_service(const Event& event);

// Why a wait of this length says nothing about the system, or "" if it does. `cpu_wait` is the
// longest time for which a thread was kept from a processor, and `stalled` the time for which
// faultrig itself did not run.
std::string starvation_during(Duration length, Duration cpu_wait, Duration stalled);

// The kind of reason for which a run ends early. It decides exit codes and grades.
enum class StopCause {
  other,
  signal,  // as Ctrl-C sends one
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
  std::vector<std::string> deaths;    // ends that no fault caused: "exit 1 at 3.2 s"
  // Why it did not run when the run ended, after every fault was undone: "exit 1"; empty if it did.
  std::string down_at_end = {};
  std::set<EndCause> end_causes = {};  // of both, where they are known
  std::string version = {};  // the build that it ran at the end, if the run could upgrade nodes
  std::vector<ThreadGroup> threads = {};  // just before it was stopped, if the system was stuck
  std::string service = {};  // of which it is a replica; empty unless the target is an application
};

void note_end(NodeRecord& node, EndCause cause);  // where it is known

// A promise of the target's nodes to each other that was broken, seen from outside.
struct BrokenInvariant {
  std::string property;  // "election-safety"
  std::string what;
  std::vector<std::string> circumstances;  // facts that tell one defect from another
  Time at{};
  NodeName node;  // whose step showed it
  std::uint64_t step = 0;
  bool is_about_answer = false;  // to a client: an effect, where other violations are causes
  // If two events conflict: a plain summary, and the events in order. Otherwise both are empty.
  struct LoggedEvent {
    NodeName node;
    Time at{};
    std::string words;  // "became_leader with term 1"
  };
  std::string headline = {};
  std::vector<LoggedEvent> events = {};
  std::string purpose = {};  // what its rule protects, in a sentence; may be empty
};

// Liveness: with only a majority healed, does the system get on?
struct ProgressRecord {
  std::vector<NodeName> core;  // healed
  Time begun{};
  std::chrono::milliseconds within{};  // the promise
  std::optional<Time> reached;         // first success of a client
};

// Liveness: with everything healed, do the nodes come to agree?
struct ConvergenceRecord {
  Time begun{};
  std::chrono::milliseconds within{};  // the promise
  std::optional<Time> reached;
  std::string disagreement;  // the last one seen
  NodeName behind = {};      // who lacked something then, where the target can tell
};

// The reads after healing by which each node has the last word.
struct FinalReadsRecord {
  Time begun{};
  Duration unchanged{};  // so long no node had said anything new by then, as far as clients looked
};

// How far the wall clocks of the nodes were from the true time, as measured.
struct ClockReading {
  Time at{};
  std::map<NodeName, std::chrono::nanoseconds> offsets;
};

// What a node wrote last before the run gave up waiting for it.
struct LastLines {
  NodeName node;
  std::string file;  // relative to the run folder
  std::vector<std::string> lines;
};

// What a simulation says about itself.
struct SimulationRecord {
  std::string digest;  // equal digests: the same run
  std::uint64_t steps = 0;
  std::uint64_t events = 0;
};

// What the nodes' traces gave to check.
struct TraceRecord {
  std::uint64_t lines = 0;
  std::vector<NodeName> with_gaps;  // lines of theirs are missing
};

// What was checked against the events that nodes logged; broken rules are broken invariants.
struct RulesRecord {
  std::vector<std::string> names;
  std::vector<std::string> not_judged;  // why: "no node logged `voted`"
  // The part of these reasons that say: no node logged the events or their fields.
  std::vector<std::string> lacking_events = {};
  std::uint64_t queries = 0;  // of SQL invariants, whose results were checked
};

// What the nodes reported about their terms, votes and states; violations are broken invariants.
struct StatusRecord {
  std::uint64_t terms = 0, votes = 0;         // reports
  std::uint64_t states = 0;                   // reports that were compared with another one
  std::vector<std::string> not_checked = {};  // why: "no line matched `roles.term_log`"
};

// What a long run has checked and dropped while it went on.
struct DroppedRecord {
  Time until{};  // the history is whole from here on
  std::int64_t operations = 0;
  std::vector<std::string> doubts;  // why not all of it is known to be valid, in clauses
};

// What the run itself cost, beside the experiment; measured by whoever ran it.
struct RunCosts {
  std::optional<Duration> first_operation;  // since the program was started
  std::int64_t operations = 0;              // checked
  Duration judging{};
  Duration reporting{};
};

// What the threads of a live run, ours included, got from the host during the main phase. These are
// real times, however fast the run's clock is. The waits of threads that have ended are left out.
struct CpuUse {
  Duration elapsed{};
  Duration used{};       // by all threads together
  Duration max_wait{};   // for a processor, of any one thread in total
  Duration mean_wait{};  // each time that a thread was ready to run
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
  std::optional<Time> healed;     // every fault undone and links clear
  std::optional<Time> connected;  // connectivity measured whole
  bool reads_at_end = true;       // the workload has final reads, by which recovery is measured
  bool has_empty_data = false;  // no node had a file in {data} at the end, as far as that is known
  std::string discarded_file;   // then, one that a kill removed from a node's /tmp; may be empty
  std::string
      shared_file;  // a database that concurrent runs have used (experiment/shared_data.hpp)
  std::optional<Time> recovered;  // first successful operation after healing
  std::optional<Time> ended;

  // Where the plan asks for it and the run came so far.
  std::optional<ProgressRecord> progress;
  std::optional<ConvergenceRecord> convergence;
  std::optional<FinalReadsRecord> final_reads;  // where the workload marks them
  std::vector<FaultRecord> faults;
  std::vector<CrashSite> crash_sites;
  // When a fault of clocks begins or ends, and from time to time while one is active.
  std::vector<ClockReading> clocks;
  std::vector<BrokenInvariant> broken_invariants;  // in the order of discovery
  std::optional<SimulationRecord> simulation;
  std::optional<TraceRecord> traces;           // where trace invariants were checked
  std::optional<RulesRecord> rules;            // where there are any
  std::optional<MessageCounts> messages;       // where somebody counted them
  std::optional<DroppedRecord> dropped;        // where anything was
  std::optional<CrashList> crashes;            // absent if the nodes were never supervised
  CrashList tracebacks;                        // of processes that kept running
  std::optional<AssertionsRecord> assertions;  // present if a node uses an Antithesis SDK
  ErrorLines error_lines;                      // that the nodes logged
  // The name of the finding that a live run gets if the system does not recover any further. It is
  // empty until the run has waited for a while after healing.
  std::string symptom;
  // These four are not stored in run.json, because the verdicts say all that they hold.
  std::optional<RecoveryRecord> recovery;
  std::optional<CatchUpRecord> catch_up;
  std::optional<StatusRecord> status;
  std::size_t terms_checked = 0;  // for having a single leader
  std::vector<NodeRecord> nodes;
  std::vector<std::string> unasked_services;  // those that the clients were not connected to
  Connectivity connectivity;                  // the last measurement after healing
  std::vector<std::string> hints;             // what a failure looks like, in sentences
  // The moment and the faults that decided it, as `faultrig branch` has stored them afterwards.
  std::vector<std::string> decided_by;
  std::vector<std::string> warnings;
  std::string interrupted;  // why the run was made to stop early; empty otherwise
  StopCause stopped_by = StopCause::other;
  std::string saw_enough;         // why it ended its main phase itself; empty otherwise
  std::string environment_error;  // what the machine refused; empty otherwise
  NodeName unready;               // the node that did not get ready, where that is what it refused
  std::optional<LastLines> last_lines;  // where that node has written anything
  std::optional<RunCosts> costs;
  std::optional<CpuUse> cpu;
  std::optional<Time> slowed_down;  // when fast clocks went back to normal speed
  // These two are inputs of the verdict and are not stored.
  std::set<NodeName> without_clients = {};  // nodes that clients were told never to ask
  Duration harness_delay{};  // of the main phase, in which requests were due and not sent
};

// {"n1":3600000000000,"n2":0}, nanoseconds.
Value offsets_value(const ClockReading& reading);

// As one JSON object, without the plan (it has a file of its own).
Value to_value(const RunRecord& record);
Value to_value(const CrashList& list);
Value to_value(const AssertionsRecord& assertions);
// As far as reports need it: without the plan, faults, traces, connectivity and costs. Fields that
// are missing or damaged stay empty.
RunRecord run_record_from(const Value& stored);
// What stopped the run whose record was stored as this, by whatever release.
StopCause stop_cause_in(const Value& stored);

}  // namespace faultrig
