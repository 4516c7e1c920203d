#include "targets/epaxos_kv/execution.hpp"

#include <algorithm>

namespace faultrig::epaxos_kv {
namespace {

// All that the next instance of this leader reaches; empty if one of them is not committed.
std::vector<InstanceRef> reach_of(std::size_t leader, const Frontier& executed,
                                  const Dependencies& dependencies) {
  Frontier visited = executed, reached = executed;
  ++reached[leader];
  std::vector<InstanceRef> cells;
  while (visited != reached) {
    for (std::size_t row = 0; row < reached.size(); ++row) {
      if (visited[row] == reached[row]) continue;
      cells.emplace_back(++visited[row], static_cast<Place>(row));
      const Frontier* after = dependencies(cells.back());
      if (after == nullptr) return {};
      merge_frontier(reached, *after);
    }
  }
  return cells;
}

}  // namespace

void merge_frontier(Frontier& frontier, const Frontier& other) {
  for (std::size_t row = 0; row < std::min(frontier.size(), other.size()); ++row) {
    frontier[row] = std::max(frontier[row], other[row]);
  }
}

// Each instance reaches the next one of its leader. So the smallest reach of those is a component.
std::vector<InstanceRef> next_component(const Frontier& executed,
                                        const Dependencies& dependencies) {
  std::vector<InstanceRef> smallest;
  for (std::size_t leader = 0; leader < executed.size(); ++leader) {
    std::vector<InstanceRef> cells = reach_of(leader, executed, dependencies);
    if (!cells.empty() && (smallest.empty() || cells.size() < smallest.size()))
      smallest.swap(cells);
  }
  std::ranges::sort(smallest);
  return smallest;
}

}  // namespace faultrig::epaxos_kv
