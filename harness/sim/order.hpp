// The order of a small run, step by step, where chance would decide it: which client asks next,
// which message arrives, which node crashes. A plan says it in its table [sim]:
//
//   order_operations = 3   so many operations, dealt out to the clients in turn; a script has its
//   own order_from_ms = 400    up to then the nodes are left alone order = ["c1 asks", "n2 to n1,
//   crash 1", "n1 to n3", "n3 crashes", "timer", "rest"]
//
// Steps that cannot be taken when their turn comes are left out, and behind the last one the oldest
// message comes first. So every part of an order is an order, and shrinking may take any step away.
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

struct OrderStep {
  enum class Kind : std::uint8_t {
    ask,      // client `from` begins an operation, and its node takes it in
    deliver,  // a message of `from` arrives at `to`
    crash,    // node `to` is killed and starts again
    timer,    // time passes up to the next timer, while messages are under way
    rest,     // nothing is under way: time passes until a client is answered, or the order ends
  };
  static constexpr std::uint32_t services = 0xffff;  // as an end of a message

  Kind kind = Kind::rest;
  std::uint32_t from = 0, to = 0;  // from 0
  std::uint32_t number = 0;        // of the message on its link, from 1; 0: links keep their order
  // The node crashes at this one of the step's crash points (StepOutcome), from 1; 0: at none.
  std::uint32_t crash_point = 0;

  // A run is complete without these.
  bool is_optional() const { return kind == Kind::crash || kind == Kind::timer; }
  OrderStep whole() const { return {kind, from, to, number, 0}; }
  friend bool operator==(const OrderStep&, const OrderStep&) = default;
};

std::string to_text(const OrderStep& step);
// Nothing for what to_text never gives.
std::optional<OrderStep> order_step_from(std::string_view text);

struct OfferedStep {
  OrderStep step;
  int cause = -1;  // the step, from 0, that sent the message or freed the client; -1: none did
  friend bool operator==(const OfferedStep&, const OfferedStep&) = default;
};

// What a step has touched. Steps that touch nothing in common commute.
struct StepOutcome {
  static constexpr std::uint32_t nobody = 0xfffe, everybody = 0xfffd;
  std::uint32_t actor = nobody;  // a node, the services, or one of the two above
  bool asks = false;             // the workload was asked for an operation
  bool answers = false;          // an operation has ended
  // Ways to crash within it: before each write is durable, with and without the messages that the
  // node has sent in this step, and without them at its end.
  std::uint32_t crash_points = 0;
  std::uint64_t digest = 0;  // of all that nodes have done so far
};

// Decides step by step.
class Chooser {
 public:
  virtual ~Chooser() = default;
  // One of these, with a crash point where it wants one; nothing: the run is of no interest and
  // stops. The first is never optional.
  virtual std::optional<OrderStep> choose(std::span<const OfferedStep> offered) = 0;
  virtual void note(const StepOutcome& outcome) = 0;
};

struct OrderSettings {
  static constexpr int max_operations = 100;
  std::vector<int> operations;  // by client
  Time from{};
  std::vector<OrderStep> steps;
};

// Nothing where chance decides. Throws UsageError, with its place.
std::optional<OrderSettings> read_order(const RunPlan& plan);
void write_order(std::span<const OrderStep> steps, RunPlan& plan);

// Takes the steps of a list.
class ListedOrder final : public Chooser {
 public:
  explicit ListedOrder(std::vector<OrderStep> steps) : steps_(std::move(steps)) {}
  std::optional<OrderStep> choose(std::span<const OfferedStep> offered) override;
  void note(const StepOutcome&) override {}

 private:
  std::vector<OrderStep> steps_;
  std::size_t next_ = 0;
};

}  // namespace faultrig::sim
