#include "harness/run/responsiveness.hpp"

#include <algorithm>

#include "harness/run/service.hpp"

namespace faultrig {

void Responsiveness::see(const Event& event) {
  if (event.type == EventType::invoke || event.node.empty()) return;
  const std::string_view error = event.error ? *event.error : std::string_view();
  const auto failure = transport_failure_of(error);
  if (failure == TransportFailure::timed_out) nodes_[event.node].timeout = event.time;
  if (!failure && error_word(error) != cut_off_word) nodes_[event.node].response = event.time;
}

std::vector<NodeName> Responsiveness::silent_since(Time since) const {
  std::vector<NodeName> silent;
  int responding = 0;
  for (const auto& [node, last] : nodes_) {
    if (last.response >= since) {
      ++responding;
    } else if (last.response != Time::min() && last.timeout >= since) {
      silent.push_back(node);
    }
  }
  return responding >= 2 ? silent : std::vector<NodeName>();
}

void take_stacks_if_stuck(RunParts& parts, RunRecord& record) {
  if (parts.is_simulated || parts.folder == nullptr) return;
  std::vector<NodeName> stuck = parts.stuck_nodes();
  const bool lacks_progress = record.progress && !record.progress->reached;
  bool serves_nobody = false;
  if (const auto& recovery = record.recovery) {
    stuck.insert(stuck.end(), recovery->unresponsive.begin(), recovery->unresponsive.end());
    stuck.insert(stuck.end(), recovery->not_listening.begin(), recovery->not_listening.end());
    stuck.insert(stuck.end(), recovery->without_updates.begin(), recovery->without_updates.end());
    serves_nobody = serves_nobody || recovery->unserved_since;
  }
  // The nodes outside the healed majority were down or cut off then, so their stacks say nothing.
  const auto is_left_out = [&](const NodeName& node) {
    return lacks_progress && !serves_nobody && std::ranges::count(record.progress->core, node) == 0;
  };
  if (stuck.empty() && !serves_nobody && !lacks_progress) return;
  for (const bool is_stuck : {true, false}) {
    for (NodeRecord& node : record.nodes) {
      if ((std::ranges::count(stuck, node.name) > 0) != is_stuck) continue;
      if (!is_stuck && is_left_out(node.name)) continue;
      if (parts.cluster.status(node.name).state != NodeState::running) continue;
      const std::string dump = parts.cluster.kill_with_stacks(node.name);
      if (dump.empty()) continue;
      write_file(parts.folder->node(node.name) / "threads.txt", dump);
      node.threads = read_thread_dump(dump);
    }
  }
}

}  // namespace faultrig
