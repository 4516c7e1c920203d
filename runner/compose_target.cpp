#include "runner/compose_target.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <map>
#include <set>

#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "live/clients/catalog.hpp"
#include "live/compose/compose_file.hpp"
#include "live/compose/dependencies.hpp"
#include "live/compose/known_systems.hpp"
#include "live/docker/docker_cluster.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using live::ServicePlan;
using live::Services;

std::vector<std::string> words_in(const Value& value) {
  std::vector<std::string> words;
  if (value.is_list()) {
    for (const Value& one : value.as_list()) {
      if (one.is_string()) words.push_back(one.as_string());
    }
  } else if (value.is_string()) {
    for (const std::string_view word : strings::words(value.as_string(), ","))
      words.emplace_back(word);
  }
  return words;
}

std::vector<std::string> names_of_services(const Services& services) {
  std::vector<std::string> names;
  for (const ServicePlan& service : services.plans) {
    if (!service.is_job) names.push_back(service.name);
  }
  return names;
}

// The services that the plan or else the file names.
std::vector<std::string> named_services(const Services& services, const RunPlan& plan) {
  std::vector<std::string> asked = services.wish.ask;
  const auto& given = plan.target_options.entries();
  if (const auto ask = given.find("ask"); ask != given.end()) asked = words_in(ask->second.value);
  const std::vector<std::string> known = names_of_services(services);
  for (const std::string& name : asked) {
    if (std::ranges::count(known, name) > 0) continue;
    throw plan.target_options.error("ask",
                                    fmt::format("clients cannot use a service named `{}`", name),
                                    did_you_mean(name, known));
  }
  return asked;
}

// How many of the user's options and workloads the protocol does not support.
std::size_t misfits(const live::ClientProtocol& protocol, const Options& options,
                    const std::string& workload) {
  const bool serves = workload.empty() || protocol.workloads.empty() ||
                      strings::is_among(workload, protocol.workloads);
  std::size_t count = serves ? 0 : 1;
  for (const auto& [name, entry] : options.entries())
    count += std::ranges::count(protocol.options, name, &Key::name) > 0 ? 0 : 1;
  return count;
}

// The plan is checked, and its default workload chosen, before any service runs. For that, this
// stands in for the protocol that the probes will find.
std::string provisional_protocol(const Services& services, const live::ClientPreference& wish) {
  for (const live::KnownSystem& system : live::known_systems()) {
    for (const ServicePlan& service : services.plans) {
      const bool may_be_used = wish.target_services.empty() ||
                               std::ranges::count(wish.target_services, service.name) > 0;
      const bool is_built_for_it =
          service.image.empty() && std::ranges::count(service.ports, system.port) > 0;
      if (may_be_used && wish.protocols.contains(system.protocol) &&
          (live::system_of_image(service.image) == &system || is_built_for_it))
        return system.protocol;
    }
  }
  return *wish.protocols.rbegin();  // redis if possible, which serves every workload
}

std::vector<std::string> workloads_of(const Services& services, const std::string& protocol) {
  std::vector<std::string> all = services.wish.workloads;
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(all, name) == 0) all.push_back(name);
  };
  if (const auto* const system = live::system_of_protocol(protocol)) add(system->workload);
  const auto& protocols = live::client_protocols();
  const auto spoken = std::ranges::find(protocols, protocol, &live::ClientProtocol::name);
  if (spoken != protocols.end()) std::ranges::for_each(spoken->workloads, add);
  if (spoken == protocols.end() || spoken->workloads.empty()) {
    for (const WorkloadDescription& workload : workload_catalog()) add(workload.name);
  }
  return all;
}

// For clients that no probe can choose: of HTTP, of JSON lines, or a program.
int settle_other_clients(Services& services, const live::ClientPreference& wish) {
  const std::vector<std::string> known = names_of_services(services);
  if (wish.target_services.empty() && known.size() > 1) {
    const std::vector<std::string> offer = live::suggest_application_settings(services);
    throw SourcePlace{services.file}.error(
        "the file does not say which services the clients should use",
        live::x_faultrig_hint(
            {offer.empty() ? fmt::format("ask: [{}]   # or some of them", fmt::join(known, ", "))
                           : offer.front()}));
  }
  if (wish.target_services.empty()) services.wish.ask = known;
  const ServicePlan& asked = *services.find(services.wish.ask.front());
  const auto node = std::ranges::find_if(services.nodes, [&](const live::ServiceNode& one) {
    return &services.plans[one.service] == &asked;
  });
  if (node != services.nodes.end() && wish.port_of(node->name) != 0)
    return wish.port_of(node->name);
  if (!asked.ports.empty()) return asked.ports.front();
  throw asked.place.error(
      fmt::format("the file does not say on which port {} serves clients", asked.name),
      "add `port` to x-faultrig, or `expose` to the service");
}

