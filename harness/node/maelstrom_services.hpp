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

// The services that a Maelstrom network offers to its nodes:
// - lin-kv is a linearizable key-value store with read, write and cas.
// - seq-kv is sequentially consistent. A client that only reads may see a stale state, but never
//   one older than it has seen before.
// - lww-kv has replicas that merge by last write wins, so other writes are lost.
// - lin-tso is a timestamp oracle, which answers `ts` with 0, 1, 2 ...
//
// Source: Maelstrom, doc/services.md and src/maelstrom/service.clj.
inline constexpr std::array<std::string_view, 4> maelstrom_service_names = {"lin-kv", "seq-kv",
                                                                            "lww-kv", "lin-tso"};
bool is_maelstrom_service(std::string_view name);

// A key-value store that keeps its recent states, numbered in order, for stale reads.
class VersionedStore {
 public:
  // How many states can be read, the newest included.
  static constexpr std::int64_t kept_states = 32;

  // Returns the number of the latest state.
  std::int64_t newest() const { return newest_; }
  // Returns the number of the oldest state that can still be read.
  std::int64_t oldest() const { return newest_ < kept_states ? 0 : newest_ - kept_states + 1; }
  // Returns the key's value in the given state, or nullptr if it did not exist then.
  const Value* read(const Value& key, std::int64_t state) const;
  void write(const Value& key, Value value);  // makes a new state

 private:
  std::int64_t newest_ = 0;
  // For each key, its (state, value) changes, back to the oldest one that can still be read.
  std::map<Value, std::deque<std::pair<std::int64_t, Value>>> changes_;
};

// Implements all of these services. Their state survives the restart of any node. The transport
// owns this object, and calls it from one thread. Cost: O(log keys) for each request.
class MaelstromServices {
 public:
  // `random` chooses among the states that a weakly consistent service may return.
  explicit MaelstromServices(Random random) : random_(random) {}
  // Returns the reply of the service `request.dest`, which is an error if the request is invalid.
  Message answer(const Message& request);

 private:
  struct Stamped {
    std::int64_t time = 0;  // 0: never written
    Value value;
  };
  using Replicas = std::array<Stamped, 5>;

  // Serves a seq-kv request from a random state that is no older than the client has seen. A
  // request that would change that state runs on the newest one instead.
  Value::Map sequential(const std::string& client, const Value& request);
  // Serves an lww-kv request on a random replica, after merging one random replica into another.
  Value::Map last_write_wins(const Value& request);

  Random random_;
  VersionedStore linearizable_;
  VersionedStore sequential_;
  std::map<std::string, std::int64_t> seen_;  // the newest seq-kv state that each client saw
  std::map<Value, Replicas> replicas_;        // by key
  std::int64_t next_time_ = 0;                // lin-tso's next timestamp
};

// Returns the values of Maelstrom's --topology flag, which sets the neighbors that the `broadcast`
// workload suggests to each node:
// - grid: a grid that is as square as possible
// - line: a chain
// - total: a full mesh
// - tree2 (or tree), tree3, tree4: a tree with that fan-out, rooted at the first node
//
// Source: Maelstrom, src/maelstrom/workload/broadcast.clj.
const std::vector<std::string>& topology_names();

// Returns each node's neighbors, as in {"n0":["n1"],"n1":["n0"]}, or nil for an unknown topology.
// Cost: O(edges).
Value topology_of(std::string_view name, const std::vector<NodeName>& nodes);

}  // namespace faultrig
