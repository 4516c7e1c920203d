// Carries a simulation on step by step as a Chooser says (order.hpp), in place of chance.
//
// Time stands still between steps: messages, syncs and the packets of clients take none, unless a
// step lets it pass. So what a node does depends on what it was handed and not on what others did
// meanwhile, and steps of different nodes commute exactly. Clocks stay right and no timer is early:
// every order is one that a network could bring about.
//
// A step is all that one node does upon one input: its syncs, what it sends to itself, and its
// answers to clients, who see them at once. Cost: every step goes through the queue of events.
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

  // The load of the main phase, of which a client gets an operation when it is its turn. It ends
  // with the order. Refers to this.
  GeneratorPtr gate(GeneratorPtr load);

  // In place of Simulation::advance: one step at most. The gate wants to be asked after each.
  void advance(Time limit);
  // The phase is over: what is under way goes on by itself.
  void let_go();

  // The chooser wanted no more of this run.
  bool is_dropped() const { return is_dropped_; }
  // For the record of the run, numbered behind those that it has.
  void add_crashes(std::vector<FaultRecord>& faults) const;

 private:
  class Gate;
  enum class Phase { closed, before, choosing, resting, over };
  struct Held {
    OfferedStep offer;
    Scheduled event;
  };
  struct Turns {
    int all = 0, taken = 0;
    int cause = -1;
    bool is_stalled = false;  // the workload had nothing for it: it is asked again after a rest
    bool has_waited = false;  // for nothing else
  };

  std::vector<OfferedStep> offers() const;
  void take_step();
  void after_call();
  void deliver();
  void pass_to_next_timer();
  void begin_rest();
  void end_step();
  void gather();
  void settle();
  void dispatch(const Scheduled& event);
  bool crashes_here(std::size_t node, bool is_writing);
  void crash(std::size_t node, bool is_writing, bool loses_sent);
  bool is_fresh_from(std::size_t node, const Held& held) const;

  Simulation& simulation_;
  Chooser& chooser_;
  Time from_;
  Phase phase_ = Phase::closed;
  std::vector<Turns> turns_;  // by client
  std::vector<Held> held_;    // messages under way, the oldest first
  std::map<std::pair<Endpoint, Endpoint>, std::uint32_t> sent_;  // by link
  std::deque<Scheduled> due_;                                    // within this step
  int index_ = -1;                                               // of the step, from 0
  OrderStep step_;
  StepOutcome outcome_;
  std::optional<WorkerId> called_;  // whose turn it is
  bool was_given_ = false;          // an operation to that one
  Time rests_until_{};
  bool is_dropped_ = false;
  std::vector<FaultRecord> crashes_;
};

}  // namespace faultrig::sim
