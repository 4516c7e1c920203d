// membership for a simulation (harness/node/simulated_target.hpp), and what it promises inside:
// nobody is suspected before others have tried to reach it.
#include <fmt/format.h>

#include "targets/kit/option_order.hpp"
#include "targets/kit/step_watch.hpp"
#include "targets/membership/member_node.hpp"

namespace faultrig::membership {
namespace {

class ProbeWatch final : public StepWatch {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const MemberNode*>(nodes[stepped]);
    if (node == nullptr || !node->rashly_suspected()) return;
    findings_.report("second-opinion",
                     fmt::format("n{} suspects n{} and has asked nobody else to reach it",
                                 stepped + 1, *node->rashly_suspected() + 1));
  }
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<MemberNode, ProbeWatch>("membership", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"answer_ms", &Config::answer_ms, "period_ms", &Config::period_ms,
                        "others are asked before the next ping"});
  return target;
}

}  // namespace faultrig::membership
