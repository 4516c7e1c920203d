// What must hold in every moment of a causal_kv cluster, checked from outside on the states of its
// nodes, after every step of every node; never from bug switches. The README lists the properties.
//
// Which writes there are, what each really came after and what each node has is made from the logs
// as they grow; clocks and dependencies that nodes state are only compared with it. Only the node
// that took the step is looked at, and only what is new of it: a step that changed nothing costs a
// few comparisons and no allocation. Memory is linear in the writes of the run times the nodes.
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
  // The nodes must be CausalNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  void on_request(const Message& request) override;
  void on_reply(const Message& reply) override;
  // Nodes agree when they show the same writes, and the same values.
  std::string disagreement(std::span<const Node* const> nodes) const override {
    return first_difference(nodes).words;
  }
  NodeName behind(std::span<const Node* const> nodes) const override {
    return first_difference(nodes).behind;
  }
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  struct Difference {
    std::string words;
    NodeName behind;
  };
  Difference first_difference(std::span<const Node* const> nodes) const;

  // A write as its origin took it into its log.
  struct KnownWrite {
    SharedWrite write;          // nullptr: a number that was left out
    VectorClock after;          // what the origin had
    bool is_elsewhere = false;  // another node has it
  };
  // A node after its last step. What it had in a life that ended stays until it starts again.
  struct Seen {
    std::vector<SharedWrite> log;
    VectorClock clock;          // of that log, counted here
    Stamp latest_stamp = 0;     // in that log
    std::size_t shown = 0;      // as it said
    VectorClock shown_clock;    // of the shown part of the log
    Store store;                // what the shown part gives by the conflict rule
    Sequence acknowledged = 0;  // its last own write that a client was told is safe
    std::uint64_t exchanges = 0;
    std::int64_t life = 0;
    void take(const SharedWrite& write);
  };
  // One step of one node: what it was, what it is.
  struct Step {
    const CausalNode& node;
    Seen& seen;
  };

  void begin_life(const Step& step);
  void follow_shown(const Step& step);
  void check_exchange(const Step& step);

  // invariant_checks.cpp: of a write that a node has taken into its log; `step.seen` is from before
  void check_own(const Step& step, const SharedWrite& write);
  void check_dependencies(const Step& step, const Write& write);
  void check_delivered(const Step& step, const SharedWrite& write);
  void check_order(const Step& step, const Write& write, const VectorClock& after);

  // invariant_checks.cpp
  void check_survived(const Step& step);

  Findings findings_;
  std::vector<Seen> seen_;                       // by node
  std::vector<std::vector<KnownWrite>> writes_;  // by origin and number
  // What clients have asked for, by client and msg_id.
  std::map<std::pair<std::string, std::int64_t>, Change> open_changes_;
  const CausalNode* stepped_ = nullptr;  // took the last step
};

}  // namespace faultrig::causal_kv
