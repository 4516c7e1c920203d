#include "runner/progress.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "runner/output.hpp"

namespace faultrig {
namespace {

double in_seconds(Time time) { return std::chrono::duration<double>(time).count(); }

}  // namespace

std::size_t progress_columns() {
  constexpr std::size_t usual = 80;
  return terminal_columns(stderr).value_or(usual);
}

std::string progress_line(const RunProgress& progress) {
  std::string line =
      fmt::format("{:<12} {:5.1f} s", to_string(progress.phase), in_seconds(progress.now));
  if (progress.phase_ends > Time::zero() && progress.phase_ends >= progress.now) {
    line += fmt::format(" of {:.1f} s", in_seconds(progress.phase_ends));
  }
  line += fmt::format("  ok {}  failed {}  unknown {}", progress.ok, progress.fail, progress.info);
  if (!progress.faults.empty()) line += fmt::format("  [{}]", fmt::join(progress.faults, ", "));
  return line;
}

void ProgressDisplay::show(const RunProgress& progress) {
  const bool new_phase = progress.phase != phase_;
  phase_ = progress.phase;
  switch (style_) {
    case Style::none:
      return;
    case Style::live:
      // Return, the text cut to one row, and "erase to the end of the line" (ECMA-48 EL).
      fmt::print(stderr, "\r{:.{}}\x1b[K", progress_line(progress), progress_columns() - 1);
      live_line_ = true;
      break;
    case Style::lines:
      if (!new_phase && progress.now < next_line_) return;
      fmt::print(stderr, "{}\n", progress_line(progress));
      next_line_ = progress.now + std::chrono::seconds(10);
      break;
  }
  std::fflush(stderr);
}

void ProgressDisplay::note_in(RunRecord&) {
  if (!live_line_) return;
  fmt::print(stderr, "\r\x1b[K");
  std::fflush(stderr);
  live_line_ = false;
}

}  // namespace faultrig
