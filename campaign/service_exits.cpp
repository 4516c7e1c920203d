#include "campaign/service_exits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <vector>

#include "campaign/branches.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "experiment/suspicion.hpp"
#include "harness/crash/exit_cause.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/plan/manifest_services.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::chrono::milliseconds max_length_without_outages = std::chrono::minutes(5);

// Whether the node runs the user's own code, and ended by itself with a status that is not allowed.
bool ended_with_error(const NodeRecord& node, const TargetManifest& manifest) {
  const Service* const service = service_of_node(manifest, node.name);
  if (service == nullptr || !service->recipe.empty()) return false;
  return std::ranges::any_of(node.deaths, [&](const std::string& death) {
    const std::optional<ExitStatus> status = parse_exit_status(death);
    return status && status->code != 0 && status->signal != SIGKILL &&
           std::ranges::count(manifest.failures.allowed_statuses, status->code) == 0;
  });
}

// Killing a service is no outage for that service, and a bug may need the restart. It is one for
// any other service, so several nodes get no faults at all.
RunPlan without_outages(RunPlan plan, const RunRecord& record, const std::vector<NodeName>& nodes) {
  plan.duration = std::min(plan.duration, max_length_without_outages);
  plan.keep_last = {};
  plan.fault_script.clear();
  const Time end = record.ready.value_or(Time{}) + plan.duration;
  for (const FaultRecord& fault : record.faults) {
    if (nodes.size() == 1 && fault.targets == nodes && holds_down(fault) && !fault.order.is_nil() &&
        fault.started < end) {
      plan.fault_script.push_back(repeatable_step(fault, end));
    }
  }
  return plan;
}

}  // namespace

ControlResult ServiceExitControls::check(const Trial& trial, const RunPlan& plain,
                                         const TargetManifest& manifest,
                                         const MakeControlRun& make) {
  const RunRecord& record = trial.run.record;
  std::vector<NodeName> nodes;
  std::set<std::pair<std::string, std::string>> services;
  for (const NodeRecord& node : record.nodes) {
    if (!ended_with_error(node, manifest)) continue;
    nodes.push_back(node.name);
    services.emplace(record.plan.workload, service_of_node(manifest, node.name)->name);
  }
  const RunPlan plan = without_outages(plain, record, nodes);
  if (nodes.empty() || plan.fault_script.size() == record.faults.size()) return {};
  {
    const std::lock_guard lock(mutex_);
    if (std::ranges::includes(checked_, services)) return {};
    checked_.merge(services);
  }

  const std::string kind = plan.fault_script.empty()
                               ? "without faults"
                               : fmt::format("with only the kills of {}", nodes.front());
  Trial control = make(plan, kind);
  const std::string lead =
      fmt::format("{} exited during the faults, and a control run {}", listed(nodes), kind);
  if (control.result.validity == Validity::invalid) {
    const Finding finding = control.result.findings.front();
    return {fmt::format("{} showed `{}`{}", lead, shown(finding.name()),
                        pointer_to_control(trial, control)),
            finding.check, std::move(control), true};
  }
  if (const std::string why = why_unfinished(control); !why.empty()) {
    return {fmt::format("{} did not finish: {}", lead, why), std::string(checks::crashes)};
  }
  // The run's own suspicion is the clearer one.
  if (const Verdict* const suspicion = suspicion_in(control.result.verdicts);
      suspicion != nullptr && suspicion_in(trial.result.verdicts) == nullptr) {
    return {fmt::format("{} was unknown: {}{}", lead, suspicion->reasons.front(),
                        pointer_to_control(trial, control)),
            std::string(checks::crashes)};
  }
  return {};
}

}  // namespace faultrig
