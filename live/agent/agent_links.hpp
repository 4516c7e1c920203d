// The links between nodes that have an agent each, and to the one client machine, which has none:
// which agent does what to which packets, and what it counted.
//
// Packets are cut where they arrive; what goes to a client is stopped where it leaves. All but cuts
// and loss is done where packets leave, between nodes only.
#pragma once

#include <chrono>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/errors.hpp"
#include "live/agent/agent_caller.hpp"
#include "live/connectivity.hpp"

namespace faultrig::live {

// Does it for all although some refuse; what the first one said.
template <typename Things, typename Step>
std::optional<EnvironmentError> first_refusal(Things& things, const Step& step) {
  std::optional<EnvironmentError> refused;
  for (auto& thing : things) {
    try {
      step(thing);
    } catch (const EnvironmentError& error) {
      if (!refused) refused = error;
    }
  }
  return refused;
}

// The same, thrown.
template <typename Things, typename Step>
void for_all(Things& things, const Step& step) {
  if (const auto refused = first_refusal(things, step)) throw EnvironmentError(*refused);
}

// Why something cannot be done to them; empty where it can.
struct LinkObstacles {
  std::string filter;   // no cuts, and nothing else
  std::string packet;   // nothing that is more than a cut
  std::string clients;  // nothing on links of clients
  std::string jam;
};

// The link faults of one node. Its agent may be away, while its host boots or its pod is replaced,
// so the requests are kept for the next one. All members throw EnvironmentError.
class LinkAgent {
 public:
  // `agent` returns nullptr while the agent is away.
  explicit LinkAgent(std::function<AgentCaller*()> agent) : agent_(std::move(agent)) {}

  // Both are active until they are asked for anew with the same name, or healed.
  void impose(const LinkRequest& request);
  void impose(const ShapeRequest& request);
  LinkCounters counters(const CountersRequest& request);
  // Several heal, or probe, at once: begin for each, then finish, which gives the answer. That is
  // empty if the agent is away.
  void begin(AgentMessage request, std::chrono::milliseconds timeout);
  AgentMessage finish();

  // Call the first before an agent goes away, and the second with its successor.
  void save_counters();
  void restore(AgentCaller& agent);

 private:
  std::function<AgentCaller*()> agent_;
  AgentCaller* asked_ = nullptr;  // by begin
  std::map<std::pair<FilterSide, std::string>, LinkRequest> cuts_;
  std::map<std::string, ShapeRequest> shapes_;  // by peer
  std::map<std::pair<FilterSide, std::string>, LinkCounters> saved_;
};

class AgentLinks final : public LinkControl {
 public:
  AgentLinks(std::string client, std::string no_jam) : client_(std::move(client)) {
    obstacles.jam = std::move(no_jam);
  }
  // `agent` must outlive the calls below.
  void add(const std::string& node, LinkAgent& agent) { agents_.emplace_back(node, &agent); }
  void add(const std::string& node, AgentCaller& agent) {
    add(node, own_agents_.emplace_back([&agent] { return &agent; }));
  }

  // Answers for cuts, rejects, jams, packet faults and links of clients.
  std::string cannot(Capability capability) const;

  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override;
  LinkRule link(const std::string& from, const std::string& to) const override;
  LinkCounters counters(const std::string& from, const std::string& to) const override;
  void heal_links() override;

  using Places = std::vector<std::pair<std::string, NodeAddress>>;
  // Every node of `nodes` connects to all others. Meanwhile the client connects to each of
  // `client_targets`, from `client_space` (nullptr: from here).
  Connectivity probe(const Places& nodes, const Places& client_targets,
                     const NetworkNamespace* client_space, std::chrono::milliseconds timeout);

  LinkObstacles obstacles;
  // TCP is also cut where it leaves. A reply to a connection through a Kubernetes Service arrives
  // with the Service's address, so only its sender can tell which link it is on.
  bool cuts_at_sender = false;

 private:
  // Where a link is cut, and what it is called there.
  struct CutPlace {
    LinkAgent& agent;
    FilterSide side;
    std::string name;
  };
  // UsageError when there is no such node.
  LinkAgent& agent(const std::string& node) const;
  CutPlace place_of(const std::string& from, const std::string& to) const;
  bool has_client(const std::string& from, const std::string& to) const {
    return from == client_ || to == client_;
  }
  void shape(const std::string& from, const std::string& to, const LinkRule& rule);
  // begin() and then finish() for all nodes, also where some refuse; throws what the first one
  // said.
  void ask_all(const std::vector<std::string>& nodes,
               const std::function<void(const std::string&, LinkAgent&)>& begin,
               const std::function<void()>& meanwhile,
               const std::function<void(const std::string&, LinkAgent&)>& finish);

  std::string client_;
  std::list<LinkAgent> own_agents_;  // for agents that are never away
  std::vector<std::pair<std::string, LinkAgent*>> agents_;
  std::map<std::pair<std::string, std::string>, LinkRule> rules_;
  // As sent; nothing where that was refused, so anything may be in force.
  std::map<std::pair<std::string, std::string>, std::optional<std::vector<std::string>>> shapes_;
};

}  // namespace faultrig::live
