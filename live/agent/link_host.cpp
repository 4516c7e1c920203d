#include "live/agent/link_host.hpp"

#include <cerrno>
#include <vector>

#include "harness/errors.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"
#include "live/connectivity.hpp"

namespace faultrig::live {
namespace {

ProbeAnswer probe(const ProbeRequest& request, const std::string& node) {
  std::vector<ProbePair> pairs;
  for (const ProbeRequest::Peer& peer : request.peers) {
    pairs.push_back({node, peer.name, nullptr, {peer.ip, peer.port}});
  }
  ProbeAnswer answer;
  const Connectivity measured = measure_connectivity(pairs, request.patience);
  for (const Connectivity::Broken& broken : measured.broken) {
    answer.broken.push_back({broken.to, broken.why});
  }
  return answer;
}

}  // namespace

std::string LinkHost::set_up(const FilterPlan& plan, ShaperTrial trial) {
  filter_ = std::make_unique<PacketFilter>(plan);
  std::string why = PacketShaper::obstacle(plan.table, plan.peers, trial);
  if (why.empty()) shaper_ = std::make_unique<PacketShaper>(plan.table, plan.peers);
  return why;
}

AgentMessage LinkHost::answer(const AgentMessage& request, const std::string& node) {
  switch (request.verb) {
    case AgentVerb::link:
      set_link(from_message<LinkRequest>(request));
      return {};
    case AgentVerb::shape:
      shape(from_message<ShapeRequest>(request));
      return {};
    case AgentVerb::counters:
      return counters(from_message<CountersRequest>(request));
    case AgentVerb::heal:
      if (filter_) filter_->clear();
      if (shaper_) shaper_->clear();
      return {};
    case AgentVerb::probe:
      return to_message(probe(from_message<ProbeRequest>(request), node));
    default:
      throw EnvironmentError("cannot understand", "a request about links", EPROTO);
  }
}

void LinkHost::undo() {
  filter_.reset();
  shaper_.reset();
}

PacketFilter& LinkHost::filter() {
  if (!filter_) throw EnvironmentError("cannot cut", "a link without nftables", EPERM);
  return *filter_;
}

void LinkHost::set_link(const LinkRequest& request) {
  filter().set(request.side, request.name, request.block, request.loss);
}

void LinkHost::shape(const ShapeRequest& request) {
  if (!shaper_) throw EnvironmentError("cannot shape", "packets without netem", EPERM);
  // Nothing is steered to where lanes are made or removed.
  filter().steer(request.peer, {});
  filter().steer(request.peer, shaper_->prepare(request.peer, request.rule));
}

AgentMessage LinkHost::counters(const CountersRequest& request) {
  const LinkCounters counted = filter().counters(request.side, request.name);
  return {AgentVerb::done, 0, 0, to_texts(counted)};
}

}  // namespace faultrig::live
