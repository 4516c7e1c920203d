// Lists the listening and connected sockets of a network namespace, from /proc.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

struct ListeningSocket {
  std::string ip;  // "0.0.0.0" for the wildcard address, also that of IPv6
  std::uint16_t port = 0;
  friend bool operator==(const ListeningSocket&, const ListeningSocket&) = default;
};

// Returns the listening TCP sockets in the calling thread's namespace.
std::vector<ListeningSocket> listening_sockets();
// Parses the text of /proc/net/tcp or tcp6, and skips lines that are not sockets.
std::vector<ListeningSocket> read_listening(std::string_view table);

// Returns the UDP sockets without a fixed peer in the calling thread's namespace.
std::vector<ListeningSocket> udp_sockets();
// Returns whether none of a host's sockets can be reached at this IP address and port. In that case
// it sets the port's `bound_to` and `alternatives`.
bool is_closed(const std::vector<ListeningSocket>& sockets, const std::string& ip,
               ClosedPort& port);

// Returns the remote ports of the established TCP connections in the calling thread's namespace, by
// remote address.
std::map<std::string, std::set<std::uint16_t>> connected_addresses();

// Explains why a node with these sockets cannot be reached at `wanted`, in a clause with a remedy.
// Returns an empty string if it should be reachable.
std::string words_for_listeners(const std::vector<ListeningSocket>& sockets,
                                const NodeAddress& wanted);

}  // namespace faultrig::live
