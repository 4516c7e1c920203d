// Records which TCP and UDP ports each host uses on the others, and which ones only ever refuse it,
// as they do if it is given a wrong address. It reads the packets as they were sent, before any
// fault.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/switch/packet.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

class PortUse {
 public:
  // Adds the host with the next PortId.
  void add_host();
  void see(PortId from, PortId to, std::span<const std::byte> packet);
  // The result's ports may still be open: a UDP socket that only receives leaves no trace here.
  LinkUse use(PortId from, PortId to) const;

 private:
  // The sets hold ports of the peer, and are limited in size.
  struct Peer {
    bool has_connected = false;  // a connection to the peer has carried data, in either direction
    std::set<std::uint16_t> udp_targets;
    std::set<std::uint16_t> refused_tcp;
    std::set<std::uint16_t> refused_udp;
  };
  struct Host {
    std::bitset<65536> open_tcp;  // its ports that have accepted a connection
    std::bitset<65536> open_udp;  // those that have sent a datagram
    std::vector<Peer> peers;
  };
  void see_tcp(PortId from, PortId to, const TcpSegment& segment);

  std::vector<Host> hosts_;
};

}  // namespace faultrig::live
