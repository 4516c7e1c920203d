// Detects nodes that keep a simulation busy forever, with messages that trigger ever more messages
// or with timers of zero length. Real time would pass meanwhile, but simulated time does not.
//
// It counts inputs and effects, never elapsed time, so a seed ends the same way on every host. The
// limits are far above what a correct program reaches.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/node/node.hpp"

namespace faultrig::live {

// Watches one node from its start until it stops. It belongs to the thread that created it, which
// simulates the whole cluster.
class MessageStormDetector {
 public:
  // `nodes` are all nodes of the cluster.
  MessageStormDetector(std::vector<NodeName> nodes, NodeTime now);
  // Resets this thread's count of client requests, for a new run.
  static void begin_run();

  // Counts a step. Returns a description of the storm if a limit is exceeded, and otherwise "".
  std::string check_step(NodeTime now, const Input& input, const Effects& effects);

 private:
  struct Window {
    std::chrono::milliseconds length;
    std::int64_t max_timers;
    NodeTime began{};
    std::int64_t timers = 0;  // how many have fired in this window
  };

  // Counts a fired timer, and returns a result as `check_step` does.
  std::string after_timer(NodeTime now);
  // Counts the step's effects that will cause further inputs, such as messages and writes. A
  // client's request is counted as a request instead, and the node's start is ignored.
  void count_answers(const Input& input, const Effects& effects);

  std::vector<NodeName> nodes_;
  NodeTime began_;
  std::array<Window, 2> windows_;
  // messages and writes in response to nodes' messages and finished writes
  std::int64_t answers_ = 0;
};

}  // namespace faultrig::live
