// The invariants of a dynamo cluster, checked after every step of every node. They look at the
// nodes' durable data and reported events, never at which bugs are switched on. The README lists
// the properties.
//
// Only the changed keys of the node that stepped are examined, so a step that changed nothing costs
// a few comparisons. Memory is linear in the keys times the nodes.
#pragma once

#include <map>
#include <span>
#include <string>
#include <tuple>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/dynamo/dynamo_node.hpp"
#include "targets/kit/observers.hpp"

namespace faultrig::dynamo {

class Invariants final : public ClusterObserver {
 public:
  explicit Invariants(DynamoConfig config = {}) : config_(config) {}

  // Checks the versions that the node created, the changes to its disk and the requests that it
  // answered in this step. The nodes must be DynamoNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // For a read, records the client's acknowledged writes of the key, to check read-your-writes
  // later.
  void on_request(const Message& request) override;
  void on_reply(const Message&) override {}
  // Describes why the running nodes have not converged: their memberships or replicas differ, a
  // hint is undelivered, or an acknowledged write is missing. Returns an empty string otherwise.
  std::string disagreement(std::span<const Node* const> nodes) const override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  // One node's durable versions of one key. They are kept while the node is down.
  struct Held {
    std::map<std::optional<NodeIndex>, Versions> copies{{std::nullopt, {}}};  // by Slot::owner
    Context had;  // every version that its own replica ever held, with their causal pasts
    // Returns the versions in the node's own replica, without hints.
    const Versions& own() const { return copies.at(std::nullopt); }
    // Returns whether the replica or any hint has this version or one that supersedes it.
    bool covers(const Version& version, Conflict conflict) const;
  };
  struct Expected {  // a version that a read must reflect, because its client wrote it
    SharedVersion version;
    bool is_own_copy = false;  // the node had it when it began to read
  };

  // Checks of the durable data, in invariant_checks.cpp.
  // Updates the observer's copy of the node's durable versions, and checks that none was lost or
  // resurrected.
  void follow_disk(const DynamoNode& node);
  // Reports each version in `before` that is gone from `now` without having been superseded, handed
  // off or safely garbage-collected.
  void check_lost(const DynamoNode& node, const Value& key, const Held& before, Held& now);
  // Reports the violation for a version that the node has lost from its replica, or from its hint
  // for `owner` if that is set.
  void report_lost(const DynamoNode& node, const Value& key, std::optional<NodeIndex> owner,
                   const Version& version, const Held& before, const Held& now);
  // Returns whether `version` is a tombstone. Reports a violation if a node still has what it
  // deleted.
  bool may_forget(const DynamoNode& node, const Value& key, const Version& version);
  // Reports a version that is back in the node's replica after it was overwritten or deleted.
  void check_new(const DynamoNode& node, const Value& key, const Held& before, const Held& now);
  // Returns whether the node has the version, or one that supersedes it.
  bool has(NodeIndex node, const Value& key, const Version& version) {
    return disks_[node][key].covers(version, config_.conflict);
  }
  // Returns whether some tombstone supersedes the version.
  bool is_deleted(const Value& key, const Version& version) const;

  // Checks of client requests, in the same file.
  // Checks that a write's new version supersedes all that its writer had seen, and that an add
  // keeps all set elements. Remembers the version if it is a tombstone.
  void check_made(const DynamoNode& node, const Operation& operation);
  // Notes which of the versions that a read must reflect are on the coordinator's own disk.
  void on_begun(const DynamoNode& node, const Message& request);
  // Checks that an acknowledged write is durable on W nodes, and records it for later reads.
  void on_write(const DynamoNode& node, const Operation& operation);
  // Checks an answered read for read-your-writes and read-repair.
  void on_read(const DynamoNode& node, const Operation& operation);

  DynamoConfig config_;
  Findings findings_;
  bool is_static_ = true;                                      // nobody has joined or left
  std::vector<std::map<Value, Held>> disks_;                   // by node
  std::map<Value, std::vector<Versions>> tombstones_;          // all that were ever made
  std::map<std::pair<std::string, Value>, Versions> written_;  // by client and key
  // Pending reads, by client, node and msg_id.
  std::map<std::tuple<std::string, NodeName, std::int64_t>, std::vector<Expected>> reads_;
  // Each key's acknowledged versions that no other acknowledged version supersedes.
  std::map<Value, Versions> acknowledged_;
};

}  // namespace faultrig::dynamo
