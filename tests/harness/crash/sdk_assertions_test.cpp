#include "harness/crash/crash.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace faultrig {
namespace {

std::string sdk_line(const char* type, const char* message, bool must_hit, bool hit, bool holds) {
  return fmt::format(
      R"({{"antithesis_assert": {{"assert_type": "{0}", "id": "{1}", "message": "{1}",)"
      R"( "must_hit": {2},)"
      R"( "hit": {3}, "condition": {4}, "details": {{"term": 3}},)"
      R"( "location": {{"file": "raft.go", "function": "step", "begin_line": 7}}}}}})",
      type, message, must_hit, hit, holds);
}

TEST(SdkAssertions, a_false_always_and_a_reached_unreachable_fail) {
  SdkAssertions assertions;
  for (const char* node : {"n1", "n1", "n2"}) {  // a file may be read twice
    assertions.scan_line(node, sdk_line("always", "sorted", true, true, true), {});
    assertions.scan_line(node, sdk_line("always", "sorted", true, true, false), {});
  }
  assertions.scan_line(
      "n2", std::string(3, '\0') + sdk_line("reachability", "gap", false, true, false), {});
  const AssertionsRecord record = assertions.record().value_or(AssertionsRecord());
  ASSERT_EQ(record.failed.distinct.size(), 2U);
  const Crash& first = record.failed.distinct[0];
  EXPECT_EQ(first.message, "always: sorted");
  EXPECT_EQ(first.count, 2);
  EXPECT_EQ(first.stack, std::vector<std::string>{"step raft.go:7"});
  EXPECT_EQ(first.log, std::vector<std::string>{R"(details: {"term":3})"});
  EXPECT_EQ(record.failed.distinct[1].message, "unreachable: gap");
}

TEST(SdkAssertions, declarations_never_fail_and_show_what_was_not_covered) {
  SdkAssertions assertions;
  assertions.scan_line("n1", sdk_line("always", "declared", true, false, false), {});
  assertions.scan_line("n1", sdk_line("always", "optional", false, false, false), {});
  assertions.scan_line("n1", sdk_line("reachability", "gap", false, false, false), {});
  assertions.scan_line("n1", sdk_line("reachability", "compacts", true, false, true), {});
  assertions.scan_line("n1", sdk_line("sometimes", "snapshot", true, true, false), {});
  assertions.scan_line("n1", sdk_line("sometimes", "election", true, true, false), {});
  assertions.scan_line("n2", sdk_line("sometimes", "election", true, true, true), {});
  const AssertionsRecord record = assertions.record().value_or(AssertionsRecord());
  EXPECT_EQ(record.known, 6);
  EXPECT_TRUE(record.failed.distinct.empty());
  EXPECT_EQ(record.not_covered, (std::vector<std::string>{"always: declared", "reachable: compacts",
                                                          "sometimes: snapshot"}));
}

TEST(SdkAssertions, other_lines_are_ignored) {
  SdkAssertions assertions;
  for (const char* line :
       {R"({"antithesis_sdk": {"sdk_version": "0.4"}})", R"({"antithesis_assert": 7})",
        R"({"antithesis_assert": {"assert_type": "alw)", ""}) {
    assertions.scan_line("n1", line, {});
  }
  EXPECT_FALSE(assertions.record().has_value());
}

}  // namespace
}  // namespace faultrig
