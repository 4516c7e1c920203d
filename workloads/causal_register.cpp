#include "workloads/causal.hpp"

#include <algorithm>

#include "checkers/causal/causal_checker.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/durability.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/eventual.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

constexpr Duration min_cold_write_gap = std::chrono::milliseconds(100);
constexpr Duration min_quiet_time = std::chrono::seconds(2);
constexpr int max_cold_writes = 100;  // of a worker, since the final reads read every key

CausalRegisterLoadOptions read_causal_register_options(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("causal_register", plan.workload_options);
  CausalRegisterLoadOptions load;
  load.keys = options.small_integer("keys");
  load.read_weight = read_weight(options, "read");
  load.write_weight = read_weight(options, "write");
  load.stray_percent = options.small_integer("stray_percent");
  if (load.read_weight + load.write_weight == 0) {
    throw options.error("read_weight", "all weights are 0, so there is nothing to do",
                        "give read_weight or write_weight a value above 0");
  }
  // A simulation sees a lost write inside the nodes.
  if (options.boolean(durable_writes_option) && !options.has("keys") &&
      !traits_of(plan.backend).is_simulated) {
    load.cold_write_gap = std::max<Duration>(min_cold_write_gap, plan.duration / max_cold_writes);
  }
  return load;
}

}  // namespace

WorkloadMaker read_causal_register_workload(const RunPlan& plan) {
  return [load = read_causal_register_options(plan),
          checks_durability = plan.workload_options.boolean(durable_writes_option, false),
          has_final_reads = read_final_reads(plan.workload_options),
          settings = read_workload_settings(plan, {"read", "write"})] {
    const auto used = std::make_shared<UsedKeys>();
    Workload workload;
    workload.model = "register";
    workload.codec = std::make_unique<RegisterCodec>();
    workload.main = main_phase(settings, causal_register_load(load, used));
    if (has_final_reads && checks_durability && settings.convergence.count() == 0) {
      used->live = scripted_keys(settings);
      if (settings.script.empty()) used->begun = load.keys;
      workload.final = final_reads_on_every_node(used, settings, min_quiet_time);
    } else if (has_final_reads) {
      workload.final = clients(reads_after_agreement(load.keys, settings, used));
    }
    workload.checkers.push_back(make_causal_checker(CausalLevel::causal_convergence));
    workload.checkers.push_back(std::make_unique<ActivityChecker>(
        required_kinds(settings, {{"read", load.read_weight}, {"write", load.write_weight}})));
    judge_agreement(settings, workload);
    if (checks_durability) workload.checkers.push_back(make_durability_checker());
    return workload;
  };
}

}  // namespace faultrig
