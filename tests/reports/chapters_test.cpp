#include "reports/story/story.hpp"

#include <gtest/gtest.h>

#include "reports/story/chapters.hpp"
#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

TEST(Chapters, EachStepPointsAtItsOperations) {
  const StaleRun run;
  const std::vector<Chapter> chapters = tell(run.report()).chapters;
  ASSERT_EQ(chapters.size(), 1u);
  const Chapter& chapter = chapters.front();
  EXPECT_TEXT(chapter.headline);
  ASSERT_EQ(chapter.steps.size(), 4u);
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(chapter.steps[i].operations, std::vector{run.operations[i].invoked_at}) << i;
  }
  EXPECT_TRUE(chapter.steps[3].operations.empty()) << chapter.steps[3].text;
  EXPECT_EQ(chapter.impossible, run.operations[2].invoked_at);
  ASSERT_EQ(chapter.faults->size(), 2u) << "what had no effect is not told";
  EXPECT_NE(chapter.faults->front().remark.find("had been cut off for"), std::string::npos);
}

TEST(Chapters, DoubtsKnowWhichObjectIsMeant) {
  StaleRun run;
  const auto has = [&](const char* text) {
    for (const FalseAlarm& doubt : possible_false_alarms(run.report(), Value(17), {})) {
      if (doubt.text().find(text) != std::string::npos) return true;
    }
    return false;
  };
  EXPECT_TRUE(has("1 change on key 17 was reported as failed"));
  for (Operation& operation : run.operations) {
    if (operation.outcome == Outcome::fail) operation.key = Value(3);
  }
  EXPECT_TRUE(has("nothing on key 17 was reported as failed"));
}

TEST(Chapters, DoubtsAreOnlyThoseThatCouldProduceTheAnomaly) {
  StaleRun run;
  const Story story = tell(run.report());
  EXPECT_EQ(std::ranges::count(story.chapters.front().false_alarms, "Wrong error codes",
                               &FalseAlarm::topic),
            0)
      << "the failed write has another value than the stale one";
  const auto causes = [](const char* checker, const char* property) {
    Verdict verdict;
    verdict.checker = checker;
    BrokenProperties broken;
    broken.findings.emplace_back().property = property;
    verdict.evidence = broken;
    const ClientCauses found = client_causes_of(verdict);
    return std::pair(found.misreported_failure, found.retry);
  };
  EXPECT_EQ(causes("unique-ids", "duplicated"), std::pair(false, false));
  EXPECT_EQ(causes("convergence", "disagreement"), std::pair(false, false));
  EXPECT_EQ(causes("set-full", "lost"), std::pair(false, false));
  EXPECT_EQ(causes("durability", "lost write"), std::pair(false, true));
  EXPECT_EQ(causes("total-queue", "lost"), std::pair(true, true));
}

TEST(Chapters, TheVerdictOfTheHeadlineComesFirst) {
  StaleRun run;
  Verdict broken;
  broken.checker = "invariants";
  broken.validity = Validity::invalid;
  broken.reasons = {"election-safety is broken at 3.000 s: n1 and n2 lead term 4"};
  Verdict open;
  open.checker = "activity";
  open.reasons = {"no read succeeded"};
  run.verdicts.insert(run.verdicts.begin(), {open, broken});
  const std::vector<Chapter> chapters = tell(run.report()).chapters;
  ASSERT_EQ(chapters.size(), 3u);
  EXPECT_EQ(chapters[0].checker, "linearizable");
  EXPECT_EQ(chapters[1].checker, "invariants");
  EXPECT_EQ(chapters[2].checker, "activity");
  EXPECT_TEXT(chapters[1].steps.front().text);
}

TEST(Chapters, ALossIsToldByWhoWasShownTheElement) {
  StaleRun run;
  run.operations = {
      make_operation(1, "add", 5, 5, Outcome::ok, 1, 1.1, "n1"),
      make_operation(2, "read", {}, Value::list({Value(5)}), Outcome::ok, 2, 2.1, "n1"),
      make_operation(2, "read", "final", Value::list({}), Outcome::ok, 9, 9.1, "n2")};
  number_events(run.operations);
  BrokenProperties evidence;
  evidence.reads_are_projected = true;
  evidence.findings = {{"lost",
                        "element 5 was acknowledged, the final read of n2 lacks it; all 7 "
                        "were acknowledged by n1 between 1.1 s and 3.0 s",
                        {},
                        run.operations,
                        "all 7 were acknowledged by n1 between 1.1 s and 3.0 s"}};
  evidence.counts = {{"lost", 7}};
  run.verdicts = {
      {"set-full", Validity::invalid, "", {"lost: ..."}, evidence, {{"acknowledged", "9"}}}};
  const std::vector<Chapter> chapters = tell(run.report()).chapters;
  ASSERT_EQ(chapters.size(), 1u);
  const Chapter& chapter = chapters.front();
  EXPECT_EQ(chapter.headline, "7 of 9 acknowledged elements are lost");
  EXPECT_EQ(chapter.when, "the first at 1.100 s");
  ASSERT_EQ(chapter.steps.size(), 4u);
  EXPECT_TRUE(chapter.steps[1].text.ends_with("and saw it.")) << chapter.steps[1].text;
  EXPECT_TRUE(chapter.steps[2].text.starts_with("In the end process 2 invoked a read on n2"));
  EXPECT_TRUE(chapter.steps[2].text.ends_with("and did not see it."));
  EXPECT_TRUE(chapter.steps[3].text.starts_with("Of those lost, all 7 were acknowledged by n1"));
}

TEST(Chapters, NodesThatNeverAgreedAreToldWithTheirTimes) {
  StaleRun run;
  run.record.convergence = ConvergenceRecord{std::chrono::seconds(6), std::chrono::seconds(3),
                                             std::nullopt, "n1 has 4, and n2 has 5"};
  run.verdicts = {{"convergence", Validity::invalid, "", {"the nodes did not agree"}, {}, {}}};
  const Chapter chapter = tell(run.report()).chapters.at(0);
  EXPECT_TEXT(chapter.headline);
  EXPECT_EQ(chapter.when, "at 9.000 s");
  ASSERT_EQ(chapter.steps.size(), 2u);
  EXPECT_EQ(chapter.steps[1].text, "9.000 s: n1 has 4, and n2 has 5.");
  EXPECT_FALSE(chapter.why_invalid.empty());
}

TEST(Chapters, AValidRunHasNone) {
  StaleRun run;
  run.verdicts.erase(run.verdicts.begin());
  EXPECT_TRUE(tell(run.report()).chapters.empty());
}

}  // namespace
}  // namespace faultrig
