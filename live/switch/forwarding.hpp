// The switch's forwarding logic: the rule, counters and delay queue of every directed link. It does
// no I/O. Packets and the time are passed in, and packets leave through PacketOutput, so it can be
// tested without a device, a thread or a clock.
//
// A link keeps packets in order unless its rule says otherwise: release times never decrease, and
// jammed packets leave before later ones. A new rule also applies to the packets in flight:
//   drop, reject  they are lost, as on a cable that is cut (dropped_by_cut)
//   jam           they are held with the rest
//   none          they leave in order and no later than the new rule would let them
// So heal() delivers them all at once.
// Cost: a hash look-up on a healthy link. Delayed packets wait in one heap, which is searched only
// when a rule changes.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/switch/packet.hpp"
#include "live/switch/port_use.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

// A point in time, measured from an arbitrary origin.
using Instant = std::chrono::nanoseconds;

// A packet that one host has sent or received, for the packet capture.
struct Sighting {
  PortId machine;
  bool sent;  // true if the host sent it, false if it received it
  std::span<const std::byte> packet;
  std::string comment;  // what was done to it; may be empty
};

class PacketOutput {
 public:
  virtual ~PacketOutput() = default;
  // Delivers a packet to a host. Returns false if its device's queue is full.
  virtual bool deliver(PortId to, std::span<const std::byte> packet) = 0;
  // Returns whether `see` should be called for every packet, which costs an allocation each.
  virtual bool watches() const { return false; }
  // Receives a packet that a host has sent or received, for the packet capture.
  virtual void see(const Sighting&) {}
};

class Forwarding {
 public:
  // `output` must outlive this. The kernel repeats a lost SYN after a second of real time, which is
  // too late for a fast clock. So one that a cut has dropped is repeated here, once a second, up to
  // `syn_retries` times.
  Forwarding(std::uint64_t seed, PacketOutput& output, int syn_retries = 0)
      : seed_(seed), output_(output), syn_retries_(syn_retries) {}

  // Adds a host. With `hears_groups`, it receives multicast and broadcast packets.
  PortId add_port(std::string name, Ipv4 address, bool hears_groups = true);
  const std::string& name(PortId port) const { return names_.at(port); }
  std::size_t ports() const { return names_.size(); }

  // Replaces a link's rule, and applies it to the packets in flight too: they are dropped, held or
  // rescheduled.
  void set_rule(PortId from, PortId to, const LinkRule& rule, Instant now);
  // Clears the rules of all links. Delayed and jammed packets leave with the next `release_due`.
  void heal(Instant now);
  const LinkRule& rule(PortId from, PortId to) const { return link(from, to).rule; }
  const LinkCounters& counters(PortId from, PortId to) const { return link(from, to).counters; }
  LinkUse use(PortId from, PortId to) const { return port_use_.use(from, to); }
  // Returns the times at which the link has lost replies since the last call.
  std::vector<Instant> take_lost_replies(PortId from, PortId to) {
    return std::exchange(links_.at(from).at(to).lost_replies, {});
  }

  // Forwards a packet that the host `from` has sent. Corruption may modify the bytes, but no
  // reference to them is kept. `now` must never decrease from call to call.
  void accept(PortId from, std::span<std::byte> packet, Instant now);
  // Delivers the delayed packets whose time has come.
  void release_due(Instant now);
  // Returns when release_due next has work, or nothing if it has none.
  std::optional<Instant> next_due() const;

 private:
  struct Waiting {
    Instant due{};
    std::uint64_t order = 0;  // breaks ties of due
    PortId from = 0;
    PortId to = 0;
    bool duplicated = false;
    std::vector<std::byte> packet;
  };
  struct Link {
    LinkRule rule;
    LinkCounters counters;
    bool clear = true;  // caches rule.is_clear()
    std::size_t waiting_bytes = 0;
    Instant last_release{};  // an in-order packet may not leave before this
    Instant line_free{};     // when the rate limiter will have sent its backlog
    std::deque<Waiting> jam;
    std::set<std::uint32_t> silenced;  // the ports of connections that have lost a reply
    std::vector<Instant> lost_replies;
  };
  struct LostSyn {
    Waiting syn;
    int retries = 0;  // how many are left
  };
  struct LaterDue {
    bool operator()(const Waiting& a, const Waiting& b) const {
      return a.due != b.due ? a.due > b.due : a.order > b.order;
    }
  };

  const Link& link(PortId from, PortId to) const { return links_.at(from).at(to); }
  // Sends a copy of a multicast or broadcast packet to every other host that receives those, under
  // each link's rule.
  void pass_to_all(PortId from, std::span<const std::byte> packet, Instant now);
  // Sends a packet over one link, under that link's rule.
  void pass(PortId from, PortId to, std::span<std::byte> packet, Instant now);
  // Drops, rejects or jams a packet, as the link's rule says.
  void block(PortId from, PortId to, std::span<const std::byte> packet);
  // Resends the dropped SYNs whose retry is due. If a link still drops packets, its SYN is queued
  // again until it has no retries left.
  void retry_lost_syns(Instant now);
  // Applies the rule's loss, delay and other packet faults to the link's packet number `number`.
  void apply_chance(PortId from, PortId to, std::span<std::byte> packet, std::uint64_t number,
                    Instant now);
  // Decides whether reply loss drops this packet. The first loss silences its connection, and may
  // reset both ends.
  bool loses_reply(PortId from, PortId to, std::span<const std::byte> packet,
                   const PacketFate& fate, Instant now);
  // Returns when the packet is due, and adds it to the rate limiter's backlog.
  Instant release_time(Link& link, const PacketFate& fate, std::size_t bytes, Instant now) const;
  bool has_room(const Link& link, std::size_t bytes) const;
  // Returns a copy of the packet for the caller to queue, and counts it as waiting on the link.
  Waiting hold(Link& link, PortId from, PortId to, std::span<const std::byte> packet);
  void put_on_wire(Waiting waiting);  // schedules its delivery at `due`
  // Hands the packet to its receiver now, twice if `duplicated`, and updates the link's counters
  // and the capture. It is dropped if the device's queue is full.
  void deliver(PortId from, PortId to, std::span<const std::byte> packet, bool duplicated,
               std::string_view comment);
  // Removes and returns the link's delayed and jammed packets, in their order of delivery.
  std::vector<Waiting> take_off_wire(PortId from, PortId to);
  // Discards these packets, and counts them as dropped by a cut.
  void cut_wire(Link& link, std::vector<Waiting> held);
  // Records a packet in the capture, on its sender's interface.
  void see_sent(PortId from, std::span<const std::byte> packet, std::string comment);
  std::string arrow(PortId from, PortId to) const;  // "n1->n2"

  std::uint64_t seed_;
  PacketOutput& output_;
  int syn_retries_;
  std::deque<LostSyn> lost_syns_;  // by the time at which they are due
  std::vector<std::string> names_;
  std::vector<PortId> group_members_;
  std::unordered_map<Ipv4, PortId> port_of_;  // looked up only, never iterated
  std::vector<std::vector<Link>> links_;      // [from][to]
  std::vector<Waiting> wire_;                 // a heap by LaterDue
  std::uint64_t next_order_ = 0;
  PortUse port_use_;
};

}  // namespace faultrig::live
