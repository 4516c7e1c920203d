#include "campaign/repeated_times.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "harness/plan/manifest_services.hpp"

namespace faultrig {
namespace {

constexpr std::chrono::milliseconds max_length_with_repeated_times = std::chrono::seconds(6);
constexpr std::string_view repeated_times_kind = "that sets the clocks back and freezes them";

// A plan that narrows the clock faults may describe a system that tolerates only those.
bool allows_any_clock_fault(const RunPlan& plan) {
  return !is_scripted(plan) && std::ranges::count(plan.faults, "clock") > 0 &&
         !plan.nemesis_options.has("targets") &&
         std::ranges::count(plan.fault_options, "nemesis.clock", &Options::table) == 0;
}

Value::List unspared_nodes(const RunRecord& record, const TargetManifest& manifest) {
  Value::List nodes;
  for (const NodeRecord& node : record.nodes) {
    const Service* const service = service_of_node(manifest, node.name);
    if (service == nullptr || !service->is_spared) nodes.emplace_back(node.name);
  }
  return nodes;
}

// Returns a node that serves clients, or null if the plan's random faults would not kill it.
Value node_to_restart(const RunRecord& record, const Value::List& nodes) {
  const RunPlan& plan = record.plan;
  const auto is_kill = [](const std::string& name) { return name == "kill" || name == "kill-one"; };
  if (std::ranges::none_of(plan.faults, is_kill) ||
      std::ranges::count(plan.fault_options, "nemesis.kill", &Options::table) > 0) {
    return {};
  }
  const auto node = std::ranges::find_if(record.nodes, [&](const NodeRecord& one) {
    return std::ranges::count(record.unasked_services, one.service) == 0 &&
           std::ranges::count(nodes, Value(one.name)) > 0;
  });
  return node == record.nodes.end() ? Value() : Value(node->name);
}

RunPlan with_repeated_times(RunPlan plan, const Value::List& nodes, const Value& restarted) {
  plan.duration = std::min(plan.duration, max_length_with_repeated_times);
  plan.keep_last = {};
  plan.fault_script.clear();
  const std::int64_t third_ms = plan.duration.count() / 3;
  const auto add_step = [&](const char* kind, std::int64_t at_ms) -> Options& {
    Options& step = plan.fault_script.emplace_back("", "nemesis.script");
    step.set("fault", kind);
    step.set("targets", nodes);
    step.set("at_ms", at_ms);
    step.set("for_ms", third_ms * 3 / 4);
    return step;
  };
  add_step("clock-jump", third_ms).set("offset_ms", -third_ms);
  if (!restarted.is_nil()) {  // a generator may remember its last time only in memory
    Options& kill = add_step("kill-one", third_ms + third_ms / 20);
    kill.set("targets", Value::list({restarted}));
    kill.set("for_ms", 1);
  }
  add_step("clock-freeze", 2 * third_ms);
  return plan;
}

}  // namespace

ControlResult RepeatedTimeControl::check(const Trial& trial, RunPlan plain,
                                         const TargetManifest& manifest,
                                         const MakeControlRun& make) {
  const RunRecord& record = trial.run.record;
  if (record.plan.workload != "unique_ids" || trial.result.validity != Validity::valid ||
      !record.plan.workload_script.empty() || !allows_any_clock_fault(record.plan)) {
    return {};
  }
  const Value::List nodes = unspared_nodes(record, manifest);
  if (nodes.empty() || has_run_.exchange(true)) return {};
  Trial run = make(with_repeated_times(std::move(plain), nodes, node_to_restart(record, nodes)),
                   repeated_times_kind);
  return result_of_control(trial, std::move(run),
                           fmt::format("a control run {}", repeated_times_kind));
}

}  // namespace faultrig
