// Kademlia: a distributed hash table that stores a value on the k nodes closest to its key. A node
// lookup queries the closest known nodes, `alpha` at a time, and learns of closer ones, until it
// has queried the k closest that respond. Values are immutable, and are republished periodically so
// that they follow changes of membership.
//
// The distance between two ids is their XOR. The routing table has one k-bucket for each bit length
// of the distance, and a full bucket keeps its old contacts while they respond. Its operations are
// linear in the k log n contacts.
//
// Every message updates the receiver's routing table. Instead of the paper's bucket refresh, a node
// pings the configured nodes in turn, which also reconnects the network after a partition.
//
// Source: Maymounkov and Mazieres, "Kademlia: A Peer-to-peer Information System Based on the XOR
// Metric" (2002).
#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "targets/kademlia/bugs.hpp"
#include "targets/kademlia/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/observers.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::kademlia {

using Id = std::int64_t;

inline Id id_of_key(const Value& key) { return static_cast<Id>(stable_hash(key) >> 32); }
inline Id id_of_node(Place node) { return id_of_key(Value::list({"node", node})); }

class RoutingTable {
 public:
  struct Contact {
    Place node = 0;
    bool is_silent = false;  // it has missed its last question
  };

  RoutingTable(Id own, std::size_t k, bool evicts_live)
      : own_(own), k_(k), evicts_live_(evicts_live) {}

  // Gives the contact that has made room for it.
  std::optional<Contact> heard(Place node) {
    std::vector<Contact>& bucket = bucket_of(node);
    std::erase_if(bucket, [&](const Contact& contact) { return contact.node == node; });
    std::optional<Contact> evicted;
    if (bucket.size() >= k_) {
      const auto old =
          evicts_live_ ? bucket.begin() : std::ranges::find(bucket, true, &Contact::is_silent);
      if (old == bucket.end()) return std::nullopt;
      evicted = *old;
      bucket.erase(old);
    }
    bucket.push_back({node});
    return evicted;
  }
  // It stays until somebody takes its place: this node may be the one that is cut off.
  void missed(Place node) {
    for (Contact& contact : bucket_of(node)) contact.is_silent |= contact.node == node;
  }

  std::vector<Place> contacts() const {
    std::vector<Place> all;
    for (const auto& [length, bucket] : buckets_) {
      for (const Contact& contact : bucket) all.push_back(contact.node);
    }
    return all;
  }

 private:
  std::vector<Contact>& bucket_of(Place node) {
    return buckets_[std::bit_width(static_cast<std::uint64_t>(own_ ^ id_of_node(node)))];
  }

  Id own_;
  std::size_t k_;
  bool evicts_live_;
  std::map<std::uint64_t, std::vector<Contact>> buckets_;  // heard longest ago first
};

using Ping = NumberMessage<"ping">;
using Pong = NumberMessage<"pong">;
struct Find {
  static constexpr std::string_view type = "find";
  std::int64_t lookup = 0;
  Value key;
  static constexpr auto fields =
      std::tuple(field("key", &Find::key), field("lookup", &Find::lookup));
};
struct Found {
  static constexpr std::string_view type = "found";
  std::int64_t lookup = 0;
  std::vector<Place> closest;
  Value value;  // nil: it has none
  static constexpr auto fields =
      std::tuple(field("closest", &Found::closest), field("lookup", &Found::lookup),
                 field("value", &Found::value));
};
struct Store {  // also its record
  static constexpr std::string_view type = "store";
  std::int64_t lookup = 0;
  Value key, value;
  static constexpr auto fields = std::tuple(
      field("key", &Store::key), field("lookup", &Store::lookup), field("value", &Store::value));
};
using Stored = NumberMessage<"stored">;
using PeerMessage = std::variant<Ping, Pong, Find, Found, Store, Stored>;
using Record = std::variant<Store>;

