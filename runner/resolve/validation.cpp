#include "runner/resolve/phases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdio>
#include <utility>

#include "checkers/models/catalog.hpp"
#include "checkers/strings.hpp"
#include "experiment/judge.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/sifting.hpp"
#include "experiment/targets.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "live/clients/catalog.hpp"
#include "live/host/programs.hpp"
#include "live/ssh/hosts.hpp"
#include "nemesis/targets.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "workloads/large_values.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

void refuse_unknown(const std::string& what, const std::string& word,
                    const std::vector<std::string>& known, const SourcePlace& place) {
  if (strings::is_among(word, known)) return;
  throw place.error(fmt::format("unknown {} `{}`", what, word), did_you_mean(word, known));
}

void refuse_unknown_bugs(const RunPlan& plan, const TargetManifest& manifest) {
  const SourcePlace place = place_of(plan, "target.bugs");
  std::vector<std::string> bugs;
  for (const PlantedBug& bug : manifest.bugs) bugs.push_back(bug.name);
  std::vector<std::string> nodes;
  for (int i = 0; i < plan.nodes; ++i) nodes.push_back(node_name(plan, i));
  for (const std::string& bug : plan.bugs) {
    const auto at = bug.find('@');
    if (bugs.empty()) {
      throw place.error(fmt::format("target `{}` has no planted bugs, so `{}` cannot be enabled",
                                    manifest.name, bug));
    }
    refuse_unknown("planted bug", bug.substr(0, at), bugs, place);
    if (at != std::string::npos) refuse_unknown("node", bug.substr(at + 1), nodes, place);
  }
}

void refuse_node_count(const RunPlan& plan, const TargetManifest& manifest) {
  if (plan.nodes >= manifest.fewest_nodes && plan.nodes <= manifest.most_nodes) return;
  const std::string count =
      manifest.fewest_nodes == manifest.most_nodes
          ? fmt::format("{}", manifest.fewest_nodes)
          : fmt::format("{} to {}", manifest.fewest_nodes, manifest.most_nodes);
  throw place_of(plan, "run.nodes")
      .error(fmt::format("target `{}` has {} node{}, not {}", manifest.name, count,
                         count == "1" ? "" : "s", plan.nodes),
             "the number of nodes is set by its manifest");
}

// What comes back from a system that does not speak a workload looks like one that serves nobody.
void refuse_unserved_workload(const RunPlan& plan, const TargetManifest& manifest) {
  const std::vector<std::string>& served = manifest.workloads;
  if (served.empty() || strings::is_among(plan.workload, served) || is_script_name(plan.workload))
    return;
  throw place_of(plan, "run.workload")
      .error(
          fmt::format("target `{}` does not support workload `{}`", manifest.name, plan.workload),
          fmt::format("its manifest lists {}", fmt::join(served, ", ")));
}

}  // namespace

void warn_of_unknown_checker(const RunPlan& plan, const WorkloadMaker& workload) {
  if (plan.expected_checker.empty()) return;
  const std::vector<std::string> known = possible_verdicts(workload());
  if (strings::is_among(plan.expected_checker, known)) return;
  const SourcePlace place = place_of(plan, "expect.checker");
  fmt::print(stderr, "warning: {}:{}: this run has no checker `{}`; {}\n", place.file, place.line,
             plan.expected_checker, did_you_mean(plan.expected_checker, known));
}

void understand(Experiment& experiment) {
  const RunPlan& plan = experiment.plan;
  const TargetManifest& manifest = experiment.manifest;
  experiment.workload = read_workload(plan);
  refuse_unserved_workload(plan, manifest);
  refuse_large_values(plan, manifest);
  validate_keep_last(plan, experiment.workload());
  refuse_unknown_bugs(plan, manifest);
  refuse_node_count(plan, manifest);
  live::expect_allowed_units(plan, manifest.units);
  target_options(plan, manifest);
  unbuffer_logs(read_rules(manifest, plan), experiment.manifest);
  live::read_clients(manifest, plan);
  const auto cannot = [&plan](Capability capability) {
    return backend_cannot(plan.backend, capability);
  };
  FaultScene scene = scene_before(plan.backend, plan.nodes, cannot, plan.first_node);
  for (int i = 0; i < plan.nodes; ++i)
    scene.nodes[static_cast<std::size_t>(i)] = node_name(plan, i);
  experiment.faults = read_faults(plan, with_manifest(std::move(scene), manifest));
  // Somebody's own manifest may bear a bundled name and other options.
  if (!plan.has_own_manifest()) check_target(plan, manifest);
  if (traits_of(plan.backend).is_simulated) {
    experiment.simulation =
        ready_simulation(plan, manifest, experiment.faults, experiment.workload);
    check_simulable(*experiment.simulation);
  } else {
    live::require_own_programs(plan, manifest, programs_folder());
  }
}

}  // namespace faultrig
