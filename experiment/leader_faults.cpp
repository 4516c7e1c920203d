#include "experiment/leader_faults.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

// How far the window of a fault reaches back before its start.
constexpr Duration lead_time = std::chrono::seconds(2);
// Fewer acknowledged writes before or after the start of a fault prove nothing.
constexpr std::ptrdiff_t min_writes = 3;

using Writes = std::span<const Operation* const>;  // in the order of invocation

const std::string& ordered_kind(const FaultRecord& fault) {
  return fault.asked_kind.empty() ? fault.kind : fault.asked_kind;
}

bool plan_names_kind(const RunPlan& plan, const std::string& kind) {
  return std::ranges::count(plan.faults, kind) > 0 ||
         std::ranges::any_of(plan.fault_script,
                             [&](const Options& step) { return step.text("fault", "") == kind; });
}

// A node that no client starts from may lead without ever acknowledging a write itself.
bool has_own_client(const RunRecord& record, const NodeName& node) {
  const auto index =
      std::ranges::find(record.nodes, node, &NodeRecord::name) - record.nodes.begin();
  return index < record.plan.clients && !record.without_clients.contains(node);
}

// The acknowledged writes of a stretch of the history, if a single node acknowledged all of them.
std::vector<const Operation*> acknowledged_by_one_node(Writes writes) {
  std::vector<const Operation*> acknowledged;
  for (const Operation* write : writes) {
    if (write->outcome != Outcome::ok) continue;
    if (!acknowledged.empty() && write->node != acknowledged.front()->node) return {};
    acknowledged.push_back(write);
  }
  return acknowledged;
}

Writes invoked_between(Writes writes, Time from, Time to) {
  const auto first = std::ranges::lower_bound(writes, from, {}, &Operation::invoke_time);
  return {first, std::ranges::lower_bound(first, writes.end(), to, {}, &Operation::invoke_time)};
}

bool spans_start_of(const FaultRecord& fault, Writes acknowledged) {
  const auto before = std::ranges::count_if(
      acknowledged, [&](const Operation* write) { return write->complete_time < fault.started; });
  const auto after = std::ssize(invoked_between(acknowledged, fault.started, Time::max()));
  return before >= min_writes && after >= min_writes;
}

// The node that took all the writes around the fault, if there is one.
std::optional<NodeName> sole_writer(const FaultRecord& fault, Writes writes, Writes of_whole_run) {
  if (spans_start_of(fault, of_whole_run)) return of_whole_run.front()->node;
  const Writes window =
      invoked_between(writes, fault.started - lead_time, fault.ended.value_or(Time::max()));
  const std::vector<const Operation*> acknowledged = acknowledged_by_one_node(window);
  if (!spans_start_of(fault, acknowledged)) return std::nullopt;
  // It may have lost the leadership to the target for a moment. Then it failed some write.
  const NodeName& node = acknowledged.front()->node;
  const bool was_disturbed = std::ranges::any_of(
      window, [&](const Operation* write) { return write->node == node && !is_answered(*write); });
  return was_disturbed ? std::nullopt : std::optional(node);
}

// In a live run, a kind that never found the leader has not tested what the plan asked for.
void review_kinds_that_never_hit(RunRecord& record, std::vector<FaultRecord>& changed) {
  std::map<std::string, const FaultRecord*> missed;
  for (const FaultRecord& fault : record.faults) {
    if (!fault.asked_kind.empty()) missed[fault.asked_kind] = &fault;
  }
  for (const auto& [kind, fault] : missed) {
    if (std::ranges::count(record.faults, kind, &FaultRecord::kind) > 0) continue;
    if (!plan_names_kind(record.plan, kind)) continue;
    record.warnings.push_back(fmt::format(
        "no {} fault is known to have hit the leader, so they are reported as {}; check that "
        "roles.leader_log in the manifest (leader_log in a compose file) identifies the leader",
        kind, fault->kind));
    if (record.simulation) continue;
    for (FaultRecord& miss : record.faults) {
      if (miss.asked_kind != kind || !std::exchange(miss.took_effect, false)) continue;
      miss.evidence.insert(miss.evidence.begin(), {"", "it was not known to hit the leader"});
      changed.push_back(miss);
    }
  }
}

}  // namespace

std::vector<FaultRecord> review_leader_faults(RunRecord& record,
                                              std::span<const Operation> operations,
                                              const ClientCodec& codec) {
  const auto is_aimed = [](const FaultRecord& fault) {
    return is_leader_kind(ordered_kind(fault));
  };
  if (std::ranges::none_of(record.faults, is_aimed)) return {};
  std::vector<const Operation*> writes;
  std::map<std::string, bool> is_write;  // by the kind of operation
  for (const Operation& operation : operations) {
    const auto [known, is_new] = is_write.try_emplace(operation.f);
    if (is_new) known->second = may_change_state(operation, codec);
    if (known->second) writes.push_back(&operation);
  }
  const std::vector<const Operation*> of_whole_run = acknowledged_by_one_node(writes);
  std::vector<FaultRecord> changed;
  for (FaultRecord& fault : record.faults) {
    if (!is_aimed(fault) || !fault.took_effect || fault.targets.size() != 1) continue;
    const NodeName& target = fault.targets.front();
    if (!has_own_client(record, target)) continue;
    const std::optional<NodeName> writer = sole_writer(fault, writes, of_whole_run);
    if (!writer || *writer == target) continue;
    if (fault.asked_kind.empty()) note_missed_leader(fault);
    fault.took_effect = !plan_names_kind(record.plan, fault.asked_kind);
    fault.evidence.insert(
        fault.evidence.begin(),
        {"", fmt::format("it missed the leader, since {} acknowledged all the writes", *writer)});
    changed.push_back(fault);
  }
  review_kinds_that_never_hit(record, changed);
  return changed;
}

}  // namespace faultrig
