// The lines that nodes wrote during a stored run, each with its time on the run's clock:
// log-times.jsonl says how long every log was at which time (harness/run/message_log.hpp).
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string_view>
#include <vector>

#include "harness/run/message_log.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

struct StoredLog {
  struct Length {
    std::uint64_t bytes = 0;
    Time at{};
  };
  NodeName node;
  bool is_trace = false;
  std::filesystem::path file;
  std::vector<Length> lengths;  // never empty; both ascend
};

// Those that the run noted; none for a run whose release kept no times.
std::vector<StoredLog> logs_of_run(const std::filesystem::path& run);

// From the byte `offset` on, one after the other. A megabyte is in memory at a time.
void each_line(const StoredLog& log, std::uint64_t offset,
               const std::function<void(std::string_view line, Time at)>& take);

// The name in `"event": "NAME"`, for a line that is not valid JSON; empty if there is none.
std::string event_named_in(std::string_view line);

// Adds to `record.rules` that they missed a line of a trace, if one names one of `events` and is
// not valid JSON. A line that a crash cut short does not count: its event never took effect.
void note_unread_trace_lines(const std::filesystem::path& run,
                             const std::vector<std::string>& events, RunRecord& record);

}  // namespace faultrig
