// The scheduler of a run, as a state machine. It takes operations from the generator, assigns them
// to workers, accepts their completions, and emits the events of the history. It has no clock and
// does no I/O; a live or simulated Driver provides both.
//
// It follows the rules of Jepsen's interpreter:
// - Completions are processed before new invocations, so that sequential operations never look
//   concurrent.
// - A worker whose operation ended in info continues with a new client and a new process ID, which
//   is the old one plus the number of client workers.
// - Worker w sends its requests to node w modulo the number of nodes, unless it is redirected.
// - An operation that is scheduled for later waits until its time, or until an event makes the
//   generator offer another one.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/client.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/generators/generator.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/run/leader_routing.hpp"

namespace faultrig {

// Measures how far the harness itself fell behind its request rate: the time in which a request was
// due and a client was free, but the driver did not send it. Time in which all clients wait for a
// slow system does not count. A delay shorter than the mean gap between requests costs no request,
// so only the excess counts. Cost: a subtraction for each turn of the driver's loop.
class SendDelay {
 public:
  explicit SendDelay(Duration mean_gap) : mean_gap_(mean_gap) {}

  // Sets the time at which the driver should next call the interpreter.
  void expect_turn(Time due) { due_ = due; }
  // Records that the driver has called the interpreter.
  void note_turn(Time now) {
    if (due_) total_ += std::max(now - *due_ - mean_gap_, Duration{});
    due_.reset();
  }
  Duration total() const { return total_; }

 private:
  Duration mean_gap_;
  std::optional<Time> due_;
  Duration total_{};
};

struct InterpreterOptions {
  int workers = 1;                 // client workers, at least 1
  std::vector<std::string> nodes;  // at least 1
  bool has_nemesis = true;
  // Whether a client backs off when its node refuses it. Thousands of refusals a second show no
  // more than ten, yet all are stored and checked. The backoff starts at about 2 ms, so that the
  // end of a short outage is seen soon, and doubles up to about 100 ms, with random jitter.
  bool refused_rest = false;
  // Whether the generator's offers are validated with `check_offer`.
  bool checks_offers = false;
  // Whether clients may leave a node that refuses them (leader_routing.hpp). Requires `tell`.
  bool follows_leader = false;
  // How long a client stays with each node of `ask_in_turn`, if a move is slow: a client program is
  // restarted for it, and may refuse requests until it has connected.
  Duration min_stay{};
};

// Tells the driver to start this operation now.
struct InvokeCommand {
  Invocation invocation;
  bool fresh_client = false;  // the process is new, so the old connection must be closed first
};
// Tells the driver to wait for a completion, but no longer than `until` if that is set.
struct WaitCommand {
  std::optional<Time> until;
};
// The generator is exhausted and nothing is in flight.
struct DoneCommand {};
using Command = std::variant<InvokeCommand, WaitCommand, DoneCommand>;

class Interpreter {
 public:
  // Receives the clients' events, with consecutive indices and times that never decrease. Nemesis
  // operations are not part of the history; the fault injector records them.
  using EventSink = std::function<void(const Event&)>;
  Interpreter(GeneratorPtr generator, InterpreterOptions options, Random random,
              EventSink on_event);
  Interpreter(const Interpreter&) = delete;  // the generator's context points into it
  Interpreter& operator=(const Interpreter&) = delete;

  // Returns what the driver should do next. For an InvokeCommand, the invocation has already been
  // emitted. Throws std::logic_error if the generator waits for something that cannot happen.
  Command next(Time now);
  // Completes the worker's operation. `leader` is the node that an error response named as the
  // leader, if any. Throws std::logic_error if the worker has no operation in flight.
  void complete(WorkerId worker, const Completion& completion, Time now,
                const std::string& leader = "");
  // Records that the worker's current operation went to `node` instead, so that its completion
  // names that node. An unknown name is ignored.
  void redirect(WorkerId worker, const std::string& node);
  // Completes all operations in flight as info ("cut off: ...") and ends the generator. This is for
  // a run that is interrupted.
  void abandon(std::string_view why, Time now);
  // Continues with another generator after DoneCommand or `abandon`, so that the phases of a run
  // share one history and one set of processes. Throws std::logic_error if an operation is in
  // flight.
  void continue_with(GeneratorPtr generator);

