// On which addresses programs of a network namespace wait for connections, as the kernel tells.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "live/client_network.hpp"

namespace faultrig::live {

struct ListeningSocket {
  std::string ip;  // "0.0.0.0" for all, IPv6 included
  std::uint16_t port = 0;
  friend bool operator==(const ListeningSocket&, const ListeningSocket&) = default;
};

// The sockets in the calling thread's namespace.
std::vector<ListeningSocket> listening_sockets();
// From the text of /proc/net/tcp or tcp6; lines that are no sockets are left out.
std::vector<ListeningSocket> read_listening(std::string_view table);

// The remote ports of the calling thread's namespace's established TCP connections, by address.
std::map<std::string, std::set<std::uint16_t>> connected_addresses();

// Why a node that has these cannot be reached at `wanted`, and what to do, as a clause; empty when
// it should be reached.
std::string words_for_listeners(const std::vector<ListeningSocket>& sockets,
                                const NodeAddress& wanted);

}  // namespace faultrig::live
