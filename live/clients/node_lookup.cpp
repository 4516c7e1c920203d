#include "live/clients/node_lookup.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "live/clients/tls.hpp"

namespace faultrig::live {
namespace {

bool is_same_host(std::string_view one, std::string_view other) {
  return strings::lower_case(one) == strings::lower_case(other);
}

Value::Map table_option(const Options& options, const char* name, const char* example) {
  if (!options.has(name)) return {};
  const Value& table = options.entries().at(name).value;
  if (table.is_map()) return table.as_map();
  throw options.error(name, fmt::format("`client.{}` must be a table", name),
                      fmt::format("for example {} = {}", name, example));
}

void expect_node(const ClientSettings& settings, const char* option, const std::string& node) {
  if (std::ranges::count(settings.nodes, node) > 0) return;
  // A manifest may describe more numbered nodes than this run has.
  if (node.starts_with('n') && whole<unsigned>(node.substr(1))) return;
  throw settings.options.error(
      option, fmt::format("`client.{}` names `{}`, which is not a node", option, node),
      did_you_mean(node, settings.nodes));
}

}  // namespace

void read_node_addresses(ClientSettings& settings) {
  const Options& options = settings.options;
  for (const auto& [node, port] : table_option(options, "ports", "{ n1 = 7001, n2 = 7002 }")) {
    expect_node(settings, "ports", node);
    if (!port.is_integer() || port.as_integer() < 1 || port.as_integer() > 65'535) {
      throw options.error(
          "ports", fmt::format("the port of `{}` must be an integer from 1 to 65535, not {}", node,
                               port.to_string()));
    }
    settings.ports[node] = static_cast<std::uint16_t>(port.as_integer());
  }
  for (const auto& [host, node] : table_option(options, "hosts", R"({ "db-a.local" = "n1" })")) {
    settings.hosts[host] = node.is_string() ? node.as_string() : node.to_string();
    expect_node(settings, "hosts", settings.hosts[host]);
  }
}

std::string node_at(const ClientContext& place, const ClientSettings& settings,
                    std::string_view host, std::uint16_t port) {
  const auto nodes_called = [&](std::string_view name) {
    std::vector<std::string> found = settings.nodes;
    std::erase_if(found, [&](const std::string& node) {
      const auto is_alias = [&](const auto& alias) {
        return alias.second == node && is_same_host(alias.first, name);
      };
      return !is_same_host(node, name) && place.network.address_of(node).ip != name &&
             std::ranges::none_of(settings.hosts, is_alias);
    });
    return found;
  };
  std::vector<std::string> found = nodes_called(host);
  if (found.empty()) found = nodes_called(host.substr(0, host.find('.')));
  if (found.size() == 1) return found.front();
  if (found.empty()) {
    for (const std::string& node : settings.nodes) {
      if (settings.ports.contains(node)) found.push_back(node);
    }
  }
  std::erase_if(found, [&](const std::string& node) {
    return client_address(place, settings, node).port != port;
  });
  return found.size() == 1 ? found.front() : "";
}

std::string node_at(const ClientContext& place, const ClientSettings& settings,
                    std::string_view url) {
  if (const std::size_t scheme = url.find("//"); scheme != url.npos) url.remove_prefix(scheme + 2);
  url = url.substr(0, url.find_first_of("/?#"));
  const std::size_t colon = std::min(url.rfind(':'), url.size());
  const auto port = whole<std::uint16_t>(url.substr(std::min(colon + 1, url.size())));
  return node_at(place, settings, url.substr(0, colon), port.value_or(0));
}

std::string name_of_server(const ClientContext& place, const ClientSettings& settings,
                           const NodeAddress& address) {
  const std::string node = node_at(place, settings, address.ip, address.port);
  return node.empty() ? address.ip : node;
}

std::vector<std::string> certificate_names(const ClientContext& place,
                                           const ClientSettings& settings,
                                           const NodeAddress& address) {
  if (!settings.tls->server_name().empty()) return {settings.tls->server_name()};
  std::vector<std::string> names = {name_of_server(place, settings, address)};
  for (const auto& [host, node] : settings.hosts) {
    if (node == names.front() && host != node) names.push_back(host);
  }
  if (names.front() != address.ip) names.push_back(address.ip);
  return names;
}

}  // namespace faultrig::live
