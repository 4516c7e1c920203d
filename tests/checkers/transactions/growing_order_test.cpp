// An order that is kept up against a search through all edges.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <vector>

#include "checkers/transactions/event_graph.hpp"
#include "checkers/transactions/order_search.hpp"

namespace faultrig::testing {
namespace {

constexpr std::uint32_t event_count = 12;

struct AddedEdge {
  std::uint32_t from, to;
};

bool leads_to(const std::vector<AddedEdge>& edges, std::uint32_t from, std::uint32_t to) {
  std::vector<std::uint32_t> found = {from};
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i] == to) return true;
    for (const AddedEdge& edge : edges) {
      const bool is_new = std::find(found.begin(), found.end(), edge.to) == found.end();
      if (edge.from == found[i] && is_new) found.push_back(edge.to);
    }
  }
  return false;
}

TEST(GrowingOrder, refuses_exactly_the_edges_that_close_a_cycle) {
  const DependencyGraph nothing(event_count, event_count, {});
  const EventGraph events(nothing, {CycleRule::any, false, false});
  for (unsigned seed = 0; seed < 200; ++seed) {
    std::mt19937 random(seed);
    IncrementalTopologicalOrder order(events, EventReach::sorted(events));
    std::vector<AddedEdge> edges;
    std::uint64_t steps = 1'000'000;
    for (int i = 0; i < 60; ++i) {
      if (random() % 8 == 0) {
        edges.resize(random() % (edges.size() + 1));
        order.undo_to(edges.size());
      }
      const AddedEdge edge{static_cast<std::uint32_t>(random() % event_count),
                           static_cast<std::uint32_t>(random() % event_count)};
      const bool closes = leads_to(edges, edge.to, edge.from);
      const auto owner = static_cast<std::uint32_t>(edges.size());
      ASSERT_EQ(order.add(edge.from, edge.to, owner, steps), !closes) << "seed " << seed;
      if (!closes) {
        edges.push_back(edge);
        continue;
      }
      // The owners alone close it already.
      std::vector<AddedEdge> cycle;
      for (const std::uint32_t one : order.owners_on_cycle()) cycle.push_back(edges[one]);
      ASSERT_TRUE(leads_to(cycle, edge.to, edge.from)) << "seed " << seed;
    }
    for (const AddedEdge& edge : edges) {
      ASSERT_LT(order.position_of(edge.from), order.position_of(edge.to)) << "seed " << seed;
    }
  }
}

}  // namespace
}  // namespace faultrig::testing
