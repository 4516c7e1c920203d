#include "harness/run/calm_before.hpp"

#include <fmt/format.h>

#include "harness/generators/basics.hpp"
#include "harness/generators/pace.hpp"
#include "harness/generators/workers.hpp"
#include "harness/run/refusal.hpp"

namespace faultrig {
namespace {

constexpr Duration between_questions = std::chrono::milliseconds(100);

}  // namespace

void CalmBefore::see(const Event& event, const ClientCodec& codec) {
  if (event.type == EventType::invoke) {
    if (asked_) return;
    Invocation invocation;
    invocation.f = event.f;
    invocation.key = event.key;
    invocation.value = event.value;
    if (codec.is_idempotent(invocation)) asked_ = event;
  } else if (event.error && (is_refusal(*event.error) || transport_failure_of(*event.error))) {
    ++unserved_;
  } else {
    ++served_;
  }
}

std::string CalmBefore::why_unjudged(std::chrono::milliseconds timeout) {
  return fmt::format(
      "progress cannot be checked: even before the first fault, most requests were refused or "
      "exceeded their timeout of {} ms; raise --timeout, unless the network is too slow for the "
      "system itself",
      timeout.count());
}

GeneratorPtr CalmBefore::question() const {
  if (!asked_) return nullptr;
  return clients(
      delay(between_questions, repeat(operation(asked_->f, asked_->value, asked_->key))));
}

}  // namespace faultrig
