// Tests for `faultrig doctor` whether the switch can work on this host with our current privileges,
// by trying each feature and cleaning up.
#pragma once

#include <string>

namespace faultrig::live {

// Each returns an empty string if the feature works, and otherwise the reason. Like the switch,
// they need CAP_SYS_ADMIN and CAP_NET_ADMIN in the current user namespace, and report if those are
// missing.
std::string probe_network_namespace();
std::string probe_tun();
// Creates a veth pair with a packet socket, and sends a packet each way.
std::string probe_packet_ports();

}  // namespace faultrig::live
