// The links of one node, where its packets arrive and leave: what the agent of a host and the
// helper of a container do alike. One packet_filter, and a packet_shaper where the kernel has what
// it takes.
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
  // Makes the table. Answers why there can be no packet faults; empty when there can. Throws
  // EnvironmentError.
  std::string set_up(const FilterPlan& plan, ShaperTrial trial);
  void readdress(const FilterPlan& plan) { filter().readdress(plan); }
  // The answer to link, shape, counters, heal or probe. `node` is who asks the peers in a probe.
  // Throws EnvironmentError.
  AgentMessage answer(const AgentMessage& request, const std::string& node);
  // Undoes every fault.
  void undo();

 private:
  PacketFilter& filter();
  void set_link(const LinkRequest& request);
  void shape(const ShapeRequest& request);
  AgentMessage counters(const CountersRequest& request);

  std::unique_ptr<PacketFilter> filter_;
  std::unique_ptr<PacketShaper> shaper_;
};

}  // namespace faultrig::live
