// What a Maelstrom network offers to its nodes: services and a topology.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/node/message.hpp"
#include "harness/node/node.hpp"
#include "harness/random.hpp"

namespace faultrig {

// The services that a Maelstrom network offers to its nodes, each by its name:
//   lin-kv   a linearizable key-value store: read, write, cas
//   seq-kv   a sequentially consistent one: who only reads may be shown an old state, though never
//            an older one than it has seen
//   lww-kv   replicas that take each other's values, the last write winning; others are lost
//   lin-tso  a clock: `ts` is answered with 0, 1, 2 ...
//
// One request, one answer; the state of all of them lives here and outlives every node. The carrier
// of the messages owns this and calls it from one thread. Cost: O(log keys) a request.
// Source: Maelstrom, doc/services.md and src/maelstrom/service.clj.

inline constexpr std::array<std::string_view, 4> maelstrom_service_names = {"lin-kv", "seq-kv",
                                                                            "lww-kv", "lin-tso"};
bool is_maelstrom_service(std::string_view name);

// A store every state of which can still be read for a while.
class VersionedStore {
 public:
  // How many states can be read, the newest included.
  static constexpr std::int64_t kept_states = 32;

  std::int64_t newest() const { return newest_; }
  std::int64_t oldest() const { return newest_ < kept_states ? 0 : newest_ - kept_states + 1; }
  // nullptr where the key did not exist in that state.
  const Value* read(const Value& key, std::int64_t state) const;
  void write(const Value& key, Value value);  // makes a new state

 private:
  std::int64_t newest_ = 0;
  // By key: the states in which it changed, and to what; of the old ones only what can be read.
  std::map<Value, std::deque<std::pair<std::int64_t, Value>>> changes_;
};

class MaelstromServices {
 public:
  // `random` decides which of the states that a service may show it shows.
  explicit MaelstromServices(Random random) : random_(random) {}
  // To a request for one of them, named as its `dest`. An error where it makes no sense.
  Message answer(const Message& request);

 private:
  struct Stamped {
    std::int64_t time = 0;  // 0: nothing is there yet
    Value value;
  };
  using Replicas = std::array<Stamped, 5>;

  Value::Map sequential(const std::string& client, const Value& request);
  Value::Map last_write_wins(const Value& request);

  Random random_;
  VersionedStore linearizable_;
  VersionedStore sequential_;
  std::map<std::string, std::int64_t> seen_;  // by client: the latest state of `sequential_`
  std::map<Value, Replicas> replicas_;        // by key
  std::int64_t next_time_ = 0;                // of lin-tso
};

// Whom each node is told to talk to: the neighbours that Maelstrom's workload `broadcast` suggests
// in its message `topology`, by the names of its flag --topology.
//
//   grid   as square as can be        line   each with the next       total   each with all
//   tree2, tree3, tree4   a tree of so many children a node, the first node on top; tree is tree2
//
// Pure; cost: O(edges). Source: Maelstrom, src/maelstrom/workload/broadcast.clj.

// All names there are.
const std::vector<std::string>& topology_names();

// {"n0":["n1"],"n1":["n0"]}; nil for an unknown name.
Value topology_of(std::string_view name, const std::vector<NodeName>& nodes);

}  // namespace faultrig
