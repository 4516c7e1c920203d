#include "runner/acknowledged_leader.hpp"

#include <gtest/gtest.h>

#include <cctype>

namespace faultrig {
namespace {

// A capital letter is a write that the node acknowledged, a small one a write that it did not, and
// `!` the first fault. Returns the leaders in order.
std::string leaders_in(const std::string& writes, bool needs_refusals = false) {
  AcknowledgedLeader leader(needs_refusals);
  std::string leaders;
  bool has_had_faults = false;
  for (const char write : writes) {
    has_had_faults = has_had_faults || write == '!';
    if (write == '!') continue;
    const std::string node(1, static_cast<char>(std::toupper(write)));
    if (leader.note_write(node, node[0] == write, has_had_faults)) leaders += node;
  }
  return leaders;
}

TEST(AcknowledgedLeader, is_the_node_that_takes_the_writes) {
  EXPECT_EQ(leaders_in("bAcA"), "");
  EXPECT_EQ(leaders_in("bAcAbAAA"), "A");
  EXPECT_EQ(leaders_in("AAA!ABABaBBB"), "AB") << "a deposed primary may serve for a while";
}

TEST(AcknowledgedLeader, does_not_exist_where_all_nodes_take_writes) {
  EXPECT_EQ(leaders_in("ABCAAA!bcAAAA"), "");
  EXPECT_EQ(leaders_in("AAAA", true), "") << "the others may just not have been asked";
  EXPECT_EQ(leaders_in("AAbAA", true), "A");
}

}  // namespace
}  // namespace faultrig
