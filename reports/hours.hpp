// A long run, hour by hour: a line for the terminal, a line of JSON, and a page with all of them.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig {

struct Hour {
  int number = 1;
  std::uint64_t seconds = 0;  // that have passed of it
  std::uint64_t served = 0;   // of these, with an update that succeeded
  std::uint64_t ok = 0, failed = 0, unknown = 0;
  std::uint64_t faults = 0;        // that struck in it
  std::uint64_t memory_bytes = 0;  // the most that faultrig has held so far
  std::uint64_t disk_bytes = 0;    // that the run folder takes, the nodes' data included
};

// "hour 3: 7011380 ok, 185712 failed, 2122 unknown; updates in 3391 of 3600 s; 3102 faults; ..."
std::string hour_line(const Hour& hour);
Value to_value(const Hour& hour);

// "7080000 earlier operations judged and dropped; the history is whole from 3480.000 s on"
std::string dropped_words(const DroppedRecord& dropped);

// `title`: what runs. `state`: a clause on how far the checking has come.
std::string hours_page(const std::string& title, const std::string& state,
                       std::span<const Hour> hours);

}  // namespace faultrig
