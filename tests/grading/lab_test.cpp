// Reading labs: what is wrong is refused with its place.
#include <gtest/gtest.h>

#include <string>

#include "campaign/grade/lab.hpp"
#include "campaign/grade/solutions.hpp"
#include "harness/errors.hpp"

namespace faultrig {
namespace {

const std::string small = R"([lab]
name = "small"
seeds = "1..3"

[[program]]
file = "a.py"
command = ["python3", "a.py"]

[run]
workload = "register"
nodes = 3

[nemesis]
interval_ms = 300

[[item]]
id = "one"
guarantee = "safe"
points = 3
[item.nemesis]
faults = ["partition"]
[item.nemesis.partition]
duration_ms = 700

[[item]]
id = "two"
guarantee = "works"
points = 4
[item.run]
nodes = 5
)";

std::string lab_with(std::string text, const std::string& from, const std::string& to) {
  const std::size_t at = text.find(from);
  EXPECT_NE(at, std::string::npos) << from;
  return text.replace(at, from.size(), to);
}

// "lab.toml:LINE: ..." of what is refused.
std::string lab_error(const std::string& toml) {
  try {
    read_lab(toml, "here");
  } catch (const UsageError& error) {
    return error.what();
  }
  return "";
}

void expect_refusal(const std::string& toml, const std::string& words) {
  const std::string refusal = lab_error(toml);
  EXPECT_NE(refusal.find(words), std::string::npos) << refusal;
}

TEST(Lab, an_item_is_a_plan_over_that_of_the_lab) {
  const Lab lab = read_lab(small, "here", "seeds = [9, \"20..21\"]\n");
  EXPECT_EQ(lab.seeds, (std::vector<std::uint64_t>{1, 2, 3, 9, 20, 21}));
  const RunPlan& first = lab.items.at(0).plan;
  EXPECT_EQ(first.backend, "sim");
  EXPECT_EQ(first.nodes, 3);
  EXPECT_EQ(first.faults, std::vector<std::string>{"partition"});
  EXPECT_EQ(first.nemesis_options.integer("interval_ms", 0, 0, 1000), 300);
  ASSERT_EQ(first.fault_options.size(), 1u);
  EXPECT_EQ(first.fault_options[0].table(), "nemesis.partition");
  EXPECT_EQ(lab.items.at(1).plan.nodes, 5);
  EXPECT_TRUE(lab.items.at(1).plan.faults.empty());
}

TEST(Lab, schedules_of_an_item_lie_over_it) {
  const Lab lab = read_lab(
      small + "[[item.schedule]]\n[[item.schedule]]\n[item.schedule.run]\nnodes = 7\n", "here");
  const LabItem& item = lab.items.at(1);
  ASSERT_EQ(item.plan_count(), 2u);
  EXPECT_EQ(item.plan_at(0).nodes, 5);
  EXPECT_EQ(item.plan_at(1).nodes, 7);
  EXPECT_EQ(item.plan_at(1).workload, "register");
  EXPECT_NE(item.graded_by, lab.items.at(0).graded_by);
}

TEST(Lab, items_share_schedules_by_their_names) {
  const std::string seven = "[schedule.seven]\ntells = \"Seven nodes.\"\nrun.nodes = 7\n";
  const std::string text =
      lab_with(small, "points = 4", "points = 4\nschedules = [\"seven\", \"seven\"]") +
      "[[item.schedule]]\n" + seven;
  const Lab lab = read_lab(text, "here");
  const LabItem& item = lab.items.at(1);
  ASSERT_EQ(item.plan_count(), 3u);
  EXPECT_EQ(item.plan_at(0).nodes, 5);
  EXPECT_EQ(item.plan_at(2).nodes, 7);
  EXPECT_EQ(item.describe_schedule(3), "");
  EXPECT_EQ(item.describe_schedule(4), "Seven nodes.\n\n");

  const Lab changed = read_lab(lab_with(text, "nodes = 7", "nodes = 9"), "here");
  EXPECT_EQ(changed.items.at(0).graded_by, lab.items.at(0).graded_by);
  EXPECT_NE(changed.items.at(1).graded_by, item.graded_by);
  expect_refusal(lab_with(text, "[schedule.seven]", "[schedule.sevens]"),
                 "the lab has no table [schedule.seven]; did you mean `sevens`?");
  expect_refusal(lab_with(text, "tells =", "descripton ="), "did you mean `description`?");
}

TEST(Lab, an_item_about_recovery_has_no_rules_but_its_own) {
  const std::string text =
      lab_with(small, "\"works\"", "\"recovers\"") + "[check]\nrules = \"raft\"\n";
  const Lab lab = read_lab(text, "here");
  EXPECT_EQ(lab.items.at(0).plan.rules, "raft");
  EXPECT_EQ(lab.items.at(1).plan.rules, "");
  const std::string own = lab_with(text, "points = 4", "points = 4\ncheck.rules = \"paxos\"");
  EXPECT_EQ(read_lab(own, "here").items.at(1).plan.rules, "paxos");
}

TEST(Lab, what_is_wrong_is_refused_with_its_place) {
  expect_refusal(lab_with(small, "guarantee = \"safe\"", "guarantee = \"save\""),
                 "here/lab.toml:18:1: unknown guarantee `save`; did you mean `safe`?");
  expect_refusal(lab_with(small, "points = 3", "point = 3"), "did you mean `points`?");
  expect_refusal(lab_with(small, "nodes = 5", "nodes = 500"), "here/lab.toml:30:1:");
  expect_refusal(lab_with(small, "id = \"two\"", "id = \"one\""), "two items are called `one`");
  expect_refusal(lab_with(small, "points = 4", "points = 4\nneeds = [\"on\"]"),
                 "did you mean `one`?");
  expect_refusal(lab_with(small, "\"1..3\"", "\"3..1\""), "is not a valid seed or range of seeds");
  expect_refusal(lab_with(small, "nodes = 3", "seed = 3"), "a lab cannot set `run.seed`");
  expect_refusal(small + "[limits]\nsent_mb = 0\n", "sent_mb");
  expect_refusal("", "the table [lab] is missing");
  expect_refusal(
      small + "[[mistake]]\nfinding = \"stale read\"\nsays = \"Ask.\"\nitems = [\"on\"]\n",
      "did you mean `one`?");
  expect_refusal(small + "[[item.schedule]]\n[item.schedule.run]\nnode = 7\n",
                 "did you mean `nodes`?");
}

TEST(Lab, a_solution_changes_one_text) {
  const auto solutions = read_solutions(
      "[[solution]]\nname = \"right\"\n[[solution]]\nname = \"wrong\"\nfolder = \"right\"\n"
      "replace = \"2\"\nby = \"3\"\nloses = [\"one\"]\n",
      "solutions.toml", {"one"});
  const std::vector<SolutionFile> files = {{"a.py", "x = 2"}, {"b.py", "y = 1"}};
  EXPECT_EQ(changed_files(solutions.at(0), files)[0].text, "x = 2");
  EXPECT_EQ(changed_files(solutions.at(1), files)[0].text, "x = 3");
  EXPECT_THROW(changed_files(solutions.at(1), {{"a.py", "2 + 2"}}), UsageError);
  const auto twice = read_solutions(
      "[[solution]]\nname = \"a\"\n[[solution.change]]\nreplace = \"x\"\nby = \"z\"\n"
      "[[solution.change]]\nreplace = \"1\"\nby = \"4\"\n",
      "f", {});
  const std::vector<SolutionFile> changed = changed_files(twice.at(0), files);
  EXPECT_EQ(changed[0].text + changed[1].text, "z = 2y = 4");
  EXPECT_THROW(read_solutions("[[solution]]\nname = \"a\"\nloses = [\"x\"]\n", "f", {"one"}),
               UsageError);
}

}  // namespace
}  // namespace faultrig
