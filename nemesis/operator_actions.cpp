#include "nemesis/operator_actions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace faultrig {

FaultOrder OperatorActions::aim(const FaultDescription&, const FaultOrder& order,
                                FaultRecord& record) {
  const std::vector<OperatorAction> actions = cluster_.actions().operator_actions();
  const auto named = std::ranges::find(actions, order.action, &OperatorAction::name);
  const OperatorAction& action = named != actions.end() ? *named : aim_.random().pick(actions);
  std::vector<std::string> words = order.targets;
  if (words.empty()) words = {action.is_for_leader ? "leader" : "random"};
  ResolvedTargets hit = aim_.resolve(words);
  aim_.prefer_alive(words, hit);
  record.targets = hit.nodes;
  record.detail = fmt::format("{} on {}", action.name, aim_.detail_of(words, hit));
  FaultOrder exact{"", order.kind, record.targets, {}};
  exact.action = action.name;
  return exact;
}

void OperatorActions::strike(FaultRecord& record, Time) {
  for (const NodeName& node : record.targets) {
    std::vector<NodeName> others = cluster_.nodes();
    std::erase_if(others, [&](const NodeName& other) {
      return other == node || presence_.outside.contains(other);
    });
    const NodeName& other = others.empty() ? node : aim_.random().pick(others);
    const int id =
        cluster_.actions().begin_action(node, record.order.string_or("action", ""), other);
    running_[id] = {record.id, node};
  }
}

void OperatorActions::cancel_all() {
  for (auto& entry : running_) entry.second.is_cancelled = true;
}

std::vector<int> OperatorActions::tend(std::vector<FaultRecord>& records) {
  std::vector<int> changed;
  for (auto entry = running_.begin(); entry != running_.end();) {
    const auto& [id, action] = *entry;
    const std::optional<ActionResult> result = cluster_.actions().action_result(id);
    if (!result && !action.is_cancelled) {
      ++entry;
      continue;
    }
    if (!result) cluster_.actions().cancel_action(id);
    FaultRecord& record = records.at(static_cast<std::size_t>(action.record) - 1);
    record.evidence.push_back(
        {action.node, result ? describe(*result) : "cancelled when the faults ended"});
    if (result && result->has_succeeded) record.took_effect = true;
    changed.push_back(record.id);
    entry = running_.erase(entry);
  }
  return changed;
}

std::string describe(const ActionResult& result) {
  return fmt::format("{}{}{}", result.has_succeeded ? "succeeded" : "failed",
                     result.output.empty() ? "" : ": ", printable(result.output));
}

std::vector<std::string> failed_actions(const std::vector<FaultRecord>& records) {
  std::map<std::string, const FaultRecord*> best;  // a success, or else the first failure
  for (const FaultRecord& record : records) {
    const std::string name = record.order.is_map() ? record.order.string_or("action", "") : "";
    if (name.empty()) continue;
    if (record.took_effect || !best.contains(name)) best[name] = &record;
  }
  std::vector<std::string> warnings;
  for (const auto& [name, record] : best) {
    if (record->took_effect) continue;
    warnings.push_back(
        fmt::format("operator action `{}` never succeeded ({})", name, to_text(record->evidence)));
  }
  return warnings;
}

}  // namespace faultrig
