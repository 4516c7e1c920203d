// The invariants of a crdt_store cluster, checked after every step.
//
// - owner-counts: no replica has a higher count for another replica than that replica itself.
// - nothing-lost: G-set elements and deletions that were visible stay visible, even after a
//   restart.
//
// The first is checked only between running nodes, since one that is down may have more on its
// disk. Cost: linear in the number of nodes.
#pragma once

#include <map>

#include "harness/node/simulated_target.hpp"
#include "targets/crdt_store/crdt_node.hpp"
#include "targets/kit/observers.hpp"

namespace faultrig::crdt_store {

class Invariants final : public ClusterObserver {
 public:
  // Checks that no replica has a higher count for a node than that node itself, and that the node
  // that stepped has not lost set elements or deletions.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  // Describes a difference between two running replicas, or returns an empty string if all agree.
  std::string disagreement(std::span<const Node* const> nodes) const override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  // Reports owner-counts if `other` has a higher count for `owner` than `owner` itself.
  void compare_slots(const CrdtNode& owner, const CrdtNode& other);

  Findings findings_;
  std::map<std::size_t, std::size_t> shown_;  // elements and deletions, by node
};

}  // namespace faultrig::crdt_store
