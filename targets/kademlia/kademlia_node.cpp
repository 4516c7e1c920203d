#include "targets/kademlia/kademlia_node.hpp"

namespace faultrig::kademlia {
namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 25;  // finding.lua knows how long a round of pings takes

}  // namespace

void KademliaNode::on_start(const Start& start) {
  table_ = RoutingTable(id_of_node(place()), static_cast<std::size_t>(config_.k),
                        bugs_.has(Bug::kad_evict_live));
  chance_ = replay(start);
  for (auto& [key, held] : values_) postpone(held);
  last_lookup_ = chance_.between(1, std::int64_t{1} << 52);
  last_pinged_ = place();
  set_timer(tick, tick_ms);
}

void KademliaNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  std::erase_if(pinged_, [this](const auto& entry) {
    const bool is_late = now() - entry.second > std::chrono::milliseconds(config_.answer_ms);
    if (is_late) table_.missed(entry.first);
    return is_late;
  });
  last_pinged_ = (last_pinged_ + 1) % cluster_size();
  if (last_pinged_ != place()) {
    pinged_.emplace(last_pinged_, now());
    post(last_pinged_, Ping{});
  }
  give_up_late();
  for (auto& [key, held] : values_) {
    if (now() < held.due || bugs_.has(Bug::kad_no_republish)) continue;
    postpone(held);
    begin({key, held.value, std::nullopt, now()});
  }
}

void KademliaNode::meet(Place node) {
  if (node == place()) return;
  pinged_.erase(node);
  const std::optional<RoutingTable::Contact> evicted = table_.heard(node);
  if (evicted && !evicted->is_silent) evicted_alive_ = evicted->node;
}

void KademliaNode::handle(Place from, const Ping&) {
  meet(from);
  post(from, Pong{});
}

void KademliaNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const Value *key = request.body.find("key"), *value = request.body.find("value");
  if (key != nullptr && type == "get") return begin({*key, Value(), request, now()});
  if (key != nullptr && type == "put" && value != nullptr && !value->is_nil()) {
    return begin({*key, *value, request, now()});
  }
  refuse(request, ErrorCode::not_supported, "only get (key) and put (key, value)");
}

void KademliaNode::postpone(Held& held) {
  const NodeTime period = std::chrono::milliseconds(config_.republish_ms);
  held.due = now() + chance_.between(period, period * 3 / 2);
}

// The sender has stored it on the other holders as well, so this node need not do so soon.
void KademliaNode::handle(Place from, const Store& store) {
  meet(from);
  if (!values_.contains(store.key)) keep(store, !bugs_.has(Bug::kad_values_volatile));
  postpone(values_[store.key]);
  post(from, Stored{store.lookup});
}

void KademliaNode::handle(Place from, const Stored& stored) {
  const auto lookup = lookups_.find(stored.number);
  if (lookup == lookups_.end() || lookup->second.storing.erase(from) == 0) return;
  if (!lookup->second.storing.empty()) return;
  if (lookup->second.client) reply(*lookup->second.client, {{"type", "put_ok"}});
  lookups_.erase(lookup);
}

}  // namespace faultrig::kademlia
