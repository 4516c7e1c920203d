// Tests for `faultrig doctor` whether the switch can work on this host with our current privileges,
// by trying each feature and cleaning up.
#pragma once

#include <string>

namespace faultrig::live {

// Tries to create a network namespace. Returns why that failed, or an empty string. All these
// probes need CAP_SYS_ADMIN and CAP_NET_ADMIN in the current user namespace, and report if those
// are missing.
std::string probe_network_namespace();
// Tries to send a packet each way through a TUN device. Returns why that failed, or an empty
// string.
std::string probe_tun();
// Creates a veth pair with a packet socket, and sends a packet each way. Returns why that failed,
// or an empty string.
std::string probe_packet_ports();

}  // namespace faultrig::live
