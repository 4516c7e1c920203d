#include "live/compose/service_networks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <optional>
#include <set>

#include "live/compose/known_systems.hpp"
#include "live/compose/service_texts.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {
namespace {

constexpr std::uint32_t network_mask = 0xffff0000;

// Zero if a node cannot have that address.
std::uint32_t usable_address(const std::string& text) {
  const Ipv4 address = parse_ipv4(text).value_or(0);
  const std::uint32_t first = address >> 24, host = address & ~network_mask;
  constexpr std::uint32_t loopback = 127, multicast = 224;
  const bool is_special = first == 0 || first == loopback || first >= multicast;
  return is_special || host == 0 || host == ~network_mask ? 0 : address;
}

// 10.0.0.1 does not occur in 10.0.0.12.
bool has_address(const std::string& text, const std::string& address) {
  const auto is_digit = [&](std::size_t at) {
    return at < text.size() && std::isdigit(static_cast<unsigned char>(text[at])) != 0;
  };
  for (std::size_t at = 0; (at = text.find(address, at)) != std::string::npos; ++at) {
    if (!is_digit(at + address.size()) && (at == 0 || !is_digit(at - 1))) return true;
  }
  return false;
}

void note_merged_networks(const Services& services, ComposeContext& reading) {
  for (auto one = services.plans.begin(); one != services.plans.end(); ++one) {
    for (auto other = services.plans.begin(); other != one; ++other) {
      if (std::ranges::find_first_of(one->networks, other->networks) != one->networks.end())
        continue;
      reading.note(one->place,
                   fmt::format("the networks are merged into one, so {} and {} can reach each "
                               "other although they share no network in this file",
                               other->name, one->name));
      return;
    }
  }
}

struct WantedAddress {
  std::size_t service;
  const FixedAddress* fixed;
  std::string user;  // a service that refers to the address; empty if none does
};

// The addresses that are referred to come first.
std::vector<WantedAddress> wanted_addresses(const Services& services) {
  std::vector<WantedAddress> all;
  for (std::size_t i = 0; i < services.plans.size(); ++i) {
    for (const FixedAddress& fixed : services.plans[i].addresses) all.push_back({i, &fixed, ""});
  }
  if (all.empty()) return all;
  for (const ServicePlan& plan : services.plans) {
    for (const ServiceText& text : configuration_texts(plan)) {
      for (WantedAddress& wanted : all) {
        if (has_address(text.text, wanted.fixed->address)) wanted.user = plan.name;
      }
    }
  }
  std::ranges::stable_partition(all, [](const WantedAddress& one) { return !one.user.empty(); });
  return all;
}

// Returns why the address cannot be given, or nothing after giving it.
std::string give_address(Services& services, const WantedAddress& wanted) {
  const ServicePlan& plan = services.plans[wanted.service];
  const std::uint32_t address = usable_address(wanted.fixed->address);
  if (address == 0) return "nodes have ordinary IPv4 addresses only";
  if (plan.is_job) return "a job shares the address of a node";
  if (plan.replicas != 1) return "the service is not a single container";
  const NodeName& own =
      std::ranges::find(services.nodes, wanted.service, &ServiceNode::service)->name;
  if (services.addresses.contains(own)) return "a node has only one address";
  for (const auto& [node, other] : services.addresses) {
    if (other == address) return fmt::format("{} has that address", node);
    if (((other ^ address) & network_mask) != 0)
      return fmt::format("all nodes must be in the same /16 as {}", node);
  }
  services.addresses[own] = address;
  return "";
}

// Access rules often allow only the declared subnet, so the other nodes and the client hosts stay
// in the same /24 while it has room. They start at .2, as they do under Docker.
void give_other_addresses(Services& services) {
  std::set<std::uint32_t> taken;
  for (const auto& [node, address] : services.addresses) taken.insert(address);
  std::vector<std::string> names;
  for (const ServiceNode& node : services.nodes) names.push_back(node.name);
  for (std::size_t i = 1; i <= services.nodes.size(); ++i) names.push_back(fmt::format("c{}", i));
  constexpr std::uint32_t last_byte = 0xff;
  const std::uint32_t network = *taken.begin() & network_mask;
  std::uint32_t next = *taken.begin() & ~last_byte;
  for (const std::string& name : names) {
    if (services.addresses.contains(name)) continue;
    do {
      next = network | ((next + 1) & ~network_mask);
    } while (taken.contains(next) || (next & last_byte) < 2 || (next & last_byte) == last_byte);
    services.addresses[name] = next;
  }
}

}  // namespace

void merge_service_networks(Services& services, ComposeContext& reading) {
  note_merged_networks(services, reading);
  for (const WantedAddress& wanted : wanted_addresses(services)) {
    const std::string why = give_address(services, wanted);
    if (why.empty()) continue;
    const std::string message =
        fmt::format("service {} cannot have the address {} ({})",
                    services.plans[wanted.service].name, wanted.fixed->address, why);
    if (!wanted.user.empty()) {
      throw wanted.fixed->place.error(
          fmt::format("{}, but service {} refers to it", message, wanted.user),
          "use the service's name in place of the address");
    }
    reading.note(wanted.fixed->place, message);
  }
  if (!services.addresses.empty()) give_other_addresses(services);
}

}  // namespace faultrig::live
