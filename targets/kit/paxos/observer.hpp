// The invariant of a Paxos group, one-value: no two members execute different commands in one slot.
// It is checked after every step. The state machines are compared only by `disagreement`.
#pragma once

#include <fmt/format.h>

#include <map>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/observers.hpp"
#include "targets/kit/paxos/node.hpp"

namespace faultrig::paxos {

template <typename Machine>
class PaxosObserver : public ClusterObserver {
 public:
  // Reports a violation if the node that stepped executed another command in a slot than was first
  // seen there.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const PaxosNode<Machine>*>(nodes[stepped]);
    if (node == nullptr) return;
    Slot& seen = seen_[stepped];
    seen = std::min(seen, node->executed());  // it may have restarted
    for (auto at = node->log().upper_bound(seen); at != node->log().end(); ++at) {
      const auto [first, is_new] =
          commands_.emplace(at->first, std::pair(field_digest(at->second), stepped));
      if (is_new || first->second.first == field_digest(at->second)) continue;
      const std::size_t other = first->second.second;
      findings_.report(
          "one-value",
          other == stepped
              ? fmt::format("n{} has executed a command in slot {} and, after a restart, another",
                            stepped + 1, at->first)
              : fmt::format("n{} and n{} have executed different commands in slot {}", other + 1,
                            stepped + 1, at->first));
    }
    seen = node->executed();
  }
  void on_request(const faultrig::Message&) override {}
  void on_reply(const faultrig::Message&) override {}
  // Describes two running nodes whose state machines differ, or returns an empty string if all
  // agree.
  std::string disagreement(std::span<const Node* const> nodes) const override {
    const PaxosNode<Machine>* first = nullptr;
    for (const Node* each : nodes) {
      const auto* node = static_cast<const PaxosNode<Machine>*>(each);
      if (node == nullptr) continue;
      if (first == nullptr) first = node;
      if (field_digest(node->machine()) == field_digest(first->machine())) continue;
      return fmt::format("{} has executed {} commands, {} has executed {}, and their states differ",
                         first->name(), first->executed(), node->name(), node->executed());
    }
    return "";
  }
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 protected:
  Findings findings_;

 private:
  std::map<Slot, std::pair<std::uint64_t, std::size_t>> commands_;  // digest and first executor
  std::map<std::size_t, Slot> seen_;
};

}  // namespace faultrig::paxos
