#include "harness/node/maelstrom_services.hpp"

#include <gtest/gtest.h>

#include <fmt/format.h>

#include "checkers/history/json.hpp"

namespace faultrig {
namespace {

std::vector<NodeName> names(int count) {
  std::vector<NodeName> nodes;
  for (int i = 0; i < count; ++i) nodes.push_back(fmt::format("n{}", i));
  return nodes;
}

TEST(Topology, every_shape_names_the_neighbours) {
  const std::pair<const char*, const char*> cases[] = {
      {"grid", R"({"n0":["n3","n1"],"n1":["n4","n2","n0"],"n2":["n1"],"n3":["n0","n4"],)"
               R"("n4":["n1","n3"]})"},
      {"line", R"({"n0":["n1"],"n1":["n0","n2"],"n2":["n1","n3"],"n3":["n2","n4"],"n4":["n3"]})"},
      {"total", R"({"n0":["n1","n2","n3","n4"],"n1":["n0","n2","n3","n4"],)"
                R"("n2":["n0","n1","n3","n4"],"n3":["n0","n1","n2","n4"],)"
                R"("n4":["n0","n1","n2","n3"]})"},
      {"tree", R"({"n0":["n1","n2"],"n1":["n0","n3","n4"],"n2":["n0"],"n3":["n1"],"n4":["n1"]})"},
      {"tree3", R"({"n0":["n1","n2","n3"],"n1":["n0","n4"],"n2":["n0"],"n3":["n0"],"n4":["n1"]})"},
      {"tree4", R"({"n0":["n1","n2","n3","n4"],"n1":["n0"],"n2":["n0"],"n3":["n0"],"n4":["n0"]})"},
  };
  for (const auto& [name, expected] : cases) {
    EXPECT_EQ(topology_of(name, names(5)), parse_json(expected)) << name;
  }
}

TEST(Topology, links_go_both_ways_and_reach_everybody) {
  for (const std::string& name : topology_names()) {
    for (int count = 1; count <= 30; ++count) {
      const Value all = topology_of(name, names(count));
      std::vector<std::string> reached = {"n0"};
      for (std::size_t i = 0; i < reached.size(); ++i) {
        for (const Value& near : all.find(reached[i])->as_list()) {
          const Value::List& back = all.find(near.as_string())->as_list();
          EXPECT_NE(std::find(back.begin(), back.end(), Value(reached[i])), back.end()) << name;
          if (std::find(reached.begin(), reached.end(), near.as_string()) == reached.end()) {
            reached.push_back(near.as_string());
          }
        }
      }
      EXPECT_EQ(reached.size(), static_cast<std::size_t>(count)) << name;
    }
  }
}

TEST(Topology, no_other_name_is_one) { EXPECT_TRUE(topology_of("foo", names(3)).is_nil()); }

}  // namespace
}  // namespace faultrig
