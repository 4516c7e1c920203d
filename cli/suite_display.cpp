#include "cli/suite_display.hpp"

#include <fmt/format.h>

#include <cmath>
#include <cstdio>

#include "checkers/history/shown_text.hpp"
#include "runner/output.hpp"
#include "runner/progress.hpp"

namespace faultrig {
namespace {

constexpr std::size_t most_told_passes =
    500;  // of a suite with more cells, passes are only counted

std::string word_of(const CellResult& result) {
  if (result.standing == Standing::anomaly) return "INVALID";
  return std::string(outcome_name(result.standing));
}

std::string figures(const CellResult& result) {
  if (!result.reason.empty()) return visible(result.reason);
  if (result.faults_struck == 0) return fmt::format("{} operations, no faults", result.operations);
  return fmt::format("{} operations, {} of {} faults took effect", result.operations,
                     result.faults_effective, result.faults_struck);
}

}  // namespace

std::string duration_words(double seconds) {
  if (seconds < 60) return fmt::format("{:.1f} s", seconds);
  const long whole = std::lround(seconds);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole / 60 % 60);
}

SuiteDisplay::SuiteDisplay(std::size_t cells, bool is_quiet)
    : cells_(cells), is_quiet_(is_quiet), is_live_(on_terminal(stderr)) {}

void SuiteDisplay::ended(const CellResult& result) {
  ++done_;
  last_end_ = std::chrono::steady_clock::now();
  const bool is_good = is_good_news(result.standing);
  if (!is_good) ++bad_;
  if (is_quiet_ || (is_good && (is_live_ || cells_ > most_told_passes))) return;
  fmt::print(stderr, "{}{:<9} {}  {}  {}\n", is_live_ ? "\r\033[K" : "", word_of(result), result.id,
             duration_words(result.seconds), figures(result));
}

std::string SuiteDisplay::counts(std::size_t running) const {
  using Seconds = std::chrono::duration<double>;
  std::string text = fmt::format("{} of {} cells", done_, cells_);
  if (bad_ > 0) text += fmt::format("  {} did not pass", bad_);
  text += fmt::format("  {} running", running);
  if (done_ >= 3) {
    // All will have taken as much as those that have ended; counts down while one runs.
    const double all = Seconds(last_end_ - start_).count() / static_cast<double>(done_) *
                       static_cast<double>(cells_);
    const double left = all - Seconds(std::chrono::steady_clock::now() - start_).count();
    if (left >= 60) text += fmt::format("  about {} left", duration_words(left));
    if (left >= 1 && left < 60) text += fmt::format("  about {:.0f} s left", left);
  }
  return text;
}

void SuiteDisplay::tick(std::size_t running, const std::string& longest) {
  const auto now = std::chrono::steady_clock::now();
  if (is_quiet_ || now < next_) return;
  const bool is_first = next_ == start_;
  next_ = now + (is_live_ ? std::chrono::milliseconds(250) : std::chrono::seconds(30));
  if (is_live_) {
    const std::string line = counts(running) + (longest.empty() ? "" : "  " + longest);
    fmt::print(stderr, "\r\033[K{:.{}}", line, progress_columns() - 1);
    std::fflush(stderr);
  } else if (!is_first) {
    fmt::print(stderr, "{}\n", counts(running));
  }
}

void SuiteDisplay::finish() const {
  if (is_live_ && !is_quiet_) fmt::print(stderr, "\r\033[K");
}

}  // namespace faultrig
