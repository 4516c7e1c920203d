// The user-space switch: every packet between the machines of a run passes here, under one rule per
// directed link.
//
// Idea: each machine (a node or a client machine) has a network namespace whose only way out is a
// device that this process owns. A thread reads packets, looks up the rule of (source port,
// destination address) and writes, holds, changes or drops them. A rule is active when set_rule
// returns. No iptables, no tc, so healing can miss nothing.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/clock/run_clock.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {

// The netmask of every host on the switch.
inline constexpr Ipv4 switch_netmask = 0xffff0000;

// One machine's attachment. Reads and writes whole IP packets, never blocks.
class Port {
 public:
  virtual ~Port() = default;
  virtual int descriptor() const = 0;
  // Bytes of one packet, 0 when none is waiting. Throws EnvironmentError when the device is gone.
  virtual std::size_t read(std::span<std::byte> buffer) = 0;
  // False when the device's queue is full (the packet is dropped and counted by the caller).
  virtual bool write(std::span<const std::byte> packet) = 0;
};

using PortId = std::uint32_t;

class Switch {
 public:
  // Delays and rates hold by `clock`, which must outlive the switch; null: by the host's.
  explicit Switch(std::uint64_t seed, const RunClock* clock = nullptr);
  ~Switch();  // stops the thread, closes the ports and the capture

  // Before start() only. `name` is for captures and messages. A host that `hears_groups` gets a
  // copy of every multicast and broadcast packet of the others, over the link from its sender.
  PortId attach(std::string name, Ipv4 address, std::unique_ptr<Port> port,
                bool hears_groups = true);
  // Starts the forwarding thread. `capture` empty: none.
  void start(const std::filesystem::path& capture = {});

  // In force when this returns: nothing is delivered by the old rule any more. What was on the wire
  // follows the new rule (live/switch/forwarding.hpp); what was jammed is delivered, if the
  // new rule lets it. Waits for 64 packets at most. Throws EnvironmentError when the device of one
  // of the two machines has gone.
  void set_rule(PortId from, PortId to, const LinkRule& rule);
  LinkRule rule(PortId from, PortId to) const;
  LinkCounters counters(PortId from, PortId to) const;
  // As LinkControl::take_lost_replies.
  std::vector<std::chrono::nanoseconds> take_lost_replies(PortId from, PortId to);
  // Every rule clear; packets that were jammed or delayed are delivered before this returns.
  void heal();

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

// Writes what passed the switch as a pcapng file (draft-tuexen-opsawg-pcapng): one interface a
// machine, raw IP (LINKTYPE_RAW, 101), nanosecond time stamps, and a comment on every packet that
// a rule touched ("dropped: cut n1->n2"), which Wireshark shows and filters by (pkt_comment).
//
// A packet is recorded where it was seen: on its sender's interface (outbound) when it entered, and
// on its receiver's (inbound) when it was delivered. `frame.interface_name == "n2"` is what n2 saw.
// Implemented in capture.cpp.

class Capture {
 public:
  // Interface number i is machines[i]. Throws EnvironmentError when the file cannot be written.
  Capture(const std::filesystem::path& file, const std::vector<std::string>& machines);

  // `time` since the Unix epoch. A full disk ends the capture, not the run: failed() tells.
  void add(std::uint32_t machine, bool sent, std::chrono::nanoseconds time,
           std::span<const std::byte> packet, std::string_view comment);
  bool failed() const { return failed_; }
  void flush();

 private:
  struct Close {
    void operator()(std::FILE* file) const { std::fclose(file); }
  };
  void write_block(std::uint32_t type);

  std::unique_ptr<std::FILE, Close> file_;
  std::vector<std::byte> body_;  // of the block being built
  bool failed_ = false;
};

}  // namespace faultrig::live
