// shard_kv for a simulation (harness/node/simulated_target.hpp), and what it promises inside:
// members of a group execute the same commands, and no two groups have one shard by the same
// change.
#include <fmt/format.h>

#include "harness/errors.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/shard_kv/shard_node.hpp"

namespace faultrig::shard_kv {
namespace {

class GroupWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const ShardNode*>(nodes[stepped]);
    if (node == nullptr) return;
    look(node->master(), -1, stepped);
    look(node->data(), node->group(), stepped);
    for (const auto& [number, shard] : node->data().machine().shards) {
      if (shard.since == 0) continue;
      const auto [first, is_new] = owners_.emplace(std::pair(number, shard.since), node->group());
      if (is_new || first->second == node->group()) continue;
      findings_.report("one-owner", fmt::format("groups {} and {} both have shard {} by change {}",
                                                first->second, node->group(), number, shard.since));
    }
  }
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  // Left alone, every shard comes to be served, though the master may be moving one just now.
  std::string disagreement(std::span<const Node* const> nodes) const override {
    std::set<std::int64_t> served;
    std::int64_t count = 0;
    for (const Node* each : nodes) {
      if (each == nullptr) continue;
      const auto* node = static_cast<const ShardNode*>(each);
      count = std::ssize(node->master().machine().shards);
      for (const auto& [number, shard] : node->data().machine().shards) {
        if (!shard.is_leaving) served.insert(number);
      }
    }
    for (std::int64_t number = 0; number < count; ++number) {
      if (!served.contains(number)) return fmt::format("no group serves shard {}", number);
    }
    return "";
  }
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  template <typename Machine>
  void look(const paxos::PaxosNode<Machine>& node, std::int64_t group, std::size_t place) {
    paxos::Slot& seen = seen_[{group, place}];
    seen = std::min(seen, node.executed());
    for (auto at = node.log().upper_bound(seen); at != node.log().end(); ++at) {
      const std::uint64_t digest = field_digest(at->second);
      const auto [first, is_new] = commands_.emplace(std::pair(group, at->first), digest);
      if (is_new || first->second == digest) continue;
      findings_.report("one-value", fmt::format("n{} has executed another command in slot {} than "
                                                "other members of its group",
                                                place + 1, at->first));
    }
    seen = node.executed();
  }

  Findings findings_;
  std::map<std::pair<std::int64_t, paxos::Slot>, std::uint64_t> commands_;
  std::map<std::pair<std::int64_t, std::size_t>, paxos::Slot> seen_;
  std::map<std::pair<std::int64_t, std::int64_t>, std::int64_t> owners_;  // of a shard by a change
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ShardNode, GroupWatch>("shard_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "shard_kv");
    if (config.groups <= static_cast<std::int64_t>(around.nodes)) return;
    throw UsageError(
        fmt::format("{} groups of {} nodes: some have none", config.groups, around.nodes),
        "choose `groups` up to the number of nodes");
  };
  return target;
}

}  // namespace faultrig::shard_kv
