// The invariants of a causal_kv cluster, checked after every step of every node. They look at node
// states, never at which bugs are switched on. The README lists the properties.
//
// The true causal order is derived from the logs as they grow, and the clocks and dependencies that
// nodes claim are compared with it. Only the changes on the node that stepped are examined, so a
// step that changed nothing costs a few comparisons and no allocation. Memory is linear in the
// run's writes times the nodes.
#pragma once

#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/causal_kv/causal_node.hpp"
#include "targets/kit/observers.hpp"

namespace faultrig::causal_kv {

class Invariants final : public ClusterObserver {
 public:
  // Checks the new writes, the vector clock and the visible values of the node that stepped. The
  // nodes must be CausalNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // Remembers a client's update, so that `on_reply` can check its acknowledgement.
  void on_request(const Message& request) override;
  // Reports a violation if a node acknowledges an update that is not yet visible on it.
  void on_reply(const Message& reply) override;
  // Describes the first difference in the running nodes' visible writes or values. Returns an empty
  // string if they have converged.
  std::string disagreement(std::span<const Node* const> nodes) const override {
    return first_difference(nodes).words;
  }
  // Returns a node that lacks a write that is visible on another, or an empty name if none is
  // found.
  NodeName lagging_node(std::span<const Node* const> nodes) const override {
    return first_difference(nodes).behind;
  }
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  struct Difference {
    std::string words;
    NodeName behind;
  };
  // Describes the first difference in the running nodes' visible writes or values, and names the
  // node that lags, if one does. Both fields are empty if the nodes agree.
  Difference first_difference(std::span<const Node* const> nodes) const;

  // A write as its origin logged it.
  struct KnownWrite {
    SharedWrite write;          // null if the sequence number was skipped
    VectorClock after;          // its true dependencies: the origin's log at that time
    bool is_elsewhere = false;  // another node has it
  };
  // A node's state after its last step. It is kept while the node is down.
  struct Seen {
    std::vector<SharedWrite> log;
    VectorClock clock;          // computed from `log`, not taken from the node
    Stamp latest_stamp = 0;     // the highest timestamp in `log`
    std::size_t shown = 0;      // the length of the visible prefix, according to the node
    VectorClock shown_clock;    // the clock of the visible prefix
    Store store;                // the expected values for the visible prefix
    Sequence acknowledged = 0;  // its last local write that was acknowledged to a client
    std::uint64_t exchanges = 0;
    std::int64_t life = 0;
    // Appends the write to `log`, and updates `clock` and `latest_stamp`.
    void take(const SharedWrite& write);
  };
  // A node after a step, together with its previously observed state.
  struct Step {
    const CausalNode& node;
    Seen& seen;
  };

  // Checks that a starting node has lost no acknowledged or visible write, and rebuilds `step.seen`
  // from its recovered log.
  void begin_life(const Step& step);
  // Applies the newly visible writes to the expected store, and compares the node's store with it.
  void follow_shown(const Step& step);
  // Checks that the node has every write that its last anti-entropy peer reported.
  void check_exchange(const Step& step);

  // Records a write that the node has just created, and checks its sequence number and
  // dependencies. Here and in the next three checks, `step.seen` does not include the write yet.
  void check_own(const Step& step, const SharedWrite& write);
  // Checks that a new local write depends on everything in its node's log and has a higher
  // timestamp.
  void check_dependencies(const Step& step, const Write& write);
  // Checks that a write just delivered from a peer matches what its origin created, is not a
  // duplicate, and arrives in causal order.
  void check_delivered(const Step& step, const SharedWrite& write);
  // Reports a violation if the node delivers the write before one of its true dependencies,
  // `after`.
  void check_order(const Step& step, const Write& write, const VectorClock& after);

  // Checks that a restart has lost no write that must be durable.
  void check_survived(const Step& step);

  Findings findings_;
  std::vector<Seen> seen_;                       // by node
  std::vector<std::vector<KnownWrite>> writes_;  // by origin and number
  // Pending client writes, by client and msg_id.
  std::map<std::pair<std::string, std::int64_t>, Change> open_changes_;
  const CausalNode* stepped_ = nullptr;  // the node that took the last step
};

}  // namespace faultrig::causal_kv