// Whether the innermost mount around an SQL database's data folder is a tmpfs.
bool has_data_in_memory(const ServicePlan& service) {
  std::map<std::string, bool> is_in_memory;  // by mount point, so that an inner one comes later
  for (const live::ServiceMount& mount : service.mounts)
    is_in_memory[mount.to] = mount.is_in_memory;
  for (const auto& [setting, tmpfs] : service.host_settings) {
    if (setting != "Tmpfs") continue;
    for (const auto& [path, options] : tmpfs.as_map())
      is_in_memory[live::normal_container_path(path)] = true;
  }
  std::vector<std::string> folders = {"/var/lib/postgresql/data", "/var/lib/mysql",
                                      "/bitnami/postgresql", "/bitnami/mysql", "/bitnami/mariadb"};
  for (const auto& [name, value] : service.environment) {
    if (name == "PGDATA") folders = {value};
  }
  return std::ranges::any_of(folders, [&](const std::string& folder) {
    bool is_lost = false;
    for (const auto& [path, is_tmpfs] : is_in_memory) {
      // A mount of /var or /var/lib does not show that the service is a database.
      if ((folder + "/").starts_with(path + "/"))
        is_lost = is_tmpfs && !std::string("/var/lib").starts_with(path);
    }
    return is_lost;
  });
}

// Files for CI often keep an application's SQL database in a tmpfs, which every kill would empty.
void spare_databases_in_memory(Services& services, const RunPlan& plan) {
  const auto has_targets = [](const Options& options) { return options.has("targets"); };
  const bool chooses_targets = std::ranges::any_of(plan.fault_options, has_targets) ||
                               std::ranges::any_of(plan.fault_script, has_targets);
  for (ServicePlan& service : services.plans) {
    if (service.is_job || service.is_spared || !has_data_in_memory(service)) continue;
    service.is_spared = live::tests_application(services) &&
                        !strings::is_among(service.name, services.wish.ask) &&
                        !service.asks_for_faults && !chooses_targets;
    services.notes.push_back(fmt::format(
        "{}:{}: {} keeps its data in a tmpfs, {}; give it a volume to test its restarts",
        service.place.file, service.place.line, service.name,
        service.is_spared ? "so it is spared from faults" : "which every kill empties"));
  }
}

// What does not depend on clients.
TargetManifest manifest_of_services(const Services& services) {
  TargetManifest manifest;
  manifest.file = services.file;
  manifest.name = services.project;
  manifest.summary = fmt::format("The services of {}", services.file);
  manifest.promises = services.wish.consistency_models;
  manifest.fewest_nodes = manifest.most_nodes = static_cast<int>(services.nodes.size());
  manifest.keeps_data = false;
  if (services.wish.ask.empty() && !live::suggest_application_settings(services).empty()) {
    const auto is_database = [&](const live::ServiceNode& node) {
      return services.plans[node.service].is_database;
    };
    manifest.idle_nodes =
        static_cast<int>(std::ranges::count_if(services.nodes, std::not_fn(is_database)));
  }
  manifest.ready_within = services.ready_within;
  manifest.options.set("ask", "");
  manifest.unstarted_services = services.unstarted;
  for (const ServicePlan& plan : services.plans) {
    if (plan.is_job) continue;
    Service& service = manifest.services.emplace_back();
    service.name = plan.name;
    service.replicas = plan.replicas;
    service.place = plan.place;
    service.always_restarts = plan.always_restarts;
    service.is_spared = plan.is_spared;
    service.depends_on = live::callees_of(services, plan);
    service.may_call_any = !plan.is_database;
  }
  return manifest;
}

}  // namespace

