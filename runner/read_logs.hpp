// Reads the logs of the nodes in a run folder, with each line's time on the run's clock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The logs of the nodes in a run folder, with the times of the run.

// At most about `most` lines. Where there are more, what nodes trace most often goes first. Empty
// for a run whose release kept no times. Damaged lines are passed over. `manifest`: by it lines
// tell who leads; may be nullptr. Cost: reading the logs; of one longer than 32 MiB only the end is
// read.
NodeLogs read_node_logs(const std::filesystem::path& run, const TargetManifest* manifest = nullptr,
                        std::size_t most = 20'000);

// That lines of a node's trace are no JSON objects, as a sentence; empty when all are. One that was
// cut off by a kill is no such line. Looks at the first 32 MiB.
std::string strange_trace_lines(const std::filesystem::path& run, const NodeName& node);

// When the run's clock was at 0, as time since the Unix epoch. Known of live runs with a capture,
// whose packets have such times.
std::optional<Time> wall_clock_at_zero(const std::filesystem::path& run);

// The lines that nodes wrote during a stored run, each with its time on the run's clock:
// log-times.jsonl says how long every log was at which time (harness/run/message_log.hpp).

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
