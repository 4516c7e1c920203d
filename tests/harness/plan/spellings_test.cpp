#include "harness/plan/spellings.hpp"

#include <gtest/gtest.h>

#include <tuple>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {
namespace {

const std::string spelled_manifest = "name = 'x'\nworkloads = ['register']\nnode.command = ['x']\n";

std::string manifest_error(const std::string& more) {
  try {
    read_manifest(spelled_manifest + more, "t.toml");
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

TEST(Spellings, a_plan_means_and_stores_the_same_under_both_names) {
  const RunPlan usual = read_plan(
      "run = {target = 'x', backend = 'vm'}\ncheck.consistency = 'causal'\nvm.memory_mb = 9", "p");
  const RunPlan old = read_plan(
      "run = {target = 'x', backend = 'machine'}\ncheck.promise = 'causal'\nmachine.memory_mb = 9",
      "p");
  EXPECT_EQ(usual.promise, "causal");
  EXPECT_EQ(to_toml(usual), to_toml(old));
}

TEST(Spellings, a_manifest_takes_the_usual_names_and_keeps_the_names_of_its_options) {
  const TargetManifest manifest = read_manifest(
      spelled_manifest + "consistency = ['causal']\nunsupported = ['cas']\noptions.consistency = 1",
      "t.toml");
  EXPECT_EQ(manifest.promises, std::vector<std::string>{"causal"});
  EXPECT_EQ(manifest.lacks, std::vector<std::string>{"cas"});
  EXPECT_TRUE(manifest.options.has("consistency"));
}

TEST(Spellings, a_lab_may_use_either_name_of_a_key) {
  for (const auto& [table, usual, old] : {std::tuple("lab", "vm_seeds", "machine_seeds"),
                                          std::tuple("schedule.seven", "description", "tells"),
                                          std::tuple("mistake", "feedback", "says"),
                                          std::tuple("item.check", "consistency", "promise")}) {
    EXPECT_EQ(stored_key(table, usual), old);
    EXPECT_EQ(stored_key(table, old), old);
    EXPECT_EQ(shown_key(table, old), usual);
  }
}

TEST(Spellings, a_plan_may_say_none_for_no_faults) {
  EXPECT_TRUE(read_plan("run.target = 'x'\nnemesis.faults = ['none']", "p").faults.empty());
}

TEST(Spellings, the_ending_of_a_file_may_be_in_capitals) {
  EXPECT_TRUE(names_manifest("TARGET.TOML"));
  EXPECT_TRUE(names_manifest("plan.Toml"));
  EXPECT_FALSE(names_manifest("TOML"));
}

TEST(Spellings, errors_use_the_usual_names) {
  const auto has = [](const std::string& error, const char* words) {
    return error.find(words) != std::string::npos;
  };
  EXPECT_PRED2(has, manifest_error("unsupported = []\nlacks = []"), "both are set");
  EXPECT_PRED2(has, manifest_error("unsupported = 1"), "`unsupported` must be");
  EXPECT_PRED2(has, manifest_error("unsuported = []"), "did you mean `unsupported`?");
  EXPECT_PRED2(has, manifest_error("[client]\nunsupported = []"), "move it to the top");
}

}  // namespace
}  // namespace faultrig
