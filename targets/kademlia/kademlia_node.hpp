// A hash table over many nodes, in which a value lies on the k nodes closest to its key. A node
// that looks for them asks the closest ones that it knows, `alpha` at a time, hears of closer ones,
// and goes on until the k closest that answer have all been asked. Holders store their values anew
// from time to time, so the values follow when nodes come and go. A value never changes.
//
// Every message tells its receiver of a contact. In place of the paper's refresh of buckets, a node
// pings the nodes of its configuration in turn, which also mends a network that was cut. The
// methods lie in files by role: kademlia_node.cpp (clients, values), lookups.cpp.
//
// Source: Maymounkov and Mazieres, "Kademlia: A Peer-to-peer Information System Based on the XOR
// Metric" (2002).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "targets/kademlia/bugs.hpp"
#include "targets/kademlia/options.hpp"
#include "targets/kademlia/routing_table.hpp"
#include "targets/kit/small_structs.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::kademlia {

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

  // lookups.cpp
  void handle(Place from, const Find& find);
  void handle(Place from, const Found& found);
  void begin(Lookup lookup);
  void go_on(std::int64_t number);
  void finish(std::int64_t number, const std::vector<Place>& closest);
  void give_up_late();
  std::vector<Place> closest_of(std::vector<Place> nodes, const Value& key) const;

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  RoutingTable table_{0, 1, false};
  std::optional<Place> evicted_alive_;
  std::map<Place, NodeTime> pinged_;  // and not heard since
  Place last_pinged_ = 0;
  std::map<Value, Held> values_;
  std::map<std::int64_t, Lookup> lookups_;
  std::int64_t last_lookup_ = 0;
};

}  // namespace faultrig::kademlia
