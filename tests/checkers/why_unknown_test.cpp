#include "checkers/why_unknown.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {
namespace {

TEST(WhyUnknown, every_cause_is_read_back_as_it_was_stored) {
  for (int i = 0; i <= static_cast<int>(UnknownCause::untried_rule); ++i) {
    const WhyUnknown why{UnknownCause{i}, "n1"};
    EXPECT_EQ(why_unknown_from(to_value(why)), why) << i;
  }
  EXPECT_EQ(to_value(WhyUnknown{UnknownCause::silent_node, "n3"}),
            parse_json(R"({"cause":"silent-node","subject":"n3"})"));
}

TEST(WhyUnknown, what_a_later_release_or_a_damaged_file_says_is_undecided) {
  for (const char* text : {R"({"cause":"new"})", R"({"cause":7,"subject":[]})", "null", "[1]"}) {
    EXPECT_EQ(why_unknown_from(parse_json(text)), WhyUnknown{}) << text;
  }
}

TEST(WhyUnknown, the_first_doubt_counts_and_an_anomaly_stays) {
  Verdict verdict;
  verdict.checker = "bank";
  EXPECT_EQ(why_unknown(verdict), (WhyUnknown{UnknownCause::undecided, "bank"}));
  verdict.validity = Validity::valid;
  add_doubt(verdict, {UnknownCause::no_success, "read"}, "first");
  add_doubt(verdict, {UnknownCause::cut_short}, "second");
  EXPECT_EQ(verdict.validity, Validity::unknown);
  EXPECT_EQ(why_unknown(verdict), (WhyUnknown{UnknownCause::no_success, "read"}));
  verdict.validity = Validity::invalid;
  add_doubt(verdict, {}, "third");
  EXPECT_EQ(verdict.validity, Validity::invalid);
  EXPECT_EQ(verdict.reasons.size(), 3U);
}

}  // namespace
}  // namespace faultrig
