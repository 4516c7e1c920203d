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
  Options options;         // [client], and over it what the plan says
  std::uint16_t port = 0;  // on which the nodes serve clients
  std::string workload;    // some requests mean something else in another one
  // The accounts of `bank`, which the client sets up.
  int accounts = 8;
  std::int64_t total = 100;
  std::vector<std::string> nodes = {};  // of the run
  // What keys, tables and streams begin with: letters, digits and _.
  std::string prefix = "faultrig";
  // The cluster was there before the run. It keeps the data of earlier runs, so the prefix is a new
  // one, and it may have members that nobody allowed us to touch.
  bool runs_already = false;
  std::map<std::string, std::uint16_t> ports = {};  // by node; the others have `port`
  std::map<std::string, std::string> hosts = {};    // more host names, each with its node
  std::filesystem::path folder = {};                // of the manifest
  std::shared_ptr<ClientRun> run = std::make_shared<ClientRun>();
  // Filled in by with_login(); each is empty unless it is given.
  std::shared_ptr<const TlsContext> tls = {};
  std::string user = {}, password = {}, token = {};
  std::optional<std::uint64_t> seed = {};  // of the run; without one, clients vary nothing
  // Requests are written in the protocol itself, by a Lua workload or an invariant
  // (raw_requests.hpp).
  bool sends_raw_requests = false;
};

// The address of a node, with the port for clients.
inline NodeAddress client_address(const ClientPlace& place, const ClientSettings& settings,
                                  const std::string& node) {
  const auto own = settings.ports.find(node);
  return {place.network.address_of(node).ip,
          own == settings.ports.end() ? settings.port : own->second};
}

// The options for TLS and logins, which are the same for every protocol.

// A secret of the options, which the run masks from now on. Throws UsageError.
std::optional<std::string> client_secret(const ClientSettings& settings, const std::string& key);

// The settings with `tls`, `user`, `password` and `token` filled in. Throws UsageError.
ClientSettings with_login(ClientSettings settings);
// For protocols that have no default user. Throws UsageError.
void expect_user_for_password(const ClientSettings& settings);

}  // namespace faultrig::live
