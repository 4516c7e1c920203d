// Finds out which protocol a port speaks, by sending the first request of each protocol that we
// know. None of these requests changes any data.
//
// Sources: the protocol references of Redis (RESP), PostgreSQL (start-up), MySQL (handshake), NATS
// (INFO) and etcd's gRPC gateway. Cost: at most three connections for a port, and for Redis one
// more for each login that is tried.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "live/client_network.hpp"
#include "live/compose/logins.hpp"

namespace faultrig::live {

// What a probe has learned about one port.
struct Endpoint {
  std::uint16_t port = 0;
  std::string protocol;         // "http" for any web server other than etcd
  std::string unready;          // why it cannot serve yet: "is still starting"; may be empty
  std::string obstacle;         // why it will never serve our clients; may be empty
  bool needs_password = false;  // for Redis, only if no login was accepted
  // The remaining fields are set only for Redis.
  ServiceLogin login = {};  // the login that it accepted
  bool is_cluster = false, is_sentinel = false, is_primary = false, is_replica = false;
  std::vector<std::string> monitored = {};  // the names of a Sentinel's primaries
  bool knows_replicas = false;              // it is a Sentinel that has discovered replicas
};

// Sends a request on a new connection. Returns what came back until `is_whole` held, the connection
// ended or the time was up.
using Exchange = std::function<std::string(std::string_view request,
                                           const std::function<bool(std::string_view)>& is_whole)>;

// Returns a function that sends a request to `address` on a new connection and reads the response.
// It connects from the first client host, so it can reach only the run's own network.
Exchange exchange_with(ClientNetwork& network, const NodeAddress& address);

struct ProbeHints {
  std::string likely_protocol;      // tried first; may be empty
  ServiceLogin postgres;            // its password is never sent
  std::vector<ServiceLogin> redis;  // tried in order, if the server asks for a login
};

// Identifies the server behind `exchange`. Returns nothing if it did not respond in a known way,
// though it may do so later.
std::optional<Endpoint> probe_endpoint(const Exchange& exchange, const ProbeHints& hints);

}  // namespace faultrig::live
