// The one scheduler of a run, as a state machine: it asks the generator, hands out invocations,
// takes completions, and writes every event. It has no clock and does no I/O; a driver (live or
// simulated) owns both.
//
// Rules (Jepsen's interpreter, restated): completions are given in before new invocations are asked
// for, so that nothing looks concurrent that was not; a worker whose operation ended in info goes
// on under a new process id (old id + number of client workers) with a fresh client; worker w
// speaks to node w modulo the number of nodes, unless all are told to ask others; an operation
// offered for later waits until its time or until an event makes the generator change its mind.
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

// Measures how much of its request rate the harness itself lost: the time in which a request was
// due and a client was free, but the driver did not come back to send it. Time in which all clients
// wait for a slow system does not count. A delay shorter than the mean gap between requests costs
// no request, so only the excess counts. Cost: a subtraction for each turn of the driver.

class SendDelay {
 public:
  explicit SendDelay(Duration mean_gap) : mean_gap_(mean_gap) {}

  // The driver should come back at that time.
  void expect_turn(Time due) { due_ = due; }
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
  // A client whose node refuses it rests: thousands of refusals a second say no more than ten, and
  // all are kept and checked. The first rest is some 2 ms long, each further one in a row twice
  // that, up to some 100 ms: what is soon over is seen soon. Chance keeps clients out of step.
  bool refused_rest = false;
  // Holds the generator to its contract.
  bool checks_offers = false;
  // Clients may leave a node that refuses them (leader_routing.hpp). Takes effect with tell().
  bool follows_leader = false;
};

// Run this now. `fresh_client`: the process is new, drop the old connection first.
struct InvokeCommand {
  Invocation invocation;
  bool fresh_client = false;
};
// Nothing to start before `until`, or before a completion comes in; `until` empty: only
// completions.
struct WaitCommand {
  std::optional<Time> until;
};
// The generator is exhausted and nothing is in flight.
struct DoneCommand {};
using Command = std::variant<InvokeCommand, WaitCommand, DoneCommand>;

class Interpreter {
 public:
  // Client events go to `on_event` with dense indices and times that never decrease; nemesis
  // operations are not part of the history (their records are the fault injector's).
  using EventSink = std::function<void(const Event&)>;
  Interpreter(GeneratorPtr generator, InterpreterOptions options, Random random,
              EventSink on_event);
  Interpreter(const Interpreter&) = delete;  // what generators see refers to it
  Interpreter& operator=(const Interpreter&) = delete;

  // The next thing to do. An InvokeCommand counts as started: its invocation event is written.
  // Throws std::logic_error when the generator waits for what can never come.
  Command next(Time now);
  // Throws std::logic_error when the worker has nothing in flight (a driver's bug).
  // `leader` is the node that an error reply named as the leader, if it named one.
  void complete(WorkerId worker, const Completion& completion, Time now,
                const std::string& leader = "");
  // What the worker has in flight went to that node instead of its own, and its completion will
  // say so. A name that is no node's changes nothing.
  void redirect(WorkerId worker, const std::string& node);
  // Ends what is in flight as info ("cut off: ..."), and the generator, for a run that is
  // interrupted.
  void abandon(std::string_view why, Time now);
  // Goes on with another generator after Done (or abandon): the phases of a run share one history
  // and one set of processes. Throws std::logic_error when something is in flight.
  void continue_with(GeneratorPtr generator);

  // What generators are told from now on. Where `facts` has a service, the interpreter notes in it
  // what succeeds: updates by `codec`, which must outlive this, or anything where there are none.
  void tell(RunFacts facts, const ClientCodec& codec);
  // Null unless tell() was given one.
  ServiceSoFar* service() { return facts_ && facts_->service ? &*facts_->service : nullptr; }
  // Sets RunFacts::is_checking_setup. Requires tell().
  void hold_faults(bool is_checking_setup);
  // From now on every worker asks each of these nodes in turn; none: its own, as in the beginning.
  void ask_in_turn(std::vector<std::string> nodes);

  // Nodes that clients know to be gone: who would ask one of them asks the next that is there.
  void leave_out(const std::set<std::string>& nodes);

  // Changes how clients follow the leader, if they do. They start by following hints.
  void route(Routing mode);
  // How far the driver has fallen behind the request rate of the facts, if they have one.
  Duration delay() const { return delay_ ? delay_->total() : Duration{}; }

  // Whether the latest completion named another node as the leader.
  bool has_leader_hint() const { return has_leader_hint_; }

