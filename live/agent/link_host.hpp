// Handles the requests about one node's links, for both the agent of a host and the helper of a
// container. It owns a PacketFilter, and a PacketShaper if the kernel supports that.
#pragma once

#include <memory>
#include <string>

#include "live/agent/packet_filter.hpp"
#include "live/agent/packet_shaper.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"

namespace faultrig::live {

class LinkHost {
 public:
  // Creates the nftables table. Returns why packet faults are unsupported, or an empty string if
  // they work. Throws EnvironmentError.
  std::string set_up(const FilterPlan& plan, ShaperTrial trial);
  // Updates the addresses of the peers and clients. Active faults and counters carry over.
  void readdress(const FilterPlan& plan) { filter().readdress(plan); }
  // Executes a `link`, `shape`, `counters`, `heal` or `probe` request. `node` is our node's name,
  // which a probe uses. Throws EnvironmentError.
  AgentMessage answer(const AgentMessage& request, const std::string& node);
  // Undoes every fault.
  void undo();

 private:
  PacketFilter& filter();  // throws EnvironmentError unless `set_up` has created it
  void set_link(const LinkRequest& request);
  // Replaces the packet faults, such as delay and corruption, on the traffic to one peer. Throws
  // EnvironmentError if netem is unavailable.
  void shape(const ShapeRequest& request);
  AgentMessage counters(const CountersRequest& request);

  std::unique_ptr<PacketFilter> filter_;
  std::unique_ptr<PacketShaper> shaper_;
};

}  // namespace faultrig::live
