#include "targets/epaxos_kv/execution.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/random.hpp"

namespace faultrig::epaxos_kv {
namespace {

constexpr std::int64_t leaders = 3, instances = 4;  // of each leader
using Graph = std::map<InstanceRef, Frontier>;

// One of any two instances depends on the other, as quorums ensure.
Graph any_graph(Random& random) {
  Graph graph;
  for (std::int64_t number = 1; number <= instances; ++number) {
    for (Place leader = 0; leader < leaders; ++leader) graph[{number, leader}].resize(leaders);
  }
  const auto depend = [&](InstanceRef one, InstanceRef other) {
    std::int64_t& upto = graph[one][static_cast<std::size_t>(other.second)];
    upto = std::max(upto, other.first);
  };
  for (const auto& [later, its] : graph) {
    for (const auto& [earlier, other] : graph) {
      if (earlier >= later) continue;
      const bool is_reversed = earlier.second != later.second && random.below(12) == 0;
      depend(is_reversed ? earlier : later, is_reversed ? later : earlier);
    }
  }
  return graph;
}

// Follows every edge. An instance comes after those that reach less, and ties go by its cell.
std::vector<InstanceRef> order_by_reach(const Graph& graph) {
  std::vector<std::pair<std::size_t, InstanceRef>> sized;
  for (const auto& [start, its] : graph) {
    std::set<InstanceRef> reached = {start};
    for (std::size_t round = 0; round < graph.size(); ++round) {
      for (const InstanceRef& from : std::set(reached)) {
        for (const auto& [to, other] : graph) {
          if (to.first <= graph.at(from)[static_cast<std::size_t>(to.second)]) reached.insert(to);
        }
      }
    }
    sized.emplace_back(reached.size(), start);
  }
  std::ranges::sort(sized);
  std::vector<InstanceRef> order;
  for (const auto& [size, cell] : sized) order.push_back(cell);
  return order;
}

TEST(EpaxosExecution, has_one_order_however_the_commits_come) {
  Random random(5);
  std::size_t cycles = 0;
  for (int trial = 0; trial < 100; ++trial) {
    const Graph graph = any_graph(random);
    std::vector<InstanceRef> arrivals, order;
    for (const auto& [cell, after] : graph) arrivals.push_back(cell);
    random.shuffle(arrivals);
    std::set<InstanceRef> committed;
    const Dependencies known = [&](InstanceRef cell) {
      return committed.contains(cell) ? &graph.at(cell) : nullptr;
    };
    Frontier executed(leaders);
    for (const InstanceRef& arrived : arrivals) {
      committed.insert(arrived);
      for (std::vector<InstanceRef> cells; !(cells = next_component(executed, known)).empty();) {
        if (cells.size() > 1) ++cycles;
        for (const InstanceRef& cell : cells) {
          executed[static_cast<std::size_t>(cell.second)] = cell.first;
          order.push_back(cell);
        }
      }
    }
    EXPECT_EQ(order, order_by_reach(graph)) << trial;
  }
  EXPECT_GT(cycles, 50u);
}

}  // namespace
}  // namespace faultrig::epaxos_kv
