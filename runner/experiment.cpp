#include "runner/experiment.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "experiment/challenges.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/plan/compose_name.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "live/clients/catalog.hpp"
#include "live/compose/compose_file.hpp"
#include "live/kubernetes/kubernetes_options.hpp"
#include "runner/acknowledged_leader.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "runner/compose_target.hpp"
#include "runner/program_target.hpp"
#include "runner/programs.hpp"
#include "runner/resolve/phases.hpp"
#include "targets/host/plain_program.hpp"

namespace faultrig {

// The target as its files describe it. It has either a manifest or the services of a compose file.
struct ProbedTarget {
  TargetManifest manifest;
  std::optional<live::Services> services;
};

namespace {

// What is wrong in the manifest has a place there.
TargetManifest manifest_of(const RunPlan& plan) {
  return place_of(plan, "run.target").blame([&] { return find_target_to_run(plan.target); });
}

// A program that speaks over its standard input and output may use its network before it has
// answered `init`, so an open port does not mean that it is ready.
void wait_for_init(const RunPlan& plan, TargetManifest& manifest) {
  const bool says_when = !manifest.ready_log.empty() || !manifest.ready_command.empty();
  if (traits_of(plan.backend).is_simulated || behind_stdio(manifest.command).empty() || says_when)
    return;
  manifest.ready_log = host::says_ready;
}

// Messages between servers take longer: in a simulation by its network, else by the hosts of nodes.
void add_latency(Experiment& experiment) {
  RunPlan& plan = experiment.plan;
  const auto latency = plan.latency.count();
  if (latency == 0) return;
  if (traits_of(plan.backend).is_simulated) {
    Options& sim = own_backend_options(plan);
    // A plan that describes the network, as a stored one does, says so of clients as well.
    const bool is_described = sim.has("latency_min_us") || sim.has("latency_max_us");
    if (!is_described && !sim.has("near_clients")) sim.set("near_clients", true);
    for (const char* end : {"latency_min_us", "latency_max_us"}) {
      if (!sim.has(end)) sim.set(end, latency * 1000);
    }
    return;
  }
  const std::vector<std::string>& command = experiment.manifest.command;
  if (!command.empty() && command.front().starts_with("{bin}/")) {
    experiment.manifest.environment[latency_variable] = fmt::format("{}", latency);
    return;
  }
  throw place_of(plan, "run.latency_ms")
      .error(fmt::format("--latency applies only to programs that communicate over standard input "
                         "and output, but target `{}` uses the network",
                         experiment.manifest.name),
             "use --faults packet-delay to slow down the links of any system");
}

// Some programs never talk to each other, and a partition between them shows nothing. So some
// partitions of a program without a manifest cut off clients. A challenge has none of these, as
// Maelstrom never cuts a node off from its clients or from the services.
void plan_client_partitions(const RunPlan& plan, FaultChoice& faults) {
  constexpr std::string_view of_clients = "partition-clients";
  if (!names_program(plan.target) && plan.challenge.empty()) return;
  const auto cuts = std::ranges::find(faults.streams, "partition", &FaultStreamOptions::family);
  if (cuts == faults.streams.end() || cuts->choices.size() < 2) return;
  const auto clients = std::ranges::find(cuts->choices, of_clients, &FaultOrder::kind);
  if (clients == cuts->choices.end()) return;
  if (!plan.challenge.empty()) {
    if (std::ranges::count(plan.faults, of_clients) == 0) cuts->choices.erase(clients);
    // Otherwise the nemesis turns to the clients after a partition that dropped no packet.
    for (FaultOrder& order : cuts->choices) order.keeps_majority = false;
    return;
  }
  FaultStreamOptions own = *cuts;
  own.slot = of_clients;
  own.choices = {*clients};
  cuts->choices.erase(clients);
  faults.streams.push_back(std::move(own));
}

// A word of its own: the `n5` in "n1 -> n5" and not the one in n50.
bool has_word(const std::string& text, const std::string& word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = 0; (at = text.find(word, at)) != text.npos; ++at) {
    if (!is_letter(at + word.size()) && (at == 0 || !is_letter(at - 1))) return true;
  }
  return false;
}

bool is_named(const std::string& node, const RunPlan& plan) {
  const auto names_it = [&](const Options& options) {
    return std::ranges::any_of(options.entries(), [&](const auto& entry) {
      return has_word(entry.second.value.to_string(), node);
    });
  };
  return std::ranges::any_of(plan.fault_script, names_it) ||
         std::ranges::any_of(plan.fault_options, names_it) ||
         std::ranges::any_of(plan.workload_script, names_it) || names_it(plan.nemesis_options);
}

// The first node of a program without a manifest is n0, as in Maelstrom. It is n1 in a simulation,
// for a program that is written with a kit, and if the plan names a node that only exists then.
void name_nodes(RunPlan& plan) {
  if (traits_of(plan.backend).is_simulated) {
    plan.first_node = 1;
  } else if (!plan.is_given(&RunPlan::first_node) && names_program(plan.target)) {
    const bool counts_from_one =
        is_named(fmt::format("n{}", plan.nodes), plan) || is_written_with_kit(plan.target);
    plan.first_node = counts_from_one ? 1 : 0;
  }
}

// The replicas of a manifest's services become the nodes of the plan.
void name_replicas(const TargetManifest& manifest, RunPlan& plan) {
  if (manifest.services.empty()) return;
  if (!traits_of(plan.backend).runs_in_namespaces) {
    throw place_of(plan, "run.backend")
        .error("a manifest with [services] runs only on backend `local`",
               "omit --backend, or use a compose file for containers");
  }
  Value::List names;
  for (const Service& service : manifest.services) {
    for (const std::string& name : replica_names(service)) names.emplace_back(name);
  }
  own_backend_options(plan).set("names", Value(std::move(names)));
}

void provide_service_programs(RunPlan plan, TargetManifest& manifest) {
  const Options given = plan.target_options;
  for (Service& service : manifest.services) {
    if (service.node.command.empty()) continue;  // a container
    plan.target_options = service.recipe.empty() ? given : Options();
    provide_programs(plan, service.node);
  }
}

ProbedTarget probe_target(const RunPlan& plan) {
  if (names_compose_file(plan.target)) return {{}, live::read_compose_file(plan.target)};
  return {manifest_of(plan), std::nullopt};
}

// Requires `plan` and `probed`.
void complete_experiment(Experiment& experiment, PlanSource source, std::uint64_t fresh_seed) {
  std::optional<ComposeTarget> compose;
  if (experiment.probed->services) {
    compose = compose_target(*experiment.probed->services, experiment.plan);
    take_services(*compose, experiment.plan);
    experiment.manifest = compose->manifest;
  } else {
    experiment.manifest = experiment.probed->manifest;
    name_replicas(experiment.manifest, experiment.plan);
  }
  live::apply_kubernetes_manifest(experiment.manifest, experiment.plan);
  fill_in(experiment, source, fresh_seed);
  if (compose) {
    experiment.plan.target = compose->manifest.file;  // repeats the run from anywhere
    experiment.machines = machines_of(*compose, experiment.plan);
    experiment.notice = words_before_start(*compose, experiment.plan);
  }
  if (experiment.manifest.leader_event.empty() &&
      follows_primary(experiment.manifest, experiment.plan)) {
    experiment.manifest.leader_event = told_leader_event;
  }
  name_nodes(experiment.plan);
  wait_for_init(experiment.plan, experiment.manifest);
  add_latency(experiment);
  wait_before_final_reads(experiment.plan);
  understand(experiment);
  plan_client_partitions(experiment.plan, experiment.faults);
}

}  // namespace