  const std::vector<std::string>& nodes() const { return options_.nodes; }
  int in_flight() const;

 private:
  struct Worker {
    ProcessId process = 0;
    bool fresh = true;
    std::optional<Invocation> in_flight;
    std::size_t turn = 0;  // the place of the node that it asks next, where all take turns
    int refusals = 0;      // in a row
    Time rests_until{};    // not free before
    bool is_away = false;  // its last operation went to a leader in place of its own node
  };
  Worker& worker(WorkerId id);
  void rest_if_refused(Worker& worker, const Completion& completion, Time now);
  // When the next of those that rest is free again.
  std::optional<Time> next_to_wake(Time now) const;
  Command wait_until(std::optional<Time> time, Time now) const;
  // Holds until the next call.
  const GeneratorContext& context(Time now);
  // Spares context() the search for who is free.
  void note_free(WorkerId id, bool is_free);
  Command start(OfferedOperation&& offered, Time now);
  void replace_process(WorkerId id);
  // Whom it asks, which takes a new connection where it is another one than before.
  std::string node_of(WorkerId id);
  std::string routed_node_of(WorkerId id);
  const std::string& own_node_of(WorkerId id) const;
  void note_service(const Event& event);
  // Writes the event of a client, and tells the generator of any.
  void publish(Invocation invocation, EventType type, const Value& value,
               const std::optional<std::string>& error, Time now);

  GeneratorPtr generator_;
  Offer offer_;                     // its last one
  bool is_kept_ = false;            // for later; void as soon as anything happens
  std::optional<Time> kept_until_;  // then somebody is free who was not when it was offered
  InterpreterOptions options_;
  Random random_;
  Random rests_;
  EventSink on_event_;
  std::optional<RunFacts> facts_;
  const ClientCodec* codec_ = nullptr;  // tells updates from the rest
  bool has_updates_ = false;            // one has succeeded since
  bool has_leader_hint_ = false;
  std::vector<std::string> turns_;  // nodes that all workers ask in turn
  std::set<std::string> left_out_;
  std::optional<LeaderRouting> routing_;
  std::optional<SendDelay> delay_;
  std::vector<Worker> workers_;
  Worker nemesis_;
  std::vector<WorkerId> all_;   // the nemesis first
  std::vector<WorkerId> free_;  // of them
  bool knows_free_ = false;     // else these are as they were when last asked for
  GeneratorContext situation_;  // refers to both
  Time last_rest_{};            // nobody rests longer
  int in_flight_ = 0;           // the nemesis included
  std::int64_t next_index_ = 0;
  Time last_time_{};
};

// Checks where strangers plug in: what holds a generator, a codec and a fault injector to their
// contracts. What breaks one is a bug in a workload or a nemesis, not in the
// tested system, so they throw std::logic_error, saying who did what. After Jepsen's `Validate`.
// Cost: a few comparisons a call.
// Implemented in contract_checks.cpp.

// An operation is for a free worker, has an f, and is not for a time gone by; a pending generator
// that wants to be woken names a time to come. `context` is what it was asked with.
void check_offer(const Offer& offer, const GeneratorContext& context);

// A request is a map with a `type`; an ok has no error, and fail and info have one.
class CheckedCodec final : public ClientCodec {
 public:
  // `codec` must outlive this.
  explicit CheckedCodec(const ClientCodec& codec) : codec_(codec) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override;

 private:
  const ClientCodec& codec_;
};

// A nemesis operation is ok, or says why not: fail when nothing was done, info when part of it may
// be in force. Records are numbered 1, 2 ... in order; none is open after heal.
class CheckedInjector final : public FaultInjector {
 public:
  // `injector` must outlive this.
  explicit CheckedInjector(FaultInjector& injector) : injector_(injector) {}
  Completion apply(const Invocation& operation, Time now) override;
  void heal(Time now) override;
  void heal_within(const std::vector<std::string>& core, Time now) override {
    injector_.heal_within(core, now);
  }
  void tend(Time now) override { injector_.tend(now); }
  std::vector<CrashSite> crash_sites() const override { return injector_.crash_sites(); }
  std::string unsettled() const override { return injector_.unsettled(); }
  std::set<std::string> outside() const override { return injector_.outside(); }
  const std::vector<FaultRecord>& records() const override { return injector_.records(); }

 private:
  FaultInjector& injector_;
};

// Throws std::logic_error naming `who` when the outcome and the error do not fit together.
void check_completion(const Completion& completion, const std::string& who);

}  // namespace faultrig
