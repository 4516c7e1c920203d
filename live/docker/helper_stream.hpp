// The control process's side of a node's helper: the connection to it, and the checks that it makes
// possible of the clients' route to the node. The free functions are defined in client_way.cpp.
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

// The standard input and output of the helper's container, attached through the engine.
class HelperStream final : public AgentStream {
 public:
  // Attaches to the container, which bring_up() then starts. `where` names the helper in messages.
  HelperStream(Container helper, std::string where);

  void bring_up() override { helper_.start(); }
  void write(std::string_view bytes, std::chrono::milliseconds timeout) override;
  std::string read(std::chrono::milliseconds timeout) override;

 private:
  [[noreturn]] void tell_end() const;  // throws an EnvironmentError that says how the helper ended

  Container helper_;
  std::string where_;
  OutputStream stream_;
  LogFrames frames_;
  std::string said_;  // its output before the greeting, which may explain a failure
  bool has_greeted_ = false;
};

// Returns the helper's name in messages: "node n1 (its helper)".
std::string helper_of(const NodeName& node);

// Starts the helper in the background; AgentCaller::wait_until_up reports the result. The remote
// paths in `follow` are relative to the node's folder.
std::unique_ptr<AgentCaller> call_helper(const Container& helper, const NodeName& node,
                                         std::vector<FollowedFile> follow);

// The clients' route to one node.
struct ClientWay {
  NodeAddress address;     // where clients connect
  std::string comes_from;  // their source address, as the node sees it
};

// Returns the source address that the node sees when a client connects to `there`. It uses a
// handshake on the node's `port` (meeting.hpp), so the node must not be running yet. Throws
// EnvironmentError if `there` does not lead to the node.
std::string find_way(AgentCaller& helper, const NodeName& node, const NodeAddress& there,
                     std::uint16_t port);

struct WayToProbe {
  NodeName node;
  AgentCaller& helper;
  ClientWay way;
  std::uint16_t port;  // the node's
};
// Connects over all routes in parallel. A route works only if the helper sees the connection arrive
// at the node.
Connectivity probe_ways(const std::string& client, const std::vector<WayToProbe>& ways,
                        std::chrono::milliseconds timeout);

// Merges two measurements.
Connectivity joined(Connectivity one, const Connectivity& other);

}  // namespace faultrig::live