class KademliaNode final : public WriteAheadNode<KademliaNode, PeerMessage, Record> {
 public:
  explicit KademliaNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(values_.size()) + " values"; }

  // For observers: a contact that it has dropped though it had answered, ever.
  std::optional<Place> evicted_alive() const { return evicted_alive_; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Candidate {
    enum class State { fresh, asked, answered, silent } state = State::fresh;
    std::int64_t hops = 1;  // 1: from the own table
    NodeTime since{};
  };
  struct Lookup {
    Value key;
    Value value;  // to be stored; nil: it is looked for
    std::optional<Message> client;
    NodeTime began{};
    std::map<Place, Candidate> candidates = {};
    std::set<Place> storing = {};  // who has not said that it has the value
  };
  struct Held {
    Value value;
    NodeTime due{};  // to be stored anew
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void apply(const Store& store) { values_[store.key].value = store.value; }
  void handle(Place from, const Ping& ping);
  void handle(Place from, const Pong&) { meet(from); }
  void handle(Place from, const Store& store);
  void handle(Place from, const Stored& stored);
  void meet(Place node);
  void postpone(Held& held);

  // Lookups
  void handle(Place from, const Find& find);
  void handle(Place from, const Found& found);
  void begin(Lookup lookup);
  void go_on(std::int64_t number);
  void finish(std::int64_t number, const std::vector<Place>& closest);
  void give_up_late();
  std::vector<Place> closest_of(std::vector<Place> nodes, const Value& key) const;

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  RoutingTable table_{0, 1, false};
  std::optional<Place> evicted_alive_;
  std::map<Place, NodeTime> pinged_;  // and not heard since
  Place last_pinged_ = 0;
  std::map<Value, Held> values_;
  std::map<std::int64_t, Lookup> lookups_;
  std::int64_t last_lookup_ = 0;
};

namespace {

constexpr std::int64_t answers_in_a_lookup = 8;  // so many times `answer_ms` it may take

class BucketWatch final : public StepObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const KademliaNode*>(nodes[stepped]);
    if (node == nullptr || !node->evicted_alive()) return;
    report(findings_, "old-contacts-stay", {}, "{} drops n{}, which answers, for a newcomer", *node,
           *node->evicted_alive() + 1);
  }
};

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 25;  // finding.lua knows how long a round of pings takes

}  // namespace

void KademliaNode::on_start(const Start& start) {
  table_ = RoutingTable(id_of_node(place()), static_cast<std::size_t>(config_.k),
                        bugs_.has(Bug::kad_evict_live));
  rng_ = replay(start);
  for (auto& [key, held] : values_) postpone(held);
  last_lookup_ = rng_.between(1, std::int64_t{1} << 52);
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
  held.due = now() + rng_.between(period, period * 3 / 2);
}

// The sender has stored it on the other holders as well, so this node need not do so soon.
void KademliaNode::handle(Place from, const Store& store) {
  meet(from);
  if (!values_.contains(store.key)) log_and_apply(store, !bugs_.has(Bug::kad_values_volatile));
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

// --- node lookups ---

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
  const bool is_futile =
      looks ? silent >= config_.k : std::ssize(closest) < std::min(config_.k, cluster_size());
  if (lookup.client && is_futile) {
    reply_error(*lookup.client, ErrorCode::temporarily_unavailable, "too few nodes answer");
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
  const NodeTime max_wait = std::chrono::milliseconds(config_.answer_ms);
  std::erase_if(lookups_, [&](const auto& entry) {
    const Lookup& lookup = entry.second;
    if (now() - lookup.began < answers_in_a_lookup * max_wait) return false;
    if (lookup.client) reply_error(*lookup.client, ErrorCode::timeout, "nodes do not answer");
    return true;
  });
  std::set<std::int64_t> held_up;
  for (auto& [number, lookup] : lookups_) {
    for (auto& [node, candidate] : lookup.candidates) {
      const bool is_late = candidate.state == Candidate::State::asked && node != place() &&
                           now() - candidate.since > max_wait;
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

// --- simulation, with the invariant that a responsive contact is never evicted ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<KademliaNode, BucketWatch>("kademlia", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"alpha", &Config::alpha, "k", &Config::k,
                        "a lookup asks some of the k closest nodes at a time "
                        "(Maymounkov and Mazieres, 2002)"});
  return target;
}

}  // namespace faultrig::kademlia
