// A program in any language as a node: the contract of harness/node/node.hpp over its standard
// input and output (protocol.hpp).
//
// Any misbehavior of the program ends the node: `step` throws, and what() says what happened and
// what the node was doing. A node that ends cleanly returns its process to the pool.
//
// The first node of a simulated cluster runs in two processes, which get the same inputs and must
// produce the same effects. So a handler that uses a real clock, randomness or memory from before a
// restart is caught at that very step, instead of making the run irreproducible. The second
// process, the twin, lags a few steps behind, so that a background thread that follows real time
// does not behave the same in both.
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

// Detects nodes that keep a simulation busy forever, with messages that trigger ever more messages
// or with timers of zero length. Real time would pass meanwhile, but simulated time does not.
//
// It counts inputs and effects, never elapsed time, so a seed ends the same way on every host. The
// limits are far above what a correct program reaches.

// Watches one node from its start until it stops. It belongs to the thread that created it, which
// simulates the whole cluster.
class StormWatch {
 public:
  // `nodes` are all nodes of the cluster.
  StormWatch(std::vector<NodeName> nodes, NodeTime now);
  // Resets this thread's count of client requests, for a new run.
  static void begin_run();

  // Counts a step. Returns a description of the storm if a limit is exceeded, and otherwise "".
  std::string after(NodeTime now, const Input& input, const Effects& effects);

 private:
  struct Window {
    std::chrono::milliseconds length;
    std::int64_t max_timers;
    NodeTime began{};
    std::int64_t timers = 0;  // how many have fired in this window
  };

  std::string after_timer(NodeTime now);
  void count_answers(const Input& input, const Effects& effects);

  std::vector<NodeName> nodes_;
  NodeTime began_;
  std::array<Window, 2> windows_;
  // messages and writes in response to nodes' messages and finished writes
  std::int64_t answers_ = 0;
};

// Interrupts a thread several times a second. A blocked `read` then fails with EINTR, and the
// caller can check whether to keep waiting. A `poll` before every `read` would work too, but would
// slow a node down by a tenth.

// While this exists, any blocking system call of the thread that created it may be interrupted.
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

  // Throws UsageError if the program does not declare that it can be stepped, and
  // std::runtime_error for any other failure.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  std::string describe() const override;
  // A process cannot be copied: throws std::logic_error.
  std::unique_ptr<Node> clone() const override;

 private:
  // An input that the twin has not processed yet, with the output that it must produce.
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
  std::unique_ptr<ProgramProcess> process_;  // null after the program has failed
  std::unique_ptr<ProgramProcess> twin_;     // only the first node has one
  std::vector<OwedStep> owed_;
  std::size_t owed_bytes_ = 0;
  std::string differs_when_;  // describes the twin's current step, for error messages
  // These three are set only in a simulation.
  std::optional<StormWatch> storms_;
  std::optional<SharedCore> core_;
  std::optional<WakeUps> wake_ups_;
  NodeName self_;
  std::uint64_t step_ = 0;
  bool was_introduced_ = false;
};

}  // namespace faultrig::live
