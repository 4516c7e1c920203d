// The search for the nodes that are closest to a key.
#include <algorithm>

#include "targets/kademlia/kademlia_node.hpp"

namespace faultrig::kademlia {
namespace {

constexpr std::int64_t answers_in_a_lookup = 8;  // so many times `answer_ms` it may take

}  // namespace

std::vector<Place> KademliaNode::closest_of(std::vector<Place> nodes, const Value& key) const {
  const Id target = id_of_key(key);
  std::vector<std::pair<std::uint32_t, Place>> by_distance;
  for (const Place node : nodes) {
    const auto distance = static_cast<std::uint32_t>(id_of_node(node) ^ target);
    const bool is_swapped = bugs_.has(Bug::kad_xor_endianness);
    by_distance.emplace_back(is_swapped ? __builtin_bswap32(distance) : distance, node);
  }
  std::ranges::sort(by_distance);
  nodes.resize(std::min(nodes.size(), static_cast<std::size_t>(config_.k)));
  for (std::size_t i = 0; i < nodes.size(); ++i) nodes[i] = by_distance[i].second;
  return nodes;
}

void KademliaNode::handle(Place from, const Find& find) {
  meet(from);
  const auto held = values_.find(find.key);
  post(from, Found{find.lookup, closest_of(table_.contacts(), find.key),
                   held == values_.end() ? Value() : held->second.value});
}

void KademliaNode::begin(Lookup lookup) {
  for (const Place contact : table_.contacts()) lookup.candidates[contact];
  lookup.candidates[place()].hops = 0;
  lookups_.emplace(++last_lookup_, std::move(lookup));
  go_on(last_lookup_);
}

void KademliaNode::go_on(std::int64_t number) {
  using enum Candidate::State;
  Lookup& lookup = lookups_.at(number);
  std::vector<Place> hopeful;
  std::int64_t under_way = 0;
  for (const auto& [node, candidate] : lookup.candidates) {
    if (candidate.state != silent) hopeful.push_back(node);
    if (candidate.state == asked) ++under_way;
  }
  const std::vector<Place> closest = closest_of(std::move(hopeful), lookup.key);
  const std::int64_t at_a_time = bugs_.has(Bug::kad_single_path) ? 1 : config_.alpha;
  bool is_done = true;
  for (const Place node : closest) {
    Candidate& candidate = lookup.candidates[node];
    is_done = is_done && candidate.state == answered;
    if (candidate.state != fresh || under_way >= at_a_time) continue;
    ++under_way;
    candidate = {asked, candidate.hops, now()};
    post(node, Find{number, lookup.key});
  }
  if (is_done) finish(number, closest);
}

void KademliaNode::handle(Place from, const Found& found) {
  meet(from);
  const auto at = lookups_.find(found.lookup);
  if (at == lookups_.end() || !at->second.storing.empty()) return;
  Lookup& lookup = at->second;
  Candidate& candidate = lookup.candidates[from];
  candidate.state = Candidate::State::answered;
  if (lookup.value.is_nil() && !found.value.is_nil()) {
    reply(*lookup.client, {{"type", "get_ok"}, {"hops", candidate.hops}, {"value", found.value}});
    lookups_.erase(at);
    return;
  }
  for (const Place node : found.closest) {
    if (node >= cluster_size() || bugs_.has(Bug::kad_one_round)) continue;
    lookup.candidates.emplace(node, Candidate{Candidate::State::fresh, candidate.hops + 1});
  }
  go_on(found.lookup);
}

void KademliaNode::finish(std::int64_t number, const std::vector<Place>& closest) {
  Lookup& lookup = lookups_.at(number);
  const auto silent = std::ranges::count_if(lookup.candidates, [](const auto& entry) {
    return entry.second.state == Candidate::State::silent;
  });
  const bool looks = lookup.value.is_nil();
  // The silent ones may be all that have the value; and a client's value takes k holders.
  const bool is_in_vain =
      looks ? silent >= config_.k : std::ssize(closest) < std::min(config_.k, cluster_size());
  if (lookup.client && is_in_vain) {
    decline(*lookup.client, ErrorCode::temporarily_unavailable, "too few nodes answer");
  } else if (looks) {
    reply(*lookup.client, {{"type", "get_ok"}, {"silent", silent}});
  } else {
    lookup.storing.insert(closest.begin(), closest.end());
    for (const Place node : closest) post(node, Store{number, lookup.key, lookup.value});
    return;
  }
  lookups_.erase(number);
}

void KademliaNode::give_up_late() {
  const NodeTime patience = std::chrono::milliseconds(config_.answer_ms);
  std::erase_if(lookups_, [&](const auto& entry) {
    const Lookup& lookup = entry.second;
    if (now() - lookup.began < answers_in_a_lookup * patience) return false;
    if (lookup.client) decline(*lookup.client, ErrorCode::timeout, "nodes do not answer");
    return true;
  });
  std::set<std::int64_t> held_up;
  for (auto& [number, lookup] : lookups_) {
    for (auto& [node, candidate] : lookup.candidates) {
      const bool is_late = candidate.state == Candidate::State::asked && node != place() &&
                           now() - candidate.since > patience;
      if (!is_late || !lookup.storing.empty()) continue;
      candidate.state = Candidate::State::silent;
      table_.missed(node);
      held_up.insert(number);
    }
  }
  for (const std::int64_t number : held_up) {
    const bool stops = bugs_.has(Bug::kad_single_path) && lookups_.at(number).value.is_nil();
    stops ? finish(number, {}) : go_on(number);
  }
}

}  // namespace faultrig::kademlia
