// Fork choice and finality, computed from the blocks and votes that one node knows. No I/O.
//
// Every `epoch`-th block is a checkpoint. A checkpoint is justified when a majority has voted for a
// link to it from a justified source. The source is finalized if no checkpoint lies between them.
// The best chain is the longest one that contains the highest justified checkpoint. A node votes
// once for each height and never goes back to an earlier source, so finalized blocks lie on one
// chain.
//
// Source: Nakamoto, "Bitcoin" (2008); Buterin and Griffith, "Casper the Friendly Finality Gadget"
// (2017). A simple majority suffices here, since no node is Byzantine.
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

  // `quorum` votes justify a checkpoint. If `heeds_votes` is false, the longest chain always wins.
  explicit ChainView(std::size_t quorum, bool heeds_votes = true)
      : quorum_(quorum), heeds_votes_(heeds_votes) {}

  const Block* find(BlockId id) const;
  // Stores the block and, if it is new, runs the fork choice again.
  void add(const Block& block);
  // Follows parent links from `id` and returns the first unknown block, if there is one.
  std::optional<BlockId> first_missing_ancestor(BlockId id) const;
  // Counts the vote, and takes its source to be justified without further proof.
  void add_vote(Place voter, const Vote& vote);

  BlockId head() const { return head_; }
  // Returns the block's height, or 0 for the genesis block or an unknown one.
  std::int64_t height(BlockId id) const { return find(id) == nullptr ? 0 : find(id)->height; }
  const Checkpoint& final_checkpoint() const { return final_; }
  // Returns the ancestor of `id` at `height`, or nullopt if a block on the way is unknown.
  std::optional<BlockId> ancestor(BlockId id, std::int64_t height) const;
  // Returns the payments from the genesis block up to and including `id`, in order.
  std::vector<std::int64_t> payments_up_to(BlockId id) const;
  // Returns a vote for the best chain's last checkpoint, or nullopt if there is none to vote for.
  std::optional<Vote> next_vote() const;

 private:
  // Sets the head to the tip of the longest chain through the highest justified checkpoint, or of
  // any chain if votes are ignored. The higher block id breaks a tie.
  void choose_head();
  // Justifies the target of each link with a quorum, and updates the finalized checkpoint and head.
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
