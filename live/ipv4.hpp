// IPv4 addresses as text and as socket addresses, and which of them are this host's.
#pragma once

#include <netinet/in.h>

#include <cstdint>
#include <optional>
#include <string>

namespace faultrig::live {

using Ipv4 = std::uint32_t;  // in the host's byte order

std::string to_string(Ipv4 address);
// Returns nothing unless the text is four numbers with dots between them.
std::optional<Ipv4> parse_ipv4(const std::string& text);

sockaddr_in socket_address(Ipv4 address, std::uint16_t port);
// Returns the result of connect(2). An invalid `ip` counts as 0.0.0.0.
int connect_socket(int socket, const std::string& ip, std::uint16_t port);

// Returns the source address that this host would use to reach `ip`, without sending anything.
// Throws EnvironmentError.
Ipv4 own_address_towards(const std::string& ip, std::uint16_t port);
// The name of the network device that has this address; empty if none has. Throws EnvironmentError.
std::string device_with_address(Ipv4 address);

}  // namespace faultrig::live
