// Injects the network faults of one host with an nftables table of our own. It drops or rejects
// packets that come from a peer or pass between the node and a client. Packets to a peer can be
// duplicated, or steered to the queues in which packet_shaper.hpp delays or corrupts them.
//
// The link a -> b is cut at b, by source address, so a one-way cut really is one-way. Each peer has
// a chain, reached by one rule of the base chain. A fault fills that chain and healing empties it,
// in one transaction each. Named counters outlive the rules, and prove that a fault took effect. A
// client's packets are recognized by its address and the node's port, since the same address may
// also carry our control connection, which is accepted before any other rule applies. Other tables
// are never read or changed.
// Cost: a packet passes as many rules as there are peers.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/link_rules.hpp"
#include "live/agent/nft_batch.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

struct NamedAddress {
  std::string name;
  Ipv4 address;
};

// The control connection to this host, which no fault may affect.
struct KeptConnection {
  Ipv4 peer;
  std::uint16_t peer_port;
  std::uint16_t own_port;
};

struct FilterPlan {
  std::string table;
  std::vector<NamedAddress> peers;    // rules apply to all their traffic
  std::vector<NamedAddress> clients;  // rules apply only to TCP from and to `port`
  std::uint16_t port = 0;             // the port of this host's node
  std::optional<KeptConnection> kept;
  // If this is not empty, no new TCP connection and no UDP packet other than a DNS response is
  // accepted from any address but these, the loopback's, the peers' and the clients'.
  std::vector<Ipv4> trusted = {};
  // No packet at all is exchanged with the other addresses, in either direction.
  bool is_isolated = false;
};

// How to divide the packets to one peer among the shaper's queues. A packet is never both reordered
// and corrupted; duplicates and delayed packets may be either.
struct Steering {
  Ratio duplicate{}, reorder{}, corrupt{};  // probabilities
  bool holds = false;  // packets that are not reordered are delayed or rate-limited
  // Values for NftRule::set_priority: the mark of a duplicate, and the shaper's two queues.
  std::uint32_t copied = 0, plain = 0, corrupting = 0;
};

enum class FilterSide { from, to };  // a cut of what goes to a peer or a client covers only TCP

class PacketFilter {
 public:
  // Creates the table. Throws EnvironmentError.
  explicit PacketFilter(const FilterPlan& plan);
  ~PacketFilter();  // drops the table
  PacketFilter(const PacketFilter&) = delete;
  PacketFilter& operator=(const PacketFilter&) = delete;

  // Sets the cut and the packet loss for a peer or client, which are active on return. Throws
  // EnvironmentError, or std::logic_error for an unknown name.
  void set(FilterSide side, const std::string& name, LinkRule::Block block, Ratio loss = {});
  // Updates the addresses of the same peers and clients. Faults and counters carry over.
  void readdress(const FilterPlan& plan);
  // Replaces the rules that duplicate the packets to a peer and assign them to the shaper's queues.
  void steer(const std::string& peer, const Steering& steering);
  // Returns a link's packet counts since the table was created. Peers have counters on both sides.
  LinkCounters counters(FilterSide side, const std::string& name);
  void clear();  // heals all links, and keeps the counters

  // Deletes a table, if it still exists.
  static void drop_table(const std::string& table);
  // Returns why nf_tables is unusable here, or an empty string if it works. It creates and deletes
  // `table` to find out.
  static std::string obstacle(const std::string& table);

 private:
  // Replaces all rules of a chain in one transaction.
  void change(const std::string& chain, std::vector<NftRule> rules);
  // Returns the name of the chain for packets from or to a peer or client, such as "from_n2".
  // Throws std::logic_error if there is no such chain.
  std::string chain_of(FilterSide side, const std::string& name) const;
  // Returns the rules for `chain` that implement `block`, with counters named after `link`.
  std::vector<NftRule> blocking(const std::string& chain, const std::string& link,
                                LinkRule::Block block) const;
  std::string table_;
  std::vector<std::string> chains_;
  std::map<std::string, Ipv4> addresses_;  // by peer name
  NftSocket socket_;
};

}  // namespace faultrig::live
