// Recognizes a node that buffers its log, by the sizes in which the log grows.
//
// Most runtimes write standard output in blocks of 4 or 8 KiB unless it is a terminal. An event
// then arrives late, and the last ones may never arrive, so a missing one proves nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "checkers/history/event.hpp"

namespace faultrig {

// For the log of one node. Each event is followed apart, since standard error is not buffered.
class LogBuffering {
 public:
  // Call this for every look at the log, also if it has not grown, and then for each event in it.
  void note_read(std::size_t bytes, Time at);
  void note_event(const std::string& name);

  // Returns the events that seem buffered, each with the time from which it may be late or missing.
  std::map<std::string, Time> buffered_events() const;

  // Call this for each line, before its events.
  void note_line(bool is_empty);
  // Whether threads seem to write a line and its end apart, as Python's unbuffered `print` does.
  // Two events then share a line now and then, and an empty line follows.
  bool has_merged_lines() const { return stray_ends_ > 0 && 2 * stray_ends_ < events_seen_; }

 private:
  struct Counts {
    std::uint64_t lines = 0;
    std::uint64_t in_blocks = 0;  // in a read of at least a block
    std::uint64_t in_jumps = 0;   // in a block that is much larger than the read before it
  };
  struct Arrivals {
    // The latest read is kept apart, since a program that exits flushes a buffer of any size.
    Counts earlier, latest;
    std::uint64_t latest_read = 0;
    Time latest_time{};
  };

  std::map<std::string, Arrivals> events_;
  std::uint64_t reads_ = 0, lines_ = 0, events_seen_ = 0, stray_ends_ = 0;
  std::uint64_t last_event_line_ = 0;
  std::size_t bytes_ = 0, previous_bytes_ = 0;
  Time now_{};
};

}  // namespace faultrig
