// The lines that the nodes of a run logged, and the changes of leader, on the run's clock.
//
// `log-times.jsonl` in the run folder records the size of each log over time. A line gets the time
// at which its end was first seen, which is up to a tenth of a second late.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/cluster.hpp"

namespace faultrig {

inline constexpr std::string_view log_times_file = "log-times.jsonl";
inline constexpr std::array<const char*, 2> node_log_names = {"log.txt", "trace.jsonl"};

struct LogLine {
  Time at{};
  NodeName node;
  std::string text;
};

// A node's announcement that it has become the leader. The others may not know that yet.
struct LeaderChange {
  Time at{};
  NodeName node;
  std::int64_t term = 0;  // 0 if it named none
};

struct NodeLogs {
  std::vector<LogLine> lines;         // in order of time
  std::string left_out;               // a sentence about the omitted lines; empty if there are none
  std::vector<LeaderChange> leaders;  // empty unless the target reports its leaders
};

}  // namespace faultrig
