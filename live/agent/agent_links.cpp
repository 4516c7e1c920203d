#include "live/agent/agent_links.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "live/agent/protocol.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds probe_margin{5'000};

}  // namespace

void LinkAgent::impose(const LinkRequest& request) {
  cuts_.insert_or_assign({request.side, request.name}, request);
  if (AgentCaller* const agent = agent_()) agent->ask(to_message(request));
}

void LinkAgent::impose(const ShapeRequest& request) {
  shapes_.insert_or_assign(request.peer, request);
  if (AgentCaller* const agent = agent_()) agent->ask(to_message(request));
}

LinkCounters LinkAgent::counters(const CountersRequest& request) {
  const LinkCounters saved = saved_[{request.side, request.name}];
  AgentCaller* const agent = agent_();
  if (agent == nullptr) return saved;
  return joined(saved, link_counters_of(agent->ask(to_message(request)).texts));
}

void LinkAgent::begin(AgentMessage request, milliseconds timeout) {
  if (request.verb == AgentVerb::heal) {
    cuts_.clear();
    shapes_.clear();
  }
  asked_ = agent_();
  if (asked_ != nullptr) asked_->begin(std::move(request), timeout);
}

AgentMessage LinkAgent::finish() {
  return asked_ == nullptr ? AgentMessage{} : std::exchange(asked_, nullptr)->finish();
}

// Only those that somebody has asked for.
void LinkAgent::save_counters() {
  for (auto& [link, count] : saved_) count = counters({link.first, link.second});
}

void LinkAgent::restore(AgentCaller& agent) {
  for (const auto& entry : cuts_) agent.ask(to_message(entry.second));
  for (const auto& entry : shapes_) agent.ask(to_message(entry.second));
}

LinkAgent& AgentLinks::agent(const std::string& node) const {
  std::vector<std::string> names;
  for (const auto& [name, agent] : agents_) {
    if (name == node) return *agent;
    names.push_back(name);
  }
  throw UsageError(fmt::format("there is no node `{}` in this run", node),
                   fmt::format("there are {}", fmt::join(names, ", ")));
}

std::string AgentLinks::cannot(Capability capability) const {
  if (!obstacles.filter.empty()) return obstacles.filter;
  if (capability == Capability::client_links) return obstacles.clients;
  if (capability == Capability::packet) return obstacles.packet;
  return capability == Capability::jam ? obstacles.jam : "";
}

AgentLinks::CutPlace AgentLinks::place_of(const std::string& from, const std::string& to) const {
  if (to == client_) return {agent(from), FilterSide::to, to};
  if (from != client_) agent(from);
  return {agent(to), FilterSide::from, from};
}

void AgentLinks::set_link(const std::string& from, const std::string& to, const LinkRule& rule) {
  LinkRule rest = rule;
  rest.block = LinkRule::Block::none;
  rest.resets_receiver = false;
  std::string why = cannot(has_client(from, to) ? Capability::client_links : Capability::cut);
  if (!rest.is_clear()) {
    why = has_client(from, to) ? "packets to and from clients are not shaped"
                               : cannot(Capability::packet);
  }
  if (rule.block == LinkRule::Block::jam) why = cannot(Capability::jam);
  if (!why.empty()) {
    if (rule.is_clear()) return;
    throw EnvironmentError(fmt::format("cannot set the link {} ->", from), to, 0, why);
  }
  shape(from, to, rule);
  const CutPlace place = place_of(from, to);
  place.agent.impose(LinkRequest{rule.block, place.side, place.name, rule.loss});
  if (cuts_at_sender && !has_client(from, to)) {
    agent(from).impose(LinkRequest{rule.block, FilterSide::to, to, {}});
  }
  rules_[{from, to}] = rule;
}

void AgentLinks::shape(const std::string& from, const std::string& to, const LinkRule& rule) {
  const std::vector<std::string> wanted = link_shape(rule);
  const auto in_force = shapes_.find({from, to});
  if (in_force == shapes_.end() ? wanted == link_shape({}) : in_force->second == wanted) return;
  std::optional<std::vector<std::string>>& sent = shapes_[{from, to}];
  sent.reset();
  agent(from).impose(ShapeRequest{to, rule});
  sent = wanted;
}

LinkRule AgentLinks::link(const std::string& from, const std::string& to) const {
  const auto found = rules_.find({from, to});
  return found == rules_.end() ? LinkRule{} : found->second;
}

LinkCounters AgentLinks::counters(const std::string& from, const std::string& to) const {
  if (!obstacles.filter.empty()) return {};
  const CutPlace place = place_of(from, to);
  const LinkCounters arriving = place.agent.counters({place.side, place.name});
  if (has_client(from, to) || (!obstacles.packet.empty() && !cuts_at_sender)) return arriving;
  return joined(agent(from).counters({FilterSide::to, to}), arriving);
}

void AgentLinks::ask_all(const std::vector<std::string>& nodes,
                         const std::function<void(const std::string&, LinkAgent&)>& begin,
                         const std::function<void()>& meanwhile,
                         const std::function<void(const std::string&, LinkAgent&)>& finish) {
  std::vector<std::string> asked;
  const auto refused = first_refusal(nodes, [&](const std::string& node) {
    begin(node, agent(node));
    asked.push_back(node);
  });
  meanwhile();
  const auto later =
      first_refusal(asked, [&](const std::string& node) { finish(node, agent(node)); });
  if (refused) throw EnvironmentError(*refused);
  if (later) throw EnvironmentError(*later);
}

void AgentLinks::heal_links() {
  rules_.clear();
  shapes_.clear();
  std::vector<std::string> nodes;
  for (const auto& [name, agent] : agents_) nodes.push_back(name);
  ask_all(
      nodes,
      [](const std::string&, LinkAgent& agent) {
        agent.begin({AgentVerb::heal}, AgentCaller::usual_patience);
      },
      [] {}, [](const std::string&, LinkAgent& agent) { agent.finish(); });
}

Connectivity AgentLinks::probe(const Places& nodes, const Places& client_targets,
                               const NetworkNamespace* client_space, milliseconds timeout) {
  Connectivity result;
  std::vector<std::string> names;
  for (const auto& [node, address] : nodes) names.push_back(node);
  const auto begin = [&](const std::string& node, LinkAgent& agent) {
    ProbeRequest request{timeout, {}};
    for (const auto& [other, address] : nodes) {
      if (other != node) request.peers.push_back({other, address.ip, address.port});
    }
    result.pairs += request.peers.size();
    agent.begin(to_message(request), timeout + probe_margin);
  };
  const auto probe_from_client = [&] {
    std::vector<ProbePair> pairs;
    for (const auto& [node, address] : client_targets) {
      pairs.push_back({client_, node, client_space, address});
    }
    result.pairs += pairs.size();
    result.broken = measure_connectivity(pairs, timeout).broken;
  };
  ask_all(names, begin, probe_from_client, [&](const std::string& node, LinkAgent& agent) {
    for (const ProbeAnswer::Broken& one : from_message<ProbeAnswer>(agent.finish()).broken)
      result.broken.push_back({node, one.name, one.why});
  });
  return result;
}

}  // namespace faultrig::live
