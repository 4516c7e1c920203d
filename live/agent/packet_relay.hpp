// Carries IP packets between a network device and a byte stream, in the records of protocol.hpp.
// Two relays, joined by `kubectl exec`, put faultrig's clients into the network of a cluster.
//
// The clients' network namespace has the same address as the agent pod, so nothing is translated.
// The gateway in that pod sends their packets through a raw socket, and copies every TCP packet
// that arrives before an nftables rule hides it from the pod's own kernel. Refused connections,
// resets and timeouts therefore reach the clients as they would reach any pod.
#pragma once

#include <functional>

#include "live/agent/protocol.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

// Forwards IP packets in both directions between `port` and the stream `in`/`out`. Returns when the
// stream ends, when it has been silent for a lease, or when `goes_on` returns false. Both ends send
// a record at least once a second. SIGPIPE must be blocked or ignored. Throws EnvironmentError.
void relay_packets(Port& port, AgentReader& reader, int in, int out,
                   const std::function<bool()>& goes_on);

// Sends the greeting, and then relays packets on standard input and output. `address` is this
// pod's.
void serve_as_gateway(Ipv4 address);

}  // namespace faultrig::live
