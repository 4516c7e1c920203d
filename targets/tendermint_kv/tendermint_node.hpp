// A key-value store on Tendermint: of 3f + 1 nodes f may lie. In each round one node proposes a
// block, and all vote twice. A quorum of prevotes lets a node precommit the block, which locks it;
// a quorum of precommits decides. A locked node prevotes another block only if the proposal brings
// a quorum of prevotes for it that is not older than the lock.
//
// The paper relies on gossip, which brings every message to everybody. Here a node that does not
// get on repeats its own, and takes a vote of a later step as a sign that its sender is done with
// the earlier ones. That only starts timers.
//
// Source: Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus" (2018), Algorithm 1.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>

#include "targets/kit/ledger.hpp"
#include "targets/kit/write_ahead_node.hpp"
#include "targets/tendermint_kv/bugs.hpp"
#include "targets/tendermint_kv/options.hpp"

namespace faultrig::tendermint_kv {

using namespace ledger;

inline constexpr std::int64_t prevote = 0, precommit = 1;  // steps

struct Proposal {  // also its record
  static constexpr std::string_view type = "proposal";
  Ballot ballot;
  std::optional<Votes> proof;  // prevotes for its block in an earlier round
  static constexpr auto fields =
      std::tuple(field("ballot", &Proposal::ballot), field("proof", &Proposal::proof));
  bool is_sound() const { return ballot.block.has_value(); }
};
struct Vote {  // also its record
  static constexpr std::string_view type = "vote";
  Ballot ballot;
  std::int64_t proof_round = 0;  // of the proposal that it follows; 0: that had no proof
  static constexpr auto fields =
      std::tuple(field("ballot", &Vote::ballot), field("proof_round", &Vote::proof_round));
  bool is_sound() const { return ballot.step <= precommit; }
};
using PeerMessage = std::variant<HandedOn, Proposal, Vote, Behind, Decisions>;
using Record = std::variant<Proposal, Vote, Votes, Decisions>;  // Votes: the newest proof

class TendermintNode final : public WriteAheadNode<TendermintNode, PeerMessage, Record> {
 public:
  explicit TendermintNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

  // Its own at this height, in the order in which it cast them.
  const std::map<std::int64_t, Vote>& votes() const { return open_.cast; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  enum Timer : TimerId { again = 1, pause_over, no_proposal, no_proof, no_decision };

  struct Round {
    std::int64_t number = 1;
    bool has_begun = false, awaits_proof = false, awaits_decision = false;
  };
  struct Height {
    bool is_wanted = false, pauses = false, is_slow = false;
    Round round;
    Tally tally;
    std::map<std::int64_t, Proposal> proposals;  // by round
    std::optional<Proposal> own;
    std::map<std::int64_t, Vote> cast;       // by stage
    std::map<Place, std::int64_t> furthest;  // the latest stage in which each has voted
    std::optional<Ballot> lock;
    std::optional<Votes> first_proof, proof;
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void on_timer(TimerId timer);
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const Proposal& proposal);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const Behind& behind);
  void handle(Place from, const Decisions& decisions);
  void apply(const Proposal& proposal);
  void apply(const Vote& vote);
  void apply(const Votes& proof);
  void apply(const Decisions& decisions);

  bool is_open(Place from, std::int64_t height);
  void go_on();
  void enter(std::int64_t round);
  void propose();
  void answer_proposal(const Proposal& proposal);
  void answer_prevotes();
  void cast(std::int64_t step, std::optional<Block> block, std::int64_t proof_round = 0);
  void decide(const Votes& quorum);
  void say_again();

  static std::int64_t stage(std::int64_t round, std::int64_t step) { return 2 * round + step; }
  bool has_cast(std::int64_t step) const {
    return open_.cast.contains(stage(open_.round.number, step));
  }
  std::int64_t stage_reached_by(std::int64_t nodes) const;
  Place proposer_of(std::int64_t round) const {
    return (ledger_.height() + round) % cluster_size();
  }
  std::int64_t most_liars() const { return (cluster_size() - 1) / 3; }
  std::int64_t quorum() const;
  bool is_quorum(const Votes& votes) const { return std::ssize(votes.voters) >= quorum(); }
  bool decides(const Votes& votes) const;
  std::int64_t patience() const;
  bool is(std::int64_t liar) const { return liar == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.forks); }

  Config config_;
  BugSet bugs_;
  Ledger ledger_;
  Height open_;
};

}  // namespace faultrig::tendermint_kv
