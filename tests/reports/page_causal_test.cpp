// How the page tells of broken causality: a row of the drawing for each step, and a headline
// without terms of the trade.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/causal/causal_checker.hpp"
#include "checkers/history/timeline.hpp"
#include "reports/page/story_card.hpp"
#include "reports/story/story.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

struct CausalPage {
  explicit CausalPage(std::string_view drawing)
      : timeline(parse_timeline(std::string(drawing))),
        verdict(make_causal_checker(causal_level_from(timeline.checker).value())
                    ->check(timeline.history, {})),
        report{nullptr, timeline.history.operations(), {&verdict, 1}, verdict.validity, 1},
        story(tell(report).chapters.at(0)) {}

  std::size_t missed() const {
    return static_cast<std::size_t>(
        std::ranges::count(story.order_edges, OrderEdge::Kind::missed_it, &OrderEdge::kind));
  }

  Timeline timeline;
  Verdict verdict;
  Report report;
  Chapter story;
};

TEST(PageCausal, AnAnswerWithoutItsQuestion) {
  const CausalPage page(
      "check causal\n"
      "p0  |-[1] write 1-|\n"
      "p1                  |-[1] read 1-||-[2] write 2-|\n"
      "p2                                                 |-[2] read 2-||-[1] read nil-|\n");
  const Chapter& story = page.story;
  EXPECT_TEXT(story.headline);
  ASSERT_EQ(story.steps.size(), story.operations.size());
  for (std::size_t i = 0; i < story.steps.size(); ++i) {
    EXPECT_EQ(story.steps[i].operations, std::vector{story.operations[i].invoked_at}) << i;
  }
  EXPECT_TRUE(story.steps.back().text.starts_with("Process 2 read nothing from key 1"));
  ASSERT_EQ(story.why_invalid.size(), 1u);
  EXPECT_TEXT(story.why_invalid[0].text, 2);
  EXPECT_EQ(story.impossible, story.operations.back().invoked_at);
  EXPECT_EQ(page.missed(), 1u);
  const std::string drawn = drawings_of(page.report, story).front();
  for (const char* part : {">5.</text>", "read -&gt; nil (key 1)", "class='tie missed'"}) {
    EXPECT_NE(drawn.find(part), std::string::npos) << part;
  }
}

TEST(PageCausal, TwoWritesInOppositeOrders) {
  const CausalPage page(
      "check causal-convergence\n"
      "p0  |-write 1-|  |-read 2-|\n"
      "p1  |-write 2-|  |-read 1-|\n");
  EXPECT_TRUE(page.story.headline.starts_with("Two clients saw writes ")) << page.story.headline;
  EXPECT_TRUE(page.story.headline.ends_with(" in opposite orders"));
  ASSERT_EQ(page.story.why_invalid.size(), 3u);
  EXPECT_TEXT(page.story.why_invalid[2].text);
  EXPECT_EQ(page.missed(), 2u);
}

TEST(PageCausal, HeadlinesSpeakOfClients) {
  const std::pair<const char*, const char*> cases[] = {
      {"check causal\np0  |-write 1-||-write 2-||-read 1-|\n",
       "A client did not see its own write 2"},
      {"check causal\np0  |-write 1-||-write 2-|\np1                           |-read 2-||-read "
       "1-|\n",
       "A client saw 2, and later 1 again"},
      {"check causal\np0  |-read 7-|\n", "A client saw 7, which was never written"}};
  for (const auto& [drawing, headline] : cases) {
    EXPECT_EQ(CausalPage(drawing).story.headline, headline) << drawing;
  }
}

}  // namespace
}  // namespace faultrig
