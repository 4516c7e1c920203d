#include "harness/run/progress_probe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <utility>

#include "checkers/history/text_lines.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/node/message.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

bool failed_with(const Event& event, std::initializer_list<ErrorCode> codes) {
  return event.error && std::ranges::any_of(codes, [&](ErrorCode code) {
           return error_prefix(*event.error) == error_name(static_cast<std::int64_t>(code));
         });
}

constexpr Duration between_questions = std::chrono::milliseconds(100);

}  // namespace

ProgressProbe::ProgressProbe(const RunPlan& plan, std::vector<NodeName> core, Time now)
    : is_script_(has_file_ending(plan.workload, ".lua")),
      record_{std::move(core), now, plan.progress, std::nullopt} {}

void ProgressProbe::begin_attempt(Time now, Duration limit) {
  begun_ = now;
  deadline_ = now + limit;
  was_let_down_ = false;
}

void ProgressProbe::see(const Event& event) {
  if (event.type == EventType::invoke || has_succeeded_) return;
  const bool is_ok = event.type == EventType::ok;
  const bool is_answer =
      is_ok || (is_script_ &&
                failed_with(event, {ErrorCode::key_does_not_exist, ErrorCode::key_already_exists,
                                    ErrorCode::precondition_failed}));
  if (is_answer && event.time <= deadline_) {
    has_succeeded_ = is_ok;
    if (record_.reached) return;
    record_.begun = begun_;
    record_.reached = event.time;
  } else if (std::ranges::count(record_.core, event.node) > 0 &&
             !failed_with(event, {ErrorCode::not_supported, ErrorCode::malformed_request,
                                  ErrorCode::txn_conflict, ErrorCode::abort})) {
    was_let_down_ = true;
  }
}

void ProgressProbe::conclude(const CalmBefore& calm, RunRecord& run) const {
  const bool has_failed = !record_.reached && !was_cut_short(run);
  if (has_failed && is_script_ && !was_let_down_) {
    run.warnings.emplace_back(
        "progress was not measured: the script sent no more requests that the healed majority "
        "could execute; keep `request` going, or set progress_ms = 0 in the plan");
  } else if (has_failed && calm.served_few()) {
    run.warnings.push_back(CalmBefore::why_unchecked(run.plan.timeout));
  } else {
    run.progress = record_;
  }
}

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

std::string CalmBefore::why_unchecked(std::chrono::milliseconds timeout) {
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
