// The names under which the services of a compose file find each other, as `client.hosts` has them.
#pragma once

#include <map>
#include <string>

#include "live/compose/services.hpp"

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

}  // namespace faultrig
