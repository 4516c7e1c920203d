#include "live/kubernetes/pod_actions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/json.hpp"

namespace faultrig::live {

int PodActions::begin(const std::string& name, PodNode& node) {
  const int id = ++last_id_;
  std::vector<PodNode*> targets;
  std::string refusal = id_ == 0 ? "" : fmt::format("the previous {} has not finished", name_);
  for (const auto& one : nodes_) {
    if (name == rolling_restart_action || one.get() == &node) targets.push_back(one.get());
    if (!refusal.empty()) continue;
    if (one->is_away()) refusal = fmt::format("pod {} is still being replaced", one->pod().name);
    if (one->pod().owner_uid.empty()) {
      refusal = fmt::format("pod {} has no controller that would replace it", one->pod().name);
    }
  }
  if (!refusal.empty()) {
    results_[id] = {false, "not started, because " + refusal};
    return id;
  }
  id_ = id;
  name_ = name;
  remaining_ = std::move(targets);
  victim_ = {};
  remaining_.back()->is_being_deleted = true;
  return id;
}

std::optional<ActionResult> PodActions::result(int id) const {
  const auto found = results_.find(id);
  return found == results_.end() ? std::nullopt : std::optional(found->second);
}

void PodActions::cancel(int id) {
  if (id != id_) return;
  remaining_ = {remaining_.back()};
  if (call_) return;
  if (victim_.uid.empty()) remaining_.back()->is_being_deleted = false;
  finish(false, "cancelled");
}

void PodActions::advance() {
  if (id_ == 0) return;
  if (victim_.uid.empty()) return request_deletion();
  if (call_) {
    const std::optional<KubectlResult> result = call_->poll();
    if (!result) return;
    call_.reset();
    if (!result->has_succeeded) {
      remaining_.back()->is_being_deleted = false;
      const bool is_budget = result->errors.find("disruption budget") != std::string::npos;
      return finish(false, is_budget ? fmt::format("a PodDisruptionBudget refused to evict pod {}",
                                                   victim_.name)
                                     : result->errors);
    }
  }
  await_replacement();
}

void PodActions::request_deletion() {
  victim_ = remaining_.back()->pod();
  if (name_ != evict_pod_action) {
    const std::vector<std::string> deletion = {"delete", "pod", victim_.name, "--wait=false"};
    call_.emplace(kubectl_, deletion);
    return;
  }
  const std::vector<std::string> eviction = {
      "create", "--raw", fmt::format("{}/{}/eviction", kubectl_.pods_path(), victim_.name),
      "--filename=-"};
  call_.emplace(kubectl_, eviction,
                to_json(Value::map({{"apiVersion", "policy/v1"},
                                    {"kind", "Eviction"},
                                    {"metadata", Value::map({{"name", victim_.name}})}})));
}

void PodActions::await_replacement() {
  const PodFacts& pod = remaining_.back()->pod();
  const bool is_replaced = pod.uid != victim_.uid;
  if (name_ != rolling_restart_action) {
    if (!is_replaced && !pod.is_terminating) return;
    const bool is_gone = is_replaced || remaining_.back()->is_gone();
    return finish(true, fmt::format("pod {} at {} {} {}", victim_.name, victim_.address,
                                    is_gone ? "was" : "is being",
                                    name_ == evict_pod_action ? "evicted" : "deleted"));
  }
  if (!is_replaced || !pod.is_ready || remaining_.back()->is_away()) return;
  remaining_.pop_back();
  if (remaining_.empty()) {
    return finish(true, fmt::format("all {} pods were replaced in turn", nodes_.size()));
  }
  victim_ = {};
  remaining_.back()->is_being_deleted = true;
}

void PodActions::finish(bool has_succeeded, std::string output) {
  results_[std::exchange(id_, 0)] = {has_succeeded, std::move(output)};
  remaining_.clear();
}

}  // namespace faultrig::live
