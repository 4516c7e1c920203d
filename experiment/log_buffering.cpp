#include "experiment/log_buffering.hpp"

#include <utility>

namespace faultrig {
namespace {

constexpr std::size_t min_block_bytes = 4'000;  // a runtime may keep back the last line
constexpr std::uint64_t min_lines_in_single_read = 5;
// A log that grows by a block between any two reads can be behind by only about one read.
constexpr std::chrono::seconds max_steady_delay{1};
constexpr std::chrono::seconds max_stop_time{5};

}  // namespace

void LogBuffering::note_read(std::size_t bytes, Time at) {
  ++reads_;
  previous_bytes_ = std::exchange(bytes_, bytes);
  now_ = at;
}

void LogBuffering::note_line(bool is_empty) {
  ++lines_;
  // An anchored pattern does not match the shared line, but one just before it.
  if (is_empty && events_seen_ > 0 && lines_ <= last_event_line_ + 2) ++stray_ends_;
}

void LogBuffering::note_event(const std::string& name) {
  ++events_seen_;
  last_event_line_ = lines_;
  auto& [earlier, latest, latest_read, latest_time] = events_[name];
  if (std::exchange(latest_read, reads_) != reads_) {
    earlier = {earlier.lines + latest.lines, earlier.in_blocks + latest.in_blocks,
               earlier.in_jumps + latest.in_jumps};
    latest = {};
  }
  latest_time = now_;
  ++latest.lines;
  if (bytes_ < min_block_bytes) return;
  ++latest.in_blocks;
  if (previous_bytes_ < bytes_ / 2) ++latest.in_jumps;
}

std::map<std::string, Time> LogBuffering::buffered_events() const {
  std::map<std::string, Time> buffered;
  for (const auto& [name, arrivals] : events_) {
    const Counts& counts = arrivals.earlier;
    if (counts.lines == 0) {
      const Counts& only = arrivals.latest;
      const bool is_flush_at_exit =
          only.lines >= min_lines_in_single_read && arrivals.latest_time + max_stop_time >= now_;
      if (is_flush_at_exit || only.in_blocks > 0) buffered[name] = Time{};
    } else if (10 * counts.in_blocks >= 9 * counts.lines) {
      const bool is_steady = 2 * counts.in_jumps < counts.lines;
      buffered[name] = is_steady ? arrivals.latest_time - max_steady_delay : Time{};
    }
  }
  return buffered;
}

}  // namespace faultrig
