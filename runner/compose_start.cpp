#include "runner/compose_start.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <string>

#include "checkers/history/shown_text.hpp"
#include "harness/plan/manifest_services.hpp"
#include "live/clients/catalog.hpp"
#include "live/compose/known_systems.hpp"
#include "live/compose/service_survey.hpp"
#include "live/compose/services.hpp"
#include "runner/compose_target.hpp"

namespace faultrig {

// Maps each host name, container name and alias to its node. A name that several nodes share
// identifies none, and is left out. Entries of `given`, the user's own table, take precedence.
inline Value service_hosts(const live::Services& services, const Value& given = {}) {
  if (!given.is_nil() && !given.is_map()) return given;  // the clients refuse it
  std::map<std::string, Value> hosts;
  for (const live::ServiceNode& node : services.nodes) {
    for (const std::string& name : services.other_names_of(node)) {
      const auto [entry, is_new] = hosts.try_emplace(name, node.name);
      if (!is_new && entry->second != Value(node.name)) entry->second = Value();
    }
  }
  std::erase_if(hosts, [](const auto& entry) { return entry.second.is_nil(); });
  if (given.is_map()) {
    for (const auto& [name, node] : given.as_map()) hosts[name] = node;
  }
  return Value(Value::Map(hosts.begin(), hosts.end()));
}

namespace {

using ClientPorts = std::map<NodeName, std::uint16_t>;

void adopt_clients(const live::ClientChoice& choice, const live::Services& services,
                   const ServiceStartParts& parts, StartedTarget& target) {
  Options& client = target.manifest.client;
  client.set("protocol", choice.protocol);
  for (const auto& [name, value] : choice.options) client.set(name, value);
  // At the usual default levels, the clients' own transfers would overwrite each other.
  const bool is_sql = choice.protocol == "postgres" || choice.protocol == "mysql";
  if (is_sql && parts.plan.workload == "bank" && choice.ports.size() == 1 &&
      !client.has("isolation"))
    client.set("isolation", "serializable");
  Value::Map ports;
  Value::List names;
  for (const auto& [node, port] : choice.ports) {
    ports.emplace_back(node, std::int64_t{port});
    names.emplace_back(node);
  }
  client.set("ports", Value(std::move(ports)));
  RunPlan plan = parts.plan;
  if (choice.protocol == "redis") {  // a redirect or a Sentinel may name any node
    const Value given = client.has("hosts") ? client.entries().at("hosts").value : Value();
    client.set("hosts", service_hosts(services, given));
  } else {  // clients that look for the primary need not try the other services
    plan.nodes = static_cast<int>(names.size());
    plan.backend_options.at("docker").set("names", Value(std::move(names)));
  }
  target.clients =
      live::read_clients(target.manifest, plan, parts.client_run)(parts.folder.file("clients.txt"));
}

void adopt_leader(const live::ClientChoice& choice, StartedTarget& target) {
  TargetManifest& manifest = target.manifest;
  target.leader_needs_refusals = choice.leader == live::LeaderEvidence::refusals;
  if (choice.leader != live::LeaderEvidence::log || !manifest.leader_log.empty()) return;
  manifest.leader_log = live::system_of_protocol(choice.protocol)->leader_log;
  if (manifest.leader_log.empty()) manifest.leader_event.clear();
}

ClientPorts named_ports(const live::Services& services, const live::ClientPreference& wish,
                        int common) {
  ClientPorts ports;
  for (const live::ServiceNode& node : services.nodes) {
    if (std::ranges::count(wish.target_services, services.plans[node.service].name) == 0) continue;
    const std::uint16_t own = wish.port_of(node.name);
    ports[node.name] = own != 0 ? own : static_cast<std::uint16_t>(common);
  }
  return ports;
}

// A compose file need not declare its ports, so only the running containers show which have none.
void mark_services_without_port(const Cluster& nodes, live::ServiceCluster& cluster,
                                StartedTarget& target) {
  for (Service& service : target.manifest.services) {
    const live::ServicePlan& plan = *cluster.services()->find(service.name);
    const auto may_listen = [&](const NodeName& node) {
      return !target.unasked.contains(node) || !cluster.view(node).ports.empty();
    };
    service.node.ready_when_port_accepts =
        plan.is_database || !plan.ports.empty() ||
        std::ranges::any_of(replicas_among(nodes.nodes(), service.name), may_listen);
  }
}

// Returns the choice in words, which is empty if the user has made it or the run was cancelled.
std::string start_and_choose(const ServiceStartParts& parts, live::ServiceCluster& cluster,
                             StartedTarget& target) {
  const live::Services& services = *cluster.services();
  const live::ClientPreference wish = client_preference(services, parts.plan);
  const auto print_wait = [&](const std::string& line) {
    if (!parts.is_quiet) fmt::print(stderr, "{}\n", visible_line(line));
  };
  const live::ServiceSurveyContext survey{parts.cluster,
                                          cluster,
                                          parts.folder,
                                          parts.plan.ready,
                                          [&] { return parts.cancellation.is_requested(); },
                                          print_wait};
  live::ClientChoice choice;
  if (wish.protocols.empty()) {
    choice.ports = named_ports(services, wish, target.manifest.port);
    cluster.set_client_ports(choice.ports);
    if (!live::await_services(survey)) return "";
    target.leader_needs_refusals = true;
  } else {
    std::optional<live::ClientChoice> found = live::survey_services(survey, wish);
    if (!found) return "";
    choice = std::move(*found);
    cluster.set_client_ports(choice.ports);
    adopt_clients(choice, services, parts, target);
    adopt_leader(choice, target);
  }
  cluster.finish_start();
  for (const NodeName& node : parts.cluster.nodes()) {
    if (!choice.ports.contains(node)) target.unasked.insert(node);
  }
  mark_services_without_port(parts.cluster, cluster, target);
  return choice.description;
}

}  // namespace

void start_services(const ServiceStartParts& parts, StartedTarget& target) {
  auto* const cluster = dynamic_cast<live::ServiceCluster*>(&parts.cluster);
  if (cluster == nullptr || cluster->services() == nullptr) return;
  std::string choice;
  try {
    choice = start_and_choose(parts, *cluster, target);
  } catch (const EnvironmentError&) {
    cluster->fail_start(std::current_exception());
  }
  if (parts.is_quiet) return;
  for (const std::string& note : cluster->start_notes())
    fmt::print(stderr, "{}\n", visible_line(note));
  if (!choice.empty()) fmt::print(stderr, "{}\n", visible_line(choice));
}

}  // namespace faultrig
