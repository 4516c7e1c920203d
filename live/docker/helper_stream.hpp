// The way to the helper of a node: the standard input and output of its container, over the engine.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/agent/agent_caller.hpp"
#include "live/client_network.hpp"
#include "live/docker/containers.hpp"
#include "live/docker/log_pump.hpp"

namespace faultrig::live {

class HelperStream final : public AgentStream {
 public:
  // `where` is how messages call it. Attaches; bring_up() starts the container.
  HelperStream(Container helper, std::string where);

  void bring_up() override { helper_.start(); }
  void write(std::string_view bytes, std::chrono::milliseconds timeout) override;
  std::string read(std::chrono::milliseconds timeout) override;

 private:
  [[noreturn]] void tell_end() const;

  Container helper_;
  std::string where_;
  OutputStream stream_;
  LogFrames frames_;
  std::string said_;  // before it greeted: why it cannot, if it says so
  bool has_greeted_ = false;
};

// The helpers of nodes as the control process calls them, and the ways of clients past them.
// Implemented in client_way.cpp.

// How messages call it: "node n1 (its helper)".
std::string helper_of(const NodeName& node);

// Begins to start it; wait_until_up tells how that went. Paths of `follow` are in the node's
// folder.
std::unique_ptr<AgentCaller> call_helper(const Container& helper, const NodeName& node,
                                         std::vector<FollowedFile> follow);

struct ClientWay {
  NodeAddress address;     // where clients connect
  std::string comes_from;  // the address from which they are seen to come
};

// The address from which clients come who connect there, found out in a meeting, so before the node
// runs. `port` is the node's. Throws EnvironmentError when it does not lead to the node.
std::string find_way(AgentCaller& helper, const NodeName& node, const NodeAddress& there,
                     std::uint16_t port);

struct WayToProbe {
  NodeName node;
  AgentCaller& helper;
  ClientWay way;
  std::uint16_t port;  // the node's
};
// Connects to all of them at once; those count from which a connection comes out at the node.
Connectivity probe_ways(const std::string& client, const std::vector<WayToProbe>& ways,
                        std::chrono::milliseconds timeout);

Connectivity joined(Connectivity one, const Connectivity& other);

}  // namespace faultrig::live
