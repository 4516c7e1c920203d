#include "campaign/changed_plan.hpp"

#include <algorithm>

#include "checkers/models/catalog.hpp"
#include "experiment/rule_watch.hpp"
#include "nemesis/script.hpp"
#include "nemesis/taken_over.hpp"
#include "runner/backend.hpp"

namespace faultrig {

RunPlan derived_plan(RunPlan plan, const std::string& label) {
  const std::string suffix = "-" + label;
  if (!plan.name.ends_with(suffix)) plan.name = plan.name.substr(0, 64 - suffix.size()) + suffix;
  plan.label = label;
  plan.clear_expectation();
  return plan;
}

// A Lua workload may check any times, and most of what applications promise has a deadline.
bool may_judge_by_time(const RunPlan& plan, const TargetManifest& manifest) {
  const auto has_deadline = [](const Rule& rule) { return rule.form == Rule::Form::then; };
  return plan.convergence.count() > 0 || is_script_name(plan.workload) ||
         plan.workload == "cache" || plan.workload == "delivery" || !manifest.services.empty() ||
         std::ranges::any_of(read_rules(manifest, plan), has_deadline);
}

SharedPast past_before(Time at, const Trial& run) {
  return {run.request_log, std::max(Time{}, at - 2 * between_questions)};
}

Time last_branch_point(const RunRecord& record, const RunPlan& plan) {
  const Time ready = record.ready.value_or(Time{}), last = record.main_ended.value_or(ready);
  if (!traits_of(plan.backend).runs_in_vm) return last;
  // A VM is saved where clients or faults are about to act. That is not so at the end, nor while
  // the last answers are awaited.
  const Time last_request = std::max<Time>(ready + plan.duration, last - plan.timeout);
  return std::max<Time>(ready, std::min(last, last_request) - std::chrono::milliseconds(200));
}

PastRun past_of(const Runner& runner, const Trial& run) {
  const RunRecord& record = run.run.record;
  PastRun past{*record.ready, last_branch_point(record, runner.experiment().plan), {}, {}};
  for (const FaultRecord& fault : record.faults) {
    if (fault.order.is_nil()) continue;
    past.faults.push_back(fault);
    past.steps.push_back(script_step(fault, *record.main_ended));
  }
  return past;
}

RunRequest branch_request(const Runner& runner, const Trial& run, const Future& future) {
  RunPlan plan = derived_plan(runner.experiment().plan, "branch");
  plan.fault_script = future.faults;
  // A simulation recomputes its past, which depends on the faults that the plan names.
  if (future.faults.empty() && !runner.traits().is_simulated) plan.faults.clear();
  if (future.faults.empty() && !plan.faults.empty()) plan.nemesis_options.set("scripted", true);
  Options& options = own_backend_options(plan);
  options.set("branch_ms", std::chrono::ceil<std::chrono::milliseconds>(future.at).count());
  options.set("branch_seed", future.seed);
  RunRequest request{run.request.seed, std::move(plan), past_before(future.at, run)};
  request.past.is_required = true;
  return request;
}

}  // namespace faultrig
