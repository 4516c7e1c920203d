// A handshake that tests the clients' route to a node through whatever Docker puts between them: a
// bridge, NAT rules or a proxy.
//
// Before the node starts, its helper listens on the node's port and the control process connects.
// Both send a secret token, the helper first, so that an unrelated listener on that port learns
// nothing. The helper learns the clients' source address, which is the only way to recognize their
// packets.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "live/client_network.hpp"
#include "live/switch/descriptor.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

// Waits until the socket is ready for `events`, as in poll(2). Returns false at the deadline.
bool await_socket(const Descriptor& socket, short events,
                  std::chrono::steady_clock::time_point deadline);

// The helper's side: listens until a peer sends the token `word`, and returns its address, or an
// empty string on timeout. The port is free again afterwards. Throws EnvironmentError.
std::string meet_client(std::uint16_t port, const std::string& word,
                        std::chrono::milliseconds timeout);
// The control process's side: retries until the handshake succeeds. Returns an empty string then,
// and otherwise the reason for the failure.
std::string meet_helper(const NodeAddress& there, const std::string& word,
                        std::chrono::milliseconds timeout);

// Returns the remote ports, in hexadecimal, of the connections from `from` to the local `port`,
// including those closed in the last minute. A proxy accepts connections even if they lead nowhere,
// so only this side can tell whether one got through.
std::vector<std::string> arrivals(std::uint16_t port, Ipv4 from);
// Like `arrivals`, but parses the given text of /proc/net/tcp or tcp6.
std::vector<std::string> arrivals_in(std::string_view table, std::uint16_t port, Ipv4 from);

}  // namespace faultrig::live