  // Sets the facts about the run that generators see from now on. If `facts.service` is set,
  // successful updates are recorded in it, or all successes if there are no updates. `codec`
  // identifies the updates, and must outlive the interpreter.
  void tell(RunFacts facts, const ClientCodec& codec);
  // Returns the record of successes so far, or null if `tell` was not given one.
  ServiceSoFar* service() { return facts_ && facts_->service ? &*facts_->service : nullptr; }
  // Holds back or releases random faults, by setting RunFacts::is_checking_setup. Requires `tell`.
  void hold_faults(bool is_checking_setup);
  // Makes every worker send its requests to these nodes, round-robin. An empty list returns the
  // workers to their own nodes.
  // `min_stay` applies if each node has a worker, or if there is no hurry to reach them all.
  void ask_in_turn(std::vector<std::string> nodes, bool has_time = false);
  // Returns the nodes that clients may use, but that are no worker's own.
  std::vector<std::string> nodes_without_client() const;
  // Makes these the workers' own nodes, as new processes. An empty list restores the usual ones.
  // No operation may be in flight.
  void move_clients(std::vector<std::string> nodes);

  // Sets the nodes that clients must avoid. A client of such a node uses the next available one.
  void leave_out(const std::set<std::string>& nodes);

  // Changes how clients follow the leader, if they do. They start by following hints.
  void route(Routing mode);
  // Returns how far the driver has fallen behind the request rate; 0 if the facts have no rate.
  Duration delay() const { return delay_ ? delay_->total() : Duration{}; }

  // Whether the latest completion named another node as the leader.
  bool has_leader_hint() const { return has_leader_hint_; }

  const std::vector<std::string>& nodes() const { return options_.nodes; }
  int in_flight() const;  // includes an operation of the nemesis

 private:
  struct Worker {
    ProcessId process = 0;
    bool fresh = true;
    std::optional<Invocation> in_flight;
    std::size_t turn = 0;          // the index in `turns_` of its next node
    std::optional<Time> moves_at;  // it stays with its last node of `turns_` until then
    int refusals = 0;              // in a row
    Time rests_until{};            // the end of its backoff
    bool is_away = false;          // its last operation went to a leader in place of its own node
  };
  Worker& worker(WorkerId id);
  // Starts or doubles the worker's backoff after a refusal. Any other completion resets it.
  void rest_if_refused(Worker& worker, const Completion& completion, Time now);
  // Returns the earliest time at which a backoff ends.
  std::optional<Time> next_to_wake(Time now) const;
  // Returns a wait until `time` or the end of the next backoff, whichever is earlier.
  Command wait_until(std::optional<Time> time, Time now) const;
  // Returns what the generator sees at `now`, such as the free workers. It is valid until the next
  // call.
  const GeneratorContext& context(Time now);
  // Updates `free_`, so that `context` need not recompute it.
  void note_free(WorkerId id, bool is_free);
  // Takes the offered operation from the generator, assigns it a node and emits its invocation.
  Command start(OfferedOperation&& offered, Time now);
  // Gives the worker its next process ID, and a new connection for its next request.
  void replace_process(WorkerId id);
  // Returns the node for the worker's next request. A change of node needs a new connection.
  std::string node_of(WorkerId id, Time now);
  // Returns the leader that the worker is following, or else its own node. A worker that returns to
  // its own node becomes a new process.
  std::string routed_node_of(WorkerId id);
  // Returns the node to which the worker sends its requests when it is not following a leader.
  const std::string& own_node_of(WorkerId id) const;
  // Records a completion in the availability so far (RunFacts::service), if that is tracked.
  void note_service(const Event& event);
  // Passes an event to the generator, and to `on_event_` if it is a client's.
  void publish(Invocation invocation, EventType type, const Value& value,
               const std::optional<std::string>& error, Time now);

  GeneratorPtr generator_;
  Offer offer_;                     // the generator's latest offer
  bool is_kept_ = false;            // that offer waits for its time; any event discards it
  std::optional<Time> kept_until_;  // it also expires then, when another worker becomes free
  InterpreterOptions options_;
  Random random_;
  Random rests_;  // the jitter of backoffs
  EventSink on_event_;
  std::optional<RunFacts> facts_;
  const ClientCodec* codec_ = nullptr;  // identifies updates
  bool has_updates_ = false;            // an update has succeeded since `tell`
  bool has_leader_hint_ = false;
  std::vector<std::string> turns_;     // see `ask_in_turn`
  Duration stay_{};                    // on each of them
  std::vector<std::string> moved_to_;  // see `move_clients`
  std::set<std::string> left_out_;
  std::optional<LeaderRouting> routing_;
  std::optional<SendDelay> delay_;
  std::vector<Worker> workers_;
  Worker nemesis_;
  std::vector<WorkerId> all_;   // the nemesis first
  std::vector<WorkerId> free_;  // the subset that can take an operation
  bool knows_free_ = false;     // whether `free_` is up to date
  GeneratorContext situation_;  // refers to `all_` and `free_`
  Time last_rest_{};            // the latest end of any backoff
  int in_flight_ = 0;           // the nemesis included
  std::int64_t next_index_ = 0;
  Time last_time_{};
};

}  // namespace faultrig
