// An explicit interleaving for a small run, which replaces the simulator's random choices: which
// client sends next, which message arrives, and which node crashes. A plan sets it in [sim]:
// - `order_operations = 3` is the number of operations, assigned to the clients in turn. A workload
//   script supplies its own.
// - `order_from_ms = 400` lets the nodes run normally until then.
// - `order` lists the steps, such as "c1 asks", "n2 to n1, crash 1", "n1 to n3", "n3 crashes",
//   "timer" and "rest".
//
// A step that is impossible when its turn comes is skipped. After the last step, the oldest message
// is delivered first. So every subsequence of an order is valid, and shrinking may remove any step.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig::sim {

// One scheduling decision in an explicit interleaving.
struct OrderStep {
  enum class Kind : std::uint8_t {
    ask,      // client `from` invokes an operation, and its node receives the request
    deliver,  // a message of `from` arrives at `to`
    crash,    // node `to` is killed and starts again
    timer,    // time advances to the next timer, while messages stay in flight
    rest,     // with nothing in flight, time advances until a request ends, or the order ends
  };
  static constexpr std::uint32_t services = 0xffff;  // as `from` or `to`: Maelstrom's services

  Kind kind = Kind::rest;
  std::uint32_t from = 0, to = 0;  // zero-based indices
  std::uint32_t number = 0;  // the message's position on its link, from 1; 0 if links are FIFO
  // The crash point (see StepOutcome) at which the node crashes, counted from 1; 0: no crash.
  std::uint32_t crash_point = 0;

  // Returns true for the steps that a run does not need in order to finish.
  bool is_optional() const { return kind == Kind::crash || kind == Kind::timer; }
  // Returns the same step without its crash point.
  OrderStep without_crash() const { return {kind, from, to, number, 0}; }
  friend bool operator==(const OrderStep&, const OrderStep&) = default;
};

std::string to_text(const OrderStep& step);
// Parses the output of `to_text`. Returns nullopt for any other text.
std::optional<OrderStep> parse_order_step(std::string_view text);

// A step that could be taken next.
struct OfferedStep {
  OrderStep step;
  int cause = -1;  // the index of the step that sent the message or freed the client; -1: none
  friend bool operator==(const OfferedStep&, const OfferedStep&) = default;
};

// What a step has touched. Steps that touch nothing in common commute.
struct StepOutcome {
  static constexpr std::uint32_t nobody = 0xfffe, everybody = 0xfffd;
  std::uint32_t actor = nobody;  // a node, the services, or one of the two above
  bool asks = false;             // the workload was asked for an operation
  bool answers = false;          // an operation has ended
  // The number of ways to crash during the step: before each write is durable, with or without
  // losing the messages sent in this step, and at its end with those messages lost.
  std::uint32_t crash_points = 0;
  std::uint64_t digest = 0;  // a hash of everything that the nodes have done so far
};

// A strategy that picks each next step of an interleaving.
class Chooser {
 public:
  virtual ~Chooser() = default;
  // Returns one of the offered steps, possibly with a crash point, or nullopt to abandon the run.
  // The first offered step is never an optional one.
  virtual std::optional<OrderStep> choose(std::span<const OfferedStep> offered) = 0;
  // Receives the outcome of the step that was just taken.
  virtual void note(const StepOutcome& outcome) = 0;
};

// The parsed `order*` keys of [sim].
struct OrderSettings {
  static constexpr int max_operations = 100;
  std::vector<int> operations;  // the number of operations for each client
  Time from{};                  // when the explicit order takes over
  std::vector<OrderStep> steps;
};

// Parses the fixed interleaving in the plan's [sim]. Returns nullopt if the plan sets no explicit
// order. Throws UsageError with the location.
std::optional<OrderSettings> read_order(const RunPlan& plan);
// Stores the steps as the plan's `sim.order`, so that it replays them. The plan must have a [sim].
void write_order(std::span<const OrderStep> steps, RunPlan& plan);

// Replays a fixed list of steps.
class ListedOrder final : public Chooser {
 public:
  explicit ListedOrder(std::vector<OrderStep> steps) : steps_(std::move(steps)) {}
  // Returns the next listed step that is on offer, skipping impossible ones. After the end of the
  // list it returns the first offered step.
  std::optional<OrderStep> choose(std::span<const OfferedStep> offered) override;
  // Ignores the step's outcome, since the order is fixed.
  void note(const StepOutcome&) override {}

 private:
  std::vector<OrderStep> steps_;
  std::size_t next_ = 0;
};

}  // namespace faultrig::sim
