// pbft_kv for a simulation (harness/node/simulated_target.hpp), and what it promises inside: honest
// nodes execute the same request in each slot.
#include <fmt/format.h>

#include "targets/kit/liars.hpp"
#include "targets/kit/step_watch.hpp"
#include "targets/pbft_kv/pbft_node.hpp"

namespace faultrig::pbft_kv {
namespace {

class HonestWatch final : public StepWatch {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const PbftNode*>(nodes[stepped]);
    if (node == nullptr || node->lies()) return;
    std::size_t& seen = seen_[stepped];
    seen = std::min(seen, node->entries().size());  // it may have started again
    for (; seen < node->entries().size(); ++seen) {
      const Digest digest = digest_of(node->entries()[seen].request);
      if (seen == first_.size()) first_.emplace_back(digest, stepped);
      if (first_[seen].first == digest) continue;
      findings_.report("one-request",
                       fmt::format("n{} and n{} have executed different requests in slot {}",
                                   first_[seen].second + 1, stepped + 1, seen + 1));
    }
  }

 private:
  std::vector<std::pair<Digest, std::size_t>> first_;  // of each slot, and who came first
  std::map<std::size_t, std::size_t> seen_;
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<PbftNode, HonestWatch>("pbft_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "pbft_kv");
    check_liars({config.silent, config.equivocates, config.forges}, around.nodes,
                "`silent`, `equivocates` and `forges`");
  };
  return target;
}

}  // namespace faultrig::pbft_kv
