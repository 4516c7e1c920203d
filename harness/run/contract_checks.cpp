#include "harness/run/contract_checks.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <stdexcept>

namespace faultrig {
namespace {

std::string milliseconds_text(Time time) {
  return fmt::format("{:.3f} ms", static_cast<double>(time.count()) / 1e6);
}

void check(const OfferedOperation& operation, const GeneratorContext& context) {
  if (operation.f.empty()) {
    throw std::logic_error(
        fmt::format("generator: offered an operation without an f to worker {}", operation.worker));
  }
  if (!context.free.contains(operation.worker)) {
    throw std::logic_error(
        fmt::format("generator: offered {} to worker {}, which is not free (free: {})", operation.f,
                    operation.worker, fmt::join(context.free, " ")));
  }
  if (operation.time < context.now) {
    throw std::logic_error(fmt::format("generator: offered {} for {}, but it is {} already",
                                       operation.f, milliseconds_text(operation.time),
                                       milliseconds_text(context.now)));
  }
}

void check(const Pending& pending, const GeneratorContext& context) {
  if (pending.wake && *pending.wake <= context.now) {
    throw std::logic_error(
        fmt::format("generator: pending, to be asked again at {}, but it is {} already",
                    milliseconds_text(*pending.wake), milliseconds_text(context.now)));
  }
}

bool is_sound(const Completion& completion) {
  if (completion.outcome == Outcome::ok) return !completion.error;
  return completion.error && !completion.error->empty();
}

}  // namespace

void check_offer(const Offer& offer, const GeneratorContext& context) {
  if (const auto* offered = std::get_if<OfferedOperation>(&offer)) check(*offered, context);
  if (const auto* pending = std::get_if<Pending>(&offer)) check(*pending, context);
}

void check_completion(const Completion& completion, const std::string& who) {
  if (is_sound(completion)) return;
  if (completion.outcome == Outcome::ok) {
    throw std::logic_error(fmt::format("{}: an ok with the error \"{}\"", who, *completion.error));
  }
  throw std::logic_error(
      fmt::format("{}: {} that does not say why", who, to_string(completion.outcome)));
}

Value CheckedCodec::request(const Invocation& invocation) const {
  Value body = codec_.request(invocation);
  const Value* const type = body.find("type");
  if (type == nullptr || !type->is_string() || type->as_string().empty()) {
    throw std::logic_error(
        fmt::format("codec: the request for {} has no type: {}", invocation.f, body.to_string()));
  }
  return body;
}

Completion CheckedCodec::reply(const Invocation& invocation, const Value& body) const {
  Completion completion = codec_.reply(invocation, body);
  if (is_sound(completion)) return completion;  // who it was costs more than the whole reply
  check_completion(completion,
                   fmt::format("codec, on the reply {} to {}", body.to_string(), invocation.f));
  return completion;
}

bool CheckedCodec::is_idempotent(const Invocation& invocation) const {
  return codec_.is_idempotent(invocation);
}

Completion CheckedInjector::apply(const Invocation& operation, Time now) {
  Completion completion = injector_.apply(operation, now);
  const std::string who = fmt::format("fault injector, on {}", operation.f);
  check_completion(completion, who);
  const auto& all = records();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (all[i].id != static_cast<int>(i) + 1) {
      throw std::logic_error(fmt::format("{}: record {} has the id {}", who, i + 1, all[i].id));
    }
  }
  return completion;
}

void CheckedInjector::heal(Time now) {
  injector_.heal(now);
  for (const FaultRecord& record : records()) {
    if (record.ended) continue;
    throw std::logic_error(
        fmt::format("fault injector: {} #{} is still open after healing", record.kind, record.id));
  }
}

}  // namespace faultrig
