// Adapts TCP to a fast clock, under which the kernel's real-time timers would seem very slow. The
// timers for retransmissions and delayed ACKs can be changed for a route. The one for SYNs cannot,
// so the switch resends those itself (forwarding.hpp).
#pragma once

#include <string>

#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

// Divides the minimum retransmission timeout by `speed` and turns delayed ACKs off, for connections
// from this host to the others on the switch. Throws EnvironmentError.
void speed_up_tcp(const NetworkNamespace& space, const std::string& host, Ipv4 address, int speed);

}  // namespace faultrig::live
