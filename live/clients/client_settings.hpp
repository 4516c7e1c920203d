// The client settings from the manifest and the plan.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "live/clients/client_run.hpp"
#include "live/node_client.hpp"

namespace faultrig::live {

class TlsContext;

struct ClientSettings {
  Options options;         // the manifest's [client], overridden by the plan
  std::uint16_t port = 0;  // on which the nodes serve clients
  std::string workload;    // the meaning of some requests depends on it
  // The accounts of `bank`, which the client sets up.
  int accounts = 8;
  std::int64_t total = 100;
  std::vector<std::string> nodes = {};  // the names of the run's nodes
  // The prefix of keys, tables and streams: letters, digits and _.
  std::string prefix = "faultrig";
  // Whether the cluster existed before the run. It then has the data of earlier runs, so the prefix
  // is a new one, and it may have members that faultrig must not touch.
  bool is_existing_cluster = false;
  std::map<std::string, std::uint16_t> ports = {};  // by node; the others have `port`
  std::map<std::string, std::string> hosts = {};    // more host names, each with its node
  std::filesystem::path folder = {};                // the manifest's folder
  std::shared_ptr<ClientRun> run = std::make_shared<ClientRun>();
  // Filled in by with_login(); each is empty unless it is given.
  std::shared_ptr<const TlsContext> tls = {};
  std::string user = {}, password = {}, token = {};
  std::optional<std::uint64_t> seed = {};  // the run's seed; without it, clients vary nothing
  // Requests are written in the protocol itself, by a Lua workload or an invariant
  // (raw_requests.hpp).
  bool sends_raw_requests = false;
  std::string table = "client";  // where the manifest has the login and the headers
};

// The address of a node, with the port for clients.
inline NodeAddress client_address(const ClientContext& place, const ClientSettings& settings,
                                  const std::string& node) {
  const auto own = settings.ports.find(node);
  return {place.network.address_of(node).ip,
          own == settings.ports.end() ? settings.port : own->second};
}

// Returns the secret option `key`, if it is set, and masks it in the run's output from now on.
// Throws UsageError.
std::optional<std::string> client_secret(const ClientSettings& settings, const std::string& key);

// Returns the settings with `tls`, `user`, `password` and `token` read from the options, which are
// the same for every protocol. Throws UsageError.
ClientSettings with_login(ClientSettings settings);
// Throws UsageError if there is a password but no user. It is for protocols without a default user.
void expect_user_for_password(const ClientSettings& settings);

}  // namespace faultrig::live
