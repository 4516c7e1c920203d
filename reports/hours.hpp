// A long run, hour by hour: a line for the terminal, a line of JSON, and a page with all of them.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig {

// The statistics of one hour of a long run.
struct HourStatistics {
  int number = 1;
  std::uint64_t seconds = 0;            // elapsed in this hour
  std::uint64_t available_seconds = 0;  // how many of those seconds had a successful update
  std::uint64_t ok = 0, failed = 0, unknown = 0;
  std::uint64_t faults = 0;        // injected in this hour
  std::uint64_t memory_bytes = 0;  // faultrig's peak memory so far
  std::uint64_t disk_bytes = 0;    // the size of the run folder, including the nodes' data
};

// Returns a progress line: "hour 3: 7011380 ok, 185712 failed, 2122 unknown; updates in 3391 of
// 3600 s; 3102 faults; ..."
std::string hour_line(const HourStatistics& hour);
Value to_value(const HourStatistics& hour);

// Describes how many operations were checked and then dropped, and from when on the history is
// complete.
std::string dropped_words(const DroppedRecord& dropped);

// Returns an HTML page of all hours. `title` names the run, and `state` says how far checking has
// got.
std::string hours_page(const std::string& title, const std::string& state,
                       std::span<const HourStatistics> hours);

}  // namespace faultrig
