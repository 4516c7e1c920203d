// rpc_gateway for a simulation (harness/node/simulated_target.hpp), and what it promises inside:
// the ledger forgets no change, also over restarts.
#include <fmt/format.h>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/observers.hpp"
#include "targets/rpc_gateway/gateway_node.hpp"

namespace faultrig::rpc_gateway {
namespace {

class LedgerWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    if (stepped != 0 || nodes[0] == nullptr) return;
    const std::int64_t changes = static_cast<const GatewayNode*>(nodes[0])->changes();
    if (changes < changes_) {
      findings_.report("changes-kept",
                       fmt::format("the ledger had {} changes and has {}", changes_, changes));
    }
    changes_ = changes;
  }
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  std::string disagreement(std::span<const Node* const> nodes) const override {
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const auto* gateway = static_cast<const GatewayNode*>(nodes[i]);
      if (gateway == nullptr || gateway->is_breaker_closed()) continue;
      return fmt::format("the circuit breaker of n{} is still open", i + 1);
    }
    return "";
  }
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  Findings findings_;
  std::int64_t changes_ = 0;
};

}  // namespace

SimulatedTarget simulated_target() {
  return simulated_target_of<GatewayNode, LedgerWatch>("rpc_gateway", config_options(), bugs_named);
}

}  // namespace faultrig::rpc_gateway
