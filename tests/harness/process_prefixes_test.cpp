#include <gtest/gtest.h>

#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {
namespace {

bool matches(const std::string& pattern, const std::string& line) {
  const TargetManifest manifest =
      read_manifest("name = 'x'\nworkloads = ['register']\nevents.e = '" + pattern +
                        "'\nnode.processes = [{ name = 'kv-1', command = ['a'] }, { name = 'b', "
                        "command = ['b'] }]",
                    "target.toml");
  return LogExpression(manifest.events.at("e")).matches_line(line);
}

TEST(ProcessPrefixes, an_anchor_matches_before_and_after_the_name_of_a_program) {
  EXPECT_TRUE(matches("^FATAL|^PANIC", "kv-1 | PANIC"));
  EXPECT_TRUE(matches(R"(^b \| FATAL)", "b | FATAL"));
  EXPECT_TRUE(matches(R"(^[^x]\^)", "b | y^"));
  EXPECT_FALSE(matches("^FATAL", "INFO | FATAL"));
  EXPECT_FALSE(matches("^FATAL", "b | not FATAL"));
}

}  // namespace
}  // namespace faultrig
