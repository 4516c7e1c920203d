// Configures nf_tables directly over netlink, so that a host needs no `nft` program. Messages are
// collected in a batch, which the kernel applies atomically.
//
// Only what packet_filter needs is here. Numbers inside attributes are big-endian, unlike those of
// the headers. Source: linux/netfilter/nf_tables.h and nfnetlink.h; the shape of the expressions
// is what `nft --debug=netlink` shows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/random.hpp"
#include "live/switch/descriptor.hpp"
#include "live/switch/netlink.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

// Builds one rule. Add the conditions first, in the order in which they are tested, and then the
// actions.
class NftRule {
 public:
  NftRule(const std::string& table, const std::string& chain);
  // Matches packets of this transport protocol, such as IPPROTO_TCP.
  NftRule& protocol(std::uint8_t number);
  // Matches packets whose IP header has `value` at `offset`, in network byte order.
  NftRule& network_header(std::uint32_t offset, std::span<const std::byte> value);
  // Matches packets whose transport header has `value` at `offset`, in network byte order.
  NftRule& transport_header(std::uint32_t offset, std::span<const std::byte> value);
  // Matches each packet independently with probability `share`.
  NftRule& chance(Ratio share);
  // Sets the packet's priority, by which queueing disciplines classify it.
  NftRule& set_priority(std::uint32_t priority);
  NftRule& is_not_of_priority(std::uint32_t priority);
  // Also sends a copy along the route to `address`. The copy passes the output chains like any
  // packet.
  NftRule& duplicate_to(Ipv4 address);
  NftRule& count(const std::string& counter);  // adds the packet to a named counter
  NftRule& accept();
  NftRule& drop();
  NftRule& jump(const std::string& chain);
  // Adds an action that rejects the packet with a TCP reset. The rule must match only TCP.
  NftRule& reset_connection();
  NftRule& say_unreachable();  // rejects the packet with an ICMP error

 private:
  friend class NftBatch;
  // Begins an expression, and returns the position to pass to `close_expression`.
  std::size_t open_expression(const char* name);
  void close_expression(std::size_t data);
  // Adds an expression that copies bytes of the packet's header `base` into register 1.
  void load(std::uint32_t base, std::uint32_t offset, std::size_t size);
  // Adds a condition that compares register 1 with `value`, by default with NFT_CMP_EQ.
  void compare(std::span<const std::byte> value, std::uint32_t how = 0);
  // Adds an expression that loads the constant `value` into register 1.
  void fill_register(std::uint32_t value);
  // Adds an action such as NF_DROP. `chain` is the target of a jump, and otherwise empty.
  NftRule& verdict(std::int32_t code, const std::string& chain);
  NetlinkMessage message_;
  std::size_t expressions_;
  std::size_t element_ = 0;
};

enum class NftHook : std::uint32_t { input = 1, output = 3 };  // NF_INET_LOCAL_IN, _OUT

class NftBatch {
 public:
  // Queues the creation of a table. The kernel deletes an `owned` table when the socket that
  // created it closes.
  void add_table(const std::string& table, bool owned);
  void delete_table(const std::string& table);
  void add_base_chain(const std::string& table, const std::string& chain, NftHook hook);
  void add_chain(const std::string& table, const std::string& chain);
  void add_counter(const std::string& table, const std::string& counter);
  void add(NftRule rule);
  void clear_chain(const std::string& table, const std::string& chain);

 private:
  friend class NftSocket;
  void add(NetlinkMessage message);
  std::vector<NetlinkMessage> messages_;
};

// A connection to nf_tables in the calling thread's network namespace. The kernel deletes an
// `owned` table when this socket closes, for whatever reason.
class NftSocket {
 public:
  // Throws EnvironmentError.
  NftSocket();
  // Applies the batch. Returns 0, or the errno of the first rejected message, in which case nothing
  // has changed.
  int carry_out(NftBatch batch);
  // Returns a counter's packet count. Throws EnvironmentError if there is no such counter.
  std::uint64_t packets(const std::string& table, const std::string& counter);
  int descriptor() const { return socket_.get(); }

 private:
  Descriptor socket_;
};

}  // namespace faultrig::live