live::ClientPreference client_preference(const Services& services, const RunPlan& plan) {
  live::ClientPreference wish{services.file, services.wish.ask, {}, services.wish.client};
  wish.options.take(plan.client_options);
  const std::string given = wish.options.text("protocol", "");
  if (wish.options.has("command")) return wish;
  const std::vector<std::string>& listed = services.wish.workloads;
  const std::string workload =
      plan.workload.empty() && !listed.empty() ? listed.front() : plan.workload;
  std::size_t fewest = std::numeric_limits<std::size_t>::max();
  for (const live::ClientProtocol& protocol : live::client_protocols()) {
    const bool is_possible = given.empty() ? protocol.make != nullptr : given == protocol.name;
    if (!is_possible || live::system_of_protocol(protocol.name) == nullptr) continue;
    const std::size_t count = misfits(protocol, wish.options, workload);
    if (count < fewest) wish.protocols.clear();
    fewest = std::min(fewest, count);
    if (count == fewest) wish.protocols.insert(protocol.name);
  }
  return wish;
}

ComposeTarget compose_target(Services services, const RunPlan& plan) {
  services.wish.ask = named_services(services, plan);
  live::mark_databases(services);
  spare_databases_in_memory(services, plan);
  const live::ClientPreference wish = client_preference(services, plan);
  TargetManifest manifest = manifest_of_services(services);
  std::string protocol = wish.options.text("protocol", "");
  if (wish.protocols.empty()) {
    manifest.port = settle_other_clients(services, wish);
    for (Service& service : manifest.services) {
      service.gets_clients = std::ranges::count(services.wish.ask, service.name) > 0;
    }
  } else {
    protocol = provisional_protocol(services, wish);
    manifest.port = live::system_of_protocol(protocol)->port;
  }
  manifest.workloads = workloads_of(services, protocol);
  const SourcePlace place = services.wish.client.place();
  manifest.client = Options(place.file, "client", place.line, place.column);
  for (const auto& [name, entry] : services.wish.client.entries()) {
    if (name != "port") manifest.client.set(name, entry.value, entry.line, entry.column);
  }
  if (!wish.options.has("command") && !manifest.client.has("protocol"))
    manifest.client.set("protocol", protocol);
  manifest.failures = services.wish.failures;
  manifest.leader_log = services.wish.leader_log;
  manifest.leader_event = told_leader_event;
  return {std::make_shared<const Services>(std::move(services)), std::move(manifest)};
}

TargetManifest manifest_of_compose(const std::string& path) {
  Services services = live::read_compose_file(path);
  live::mark_databases(services);
  TargetManifest manifest = manifest_of_services(services);
  manifest.workloads = workloads_of(services, services.wish.client.text("protocol", ""));
  if (!live::tests_application(services)) return manifest;
  for (Service& service : manifest.services)
    service.gets_clients = std::ranges::count(services.wish.ask, service.name) > 0;
  return manifest;
}

void take_services(const ComposeTarget& target, RunPlan& plan) {
  if (!plan.is_given(&RunPlan::backend)) plan.backend = "docker";
  if (!traits_of(plan.backend).runs_in_containers) {
    throw place_of(plan, "run.backend")
        .error(fmt::format("a compose file needs containers and cannot run on backend `{}`",
                           plan.backend),
               "omit --backend");
  }
  Value::List names;
  for (const live::ServiceNode& node : target.services->nodes) names.emplace_back(node.name);
  plan.backend_options.try_emplace("docker", plan.file, "docker")
      .first->second.set("names", Value(std::move(names)));
}

live::ReadyBackend machines_of(const ComposeTarget& target, const RunPlan& plan) {
  return {[services = target.services,
           options = live::docker_options(plan)](const live::ClusterParts& parts) {
    return live::make_compose_cluster(options, parts, *services);
  }};
}

std::string words_before_start(const ComposeTarget& target, const RunPlan& plan) {
  const Services& services = *target.services;
  const std::string merged = services.override_file.empty() ? "" : " and " + services.override_file;
  std::string text = fmt::format("read {}{} with {}\n", services.file, merged, services.reader);
  for (const std::string& note : services.notes) text += note + "\n";
  const std::vector<std::string> offer = live::suggest_application_settings(services);
  if (services.wish.ask.empty() && !offer.empty()) {
    text += fmt::format("the clients will use only a database. To test the application, {}\n",
                        live::x_faultrig_hint(offer));
  }
  std::vector<std::string> started;
  for (const ServicePlan& service : services.plans) {
    started.push_back(service.image.empty() ? service.name
                                            : fmt::format("{} ({})", service.name, service.image));
  }
  text += fmt::format("starting {}; workload {}", fmt::join(started, ", "), plan.workload);
  if (!services.wish.ask.empty())
    text += fmt::format("; clients ask {}", fmt::join(services.wish.ask, ", "));
  return text + "\n";
}

}  // namespace faultrig
