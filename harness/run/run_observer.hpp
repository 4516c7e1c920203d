// The interface of everything that follows a run as it happens: the progress display, online
// checkers, log readers and cancellation. The run calls its observers on its own thread, in the
// order in which they were attached.
//
// Cost: one virtual call for each observer that has subscribed to a hook, and none for the others.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "harness/run/run.hpp"

namespace faultrig {

// The hooks of RunObserver that an observer subscribes to.
struct RunHooks {
  bool on_event = false;
  bool on_trace = false;
  bool on_progress = false;
  bool on_tick = false;
  bool has_seen_enough = false;

  // Either of these asks for a rest: a period after the final reads in which the nodes run without
  // clients or faults. It lasts at least `min_rest`. With `settle_timeout`, it also waits that long
  // for `has_settled`.
  Duration min_rest{};
  std::optional<Duration> settle_timeout = {};
};

class RunObserver {
 public:
  virtual ~RunObserver() = default;

  // Called once, before the nodes start. Returns the hooks that the run should call. The observer
  // may change `parts`, and may use what they refer to until the run has ended.
  virtual RunHooks attach(RunParts& parts) = 0;

  // --- called only if `attach` has asked for them ---

  // Receives each invocation and completion, after it has been appended to the history.
  virtual void on_event(const Event&) {}
  // Receives each event that a node has traced, or that an observer has derived from its behavior.
  virtual void on_trace(const TraceEvent&) {}
  // Called at every change of phase, and four times a second.
  virtual void on_progress(const RunProgress&) {}
  // Called after every event and at least every 100 ms while the driver runs, so it must be cheap.
  // Returning a reason interrupts the run, which then only heals its faults and stops the nodes.
  virtual Stop on_tick() { return {}; }
  // Called after each tick of the main phase. Returns a reason if more load would show nothing new.
  // The run then heals and skips the final reads, but does not count as interrupted.
  virtual Stop has_seen_enough() { return {}; }
  // Polled during the rest. Returns whether this observer has nothing more to wait for. `waited`
  // counts from the start of this rest; a restart after disk errors leads to a second one.
  virtual bool has_settled(Duration /*waited*/) { return true; }
  // Called at the end of a rest, unless the run was interrupted.
  virtual void after_rest() {}

  // --- called for every observer ---

  // Polled at startup, once all nodes accept connections. Returns a node that is still not ready.
  virtual std::optional<AwaitedNode> unready_node() { return std::nullopt; }
  // Returns the nodes that this observer has found to be stuck. The run takes their stack traces.
  virtual std::vector<NodeName> stuck_nodes() const { return {}; }
  // Adds the observer's results to the record, after the nodes have stopped. It must keep what
  // other observers have added, and must not require that any of them was called first.
  virtual void note_in(RunRecord&) {}
};

// The observers of one run. Each method calls the hook of the same name and combines the results.
class RunObservers {
 public:
  // `observer` must outlive the run, and must not have been attached to it before.
  void attach(RunObserver& observer, RunParts& parts);

  void on_event(const Event& event) const;
  void on_trace(const TraceEvent& event) const;
  bool wants_progress() const { return !on_progress_.empty(); }
  void on_progress(const RunProgress& progress) const;

  // These call every subscriber, and return the first result that is not empty.
  Stop on_tick() const { return first_stop(on_tick_, &RunObserver::on_tick); }
  Stop has_seen_enough() const {
    return first_stop(has_seen_enough_, &RunObserver::has_seen_enough);
  }
  std::optional<AwaitedNode> unready_node() const;
  std::vector<NodeName> stuck_nodes() const;

  bool wants_rest() const { return !after_rest_.empty(); }
  // Returns the longest time that any observer has asked for.
  Duration max_rest() const { return max_rest_; }
  bool may_end_rest_early() const { return !settling_.empty(); }
  // Returns whether the rest may end, because each observer has settled or timed out.
  bool have_settled(Duration waited) const;
  void after_rest() const;

 private:
  using List = std::vector<RunObserver*>;
  struct Settling {
    RunObserver* observer;
    Duration timeout;
  };

  static Stop first_stop(const List& observers, Stop (RunObserver::*hook)()) {
    Stop first;
    for (RunObserver* observer : observers) {
      if (Stop stop = (observer->*hook)(); stop && !first) first = std::move(stop);
    }
    return first;
  }

  List all_, on_event_, on_trace_, on_progress_, on_tick_, has_seen_enough_, after_rest_;
  std::vector<Settling> settling_;
  Duration min_rest_{}, max_rest_{};
};

}  // namespace faultrig
