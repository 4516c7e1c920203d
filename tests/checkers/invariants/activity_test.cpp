#include "checkers/invariants/activity.hpp"

#include <gtest/gtest.h>

#include <memory>

#include "checkers/history/timeline.hpp"

namespace faultrig {
namespace {

Verdict judge_activity(std::string_view drawing, std::vector<std::string> required = {}) {
  return ActivityChecker(std::move(required)).check(parse_timeline(drawing).history, {});
}

TEST(Activity, every_kind_must_succeed_once) {
  EXPECT_EQ(judge_activity("p0 |--write 1--| |--read 1--|\np1 |--write 2--?\n").validity,
            Validity::valid);
  const Verdict idle = judge_activity("p0 |--write 1--| |--read--x |--read--x\np1 |--read--?\n");
  EXPECT_EQ(idle.validity, Validity::unknown);
  EXPECT_EQ(idle.reasons, std::vector<std::string>{"no read succeeded (2 failed, 1 unknown)"});
  EXPECT_EQ(std::get<Inactivity>(idle.evidence).gaps, idle.reasons);
}

TEST(Activity, what_is_required_must_succeed_even_if_nobody_tried) {
  const Verdict verdict = judge_activity("p0 |--write 1--|\n", {"read", "write"});
  EXPECT_EQ(verdict.validity, Validity::unknown);
  EXPECT_EQ(verdict.reasons, std::vector<std::string>{"no read was ever invoked"});
}

TEST(Activity, an_empty_history_proves_nothing) {
  const Verdict verdict = judge_activity("");
  EXPECT_EQ(verdict.validity, Validity::unknown);
  EXPECT_EQ(verdict.reasons, std::vector<std::string>{"the history is empty"});
}

TEST(Activity, what_every_kind_did_must_show_something) {
  const Verdict verdict = judge_activity("p0 |--write 1--| |--write 2--|\n");
  EXPECT_EQ(verdict.validity, Validity::unknown);
  EXPECT_EQ(std::get<Inactivity>(verdict.evidence).gaps.size(), 1u);
}

// Histories of other tools only have to show something.
TEST(Activity, kinds_that_never_succeeded_are_left_to_who_made_the_history) {
  const auto judge_shown = [](const char* drawing) {
    return make_shown_checker()->check(parse_timeline(drawing).history, {}).validity;
  };
  EXPECT_EQ(judge_shown("p0 |--write 1--| |--read 1--| |--cas 3->4--x\n"), Validity::valid);
  EXPECT_EQ(judge_shown("p0 |--write 1--| |--write 2--| |--read--x\n"), Validity::unknown);
}

TEST(Activity, a_gap_that_is_known_before_the_run_stands_beside_the_others) {
  const auto checker = with_gap(std::make_unique<ActivityChecker>(), "nobody judges answers");
  EXPECT_EQ(checker->name(), "activity");
  const auto reasons = [&](const char* drawing) {
    return checker->check(parse_timeline(drawing).history, {}).reasons;
  };
  using Reasons = std::vector<std::string>;
  EXPECT_EQ(reasons("p0 |--write 1--| |--read 1--|\n"), Reasons{"nobody judges answers"});
  EXPECT_EQ(reasons(""), (Reasons{"the history is empty", "nobody judges answers"}));
}

}  // namespace
}  // namespace faultrig
