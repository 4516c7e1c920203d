// What a node makes of the blocks and votes that it knows: rules without I/O.
//
// Every `epoch` blocks there is a checkpoint. It is justified when a majority has voted for it as
// the successor of a justified one, and that one is final if no checkpoint lies between them. The
// best chain is the longest that has the highest justified checkpoint on it. A node votes for each
// height once and never goes back behind a source, so two final blocks always lie on one chain.
//
// Source: Nakamoto, "Bitcoin" (2008); Buterin and Griffith, "Casper the Friendly Finality Gadget"
// (2017), here with a majority, since no node lies.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>

#include "targets/blocks/messages.hpp"

namespace faultrig::blocks {

class ChainView {
 public:
  static constexpr std::int64_t epoch = 3;

  // `quorum` is the number of votes that count in the cluster. `heeds_votes` false: the best chain
  // is the longest.
  explicit ChainView(std::size_t quorum, bool heeds_votes = true)
      : quorum_(quorum), heeds_votes_(heeds_votes) {}

  const Block* find(BlockId id) const;
  void add(const Block& block);
  // The first block on the way back from there that is not known.
  std::optional<BlockId> missing_behind(BlockId id) const;
  void count(Place voter, const Vote& vote);

  BlockId head() const { return head_; }
  std::int64_t height(BlockId id) const { return find(id) == nullptr ? 0 : find(id)->height; }
  const Checkpoint& final_checkpoint() const { return final_; }
  // The block of that height on the way back; nothing when one is missing.
  std::optional<BlockId> ancestor(BlockId id, std::int64_t height) const;
  // From the first block to that one.
  std::vector<std::int64_t> payments_up_to(BlockId id) const;
  // For the last checkpoint of the best chain; nothing when there is none to vote for.
  std::optional<Vote> next_vote() const;

 private:
  void choose_head();
  void justify();

  std::size_t quorum_;
  bool heeds_votes_;
  std::map<BlockId, Block> blocks_;
  BlockId head_ = 0;
  std::map<Vote, std::set<Place>> votes_;
  std::set<Checkpoint> justified_ = {Checkpoint{}};
  Checkpoint final_;
};

}  // namespace faultrig::blocks
