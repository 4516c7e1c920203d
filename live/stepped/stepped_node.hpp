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

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/node.hpp"
#include "harness/node/simulated_target.hpp"
#include "live/stepped/program_pool.hpp"
#include "live/stepped/shared_core.hpp"
#include "live/stepped/storm_watch.hpp"
#include "live/stepped/wake_ups.hpp"

namespace faultrig::live {

class SteppedNode final : public Node {
 public:
  // `pool` is borrowed. Throws EnvironmentError when the program cannot be started.
  SteppedNode(ProgramPool& pool, ProgramCommand command, NodeSettings settings,
              ProgramEnvironment environment = {});
  ~SteppedNode() override;
  SteppedNode(const SteppedNode&) = delete;
  SteppedNode& operator=(const SteppedNode&) = delete;

  // Sends one input to the program, and appends the effects that it responds with. Throws
  // UsageError if the program does not declare that it can be stepped, and std::runtime_error for
  // any other failure.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  // Returns "process" and the program's PID, or "ended" after it has failed.
  std::string describe() const override;
  // A process cannot be copied: throws std::logic_error.
  std::unique_ptr<Node> clone() const override;

 private:
  // An input that the twin has not processed yet, with the output that it must produce.
  struct PendingTwinStep {
    std::string line;
    std::string when;  // "it was handed `read` from c1"
    std::vector<std::string> expected_output;
  };

  // Prepares for the first step, which includes acquiring the twin. Throws ProgramFailure if the
  // program has hung too often.
  void begin(const Start& start, NodeTime now);
  void send_input(ProgramProcess& process, std::string_view line, const Input& input);
  // Reads the program's output up to the step's `done`, and appends its effects.
  void take_effects(Effects& effects);
  // Replays the queued inputs on the second copy of the program, which checks determinism. Throws
  // SteppedProtocolError if its output differs from the first copy's.
  void let_twin_catch_up();
  // Reads the twin's next line, and throws SteppedProtocolError unless it is the same text or JSON.
  void compare_with_twin(std::string_view line);
  // Ends the program and its second copy, instead of returning them to the pool.
  void discard_processes();

  ProgramPool& pool_;
  ProgramCommand command_;
  ProgramEnvironment environment_;
  NodeSettings settings_;
  std::unique_ptr<ProgramProcess> process_;  // null after the program has failed
  std::unique_ptr<ProgramProcess> twin_;     // only the first node has one
  std::vector<PendingTwinStep> twin_backlog_;
  std::size_t twin_backlog_bytes_ = 0;
  std::string differs_when_;  // describes the twin's current step, for error messages
  // These three are set only in a simulation.
  std::optional<MessageStormDetector> storms_;
  std::optional<SharedCore> core_;
  std::optional<PeriodicInterrupts> wake_ups_;
  NodeName self_;
  std::uint64_t step_ = 0;
  bool has_init_response_ = false;
};

}  // namespace faultrig::live
