// The rule of one directed link and what it does to one packet; shared by the live switch and the
// simulated network.
//
// What happens to packet number k on a link depends only on (seed, link, k). Traffic on one link
// therefore never affects another, and a seed makes a run as reproducible as possible.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/random.hpp"

namespace faultrig {

// The faults that apply to one directed link. The default is a healthy link.
struct LinkRule {
  enum class Block {
    none,
    drop,    // silently; a connection hangs
    reject,  // the sender gets a TCP reset, or else ICMP unreachable
    jam,     // held, in order, and delivered when the block ends (bounded; the rest is dropped)
  };
  Block block = Block::none;
  std::chrono::nanoseconds delay{};   // added to every packet
  std::chrono::nanoseconds jitter{};  // uniform in ±jitter; the total delay is never negative
  bool jitter_reorders = false;       // if false, jitter keeps packets in order
  Ratio loss{};
  Ratio duplicate{};
  Ratio reorder{};  // the packet overtakes the queue: it is sent at once, without the delay
  Ratio corrupt{};  // one bit of the payload flipped, checksum left as it was
  // Loses TCP segments with data, which are replies on a link from a server to its caller.
  // That connection is then reset or, as likely, stays silent. Only the live switch does this.
  Ratio reply_loss{};
  std::uint64_t rate_bits_per_second = 0;  // 0: unlimited
  std::uint32_t queue_packets = 1000;      // the queue's capacity; further packets are dropped
  std::uint32_t queue_bytes = 1u << 20;
  // With `reject`, the receiver's end of the connection is reset too. Otherwise it stays half open,
  // and may wait for a reply for hours. Only the live switch does this.
  bool resets_receiver = false;

  // Returns whether this is the default rule, that of a healthy link.
  bool is_clear() const { return *this == LinkRule{}; }
  friend bool operator==(const LinkRule&, const LinkRule&) = default;
};

// Describes a rule for users, as in "cut", "reject" or "delay 10ms ±3ms, loss 5/100".
std::string describe(const LinkRule& rule);

// Packet counts for one link. Every packet that entered is in exactly one of `forwarded`,
// `dropped_*`, `rejected`, `lost` and `waiting`. The other counters overlap with these, and are
// updated when the decision is made: a packet that was delayed and then cut counts as both.
struct LinkCounters {
  std::uint64_t entered = 0;
  std::uint64_t forwarded = 0;
  std::uint64_t bytes = 0;  // forwarded
  std::uint64_t dropped_by_cut = 0;
  std::uint64_t rejected = 0;
  std::uint64_t lost = 0;              // by the rule's `loss` or `reply_loss`
  std::uint64_t dropped_by_queue = 0;  // the delay line, the jam or the receiving device was full
  std::uint64_t waiting = 0;           // delayed or jammed just now
  std::uint64_t jammed = 0;
  std::uint64_t delayed = 0;
  std::uint64_t duplicated = 0;  // sent twice; no other counter includes the copy
  std::uint64_t reordered = 0;   // overtook at least one packet
  std::uint64_t corrupted = 0;
  std::uint64_t lost_replies = 0;  // one for each connection that was affected

  // Returns the number of packets with a known outcome, which should equal `entered`.
  std::uint64_t accounted_for() const {
    return forwarded + dropped_by_cut + rejected + lost + dropped_by_queue + waiting;
  }
};

// A port that has refused a host, and has never accepted anyone.
struct ClosedPort {
  int number = 0;
  bool is_udp = false;
  bool is_open_elsewhere = false;      // on another host, as some ports are only on the leader
  std::string bound_to = {};           // the address on which it listens instead; usually empty
  std::vector<int> alternatives = {};  // the ports on which its host does listen
};

// What one host has tried to send to another, whether or not it arrived.
struct LinkUse {
  bool has_connected = false;         // it has opened a TCP connection that carried data
  std::vector<int> udp_targets = {};  // the first few ports to which it has sent datagrams
  std::vector<ClosedPort> closed_ports = {};
};

// The random decisions of a rule for one packet. The caller handles blocks, rate limits and queues.
struct PacketFate {
  bool lost = false;
  bool duplicated = false;
  bool reordered = false;
  bool corrupted = false;
  bool loses_reply = false;
  bool resets = false;               // a lost reply also resets the connection
  std::uint64_t corrupt_bit = 0;     // which bit, modulo the payload's length
  std::chrono::nanoseconds delay{};  // 0 when reordered
};
// Decides what happens to one packet. The same arguments always give the same result.
PacketFate fate_of(const LinkRule& rule, std::uint64_t seed, std::uint32_t from, std::uint32_t to,
                   std::uint64_t packet_number);

}  // namespace faultrig
