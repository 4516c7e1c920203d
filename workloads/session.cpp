#include "workloads/causal.hpp"

#include "checkers/causal/causal_checker.hpp"
#include "checkers/invariants/activity.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

SessionLoadOptions read_session_options(const Options& given) {
  const DeclaredOptions options = options_of_workload("session", given);
  SessionLoadOptions load;
  load.pairs = options.small_integer("pairs");
  load.reads_again = options.small_integer("reads_again");
  return load;
}

}  // namespace

WorkloadMaker read_session_workload(const RunPlan& plan) {
  return [load = read_session_options(plan.workload_options),
          has_final_reads = read_final_reads(plan.workload_options),
          settings = read_workload_settings(plan, {"read", "write"})] {
    Workload workload;
    workload.model = "register";
    workload.codec = std::make_unique<RegisterCodec>();
    workload.main = main_phase(settings, session_load(load));
    if (has_final_reads) workload.final = clients(reads_after_agreement(2 * load.pairs, settings));
    for (const CausalLevel guarantee :
         {CausalLevel::read_your_writes, CausalLevel::monotonic_reads,
          CausalLevel::monotonic_writes, CausalLevel::writes_follow_reads}) {
      workload.checkers.push_back(make_single_level_checker(guarantee));
    }
    judge_agreement(settings, workload);
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(required_kinds(settings, {{"read"}, {"write"}})));
    return workload;
  };
}

}  // namespace faultrig
