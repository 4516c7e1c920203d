// Reads the logs of the nodes in a run folder, with each line's time on the run's clock. The times
// come from log-times.jsonl (harness/run/node_logs.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Returns up to about `most` lines, dropping the most frequent trace events first, and skipping
// damaged lines. The result is empty if the run's release recorded no times. `manifest` identifies
// the lines of leaders, and may be null. Cost: reads up to the last 32 MiB of each log.
NodeLogs read_node_logs(const std::filesystem::path& run, const TargetManifest* manifest = nullptr,
                        std::size_t most = 20'000);

// Returns a warning if some lines in the first 32 MiB of a node's trace do not begin like a JSON
// object, and otherwise "". A line that a kill has cut short does not count.
std::string malformed_trace_warning(const std::filesystem::path& run, const NodeName& node);

// Returns the Unix time at which the run's clock was 0. It is known only for live runs with a
// packet capture, whose timestamps are Unix times.
std::optional<Time> wall_clock_at_zero(const std::filesystem::path& run);

// One log or trace file of a stored run, with its size over time.
struct StoredLog {
  struct Length {
    std::uint64_t bytes = 0;
    Time at{};
  };
  NodeName node;
  bool is_trace = false;
  std::filesystem::path file;
  std::vector<Length> lengths;  // never empty; ascending in both size and time
};

// Returns the logs whose sizes the run has recorded. There are none if its release recorded no
// times.
std::vector<StoredLog> logs_of_run(const std::filesystem::path& run);

// Calls `take` for each line from byte `offset` on. It holds one megabyte in memory at a time.
void for_each_log_line(const StoredLog& log, std::uint64_t offset,
                       const std::function<void(std::string_view line, Time at)>& take);

// The name in `"event": "NAME"`, for a line that is not valid JSON; empty if there is none.
std::string event_named_in(std::string_view line);

// Records in `record.rules` that the rules missed an event, if a trace line names one of `events`
// but is not valid JSON. A line that a crash cut short does not count: its event never took effect.
void note_unread_trace_lines(const std::filesystem::path& run,
                             const std::vector<std::string>& events, RunRecord& record);

}  // namespace faultrig
