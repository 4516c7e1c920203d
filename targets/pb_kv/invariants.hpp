// The invariants of primary-backup replication. They look at the servers' logs and at client
// traffic. Every reply carries its operation's log position.
//
// - acknowledged-write: a new primary has every acknowledged write.
// - one-order, stale-read: a write or read that starts after a reply gets a later position.
// - same-order: the backup has each operation at the same position as the primary.
// - exactly-once: no request gets two positions.
//
// Cost: O(log n) per step, plus a scan of each new primary's log.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/observers.hpp"
#include "targets/pb_kv/pb_node.hpp"

namespace faultrig::pb_kv {

class Invariants final : public ClusterObserver {
 public:
  // Checks that a primary has all acknowledged writes and no request twice, or that a backup's last
  // operation is at the same log position as on the primary.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // Records the highest log position that any reply had when this request was sent.
  void on_request(const Message& request) override;
  // Checks that the reply's log position is later than that of every reply before its request.
  void on_reply(const Message& reply) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  // Copies the primary's order of requests, and checks acknowledged-write and exactly-once.
  void follow_primary(const PbNode& primary);

  Findings findings_;
  std::int64_t answered_ = 0;  // the highest position in any reply
  std::int64_t changed_ = 0;   // the highest position in a reply to a write
  // For each request, by client and msg_id: the highest position replied before it was sent.
  std::map<std::pair<std::string, std::int64_t>, std::int64_t> asked_;
  // The newest view whose primary has learned of it.
  std::int64_t view_ = 0;
  std::vector<std::string> order_;  // request ids, in log order
  std::set<std::string> placed_;
};

}  // namespace faultrig::pb_kv
