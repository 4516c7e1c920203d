// The logs of the nodes in a run folder, with the times of the run.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>

#include "harness/plan/manifest.hpp"
#include "harness/run/message_log.hpp"

namespace faultrig {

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

}  // namespace faultrig
