// mapreduce for a simulation (harness/node/simulated_target.hpp), and what it promises inside: the
// result of a task counts once.
#include <fmt/format.h>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/kit/findings.hpp"
#include "targets/mapreduce/mapreduce_node.hpp"

namespace faultrig::mapreduce {
namespace {

class TaskWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const MapReduceNode*>(nodes[stepped]);
    if (node == nullptr || node->counted_twice() == 0) return;
    findings_.report("task-counts-once", "two results of one task were added up");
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
      simulated_target_of<MapReduceNode, TaskWatch>("mapreduce", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings&) {
    const Config config = config_from(settings, config_options(), "mapreduce");
    if (config.task_ms > config.work_ms) return;
    throw UsageError(
        fmt::format("task_ms = {} is not above work_ms = {}", config.task_ms, config.work_ms),
        "every task would be given to all workers before the first can be done with it");
  };
  return target;
}

}  // namespace faultrig::mapreduce
