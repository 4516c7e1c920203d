#include "targets/blocks/chain_view.hpp"

#include <gtest/gtest.h>

namespace faultrig::blocks {
namespace {

// So many blocks on top of one, found by that node.
std::vector<Block> chain_on(const Block* below, Place finder, int count) {
  std::vector<Block> chain;
  for (int i = 0; i < count; ++i) {
    const Block* parent = chain.empty() ? below : &chain.back();
    chain.push_back({parent == nullptr ? 0 : parent->id(),
                     parent == nullptr ? 1 : parent->height + 1,
                     finder,
                     1,
                     {}});
  }
  return chain;
}

TEST(ChainView, follows_the_longest_chain_that_keeps_what_was_voted_for) {
  ChainView view(2);
  const std::vector<Block> mine = chain_on(nullptr, 0, 3), other = chain_on(nullptr, 1, 5);
  for (const Block& block : mine) view.add(block);
  EXPECT_EQ(view.head(), mine.back().id());
  const std::optional<Vote> vote = view.next_vote();
  ASSERT_TRUE(vote);
  EXPECT_EQ(vote->target, (Checkpoint{3, mine.back().id()}));

  for (const Block& block : other) view.add(block);
  EXPECT_EQ(view.head(), other.back().id()) << "nobody has voted yet";
  view.add_vote(0, *vote);
  view.add_vote(0, *vote);
  EXPECT_EQ(view.head(), other.back().id()) << "one node is no majority";
  view.add_vote(1, *vote);
  EXPECT_EQ(view.head(), mine.back().id());
  EXPECT_EQ(view.final_checkpoint().height, 0);
}

TEST(ChainView, a_checkpoint_is_final_when_the_next_one_is_voted_for) {
  ChainView view(2);
  const std::vector<Block> chain = chain_on(nullptr, 0, 6);
  const Checkpoint first{3, chain[2].id()}, second{6, chain[5].id()};
  view.add_vote(0, {first, second});
  view.add_vote(1, {first, second});
  EXPECT_EQ(view.final_checkpoint(), first);
  EXPECT_EQ(view.first_missing_ancestor(first.block), first.block)
      << "votes may come before blocks";
  for (const Block& block : chain) view.add(block);
  EXPECT_FALSE(view.first_missing_ancestor(second.block));
  EXPECT_EQ(view.head(), second.block);
}

}  // namespace
}  // namespace faultrig::blocks
