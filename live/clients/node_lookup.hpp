// Finds the node that a server means when it names a host and a port, as in a redirect.
//
// Names are resolved within the run and never by this host's DNS, which could lead a client to a
// server that is not under test.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

// Reads `client.ports` and `client.hosts` into the settings, whose nodes are known. Throws
// UsageError.
void read_node_addresses(ClientSettings& settings);

// Returns the name of the node at this host and port, or an empty string if there is none. `host`
// may be a node's address, its name with or without a domain, or a name in `client.hosts`. The port
// decides if several nodes share the host, or if only one node has it in `client.ports`.
std::string node_at(const ClientContext& place, const ClientSettings& settings,
                    std::string_view host, std::uint16_t port);

// Returns the name of the node at "host:port" or a URL, or an empty string if there is none.
std::string node_at(const ClientContext& place, const ClientSettings& settings,
                    std::string_view url);

// The name of the node at that address, or else the address.
std::string name_of_server(const ClientContext& place, const ClientSettings& settings,
                           const NodeAddress& address);
// Returns the names that the server's certificate may have: `client.server_name` if it is given,
// and otherwise all names of the node and its address. Requires settings with TLS.
std::vector<std::string> certificate_names(const ClientContext& place,
                                           const ClientSettings& settings,
                                           const NodeAddress& address);

}  // namespace faultrig::live
