#include "harness/run/service.hpp"

#include <algorithm>
#include <iterator>

#include "checkers/history/short_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/node/message.hpp"
#include "harness/run/update_recovery.hpp"
#include "harness/stored_fields.hpp"

namespace faultrig {
namespace {

// Whether the node said anything: not when nothing was sent, came back, or the run cut it off.
bool is_heard_of(const Operation& operation) {
  if (operation.outcome == Outcome::ok) return true;
  if (!operation.error) return operation.outcome == Outcome::fail;
  return !transport_failure_of(*operation.error) && error_prefix(*operation.error) != cut_off_word;
}

constexpr int max_failed_attempts = 3;
constexpr Duration long_enough = std::chrono::seconds(5);

bool may_still_come(const std::string& word, const std::vector<FaultRecord>& faults, Time now) {
  int in_vain = 0;
  for (const FaultRecord& fault : faults) {
    const std::string& ordered = fault.asked_kind.empty() ? fault.kind : fault.asked_kind;
    if (fault.family != word && ordered != word) continue;
    if (fault.took_effect) return false;  // it has come
    if (!fault.ended && now - fault.started >= long_enough) return false;
    if (fault.ended) ++in_vain;
  }
  return in_vain < max_failed_attempts;
}

}  // namespace

bool may_change_state(const Operation& operation, const ClientCodec& codec) {
  Invocation invocation;
  invocation.f = operation.f;
  invocation.key = operation.key;
  invocation.value = operation.input;
  return !codec.is_idempotent(invocation);
}

FaultWindows::FaultWindows(std::span<const FaultRecord> faults) {
  std::vector<std::pair<Time, Time>> all;
  for (const FaultRecord& fault : faults) {
    all.emplace_back(fault.started, fault.ended.value_or(Time::max()));
  }
  std::sort(all.begin(), all.end());
  for (const auto& window : all) {
    if (!windows_.empty() && window.first <= windows_.back().second) {
      windows_.back().second = std::max(windows_.back().second, window.second);
    } else {
      windows_.push_back(window);
    }
  }
}

bool FaultWindows::contains(Time time) const {
  const auto after = std::upper_bound(windows_.begin(), windows_.end(), time,
                                      [](Time at, const auto& w) { return at < w.first; });
  return after != windows_.begin() && time <= std::prev(after)->second;
}

ServiceRecord measure_service(std::span<const Operation> operations,
                              std::span<const FaultRecord> faults, Time begun, Time ended,
                              const ClientCodec& codec, std::string_view workload) {
  ServiceRecord service;
  ConfirmedRepeats repeats(workload);
  const FaultWindows windows(faults);
  const auto length = std::chrono::floor<std::chrono::seconds>(std::max(ended - begun, Time{}));
  const auto seconds = static_cast<std::size_t>(std::max<std::int64_t>(length.count(), 1));
  std::vector<bool> updated(seconds), served(seconds);
  KnownNames kinds(service.kinds);
  KnownNames nodes(service.nodes);
  for (const Operation& operation : operations) {
    const auto [kind, is_new] = kinds.entry(operation.f);
    // Only some transactions write.
    const bool is_update =
        is_new || operation.f == "txn" ? may_change_state(operation, codec) : kind.updates;
    kind.updates = kind.updates || is_update;
    NodeResponseCounts& node = nodes.entry(operation.node).first;
    ++node.asked;
    if (is_heard_of(operation)) ++node.answered;
    if (!operation.complete_time) continue;
    const Time at = *operation.complete_time;
    if (operation.outcome == Outcome::fail && is_answered(operation) && at >= windows.first()) {
      ++kind.declined_after_first_fault;
    }
    if (repeats.contains_next(operation) || operation.outcome != Outcome::ok) continue;
    ++kind.ok;
    if (at >= windows.first()) ++kind.after_first_fault;
    if (windows.contains(at)) ++kind.under_faults;
    if (at < begun || at > ended) continue;
    // What is left of the last second counts with the one before.
    const auto second = std::min<std::size_t>(
        static_cast<std::size_t>((at - begun) / std::chrono::seconds(1)), seconds - 1);
    served[second] = true;
    if (is_update) updated[second] = true;
  }
  service.seconds = seconds;
  const std::vector<bool>& counted = has_updates(service) ? updated : served;
  service.served_seconds =
      static_cast<std::uint64_t>(std::count(counted.begin(), counted.end(), true));
  return service;
}

bool is_answered(const Operation& operation) {
  return is_heard_of(operation) && !(operation.error && is_refusal(*operation.error));
}

bool has_updates(const ServiceRecord& service) {
  return std::any_of(service.kinds.begin(), service.kinds.end(),
                     [](const auto& kind) { return kind.second.updates; });
}

static void list_fields(StoredFields& fields, OperationCounts& kind) {
  fields("updates", kind.updates);
  fields("ok", kind.ok);
  fields("after_first_fault", kind.after_first_fault);
  fields("declined_after_first_fault", kind.declined_after_first_fault);
  fields("under_faults", kind.under_faults);
}

static void list_fields(StoredFields& fields, NodeResponseCounts& node) {
  fields("asked", node.asked);
  fields("answered", node.answered);
}

static void list_fields(StoredFields& fields, ServiceRecord& service) {
  fields("seconds", service.seconds);
  fields("served_seconds", service.served_seconds);
  fields("kinds", service.kinds);
  fields("nodes", service.nodes);
}

Value to_value(const ServiceRecord& service) { return to_stored(service); }

ServiceRecord service_record_from(const Value& stored) {
  ServiceRecord service;
  from_stored(stored, service);
  return service;
}

std::uint64_t updates_under_faults(const ServiceRecord& service) {
  std::uint64_t sum = 0;
  for (const auto& [name, kind] : service.kinds) sum += kind.updates ? kind.under_faults : 0;
  return sum;
}

std::string awaited_effect(const std::vector<std::string>& words,
                           const std::vector<FaultRecord>& faults, Time now) {
  if (std::ranges::count(words, swarm_word) > 0) {
    return std::ranges::any_of(faults, &FaultRecord::took_effect) ? "" : std::string(swarm_word);
  }
  const auto awaited = std::ranges::find_if(
      words, [&](const std::string& word) { return may_still_come(word, faults, now); });
  return awaited == words.end() ? "" : *awaited;
}

}  // namespace faultrig
