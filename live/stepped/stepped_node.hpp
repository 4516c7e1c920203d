// A program in any language as a node: the contract of harness/node/node.hpp over its standard
// input and output (protocol.hpp).
//
// Whatever the program does wrong ends the node: `step` throws, and what() says what it was and
// what the node was doing. A node that ended well gives its process back for the next life.
//
// The first node of a simulated cluster is run twice, in two processes that get the same inputs and
// must have the same effects: a handler that looks at a real clock, chance or what an earlier life
// left in memory is found at the step where it does, and not by a run that cannot be repeated. The
// second one lags some steps behind, so that a thread of the program, which goes by real time, does
// not do the same in both.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/node.hpp"
#include "harness/node/simulated_target.hpp"
#include "live/stepped/program_pool.hpp"

namespace faultrig::live {

// Finds nodes that keep a simulation busy without end: messages that call forth ever more
// messages, or timers of no length. In real time the clock would go on; a simulated one waits.
//
// It counts what nodes are handed and do, never how long that takes, so a seed ends the same way on
// every machine. The limits are far above what a program comes to that only does its work.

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
    std::int64_t max_timers;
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

// Interrupts the thread that made it some times a second: a `read` that waits then returns with
// EINTR, and the caller can look whether there is still something to wait for. A `poll` before
// every `read` would do as well, and cost a node a tenth of its steps.
//
// All system calls of the thread that wait may be interrupted.

class WakeUps {
 public:
  WakeUps();
  ~WakeUps();
  WakeUps(const WakeUps&) = delete;
  WakeUps& operator=(const WakeUps&) = delete;
};

class SteppedNode final : public Node {
 public:
  // `pool` is borrowed. Throws EnvironmentError when the program cannot be started.
  SteppedNode(ProgramPool& pool, ProgramCommand command, NodeSettings settings,
              ProgramEnvironment environment = {});
  ~SteppedNode() override;
  SteppedNode(const SteppedNode&) = delete;
  SteppedNode& operator=(const SteppedNode&) = delete;

  // Throws UsageError when the program does not say that it can be stepped, else a runtime_error.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  std::string describe() const override;
  // A process cannot be copied: throws std::logic_error.
  std::unique_ptr<Node> clone() const override;

 private:
  // What the twin has yet to do, and what it must then say.
  struct OwedStep {
    std::string line;
    std::string when;  // "it was handed `read` from c1"
    std::vector<std::string> said;
  };

  void begin(const Start& start, NodeTime now);
  void ask(ProgramProcess& process, std::string_view line, const Input& input);
  void take_effects(Effects& effects);
  void let_twin_catch_up();
  void compare_with_twin(std::string_view line);
  void give_up();

  ProgramPool& pool_;
  ProgramCommand command_;
  ProgramEnvironment environment_;
  NodeSettings settings_;
  std::unique_ptr<ProgramProcess> process_;  // none once it has done something wrong
  std::unique_ptr<ProgramProcess> twin_;     // of the first node
  std::vector<OwedStep> owed_;
  std::size_t owed_bytes_ = 0;
  std::string differs_when_;  // the step of the twin, while it catches up
  // In a simulation:
  std::optional<StormWatch> storms_;
  std::optional<SharedCore> core_;
  std::optional<WakeUps> wake_ups_;
  NodeName self_;
  std::uint64_t step_ = 0;
  bool was_introduced_ = false;
};

}  // namespace faultrig::live
