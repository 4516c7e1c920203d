// A node's outgoing connections: one TCP connection to each peer, reopened whenever it breaks.
//
// The backoff doubles from 10 ms to 500 ms, with up to 50% jitter, and an attempt times out after
// 400 ms, so a healed link is found within a second. The kernel closes a connection whose data is
// unacknowledged for a second (TCP_USER_TIMEOUT); otherwise its retransmission backoff would
// outlast a partition by seconds. Messages are queued until the first connection, so none is lost
// while a cluster starts. After that, they are dropped if there is no connection or the queue is
// full: nodes must tolerate loss, and late messages only add load.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "harness/node/node.hpp"

namespace boost::asio {
class io_context;
}

namespace faultrig::host {

class PeerLinks {
 public:
  // `peers` maps each other node to its "address:port". Throws UsageError for a bad address.
  PeerLinks(boost::asio::io_context& context, NodeName self,
            const std::map<NodeName, std::string>& peers, std::uint64_t seed);
  ~PeerLinks();
  // Returns whether `name` is a configured peer, connected or not.
  bool knows(const NodeName& name) const { return links_.contains(name); }
  // Queues the line for the peer and adds a newline. It is silently dropped if the peer is unknown,
  // its connection has broken or its queue is full.
  void send(const NodeName& dest, const std::string& line);

 private:
  class Link;
  std::map<NodeName, std::shared_ptr<Link>> links_;
};

}  // namespace faultrig::host
