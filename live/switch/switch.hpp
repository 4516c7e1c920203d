// The user-space switch: every packet between the hosts of a run passes here, under one rule per
// directed link.
//
// Idea: each host (a node or a client host) has a network namespace whose only way out is a device
// that this process owns. A thread reads packets, looks up the rule for their source Port and
// destination address, and forwards, delays, changes or drops them. Neither iptables nor tc is
// involved, so healing cannot miss anything.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/clock/run_clock.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {

// The netmask of every host on the switch.
inline constexpr Ipv4 switch_netmask = 0xffff0000;

// One host's connection to the switch. It reads and writes whole IP packets, and never blocks.
class Port {
 public:
  virtual ~Port() = default;
  virtual int descriptor() const = 0;
  // Reads one packet and returns its size, or 0 if none is waiting. Throws EnvironmentError if the
  // device is gone.
  virtual std::size_t read(std::span<std::byte> buffer) = 0;
  // Writes one packet. Returns false if the device's queue is full; the caller counts that as a
  // drop.
  virtual bool write(std::span<const std::byte> packet) = 0;
};

using PortId = std::uint32_t;

class Switch {
 public:
  // Delays and rates are measured on `clock`, which must outlive the switch, or in real time if it
  // is null.
  explicit Switch(std::uint64_t seed, const RunClock* clock = nullptr);
  ~Switch();  // stops the thread, closes the ports and the capture

  // Adds a host; call it before start(). `name` is for captures and messages. A host that
  // `hears_groups` gets a copy of every multicast and broadcast packet of the others, over the link
  // from its sender.
  PortId attach(std::string name, Ipv4 address, std::unique_ptr<Port> port,
                bool hears_groups = true);
  // Starts the forwarding thread. It records all packets in the file `capture`, unless that is
  // empty.
  void start(const std::filesystem::path& capture = {});

  // Sets a link's rule. After this returns, nothing is delivered under the old rule. Packets in
  // flight follow the new one (live/switch/forwarding.hpp), and jammed packets are delivered if it
  // allows that. It waits for at most 64 packets to be forwarded. Throws EnvironmentError if the
  // device of either host is gone.
  void set_rule(PortId from, PortId to, const LinkRule& rule);
  LinkRule rule(PortId from, PortId to) const;
  LinkCounters counters(PortId from, PortId to) const;
  LinkUse use(PortId from, PortId to) const;
  // Returns how long ago the link dropped each reply that it has lost since the last call.
  std::vector<std::chrono::nanoseconds> take_lost_replies(PortId from, PortId to);
  // Clears every rule. Jammed and delayed packets are delivered before this returns.
  void heal();

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace faultrig::live
