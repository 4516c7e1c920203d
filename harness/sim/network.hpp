// The simulated network: which packets arrive, and when. The same link rules as the live switch,
// on messages instead of IP packets.
//
// As in the live switch, what happens to packet number k on a link depends only on (seed, link, k),
// so traffic on one link never affects another. Each message is one packet, with a nominal size for
// rate limits. A corrupted packet fails its checksum and is discarded. A packet in flight when its
// link is cut is dropped on arrival.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/history/event.hpp"
#include "harness/link_rules.hpp"

namespace faultrig::sim {

// The latency of a healthy link, uniform in [shortest, longest]. Links are FIFO unless `reorders`.
struct NetworkTiming {
  Duration shortest = std::chrono::microseconds(200);
  Duration longest = std::chrono::microseconds(2'000);
  bool reorders = false;
  bool near_clients = false;  // client links keep the default latency, whatever is set above
};

// The index under which the caller stores a packet. The network never sees the content.
using PacketSlot = std::uint64_t;
using Endpoint = std::uint32_t;

class Network {
 public:
  // The first half of the endpoints are nodes, and the second half are client hosts.
  Network(std::size_t endpoints, std::uint64_t seed, NetworkTiming timing);

  // Reseeds the network, which changes what happens to packets sent from now on.
  void turn(std::uint64_t seed) { seed_ = mix64(seed_ ^ mix64(seed)); }

  // The result of sending a packet.
  struct Transit {
    int copies = 0;         // how many copies will arrive; 0 if it was dropped or jammed
    Time at[2] = {};        // the arrival time of each copy
    bool rejected = false;  // the sender gets an error
    bool jammed = false;    // the network keeps the slot until the jam ends
  };
  // Applies the link's rule to a packet and counts it. Returns whether and when it arrives; the
  // caller schedules the delivery.
  Transit send(Endpoint from, Endpoint to, PacketSlot slot, Time now);
  // Called when a packet arrives. Returns false if its link has been cut in the meantime. `is_copy`
  // marks the second copy of a duplicated packet, which is not counted.
  bool lets_in(Endpoint from, Endpoint to, bool is_copy);

  // The packets that `set_rule` releases by ending a jam, in order. They arrive at `at`, no earlier
  // than those that were in flight when the jam began. The span is valid until the next call.
  struct Released {
    Time at{};
    std::span<const PacketSlot> slots;
  };
  // Replaces the link's rule, and returns the packets that a jam was holding, for the caller to
  // deliver.
  Released set_rule(Endpoint from, Endpoint to, const LinkRule& rule, Time now);
  const LinkRule& rule(Endpoint from, Endpoint to) const { return troubles_[place(from, to)].rule; }
  LinkCounters counters(Endpoint from, Endpoint to) const;
  std::size_t endpoints() const { return endpoints_; }

 private:
  // The state of a link that every packet needs, in one cache line.
  struct alignas(64) LinkState {
    bool is_clear = true;
    std::uint64_t packets = 0;
    Time last_release{};  // the latest arrival so far
    std::uint64_t entered = 0, forwarded = 0, bytes = 0;
  };
  // The state of a link that has, or had, a rule.
  struct LinkTrouble {
    LinkRule rule;
    LinkCounters counters;  // except for the three that LinkState has
    Time busy_until{};      // when the rate limit allows the next packet
    std::vector<PacketSlot> jam;
  };
  // Returns the index of the directed link in `links_` and `troubles_`.
  std::size_t place(Endpoint from, Endpoint to) const { return from * endpoints_ + to; }
  // Returns the time at which a packet would arrive on a healthy link.
  Time arrival(Endpoint from, Endpoint to, std::uint64_t draw, Time now) const;
  // Returns the arrival time `due`, adjusted for the rule's delay, its rate limit and FIFO order.
  Time release(LinkState& at, LinkTrouble& trouble, const PacketFate& fate, Time due,
               Time now) const;
  // Returns the random number for a packet, as a hash of the seed, the link and the packet's
  // number.
  std::uint64_t draw(Endpoint from, Endpoint to, std::uint64_t packet) const;

  std::size_t endpoints_;
  std::uint64_t seed_;
  NetworkTiming timing_;
  std::vector<LinkState> links_;  // indexed by `place`, as is `troubles_`
  std::vector<LinkTrouble> troubles_;
  std::vector<PacketSlot> released_;
};

}  // namespace faultrig::sim