Experiment resolve_plan(RunPlan plan, PlanSource source, std::uint64_t fresh_seed) {
  Experiment experiment;
  experiment.probed = std::make_shared<const ProbedTarget>(probe_target(plan));
  experiment.plan = std::move(plan);
  complete_experiment(experiment, source, fresh_seed);
  warn_of_unknown_checker(experiment.plan, experiment.workload);
  if (traits_of(experiment.plan.backend).is_simulated) return experiment;
  provide_programs(experiment.plan, experiment.manifest);
  provide_service_programs(experiment.plan, experiment.manifest);
  // Programs of clients may be among the packages.
  if (!experiment.manifest.packages_folder.empty()) {
    live::read_clients(experiment.manifest, experiment.plan);
  }
  return experiment;
}

Experiment resolve_variant(RunPlan plan, PlanSource source, const Experiment& base) {
  Experiment experiment;
  experiment.probed = base.probed;
  experiment.plan = std::move(plan);
  if (base.machines.machines) {
    // The hosts have been counted, and need no other survey until a cluster is made.
    const auto make = [](const live::ClusterParts& parts) {
      return live::find_backend(parts.plan.backend)->read(parts.plan).make(parts);
    };
    experiment.machines = {make, base.machines.machines};
  }
  complete_experiment(experiment, source, experiment.plan.seed.value_or(1));
  experiment.manifest.packages_folder = base.manifest.packages_folder;
  experiment.manifest.programs = base.manifest.programs;
  if (!base.probed->services) experiment.manifest.services = base.manifest.services;
  return experiment;
}

}  // namespace faultrig
