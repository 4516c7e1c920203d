// The basic generators, which create operations, and those that repeat or concatenate them.
#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "harness/generators/generator.hpp"

namespace faultrig {

// An operation that has not been assigned a worker and a time yet.
struct OperationSpec {
  std::string f;
  Value value = Value();
  std::optional<Value> key = std::nullopt;
};

// Emits a single operation, immediately, on any free worker.
GeneratorPtr operation(std::string f, Value value = Value(),
                       std::optional<Value> key = std::nullopt);

// Calls `function` for each operation until it returns nullopt. Offers may be discarded, so a
// function that counts would skip numbers; use `from_state` for that.
GeneratorPtr from_function(
    std::function<std::optional<OperationSpec>(const GeneratorContext&)> function);

// Generates operations from a state. `step` has the signature optional<OperationSpec>(State&, const
// GeneratorContext&), and ends the generator by returning nullopt. It runs on a copy of the state,
// which is kept only if the operation is taken.
template <typename State, typename Step>
GeneratorPtr from_state(State state, Step step);

// Like `from_state`, for a state that picks the worker itself and observes events. It needs:
// - Offer next(const GeneratorContext&), which advances the state
// - void see(const GeneratorEvent&)
template <typename State>
GeneratorPtr from_load(State state);

// Runs the parts one after another, without waiting for operations in flight in between. Events go
// to the first part that is not exhausted.
GeneratorPtr sequence(std::vector<GeneratorPtr> parts);
// Repeats the first operation of `inner` forever, without advancing `inner`.
GeneratorPtr repeat(GeneratorPtr inner);

// Offers `spec` now on a random free worker. Returns Pending if no worker is free.
Offer offer_now(OperationSpec spec, const GeneratorContext& context);

// The generator that `from_load` returns.
template <typename State>
class FromLoad final : public Generator {
 public:
  explicit FromLoad(State state) : state_(std::move(state)), after_(state_) {}
  Offer offer(const GeneratorContext& context) override {
    after_ = state_;
    return after_.next(context);
  }
  // Commits to the last offered operation, by adopting the state that follows it.
  void take() override { std::swap(state_, after_); }
  void update(const GeneratorContext&, const GeneratorEvent& event) override { state_.see(event); }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<FromLoad>(*this); }

 private:
  State state_;
  State after_;  // replaces `state_` if the last offer is taken
};

template <typename State>
GeneratorPtr from_load(State state) {
  return std::make_unique<FromLoad<State>>(std::move(state));
}

// The generator that `from_state` returns.
template <typename State, typename Step>
class FromState final : public Generator {
 public:
  FromState(State state, Step step)
      : state_(std::move(state)), after_(state_), step_(std::move(step)) {}
  Offer offer(const GeneratorContext& context) override {
    if (context.free.empty()) return Pending{};
    after_ = state_;
    std::optional<OperationSpec> spec = step_(after_, context);
    if (!spec) return Exhausted{};
    return offer_now(*std::move(spec), context);
  }
  // Commits to the last offered operation, by adopting the state that follows it.
  void take() override { std::swap(state_, after_); }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<FromState>(*this); }

 private:
  State state_;
  State after_;  // replaces `state_` if the last offer is taken
  Step step_;
};

template <typename State, typename Step>
GeneratorPtr from_state(State state, Step step) {
  return std::make_unique<FromState<State, Step>>(std::move(state), std::move(step));
}

}  // namespace faultrig
