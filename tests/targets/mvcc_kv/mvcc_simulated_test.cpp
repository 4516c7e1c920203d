#include <gtest/gtest.h>

#include "harness/errors.hpp"
#include "targets/mvcc_kv/invariants.hpp"

namespace faultrig::mvcc_kv {

namespace {

std::string refusal(const NodeSettings& settings) {
  std::string first;
  try {
    simulated_target().make_node(settings);
  } catch (const UsageError& error) {
    first = error.what();
  }
  return first;
}

TEST(MvccSimulatedTarget, MakesNodesFromTheManifestsNames) {
  const SimulatedTarget target = simulated_target();
  const NodeSettings settings{{"mvcc-g1c"}, {{"tick_ms", 5}, {"isolation", "snapshot"}}};
  const std::unique_ptr<Node> node = target.make_node(settings);
  Effects effects;
  node->step(NodeTime(0), Start{"n1", {"n1", "n2"}, {}, Random(1)}, effects);
  EXPECT_EQ(node->describe(), "store commits=0 transactions=0");
  EXPECT_TRUE(target.make_observer(settings)->violations().empty());
}

TEST(MvccSimulatedTarget, RefusesWhatTheProgramWouldRefuse) {
  EXPECT_EQ(refusal({{"mvcc-g1"}, {}}), "unknown bug `mvcc-g1`; did you mean `mvcc-g1c`?");
  EXPECT_EQ(refusal({{}, {{"tick_m", 5}}}),
            "mvcc_kv has no option `tick_m`; did you mean `tick_ms`?");
  EXPECT_EQ(refusal({{}, {{"lock_ms", 0}}}), "`lock_ms = 0`: expected an integer from 1 to 600000");
  EXPECT_EQ(refusal({{}, {{"isolation", "serialisable"}}}),
            "unknown isolation `serialisable`; did you mean `serializable`?");
}

}  // namespace
}  // namespace faultrig::mvcc_kv
