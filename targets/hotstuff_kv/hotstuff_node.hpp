// A key-value store on chained HotStuff: of 3f + 1 nodes f may lie. In each view a leader proposes
// a block on top of the highest certified one, and the votes for it are the certificate in the
// next. A node that votes locks the block two below. Three certified blocks of views in a row
// commit the first of them.
//
// A leader keeps four views, which is what a commit takes; with one view each, a single silent node
// of four would stop all commits. The methods lie in files by role: hotstuff_node.cpp (clients,
// votes, commits), leader.cpp (views and proposals, honest or not).
//
// Source: Yin, Malkhi, Reiter, Gueta, Abraham, "HotStuff: BFT Consensus with Linearity and
// Responsiveness" (2019).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "targets/hotstuff_kv/blocks.hpp"
#include "targets/hotstuff_kv/bugs.hpp"
#include "targets/hotstuff_kv/options.hpp"
#include "targets/kit/registers.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::hotstuff_kv {

class HotstuffNode final : public WriteAheadNode<HotstuffNode, PeerMessage, Record> {
 public:
  explicit HotstuffNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  static constexpr View views_of_a_leader = 4;
  struct Stored {
    Block block;
    std::int64_t height = 0;
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void apply(const Block& block);
  void apply(const Vote& vote);
  void apply(const Proposed& proposed) { proposed_ = proposed.number; }
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const Block& block);
  void handle(Place from, const Fetch& fetch);
  void handle(Place from, const Blocks& fetched);
  void store(const Block& block);
  void vote_if_safe();
  void commit(Hash hash);
  const Block& block_at(Hash hash) const { return blocks_.at(hash).block; }
  Hash parent_of(Hash hash) const { return block_at(hash).parent.block; }

  // leader.cpp
  void on_timer(TimerId timer);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const Wish& wish);
  void learn(const Certificate& certificate);
  void enter(View view);
  View wished_by(std::size_t nodes) const;
  void propose(bool may_be_empty);
  void propose_two(Block block);
  Certificate old_certificate();
  Place leader_of(View view) const { return view / views_of_a_leader % cluster_size(); }
  std::size_t most_liars() const { return static_cast<std::size_t>(cluster_size() - 1) / 3; }
  std::size_t quorum() const;
  bool is(std::int64_t liar) const { return liar == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.forks); }

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  std::map<Hash, Stored> blocks_ = {{0, {}}};  // each with all its ancestors
  Certificate highest_;
  View voted_ = 0, locked_ = 0, proposed_ = 0;
  Hash committed_ = 0;
  std::optional<Block> proposal_;  // that waits for its parent or its view

  View view_ = 1;
  NodeTime due_{};             // of the next wish
  std::int64_t failures_ = 0;  // wishes since the last commit
  std::map<Place, View> wishes_;
  std::map<std::pair<View, Hash>, Certificate> votes_;

  std::map<std::int64_t, std::pair<HandedOn, NodeTime>> pending_;  // by number, and since when
  std::set<std::int64_t> executed_;
  RegisterMap values_;
  WaitingClients clients_;
};

}  // namespace faultrig::hotstuff_kv
