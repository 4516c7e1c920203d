// A node that finds blocks by chance and puts payments into them. A client hears that its payment
// is made when the block is final, and then it is so for ever. Blocks that are not final may be
// left behind by a longer chain; their payments come into later ones.
//
// The work is a throw of dice at every tick. What blocks and votes mean is in chain_view.hpp.
#pragma once

#include <map>
#include <set>
#include <string>

#include "targets/blocks/bugs.hpp"
#include "targets/blocks/chain_view.hpp"
#include "targets/blocks/options.hpp"

namespace faultrig::blocks {

class BlockNode final : public ClusterNode<BlockNode, PeerMessage, Record, bool> {
 public:
  explicit BlockNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, bool waiting);
  void handle(Place from, const Pay& pay);
  void handle(Place from, const Block& block);
  void handle(Place from, const Want& want);
  void handle(Place from, const Vote& vote);

  bool finds(std::int64_t percent, std::int64_t nodes);
  void find_block();
  void attack();
  void vote_once();
  void answer_payers();
  Checkpoint final_block() const;
  bool may_vote(const Vote& vote) const;

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  ChainView chain_{1};
  std::set<std::int64_t> payments_;         // all that were heard of
  std::map<std::int64_t, Message> payers_;  // clients of this node, by their payments
  Vote last_vote_;
  BlockId answered_ = 0;  // up to this block
  std::int64_t ticks_ = 0;
  std::vector<Block> secret_;  // of an attacker
};

}  // namespace faultrig::blocks
