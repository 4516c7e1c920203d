// What must hold of a primary with its backup. Known are the servers' operations, what clients ask
// and what they are told; every answer carries the place that its operation got.
//
//   acknowledged-write  a new primary has every change that a client was told of
//   one-order, stale-read   what is asked after an answer gets a later place: changes and reads
//   same-order          the backup has each operation at the place that the primary gave it
//   exactly-once        no request gets two places
//
// Cost: O(log) a step; a new primary takes all its operations.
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
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  void on_request(const Message& request) override;
  void on_reply(const Message& reply) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  void follow_primary(const PbNode& primary);

  Findings findings_;
  std::int64_t answered_ = 0;  // the highest place that a client was told
  std::int64_t changed_ = 0;   // ... of a change
  std::map<std::pair<std::string, std::int64_t>, std::int64_t> asked_;  // ... before this request
  // The newest view that has a primary who knows of it.
  std::int64_t view_ = 0;
  std::vector<std::string> order_;  // requests
  std::set<std::string> placed_;
};

}  // namespace faultrig::pb_kv
