#include "workloads/causal.hpp"

#include "checkers/causal/causal_checker.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/durability.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

CausalRegisterLoadOptions read_causal_register_options(const Options& options) {
  expect_workload_options(options, {"keys", "read_weight", "write_weight", "stray_percent",
                                    "final_reads", durable_writes_option});
  CausalRegisterLoadOptions load;
  load.keys = static_cast<int>(options.integer("keys", load.keys, 1, 1'000));
  load.read_weight = read_weight(options, "read", load.read_weight);
  load.write_weight = read_weight(options, "write", load.write_weight);
  load.stray_percent =
      static_cast<int>(options.integer("stray_percent", load.stray_percent, 0, 100));
  if (load.read_weight + load.write_weight == 0) {
    throw options.error("read_weight", "all weights are 0, so there is nothing to do",
                        "give read_weight or write_weight a value above 0");
  }
  return load;
}

}  // namespace

WorkloadMaker read_causal_register_workload(const RunPlan& plan) {
  return [load = read_causal_register_options(plan.workload_options),
          checks_durability = plan.workload_options.boolean(durable_writes_option, false),
          has_final_reads = read_final_reads(plan.workload_options),
          settings = read_workload_settings(plan, {"read", "write"})] {
    Workload workload;
    workload.model = "register";
    workload.codec = std::make_unique<RegisterCodec>();
    workload.main = main_phase(settings, causal_register_load(load));
    if (has_final_reads) workload.final = clients(reads_after_agreement(load.keys, settings));
    workload.checkers.push_back(make_causal_checker(CausalLevel::causal_convergence));
    workload.checkers.push_back(std::make_unique<ActivityChecker>(
        required_kinds(settings, {{"read", load.read_weight}, {"write", load.write_weight}})));
    judge_agreement(settings, workload);
    if (checks_durability) workload.checkers.push_back(make_durability_checker());
    return workload;
  };
}

}  // namespace faultrig
