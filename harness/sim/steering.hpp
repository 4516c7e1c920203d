// Runs a simulation in the order that a Chooser picks (order.hpp), instead of at random.
//
// Messages, syncs and client packets take no time; only certain steps advance the clock. What a
// node does therefore depends only on its own inputs, and steps of different nodes commute exactly.
// Clocks stay correct and no timer fires early, so a real network could produce every such order.
//
// A step is everything that one node does for one input: its syncs, its messages to itself, and its
// replies, which clients receive at once. Cost: each step scans the event queue.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "harness/faults/fault_injector.hpp"
#include "harness/generators/generator.hpp"
#include "harness/sim/order.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {

class Steering {
 public:
  // `simulation` and `chooser` are borrowed.
  Steering(Simulation& simulation, const OrderSettings& settings, Chooser& chooser);

  // Wraps the main phase's generator so that a client gets an operation only when the chooser picks
  // it. The result ends when the order does, and must not outlive this.
  GeneratorPtr gate(GeneratorPtr load);

  // Replaces Simulation::advance, and takes at most one step. Poll the gated generator after each
  // call.
  void advance(Time limit);
  // Stops steering, and returns the messages in flight to the simulation.
  void let_go();

  // Returns whether the chooser abandoned this run.
  bool is_dropped() const { return is_dropped_; }
  // Appends a record for each crash that a step caused, with ids that continue those in `faults`.
  void add_crashes(std::vector<FaultRecord>& faults) const;

 private:
  class Gate;
  enum class Phase { closed, before, choosing, resting, over };
  // A message that is held back until the chooser delivers it.
  struct Held {
    OfferedStep offer;
    Scheduled event;
  };
  // One client's progress through its share of the operations.
  struct Turns {
    int all = 0, taken = 0;
    int cause = -1;           // the step that completed its last operation
    bool is_stalled = false;  // the workload had no operation for it; retried after a rest
    // It has had a rest with no request in flight, so it cannot stall again.
    bool has_waited = false;
  };

  // Returns the steps that are possible now, with the optional ones last.
  std::vector<OfferedStep> offers() const;
  // Asks the chooser for the next step and executes or begins it. If the chooser picks none,
  // abandons the run and stops steering.
  void take_step();
  // Finishes an `ask` step, after the driver has polled the generator.
  void after_call();
  void deliver();  // delivers the held message that `step_` names
  // Advances time until a node takes a step or a request ends, by at most one request timeout.
  void pass_to_next_timer();
  // Lets time pass for requests in flight and stalled clients. If there are none, the order ends.
  void begin_rest();
  // Processes the step's remaining events, and reports its outcome to the chooser.
  void end_step();
  // Moves queued messages between servers to `held_`, and the events of this step to `due_`.
  void gather();
  // Processes events until none is due within this step.
  void settle();
  // Counts the event and lets the simulation handle it, unless the simulation gives up as a
  // runaway.
  void dispatch(const Scheduled& event);
  // Counts the crash points at this position. If the step selects one, crashes the node and returns
  // true.
  bool crashes_here(std::size_t node, bool is_writing);
  // Kills and restarts the node, and records that as a fault. With `loses_sent`, the messages that
  // it sent in this step are dropped.
  void crash(std::size_t node, bool is_writing, bool loses_sent);
  // Returns whether `node` sent the message during the current step.
  bool is_fresh_from(std::size_t node, const Held& held) const;

  Simulation& simulation_;
  Chooser& chooser_;
  Time from_;
  Phase phase_ = Phase::closed;
  std::vector<Turns> turns_;                                     // by client
  std::vector<Held> held_;                                       // messages in flight, oldest first
  std::map<std::pair<Endpoint, Endpoint>, std::uint32_t> sent_;  // message counts by link
  std::deque<Scheduled> due_;                                    // events of the current step
  int index_ = -1;                                               // the current step, from 0
  OrderStep step_;
  StepOutcome outcome_;
  std::optional<WorkerId> called_;  // the client whose turn it is
  bool was_given_ = false;          // whether that client got an operation
  Time rests_until_{};
  bool is_dropped_ = false;
  std::vector<FaultRecord> crashes_;
};

}  // namespace faultrig::sim
