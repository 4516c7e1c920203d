// Finds hosts that keep connecting to a TCP port on which nothing ever listens, as they do when
// they are given a wrong address. It reads the packets as they were sent, before any fault.
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

class ClosedPorts {
 public:
  // Adds the host with the next PortId.
  void add_host();
  void see(PortId from, PortId to, std::span<const std::byte> packet);
  LinkUse use(PortId from, PortId to) const;

 private:
  struct Peer {
    bool was_sent_data = false;
    bool was_called = false;  // a connection to it has carried data, in either direction
    std::map<std::uint16_t, int> refusals;  // by the peer's port
  };
  struct Host {
    std::bitset<65536> accepted;  // its own ports that have accepted a connection
    std::bitset<65536> called;    // the ports of other hosts with which it has exchanged data
    std::vector<Peer> peers;
  };
  void note_data(PortId caller, PortId server, std::uint16_t port);

  std::vector<Host> hosts_;
};

}  // namespace faultrig::live
