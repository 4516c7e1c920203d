// tendermint_kv for a simulation (harness/node/simulated_target.hpp).
#include "harness/node/simulated_target.hpp"
#include "targets/kit/findings.hpp"
#include "targets/kit/liars.hpp"
#include "targets/tendermint_kv/tendermint_node.hpp"

namespace faultrig::tendermint_kv {
namespace {

// A node that has precommitted a block prevotes no other without a proof that is as new.
class LockWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const TendermintNode*>(nodes[stepped]);
    if (node == nullptr) return;
    const Ballot* lock = nullptr;
    for (const auto& [stage, vote] : node->votes()) {
      const Ballot& ballot = vote.ballot;
      if (!ballot.block) continue;
      if (ballot.step == precommit) lock = &ballot;
      if (ballot.step == precommit || lock == nullptr || vote.proof_round >= lock->round ||
          hash_of(ballot.block) == hash_of(lock->block)) {
        continue;
      }
      findings_.report("lock",
                       fmt::format("{} has precommitted a block in round {} of height {}, and "
                                   "prevotes another in round {}",
                                   node->name(), lock->round, ballot.height, ballot.round),
                       {vote.proof_round > 0 ? "with an older proof" : "without a proof"});
    }
  }
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  Findings findings_;
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<TendermintNode, LockWatch>("tendermint_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "tendermint_kv");
    check_liars({config.silent, config.equivocates, config.forks}, around.nodes,
                "`silent`, `equivocates` and `forks`");
  };
  return target;
}

}  // namespace faultrig::tendermint_kv
