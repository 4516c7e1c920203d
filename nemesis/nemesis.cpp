#include "nemesis/nemesis.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "nemesis/injector.hpp"
#include "nemesis/long_faults.hpp"
#include "nemesis/operator_actions.hpp"
#include "nemesis/orders.hpp"
#include "nemesis/processes.hpp"
#include "nemesis/script.hpp"

namespace faultrig {
namespace {

// A backend may have clusters that can do less than others, as docker has without its switch.
void refuse_undoable(const FaultChoice& faults, const Cluster& cluster) {
  const FaultScene scene = scene_of(cluster);
  if (faults.swarm) refuse_idle(*faults.swarm, scene, faults.place);
  for (const FaultStreamOptions& stream : faults.streams) {
    for (const FaultOrder& order : stream.choices) {
      refuse_impossible(order.kind, order.kind, scene, faults.place);
    }
  }
  for (const ScriptedFault& fault : faults.script) {
    refuse_impossible(fault.order.kind, fault.order.kind, scene, fault.place);
    refuse_unknown_links(fault.order, scene, fault.place);
  }
}

std::vector<FaultStreamOptions> streams_of(const SwarmOptions& swarm, const Cluster& cluster,
                                           const Random& random) {
  const auto can = [&](Capability capability) { return cluster.cannot(capability).empty(); };
  std::vector<FaultStreamOptions> streams =
      draw_swarm(random.fork(swarm_word), can, cluster.nodes(), swarm);
  const bool is_wild = !swarm.majority_is_given && random.fork("majority").chance({1, 2});
  for (FaultStreamOptions& stream : streams) {
    if (!is_wild) break;
    for (FaultOrder& order : stream.choices) order.keeps_majority = false;
  }
  return streams;
}

// Only a node that was outside before can join: the last one, where any fault asks for that.
NodeName newcomer_of(const FaultChoice& faults, const Cluster& cluster) {
  const auto joins = [](const FaultOrder& order) { return order.kind == "join"; };
  const bool is_wanted = std::ranges::any_of(faults.script, joins, &ScriptedFault::order) ||
                         std::ranges::any_of(faults.streams,
                                             [&](const FaultStreamOptions& stream) {
                                               return std::ranges::any_of(stream.choices, joins);
                                             }) ||
                         (faults.swarm && std::ranges::count(faults.swarm->allow, "join") > 0);
  return is_wanted ? cluster.nodes().back() : "";
}

GeneratorPtr schedule_of(const FaultChoice& faults, const Cluster& cluster, const Random& random,
                         const std::shared_ptr<TriggerLog>& triggers) {
  if (faults.is_scripted || !faults.script.empty()) {
    for (const ScriptedFault& fault : faults.script) triggers->watch(fault.trigger);
    return scripted_faults(faults.script, cluster.nodes().size(), random.fork("script"), triggers);
  }
  if (!faults.swarm && faults.streams.empty()) return nullptr;
  std::vector<FaultStreamOptions> streams =
      faults.swarm ? streams_of(*faults.swarm, cluster, random) : faults.streams;
  for (FaultStreamOptions& stream : streams) {
    const auto trigger = faults.triggers.find(stream.family);
    if (trigger != faults.triggers.end()) stream.trigger = trigger->second;
    triggers->watch(stream.trigger);
  }
  std::vector<TimedOrders> long_faults;
  for (ScriptedFault fault : faults.long_faults) {
    fault.order.slot = long_faults.size() % 2 == 0 ? "long" : "long-2";  // two may overlap
    long_faults.push_back(occurrence(fault.order, find_fault(fault.order.kind)->family_name(),
                                     fault.at, fault.length, 1));
  }
  return random_schedule(streams, random, triggers, long_faults,
                         quiet_period_for(faults.long_faults));
}

}  // namespace

Nemesis make_nemesis(const FaultChoice& faults, std::uint64_t seed, Cluster& cluster,
                     const Roles& roles, std::function<void(const FaultRecord&)> on_record,
                     DrawLog* chance) {
  refuse_undoable(faults, cluster);
  const Random random = Random(seed, chance).fork("nemesis");
  const auto triggers = std::make_shared<TriggerLog>();
  return {schedule_of(faults, cluster, random, triggers),
          std::make_unique<ClusterInjector>(cluster, roles, random.fork("targets"),
                                            std::move(on_record), newcomer_of(faults, cluster),
                                            faults.spared),
          triggers};
}

std::vector<std::string> warnings_of(const Nemesis& nemesis) {
  std::vector<std::string> warnings = failed_actions(nemesis.injector->records());
  std::ranges::move(ignored_sigterms(nemesis.injector->records()), std::back_inserter(warnings));
  for (const std::string& name : nemesis.triggers->names()) {
    const Trigger trigger{name};
    if (nemesis.triggers->firings(trigger).has_started_fault) continue;
    warnings.push_back(fmt::format(
        "trigger `{}` never fired{}", name,
        nemesis.triggers->firings(trigger).count == 0 ? "" : " while a fault was waiting for it"));
  }
  return warnings;
}

}  // namespace faultrig
