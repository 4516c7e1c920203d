// The periodic work of a run: reading trace events, noticing nodes that have exited, measuring
// clock offsets, and calling the observers. The driver calls it many times a second, and each task
// runs only when its own interval has passed.
#pragma once

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "harness/errors.hpp"
#include "harness/run/history_recorder.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

class RunWatch {
 public:
  // `parts` and `record` must outlive this. Unexpected exits, clock offsets and errors are added to
  // `record`. `note` also receives each clock reading.
  RunWatch(RunParts& parts, RunRecord& record, std::function<void(const ClockReading&)> note)
      : parts_(parts), record_(record), note_(std::move(note)) {}

  // Announces a phase to the observers. `ends` is its expected end, or 0 if that is unknown.
  void begin_phase(RunPhase phase, Time ends);
  // Does the work that is due, and returns the reason to stop the run, if there is one. An
  // EnvironmentError becomes that reason and is not thrown. `history` may be null.
  Stop look(const HistoryRecorder* history);
  // Polls traces, processes and clocks now, whether or not they are due, as at the end of a phase.
  void look_at_everything();
  // Returns fast clocks to normal speed, and records that. Returns whether they were fast.
  bool slow_down();
  // Passes new trace events to the observers now.
  void look_at_trace();
  // Checks now for nodes that have exited, and lets the supervisor restart them. Throws
  // EnvironmentError.
  void look_at_processes() { poll_deaths(); }
  // Like `look`, but also returns a reason if an observer wants to end the main phase.
  Stop look_for_enough(const HistoryRecorder* history);
  // Returns whether an interruption or an error is ending the run early.
  bool is_stopped() const { return static_cast<bool>(stop_); }
  // Returns the total time for which this process did not run, as on a suspended or swapping host.
  Duration stalled() const { return stalled_; }
  // Records an error. The first one ends the run, and later ones become warnings.
  void note(const EnvironmentError& error);

 private:
  void poll_trace();
  // Records the new exits that no fault explains, and polls the supervisor.
  void poll_deaths();
  // Measures the clock offsets if a clock fault has begun or ended, and at intervals during one.
  void poll_clocks();
  // Sends a RunProgress to the observers, with the previous counts if `history` is null.
  void show_progress(const HistoryRecorder* history);
  // Whether an active fault keeps the node down, or it is not a member of the cluster.
  bool is_held_down(const NodeName& node) const;

  RunParts& parts_;
  RunRecord& record_;
  std::function<void(const ClockReading&)> note_;
  RunPhase phase_ = RunPhase::starting;
  Time phase_ends_{};
  Stop stop_;
  Time last_look_{};
  Duration stalled_{};
  Time next_trace_{};
  Time next_deaths_{};
  Time next_progress_{};
  Time next_clocks_{}, next_reading_{};
  std::size_t seen_records_ = 0;        // how many of the injector's records have been examined
  std::vector<std::size_t> of_clocks_;  // the indices of the clock faults among them
  // How many had begun and ended when last polled.
  std::pair<std::size_t, std::size_t> clock_faults_;
  std::map<NodeName, NodeState> last_state_;
  std::int64_t ok_ = 0;
  std::int64_t fail_ = 0;
  std::int64_t info_ = 0;
};

}  // namespace faultrig
