// Finds nodes that keep a simulation busy without end: messages that call forth ever more
// messages, or timers of no length. In real time the clock would go on; a simulated one waits.
//
// It counts what nodes are handed and do, never how long that takes, so a seed ends the same way on
// every machine. The limits are far above what a program comes to that only does its work.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/node/node.hpp"

namespace faultrig::live {

// Watches one life of a node. Belongs to the thread that made it, in which the whole cluster is.
class StormWatch {
 public:
  // Among these nodes.
  StormWatch(std::vector<NodeName> nodes, NodeTime now);
  // The next cluster in this thread has had no requests.
  static void begin_run();

  // After every step: what the node does without end, "" when nothing.
  std::string after(NodeTime now, const Input& input, const Effects& effects);

 private:
  struct Window {
    std::chrono::milliseconds length;
    std::int64_t most_timers;
    NodeTime began{};
    std::int64_t timers = 0;  // that fired
  };

  std::string after_timer(NodeTime now);
  void count_answers(const Input& input, const Effects& effects);

  std::vector<NodeName> nodes_;
  NodeTime began_;
  std::array<Window, 2> windows_;
  std::int64_t answers_ = 0;  // messages and writes upon messages of nodes and written files
};

}  // namespace faultrig::live
