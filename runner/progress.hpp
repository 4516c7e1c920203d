// The progress display of a run: one line rewritten on a terminal, else plain lines at every change
// of phase and every ten seconds of the run.
#pragma once

#include <optional>
#include <string>

#include "harness/run/run_observer.hpp"

namespace faultrig {

class ProgressDisplay final : public RunObserver {
 public:
  enum class Style { none, lines, live };
  explicit ProgressDisplay(Style style) : style_(style) {}
  RunHooks attach(RunParts&) override { return {.on_progress = true}; }
  void on_progress(const RunProgress& progress) override { show(progress); }
  // Removes the live line, so that what follows starts on a clean one.
  void note_in(RunRecord& record) override;

 private:
  // Prints the progress to standard error, by rewriting the live line or, in the style `lines`, as
  // a new line for each phase and every ten seconds.
  void show(const RunProgress& progress);

  Style style_;
  std::optional<RunPhase> phase_;
  Time next_line_{};
  bool live_line_ = false;
};

// Returns the terminal's current width. A line that wraps could not be rewritten.
std::size_t progress_columns();

// Returns a line like "main  12.3 s of 30.0 s  ok 6120  failed 31  unknown 4  [partition-leader]".
std::string progress_line(const RunProgress& progress);

}  // namespace faultrig
