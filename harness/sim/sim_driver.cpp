// Drives an interpreter in virtual time. Completions of one instant are given in before anything
// new is asked for, so that nothing looks concurrent that was not.
#include <string>

#include "harness/sim/sim_cluster.hpp"
#include "harness/sim/steering.hpp"

namespace faultrig::sim {
namespace {

// How long nobody looks at the run while nothing ends: trace lines are read then.
constexpr Duration longest_wait = std::chrono::milliseconds(20);

Completion completion_of(const ClientCodec& codec, const Invocation& invocation,
                         const ClientResult& result) {
  if (const auto* body = std::get_if<Value>(&result.outcome)) return codec.reply(invocation, *body);
  const auto& failure = std::get<ClientResult::Failure>(result.outcome);
  return completion_of_failure(codec, invocation, failure.failure, failure.detail);
}

}  // namespace

Stop SimDriver::drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
                      const std::function<Stop()>& should_stop) {
  Time asleep_until{};  // the interpreter has nothing to start before, unless something ends
  while (true) {
    if (Stop stop = should_stop ? should_stop() : Stop()) {
      for (std::size_t worker = 0; worker < asked_.size(); ++worker) {
        if (asked_[worker]) simulation_.disconnect(static_cast<WorkerId>(worker));
        asked_[worker].reset();
      }
      interpreter.abandon(stop.why, now());
      if (steering_ != nullptr) steering_->let_go();
      return stop;
    }
    if (now() >= asleep_until) {
      Command command = interpreter.next(now());
      if (std::holds_alternative<DoneCommand>(command)) {
        if (steering_ != nullptr) steering_->let_go();
        return {};
      }
      if (auto* invoke = std::get_if<InvokeCommand>(&command)) {
        start(std::move(*invoke), interpreter, codec, injector);
        continue;
      }
      asleep_until = std::get<WaitCommand>(command).until.value_or(Time::max());
    }
    const Time limit = std::min(asleep_until, now() + longest_wait);
    if (steering_ == nullptr) {
      simulation_.advance(limit);
    } else {
      steering_->advance(limit);
      asleep_until = Time{};
    }
    if (simulation_.has_results()) {
      complete(interpreter, codec);
      asleep_until = Time{};
    }
  }
}

[[gnu::flatten, gnu::noinline]] void SimDriver::start(InvokeCommand&& command,
                                                      Interpreter& interpreter,
                                                      const ClientCodec& codec,
                                                      FaultInjector& injector) {
  if (command.invocation.worker == nemesis_worker) {
    interpreter.complete(nemesis_worker, injector.apply(command.invocation, now()), now());
    return;
  }
  const auto worker = static_cast<std::size_t>(command.invocation.worker);
  if (worker >= asked_.size()) asked_.resize(worker + 1);
  if (command.fresh_client) simulation_.disconnect(command.invocation.worker);
  const Invocation& invocation = asked_[worker].emplace(std::move(command.invocation));
  std::string client(1, 'c');
  client += std::to_string(invocation.process);
  simulation_.request(invocation.worker, client, simulation_.node_named(invocation.node).value(),
                      codec.request(invocation));
}

[[gnu::flatten, gnu::noinline]] void SimDriver::complete(Interpreter& interpreter,
                                                         const ClientCodec& codec) {
  for (const ClientResult& result : simulation_.take_results()) {
    auto& asked = asked_[static_cast<std::size_t>(result.worker)];
    const Invocation invocation = std::move(*asked);
    asked.reset();
    interpreter.complete(result.worker, completion_of(codec, invocation, result), now());
  }
}

}  // namespace faultrig::sim
