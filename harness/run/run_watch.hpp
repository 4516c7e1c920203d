// What a run keeps an eye on while it drives clients: trace lines, nodes that die by themselves,
// the progress display, and whoever may want it to stop. The driver asks it many times a second;
// it looks no more often than it must.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/errors.hpp"
#include "harness/run/run_observer.hpp"
#include "harness/store.hpp"

namespace faultrig {

// Writes the history of a run to its file as it happens, and keeps the figures that a progress
// display and the run record want. A write that the machine refuses must not unwind through a
// driver's event loop: it is remembered, and the run asks for it.
// Implemented in history_recorder.cpp.

// An event as it is stored, without the line end: the first names the format of the file.
std::string to_stored_line(const Event& event);

class HistoryRecorder {
 public:
  // Takes a line without its end. Throws EnvironmentError.
  using Store = std::function<void(const std::string&)>;
  // Throws EnvironmentError.
  static Store file_at(const std::filesystem::path& path);

  // Either may be empty.
  HistoryRecorder(Store store, std::function<void(const Event&)> on_event)
      : store_(std::move(store)), on_event_(std::move(on_event)) {}

  // After a failure nothing more is written, so that the file stays a prefix of the history.
  void write(const Event& event);
  // A line of the nemesis among the events.
  void note(Time time, std::string_view f, const Value& value);
  const std::optional<EnvironmentError>& failure() const { return failure_; }

  // From now on the next ok is the first.
  void expect_ok() {
    expects_ok_ = true;
    first_ok_.reset();
  }
  const std::optional<Time>& first_ok() const { return first_ok_; }

  std::int64_t ok() const { return ok_; }
  std::int64_t fail() const { return fail_; }
  std::int64_t info() const { return info_; }

 private:
  void append(const std::string& line);
  void count(const Event& event);

  Store store_;
  std::function<void(const Event&)> on_event_;
  std::optional<EnvironmentError> failure_;
  bool expects_ok_ = false;
  std::optional<Time> first_ok_;
  std::int64_t ok_ = 0;
  std::int64_t fail_ = 0;
  std::int64_t info_ = 0;
};

class RunWatch {
 public:
  // All borrowed; `record` gets the deaths, how the clocks were wrong, and what went wrong; `note`
  // is told of the clocks too.
  RunWatch(RunParts& parts, RunRecord& record, std::function<void(const ClockReading&)> note)
      : parts_(parts), record_(record), note_(std::move(note)) {}

  void begin_phase(RunPhase phase, Time ends);
  // For Driver::drive: why to stop, or "". Never throws EnvironmentError; it becomes the reason.
  Stop look(const HistoryRecorder* history);
  // Everything at once, whenever it was last looked at; for the end of a phase.
  void look_at_everything();
  bool slow_down();  // as ClockControl::slow_down, and records it
  void look_at_trace();
  // Throws EnvironmentError.
  void look_at_processes() { poll_deaths(); }
  // For the main phase: why to stop or why no more is needed, or "".
  Stop look_for_enough(const HistoryRecorder* history);
  // Returns whether an interruption or an error is ending the run early.
  bool is_stopped() const { return static_cast<bool>(stop_); }
  // For how long in all this process did not run, as when the host is suspended or swapping.
  Duration stalled() const { return stalled_; }
  // The machine refused something: the first such error ends the run, later ones are warnings.
  void note(const EnvironmentError& error);

 private:
  void poll_trace();
  void poll_deaths();
  void poll_clocks();
  void show_progress(const HistoryRecorder* history);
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
  std::size_t seen_records_ = 0;        // of the injector's, which only grow in number
  std::vector<std::size_t> of_clocks_;  // those of them that strike clocks
  std::pair<std::size_t, std::size_t> clock_faults_;  // begun, ended; when last read
  std::map<NodeName, NodeState> last_state_;
  std::int64_t ok_ = 0;
  std::int64_t fail_ = 0;
  std::int64_t info_ = 0;
};

}  // namespace faultrig
