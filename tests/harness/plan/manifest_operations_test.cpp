#include <gtest/gtest.h>

#include <set>

#include "harness/plan/manifest.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

TargetManifest operated_manifest(const std::string& lines) {
  return read_manifest(
      "name = 'x'\nworkloads = ['register']\nnode.command = ['run']\n"
      "options = { size = 1, mode = 'a' }\n" +
          lines,
      "target.toml");
}

TEST(ManifestOperations, has_ranges_choices_actions_and_a_second_build) {
  const TargetManifest manifest = operated_manifest(
      "roles.leader_log = 'leads'\nupgrade.mode = '{manifest}/b'\n"
      "[vary]\nsize = { min = 8, max = 64 }\nmode = ['a', 'b']\n"
      "[[operator]]\nname = 'move'\non = 'leader'\ncommand = ['ctl', '{other}']\n"
      "[[operator]]\nname = 'compact'\nrequest = { type = 'compact' }\n");
  ASSERT_EQ(manifest.varied.size(), 2U);
  EXPECT_EQ(manifest.varied[0].choices.size(), 2U);
  EXPECT_EQ(manifest.varied[1].max, 64);
  EXPECT_EQ(manifest.upgrade.at("mode"), "{manifest}/b");
  ASSERT_EQ(manifest.actions.size(), 2U);
  EXPECT_TRUE(manifest.actions[0].is_for_leader);
  EXPECT_EQ(manifest.actions[1].order.request.string_or("type", ""), "compact");
}

TEST(ManifestOperations, mistakes_are_refused_with_their_line) {
  const std::pair<const char*, const char*> cases[] = {
      {"vary.other = [1]", "not an option"},
      {"vary.size = []", "neither a range"},
      {"vary.size = { min = 1 }", "neither a range"},
      {"vary.size = { min = 9, max = 8 }", "max"},
      {"progress.unit = 'size'\nvary.size = [1]", "unit of a time limit"},
      {"upgrade.other = 1", "not an option"},
      {"upgrade.mode = '{node}'", "unknown placeholder"},
      {"[[operator]]\nname = 'a'", "either"},
      {"[[operator]]\nname = 'a'\ncommand = ['x']\nrequest = { type = 'x' }", "either"},
      {"[[operator]]\nname = 'a'\nrequest = {}", "no `type`"},
      {"[[operator]]\nname = 'a/b'\ncommand = ['x']", "not a valid action name"},
      {"[[operator]]\nname = 'a'\non = 'leader'\ncommand = ['x']", "identify the leader"},
      {"[[operator]]\nname = 'a'\ncommand = ['{nobody}']", "unknown placeholder"}};
  for (const auto& [lines, message] : cases) {
    try {
      operated_manifest(lines);
      ADD_FAILURE() << lines;
    } catch (const UsageError& error) {
      EXPECT_NE(error.message.find(message), std::string::npos) << error.what();
      EXPECT_GE(error.line, 5) << lines;
    }
  }
}

TEST(LogUniform, favours_low_values_and_reaches_both_ends) {
  Random rng(1);
  int low = 0;
  for (int i = 0; i < 1'000; ++i) low += log_uniform(8, 8'192, rng) < 256 ? 1 : 0;
  EXPECT_NEAR(low, 500, 60);
  std::set<std::int64_t> seen;
  for (int i = 0; i < 1'000; ++i) seen.insert(log_uniform(0, 4, rng));
  EXPECT_EQ(seen, (std::set<std::int64_t>{0, 1, 2, 3, 4}));
  EXPECT_EQ(log_uniform(7, 7, rng), 7);
}

}  // namespace
}  // namespace faultrig
