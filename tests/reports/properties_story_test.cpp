// Every drawing in properties_stories/ is judged by the checker it names; below its line of dashes
// stands the story, word for word. Adding a case is adding a file.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "checkers/history/timeline.hpp"
#include "checkers/invariants/catalog.hpp"
#include "reports/json.hpp"
#include "reports/story/story.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

const std::filesystem::path cases =
    std::filesystem::path(FAULTRIG_SOURCE_DIR) / "tests/reports/properties_stories";

std::vector<std::string> case_names() {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(cases)) {
    if (entry.path().extension() == ".txt") names.push_back(entry.path().stem().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

Verdict judge(const Timeline& timeline) {
  return make_invariant_checker(timeline.checker)->check(timeline.history, {});
}

class PropertiesStory : public ::testing::TestWithParam<std::string> {};

TEST_P(PropertiesStory, is_told_as_written) {
  const std::filesystem::path path = cases / (GetParam() + ".txt");
  std::ifstream file(path);
  std::ostringstream text;
  text << file.rdbuf();
  // The reader of drawings would drop the story's empty lines.
  const std::string dashes = "----\n";
  const std::size_t end = text.str().find(dashes);
  ASSERT_NE(end, std::string::npos);
  const Timeline timeline = parse_timeline(text.str().substr(0, end), path.filename().string());
  const Verdict verdict = judge(timeline);
  const Report report{nullptr, timeline.history.operations(), {&verdict, 1}, verdict.validity, 1};
  const std::string told_now = story(report);
  EXPECT_EQ(told_now, text.str().substr(end + dashes.size()));
  // To look at what changed with `git diff`.
  if (std::getenv("FAULTRIG_WRITE_STORIES") != nullptr) {
    std::ofstream(path) << text.str().substr(0, end + dashes.size()) << told_now;
  }
}

INSTANTIATE_TEST_SUITE_P(Stories, PropertiesStory, ::testing::ValuesIn(case_names()),
                         [](const auto& instance) { return instance.param; });

// The operations of a queue that lost a value while n5 was down and n2 cut off.
struct LostRun : StaleRun {
  LostRun() {
    operations = {make_operation(0, "enqueue", 7, 7, Outcome::ok, 3.9, 3.904, "n2"),
                  make_operation(3, "dequeue", {}, {}, Outcome::ok, 4.5, 4.51, "n4")};
    number_events(operations);
    verdicts = {make_invariant_checker("total-queue")->check(history_of(operations), {})};
  }
};

TEST(PropertiesStoryOfARun, names_nodes_times_and_faults_in_force) {
  const LostRun run;
  const std::string text = story(run.report());
  const std::string expected = R"(INVALID: total-queue
  - lost: key 17, 7 was acknowledged and never dequeued, and then the queue was found empty

Active faults at that time
  #2 partition-leader from 3.210 s to 6.000 s: n2 | n1 n3 n4 n5; the leader alone from its
     peers, in reach of every client (1203 packets dropped on 8 of 8 links)
  #1 n5 was down (killed) from 2.800 s to 4.900 s (n5: 1 process ended)

The operations that prove it
  events  invoked  completed  process  node  operation
    0, 1  3.900 s    3.904 s        0  n2    enqueue 7
    2, 3  4.500 s    4.510 s        3  n4    dequeue -> nil
  No client removed it, so it must be present at the end, whatever the order of the other
  operations.

As a timeline that you can paste into a test file

check total-queue
p0  |--enqueue 7--|
p3                    |--dequeue--|
----
invalid
)";
  EXPECT_EQ(text.substr(0, expected.size()), expected);
}

TEST(PropertiesStoryOfARun, says_when_the_number_of_losses_is_a_lower_bound) {
  StaleRun run;
  run.operations = {make_operation(0, "enqueue", 1, 1, Outcome::ok, 1.0, 1.1, "n1"),
                    make_operation(0, "enqueue", 2, 2, Outcome::ok, 1.2, 1.3, "n1"),
                    make_operation(0, "enqueue", 3, 3, Outcome::ok, 1.4, 1.5, "n1"),
                    make_operation(1, "dequeue", {}, {}, Outcome::info, 2.0, 2.1, "n1"),
                    make_operation(2, "dequeue", {}, {}, Outcome::ok, 4.5, 4.6, "n1")};
  number_events(run.operations);
  run.verdicts = {make_invariant_checker("total-queue")->check(history_of(run.operations), {})};
  const std::string text = story(run.report());
  EXPECT_NE(text.find("At least 2 "), text.npos) << text;
  EXPECT_EQ(text.find("No client removed"), text.npos) << text;
}

TEST(PropertiesStoryOfARun, says_when_each_copy_of_an_id_was_issued) {
  StaleRun run;
  run.operations = {make_operation(0, "generate", {}, 7, Outcome::ok, 1.0, 1.1, "n1"),
                    make_operation(0, "generate", {}, 7, Outcome::ok, 5.0, 5.1, "n2")};
  number_events(run.operations);
  run.verdicts = {make_invariant_checker("unique-ids")->check(history_of(run.operations), {})};
  const std::string text = story(run.report());
  EXPECT_NE(text.find("n1 returned it at 1.100 s, and n2 at 5.100 s."), text.npos) << text;
}

// Elements that were lost together are told by what they share, not one by one.
TEST(PropertiesStoryOfARun, tells_what_lost_elements_have_in_common) {
  StaleRun run;
  run.operations.clear();
  for (int i = 0; i < 100; ++i) {
    const double asked = 3.3 + i * 0.02;
    run.operations.push_back(make_operation(i % 4, "add", i, {}, Outcome::ok, asked, asked + 0.01,
                                            i < 90 ? "n2" : "n3"));
  }
  run.operations.push_back(make_operation(9, "add", 100, {}, Outcome::ok, 6.5, 6.51, "n1"));
  run.operations.push_back(
      make_operation(9, "read", {}, Value::list({100}), Outcome::ok, 7, 7.1, "n1"));
  number_events(run.operations);
  run.verdicts = {make_invariant_checker("set-full")->check(history_of(run.operations), {})};
  const std::string text = story(run.report());
  const std::string expected =
      "INVALID: set-full\n"
      "100 of 101 acknowledged elements are lost\n"
      "\n"
      "  Add 0 was acknowledged by n2 at 3.310 s (process 0, event 1).\n"
      "  Process 9 invoked a read on n1 at 7.000 s (event 202) and did not see it.\n"
      "  Of those lost, all 100 were acknowledged by n2 (90) and n3 (10) between 3.310 s and 5.290 "
      "s.\n";
  EXPECT_EQ(text.substr(0, expected.size()), expected);
}

TEST(PropertiesStoryJson, carries_findings_and_counts) {
  const LostRun run;
  const Value value = to_value(run.verdicts.front().evidence);
  EXPECT_EQ(value.find("kind")->as_string(), "broken-properties");
  EXPECT_EQ(value.find("counts")->to_string(), R"({"lost":1})");
  const Value& finding = value.find("findings")->as_list().at(0);
  EXPECT_EQ(finding.find("property")->as_string(), "lost");
  EXPECT_EQ(finding.find("key")->as_integer(), 17);
  EXPECT_EQ(finding.find("operations")->as_list().size(), 2u);
}

}  // namespace
}  // namespace faultrig
