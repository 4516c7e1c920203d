#include "reports/page/story_card.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace faultrig {
namespace {

Chapter story_of(std::size_t steps) {
  Chapter story;
  story.checker = "linearizable";
  story.validity = Validity::invalid;
  for (std::size_t i = 1; i <= steps; ++i) {
    story.steps.push_back({fmt::format("This is step number {}.", i)});
  }
  story.why_invalid = {{"It cannot be."}};
  return story;
}

TEST(StoryCard, FoldsTheMiddleOfALongStoryAndKeepsItsNumbers) {
  const std::string brief = story_card({}, story_of(9), true);
  EXPECT_EQ(brief.find("<details>"), std::string::npos) << "it fits";
  const std::string card = story_card({}, story_of(60), true);
  std::size_t from = 0;
  for (std::size_t i = 1; i <= 60; ++i) {
    from = card.find(fmt::format("number {}.", i), from);
    ASSERT_NE(from, std::string::npos) << i;
  }
  EXPECT_GT(card.find("number 2."), 0u);
  const std::size_t folded = card.find("<details>"), open = card.find("</details>");
  ASSERT_NE(folded, std::string::npos);
  EXPECT_LT(card.find("number 1."), folded) << "the first is seen";
  EXPECT_GT(card.find("number 60."), open) << "and the last, which cannot be";
  EXPECT_NE(card.find("<ol start='"), std::string::npos);
}

}  // namespace
}  // namespace faultrig
