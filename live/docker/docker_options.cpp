#include "live/docker/docker_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/plan/keys/declared_options.hpp"
#include "live/backend_keys.hpp"
#include "live/clock/node_clock.hpp"
#include "live/disk/node_disk.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {
namespace {

// Nodes have folders and containers of that name, and clients are called c1, c2 ...
void refuse_odd_names(const Options& given) {
  const std::vector<std::string> names = given.texts("names", {});
  for (const std::string& name : names) {
    const bool is_client = name.find_first_not_of("0123456789", 1) == std::string::npos &&
                           name.size() > 1 && name[0] == 'c';
    std::string plain = name;
    std::erase(plain, '.');
    const bool is_odd = plain.empty() || !is_run_name(plain) || name.front() == '.' || is_client;
    if (!is_odd && std::ranges::count(names, name) == 1) continue;
    throw given.error("names", fmt::format("\"{}\" is not a valid node name", name),
                      "names must be unique and consist of letters, digits, -, _ and .");
  }
}

}  // namespace

DockerOptions docker_options(const RunPlan& plan) {
  const DeclaredOptions given(backend_options(plan, "docker"), declared::docker_backend());
  refuse_odd_names(given);
  DockerOptions options;
  options.boot_times = given.boolean("boot_times");
  options.trap_waits = given.boolean("trap_waits");
  options.has_clock_faults = has_clock_faults(plan);
  options.has_disk_faults = has_disk_faults(plan);
  const std::string network = given.text("network", "");
  if (network == "switch") {
    options.network = DockerNetwork::switch_network;
  } else if (network == "bridge") {
    options.network = DockerNetwork::bridge;
  } else if (given.has("network")) {
    throw given.error("network", fmt::format("`docker.network` is \"{}\"", network),
                      "use \"switch\" for faultrig's own network, which requires root on the "
                      "engine's host, or \"bridge\" for a Docker network");
  }
  if (!given.has("address")) return options;
  options.address = given.text("address", "");
  if (!parse_ipv4(options.address)) {
    throw given.error(
        "address", fmt::format("`docker.address` is \"{}\"", options.address),
        "it must be an IPv4 address of the engine's host, at which the engine publishes ports");
  }
  if (options.network == DockerNetwork::switch_network) {
    throw given.error("address", "`docker.address` applies only to a bridge network",
                      "remove it, or set docker.network to \"bridge\"");
  }
  options.network = DockerNetwork::bridge;
  return options;
}

}  // namespace faultrig::live
