#include "campaign/search/plan_ground.hpp"

#include <utility>

#include "campaign/difference.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "nemesis/swarm.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr Duration long_wait = std::chrono::milliseconds(100);

// Orders from which the plan draws; those of a swarm are drawn anew with all that belongs to them.
FaultOrder draw_fault(const FaultChoice& faults, const std::vector<NodeName>& nodes,
                      const std::function<bool(Capability)>& can, Random& random) {
  FaultOrder order;
  if (faults.swarm) {
    const std::vector<FaultStreamOptions> streams =
        draw_swarm(random.fork(random.next()), can, nodes, *faults.swarm);
    if (!streams.empty()) order = random.pick(random.pick(streams).choices);
  } else if (!faults.streams.empty()) {
    order = random.pick(random.pick(faults.streams).choices);
  } else if (!faults.script.empty()) {
    order = random.pick(faults.script).order;
  }
  return order;
}

// What the plan has of one family.
FaultChoice only(FaultFamily family, FaultChoice faults) {
  const auto is_other = [&](const FaultOrder& order) {
    return find_fault(order.kind)->family != family;
  };
  if (faults.swarm) {
    std::erase_if(faults.swarm->kinds, [&](const SwarmKind& kind) { return is_other(kind.order); });
  }
  for (FaultStreamOptions& stream : faults.streams) std::erase_if(stream.choices, is_other);
  std::erase_if(faults.streams, [](const auto& stream) { return stream.choices.empty(); });
  std::erase_if(faults.script, [&](const ScriptedFault& step) { return is_other(step.order); });
  return faults;
}

}  // namespace

SearchGround ground_of_plan(const RunPlan& plan, const TargetManifest& manifest,
                            const FaultChoice& faults, std::function<bool(Capability)> can) {
  SearchGround ground;
  ground.leader_event = manifest.leader_event;
  ground.expected_events = events_of(read_rules(manifest, plan));
  for (int i = 0; i < plan.nodes; ++i) ground.means.nodes.push_back(node_name(plan, i));
  for (const std::string& family : fault_families()) {
    auto draw = [own = only(*fault_family_from(family), faults), nodes = ground.means.nodes,
                 can](Random& random) { return draw_fault(own, nodes, can, random); };
    Random any(0);
    if (!draw(any).kind.empty()) ground.means.draw_by_family.emplace_back(std::move(draw));
  }
  ground.means.draw_fault = [&faults, nodes = ground.means.nodes, can = std::move(can)](
                                Random& random) { return draw_fault(faults, nodes, can, random); };
  return ground;
}

SearchedRun searched_run_of(const RunRecord& record, std::span<const Operation> operations) {
  SearchedRun run;
  run.begun = record.ready.value_or(Time{});
  run.ended = record.main_ended.value_or(run.begun);
  run.faults = record.faults;
  run.difference = difference_within(record);
  for (const Operation& operation : operations) {
    const Time answered = ended_at(operation);
    if (answered - operation.invoke_time < long_wait) continue;
    run.waits.emplace_back(operation.invoke_time, answered);
  }
  return run;
}

}  // namespace faultrig
