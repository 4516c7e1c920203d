#include "targets/blocks/chain_view.hpp"

#include <algorithm>

namespace faultrig::blocks {

const Block* ChainView::find(BlockId id) const {
  const auto block = blocks_.find(id);
  return block == blocks_.end() ? nullptr : &block->second;
}

void ChainView::add(const Block& block) {
  if (blocks_.emplace(block.id(), block).second) choose_head();
}

std::optional<BlockId> ChainView::first_missing_ancestor(BlockId id) const {
  while (id != 0) {
    const Block* const block = find(id);
    if (block == nullptr) return id;
    id = block->parent;
  }
  return std::nullopt;
}

std::optional<BlockId> ChainView::ancestor(BlockId id, std::int64_t height) const {
  while (id != 0) {
    const Block* const block = find(id);
    if (block == nullptr) return std::nullopt;
    if (block->height <= height) break;
    id = block->parent;
  }
  return id;
}

std::vector<std::int64_t> ChainView::payments_up_to(BlockId id) const {
  std::vector<std::int64_t> payments;
  for (const Block* block = find(id); block != nullptr; block = find(block->parent)) {
    payments.insert(payments.end(), block->payments.rbegin(), block->payments.rend());
  }
  std::ranges::reverse(payments);
  return payments;
}

// The longest, and of equals the one that all choose alike.
void ChainView::choose_head() {
  const Checkpoint justified = heeds_votes_ ? *justified_.rbegin() : Checkpoint{};
  std::pair<std::int64_t, BlockId> best = {-1, 0};
  for (const auto& [id, block] : blocks_) {
    if (std::pair(block.height, id) <= best || block.height < justified.height) continue;
    if (ancestor(id, justified.height) == justified.block) best = {block.height, id};
  }
  head_ = best.first < 0 ? justified.block : best.second;
}

std::optional<Vote> ChainView::next_vote() const {
  const std::int64_t height = this->height(head_) / epoch * epoch;
  const std::optional<BlockId> target = ancestor(head_, height);
  const Checkpoint& source = *justified_.rbegin();
  if (!target || height <= source.height) return std::nullopt;
  return Vote{source, {height, *target}};
}

void ChainView::add_vote(Place voter, const Vote& vote) {
  // Nobody votes from a source that is not justified, so a node that was away learns it here.
  if (justified_.insert(vote.source).second) choose_head();
  if (votes_[vote].insert(voter).second) justify();
}

void ChainView::justify() {
  bool is_new = false;
  for (auto at = votes_.begin(); at != votes_.end(); ++at) {
    const auto& [vote, voters] = *at;
    if (voters.size() < quorum_) continue;
    if (vote.target.height == vote.source.height + epoch) final_ = std::max(final_, vote.source);
    is_new = justified_.insert(vote.target).second || is_new;
  }
  if (!is_new) return;
  choose_head();
  justify();  // what follows from that
}

}  // namespace faultrig::blocks
