// Link faults for backends on which every node has an agent and the single client host has none.
// This decides which agent applies each rule, and combines the agents' packet counters.
//
// Cuts and packet loss are applied at the receiver, or at the sender if the receiver is the client.
// All other faults are applied at the sender, and only between nodes.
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

// Calls `step` for every element, even if some calls throw EnvironmentError. Returns the first such
// error.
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

// Calls `step` for every element, and then throws the first EnvironmentError, if there was one.
template <typename Things, typename Step>
void for_all(Things& things, const Step& step) {
  if (const auto refused = first_refusal(things, step)) throw EnvironmentError(*refused);
}

// For each kind of link fault, why it is unsupported; empty if it is supported.
struct LinkObstacles {
  std::string filter;   // all link faults, even cuts
  std::string packet;   // packet faults other than cuts
  std::string clients;  // faults on the clients' links
  std::string jam;
};

// The link faults of one node. Its agent may be away, while its host boots or its pod is replaced,
// so the requests are kept for the next one. All members throw EnvironmentError.
class LinkAgent {
 public:
  // `agent` returns nullptr while the agent is away.
  explicit LinkAgent(std::function<AgentCaller*()> agent) : agent_(std::move(agent)) {}

  // Applies a cut or packet loss to one link, replacing the previous rule. The rule is also saved,
  // so that `restore` can send it to a new agent.
  void impose(const LinkRequest& request);
  // Applies packet faults such as delay to the traffic to one peer, replacing the previous rule.
  // The rule is also saved, so that `restore` can send it to a new agent.
  void impose(const ShapeRequest& request);
  // Returns a link's packet counts: those saved from the node's earlier agents, plus those of the
  // current one if there is one.
  LinkCounters counters(const CountersRequest& request);
  // Sends a request without waiting, so that several agents can work in parallel; it sends nothing
  // if the node has no agent now. A `heal` request also discards the saved rules.
  void begin(AgentMessage request, std::chrono::milliseconds timeout);
  // Waits for the response to the request that `begin` sent. Returns an empty message if the node
  // had no agent then.
  AgentMessage finish();

  // Fetches and saves the packet counts of every link that has been queried so far. Call it before
  // an agent goes away, so that they are not lost.
  void save_counters();
  // Applies the active rules again on the agent's successor.
  void restore(AgentCaller& agent);

 private:
  std::function<AgentCaller*()> agent_;
  AgentCaller* asked_ = nullptr;  // the agent that `begin` sent its request to
  std::map<std::pair<FilterSide, std::string>, LinkRequest> cuts_;
  std::map<std::string, ShapeRequest> shapes_;  // by peer
  std::map<std::pair<FilterSide, std::string>, LinkCounters> saved_;
};

class AgentLinks final : public LinkControl {
 public:
  AgentLinks(std::string client, std::string no_jam) : client_(std::move(client)) {
    obstacles.jam = std::move(no_jam);
  }
  // Registers the agent that applies this node's link faults. `agent` must outlive its use here.
  void add(const std::string& node, LinkAgent& agent) { agents_.emplace_back(node, &agent); }
  void add(const std::string& node, AgentCaller& agent) {
    add(node, own_agents_.emplace_back([&agent] { return &agent; }));
  }

  // Returns why cuts, rejects, jams, packet faults or faults on client links are unsupported, or an
  // empty string if they are supported.
  std::string cannot(Capability capability) const;

  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override;
  LinkRule link(const std::string& from, const std::string& to) const override;
  LinkCounters counters(const std::string& from, const std::string& to) const override;
  void heal_links() override;

  using Places = std::vector<std::pair<std::string, NodeAddress>>;
  // Measures connectivity: each of `nodes` connects to all the others, while the client connects to
  // each of `client_targets` from the namespace `client_space` (ours if null).
  Connectivity probe(const Places& nodes, const Places& client_targets,
                     const NetworkNamespace* client_space, std::chrono::milliseconds timeout);

  LinkObstacles obstacles;
  // TCP is also cut where it leaves. A reply to a connection through a Kubernetes Service arrives
  // with the Service's address, so only its sender can tell which link it is on.
  bool cuts_at_sender = false;

 private:
  // The agent that cuts a link, and the direction and peer name by which that agent knows it.
  struct CutPlace {
    LinkAgent& agent;
    FilterSide side;
    std::string name;
  };
  // Throws UsageError if there is no such node.
  LinkAgent& agent(const std::string& node) const;
  // Returns which agent cuts this link, and how it names the link. That is the receiver's agent, or
  // the sender's if the receiver is the client.
  CutPlace place_of(const std::string& from, const std::string& to) const;
  // Returns whether either end of the link is the client host.
  bool has_client(const std::string& from, const std::string& to) const {
    return from == client_ || to == client_;
  }
  // Sends the rule's packet faults other than loss to the agent of `from`, if they have changed.
  void shape(const std::string& from, const std::string& to, const LinkRule& rule);
  // Calls `begin` for all nodes, then `meanwhile`, then `finish` for all nodes, even if some fail.
  // Throws the first error.
  void ask_all(const std::vector<std::string>& nodes,
               const std::function<void(const std::string&, LinkAgent&)>& begin,
               const std::function<void()>& meanwhile,
               const std::function<void(const std::string&, LinkAgent&)>& finish);

  std::string client_;
  std::list<LinkAgent> own_agents_;  // for agents that are never away
  std::vector<std::pair<std::string, LinkAgent*>> agents_;
  std::map<std::pair<std::string, std::string>, LinkRule> rules_;
  // The last shaping rule sent for each link; nullopt if it was refused, so the link's state is
  // unknown.
  std::map<std::pair<std::string, std::string>, std::optional<std::vector<std::string>>> shapes_;
};

}  // namespace faultrig::live
