#include "live/local/service_programs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/plan/manifest_services.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

std::vector<NodePlace> places_of_replicas(const Service& service,
                                          const std::vector<NodePlace>& places) {
  std::vector<NodePlace> own;
  for (const std::string& name : replica_names(service)) {
    own.push_back(*std::ranges::find(places, name, &NodePlace::name));
  }
  return own;
}

// The defaults are those of our own clients, which the recipes accept.
std::string url_of_service(const Service& service, const NodeAddress& address) {
  const std::string protocol = protocol_of(service);
  const Options& client = service.node.client;
  const std::string host = fmt::format("{}:{}", address.ip, address.port);
  if (protocol != "postgres" && protocol != "mysql") return fmt::format("{}://{}", protocol, host);
  const bool is_postgres = protocol == "postgres";
  std::string login = url_encoded(client.text("user", is_postgres ? "postgres" : "root"));
  if (client.has("password")) login += ":" + url_encoded(client.text("password", ""));
  return fmt::format("{}://{}@{}/{}", is_postgres ? "postgresql" : "mysql", login, host,
                     url_encoded(client.text("database", is_postgres ? "postgres" : "test")));
}

void add_service_addresses(const TargetManifest& manifest, const std::vector<NodePlace>& places,
                           Options& options) {
  for (const Service& service : manifest.services) {
    const std::vector<NodePlace> replicas = places_of_replicas(service, places);
    const NodeAddress& first = replicas.front().address;
    std::vector<std::string> all;
    all.reserve(replicas.size());
    for (const NodePlace& place : replicas) {
      all.push_back(fmt::format("{}:{}", place.address.ip, place.address.port));
    }
    options.set(service.name + ".url", url_of_service(service, first));
    options.set(service.name + ".address", first.ip);
    options.set(service.name + ".port", first.port);
    options.set(service.name + ".addresses", fmt::format("{}", fmt::join(all, ",")));
  }
}

std::vector<NodeProgram> programs_of_replicas(RunPlan plan, const TargetManifest& manifest,
                                              const Service& service,
                                              const std::vector<NodePlace>& places,
                                              const std::filesystem::path& programs) {
  TargetManifest node = service.node;
  std::vector<NodePlace> own = places_of_replicas(service, places);
  const std::vector<std::string> names = replica_names(service);
  if (service.recipe.empty()) {
    node.varied = manifest.varied;
    add_service_addresses(manifest, places, node.options);
    std::erase_if(plan.bugs, [&](const std::string& bug) {
      const std::size_t at = bug.find('@');
      return at != std::string::npos && std::ranges::count(names, bug.substr(at + 1)) == 0;
    });
  } else {
    plan.bugs.clear();
    plan.target_options = {};
    for (std::size_t i = 0; i < own.size(); ++i) own[i].name = fmt::format("n{}", i + 1);
  }
  std::vector<NodeProgram> all = node_programs(plan, node, own, programs);
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].name = names[i];
    expect_executable(all[i], node);
  }
  return all;
}

}  // namespace

std::vector<NodeProgram> service_programs(const RunPlan& plan, const TargetManifest& manifest,
                                          const std::vector<NodePlace>& places,
                                          const std::filesystem::path& programs) {
  if (manifest.services.empty()) return node_programs(plan, manifest, places, programs);
  std::vector<NodeProgram> all;
  for (const Service& service : manifest.services) {
    std::ranges::move(programs_of_replicas(plan, manifest, service, places, programs),
                      std::back_inserter(all));
  }
  return all;
}

std::string service_aliases(const TargetManifest& manifest, const std::vector<NodePlace>& places,
                            const std::string& node) {
  std::string lines;
  for (const Service& service : manifest.services) {
    const std::vector<NodePlace> replicas = places_of_replicas(service, places);
    const bool is_own_recipe =
        !service.recipe.empty() && std::ranges::count(replicas, node, &NodePlace::name) > 0;
    for (std::size_t i = 0; i < replicas.size(); ++i) {
      const std::string& ip = replicas[i].address.ip;
      if (replicas.size() > 1) lines += fmt::format("{} {}\n", ip, service.name);
      if (is_own_recipe) lines += fmt::format("{} n{}\n", ip, i + 1);
    }
  }
  return lines;
}

}  // namespace faultrig::live
