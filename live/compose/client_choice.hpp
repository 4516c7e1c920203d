// Chooses the clients of a compose file from what its services were seen to do: the protocol, the
// nodes, their ports and the login. The user's own settings always take precedence.
//
// Proxies are used only if no server speaks their protocol, and etcd only if no SQL database is
// beside it. Servers that do not form one cluster are never tested together, because their data
// would differ without any fault. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "live/compose/endpoint_probe.hpp"
#include "live/compose/services.hpp"
#include "live/docker/service_cluster.hpp"

namespace faultrig::live {

// What has been observed of one container while the services start.
struct ObservedNode {
  NodeName name;
  const ServicePlan* service = nullptr;
  ServiceView view = {};
  std::chrono::nanoseconds unchanged_for{};  // since it started, or its ports last changed
  std::vector<Endpoint> endpoints = {};      // the preferred one first
};

// The user's own settings for the clients.
struct ClientPreference {
  std::string file;
  std::vector<std::string> target_services;  // the services that clients use; empty if unspecified
  std::set<std::string> protocols;           // the known ones that fit the options and the workload
  Options options;                           // x-faultrig, overridden by the plan's [client]

  // Returns the port that the user has set for the node, or 0 if there is none.
  std::uint16_t port_of(const NodeName& node) const;
};

// How the node that leads can be recognized.
enum class LeaderEvidence {
  acknowledgments,  // it is the one that acknowledges writes
  refusals,         // the same, if the other nodes are seen to refuse writes
  log               // every node that clients use forwards writes
};

struct ClientChoice {
  std::string protocol;
  std::map<NodeName, std::uint16_t> ports;  // the nodes that clients use, with their ports
  Value::Map options;                       // for [client]; they may hold passwords
  LeaderEvidence leader = LeaderEvidence::acknowledgments;
  std::string description;  // for the user, without passwords
};

struct AwaitedService {
  NodeName node;
  std::string why;          // "does not listen on any port"
  bool is_required = true;  // otherwise the run can start without it
};

// What is still worth waiting for.
enum class ServiceWaitPolicy { for_everything, for_required, no_longer };

// Returns the choice, or whom to wait for. Throws UsageError, with the lines to add, if the user
// has to decide, and EnvironmentError if the chosen servers cannot serve our clients.
std::variant<ClientChoice, AwaitedService> choose_clients(const std::vector<ObservedNode>& nodes,
                                                          const ClientPreference& wish,
                                                          ServiceWaitPolicy waiting);

// A service that has shown nothing new for this long is not expected to.
inline constexpr std::chrono::seconds quiet_period{5};

// Formats the hint of a UsageError that tells the user to add these lines under `x-faultrig:`.
std::string x_faultrig_hint(const std::vector<std::string>& lines);

}  // namespace faultrig::live
