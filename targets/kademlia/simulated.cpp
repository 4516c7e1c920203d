// kademlia for a simulation (harness/node/simulated_target.hpp), and what it promises inside: a
// contact that answers keeps its place.
#include "targets/kademlia/kademlia_node.hpp"
#include "targets/kit/option_order.hpp"
#include "targets/kit/report.hpp"
#include "targets/kit/step_watch.hpp"

namespace faultrig::kademlia {
namespace {

class BucketWatch final : public StepWatch {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const KademliaNode*>(nodes[stepped]);
    if (node == nullptr || !node->evicted_alive()) return;
    report(findings_, "old-contacts-stay", {}, "{} drops n{}, which answers, for a newcomer", *node,
           *node->evicted_alive() + 1);
  }
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<KademliaNode, BucketWatch>("kademlia", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"alpha", &Config::alpha, "k", &Config::k,
                        "a lookup asks some of the k closest nodes at a time "
                        "(Maymounkov and Mazieres, 2002)"});
  return target;
}

}  // namespace faultrig::kademlia
