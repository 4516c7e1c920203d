#include "workloads/eventual.hpp"

#include <algorithm>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/durability.hpp"
#include "harness/generators/combinators.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"
#include "workloads/register.hpp"

namespace faultrig {
namespace {

DeleteLoadOptions read_delete_load(const DeclaredOptions& options) {
  DeleteLoadOptions load;
  load.keys = options.small_integer("keys");
  load.write_weight = read_weight(options, "write");
  load.read_weight = read_weight(options, "read");
  load.delete_weight = read_weight(options, "delete");
  if (load.write_weight == 0 || load.read_weight == 0 || load.delete_weight == 0) {
    throw options.error(
        "write_weight",
        "this workload needs writes, reads and deletions to detect resurrected keys",
        "give write_weight, read_weight and delete_weight values above 0");
  }
  return load;
}

// Workers are dealt out to nodes in turn, so those of one node have places that differ by the
// number of nodes; they share the keys.
std::vector<OperationSpec> final_reads_of(const UsedKeys& used, std::size_t nodes,
                                          std::size_t place, std::size_t workers) {
  const std::size_t node = place % nodes;
  const auto sharers = static_cast<std::int64_t>((workers - node + nodes - 1) / nodes);
  std::vector<OperationSpec> reads;
  for (auto i = static_cast<std::int64_t>(place / nodes);; i += sharers) {
    const bool is_listed = i < static_cast<std::int64_t>(used.live.size());
    if (!is_listed && i >= used.begun) break;
    const std::int64_t key = is_listed ? used.live[static_cast<std::size_t>(i)] : i;
    reads.push_back({"read", Value("final"), Value(key)});
  }
  return reads;
}

}  // namespace

// The first round shows that clients are served, also without a minority; what it sees may be old.
GeneratorPtr final_reads_on_every_node(const std::shared_ptr<const UsedKeys>& used,
                                       const WorkloadSettings& settings, Duration quiet) {
  FinalPhase first;
  first.steps = [](std::size_t, std::size_t) {
    return std::vector<OperationSpec>{{"read", Value(), Value(0)}};
  };
  first.patience = settings.settle;
  FinalPhase last;
  last.steps = [used, nodes = static_cast<std::size_t>(settings.nodes)](std::size_t place,
                                                                        std::size_t workers) {
    return final_reads_of(*used, nodes, place, workers);
  };
  last.quiet = std::max(quiet, Duration(settings.convergence));
  last.patience = settings.settle;
  last.is_stale = [used](const Value& key, const Value& value) {
    const auto expected = used->expected.find(key);
    return expected != used->expected.end() && expected->second != value;
  };
  return phases({final_operations(std::move(first)), final_operations(std::move(last))});
}

WorkloadMaker read_delete_workload(const RunPlan& plan) {
  const DeclaredOptions options = options_of_workload("delete", plan.workload_options);
  return [load = read_delete_load(options), promise = read_promise(options, Promise::eventual),
          checks_durability = options.boolean(durable_writes_option), quiet = read_quiet(options),
          has_final_reads = read_final_reads(options),
          settings = read_workload_settings(plan, {"write", "delete", "read"})] {
    const auto used = std::make_shared<UsedKeys>();
    used->live = scripted_keys(settings);
    Workload workload;
    workload.model = "register";
    workload.has_promise_option = true;
    workload.is_hard_to_order = true;  // a register has no deletions
    workload.codec = std::make_unique<RegisterCodec>();
    workload.main = main_phase(settings, delete_load(load, used));
    if (has_final_reads) workload.final = final_reads_on_every_node(used, settings, quiet);
    workload.checkers.push_back(make_invariant_checker("deleted", promise));
    judge_agreement(settings, workload);
    if (checks_durability) workload.checkers.push_back(make_durability_checker());
    workload.checkers.push_back(std::make_unique<ActivityChecker>(
        required_kinds(settings, {{"write"}, {"delete"}, {"read"}})));
    return workload;
  };
}

}  // namespace faultrig
