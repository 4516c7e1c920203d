// A key-value store on the agreement of Algorand: nodes with a fifth of the coins may lie. There is
// no fixed leader and no fixed quorum: each step has a committee that is drawn by lot (lots.hpp).
//
// In each period all propose, and the lowest lot leads. After 2 lambda a node soft-votes that
// proposal. A quorum of soft votes lets it cert-vote, and a quorum of those decides. After 4 lambda
// it next-votes what the next period is to begin with: the block that may have been decided, or
// none. A node that does not get on repeats its votes and the quorums that it knows.
//
// Source: Chen, Gorbunov, Micali, Vlachos, "Algorand Agreement: Super Fast and Partition Resilient
// Byzantine Agreement" (2018), section 3.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "targets/algorand_kv/bugs.hpp"
#include "targets/algorand_kv/lots.hpp"
#include "targets/algorand_kv/options.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::algorand_kv {

using namespace ledger;

struct Cast {  // the record of a vote of its own
  static constexpr std::string_view type = "cast";
  Ballot ballot;
  static constexpr auto fields = std::tuple(field("ballot", &Cast::ballot));
};
using PeerMessage = std::variant<HandedOn, Votes, Behind, Decisions>;
using Record = std::variant<Cast, Votes, Decisions>;  // Votes: a quorum

class AlgorandNode final : public WriteAheadNode<AlgorandNode, PeerMessage, Record> {
 public:
  explicit AlgorandNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  enum Timer : TimerId { again = 1, soft_time, next_time };
  enum Step : std::int64_t { proposal, soft, cert, next };

  struct Period {
    std::int64_t number = 1;
    std::optional<Block> start = {};  // of the quorum that ended the period before
    bool has_begun = false;
    std::vector<Ballot> cast = {};
  };
  struct Height {
    bool is_wanted = false, is_slow = false;
    Period period;
    Tally tally, quorums;
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void on_timer(TimerId timer);
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const Votes& votes);
  void handle(Place from, const Behind& behind);
  void handle(Place from, const Decisions& decisions);
  void apply(const Cast& own);
  void apply(const Votes& quorum);
  void apply(const Decisions& decisions);

  void go_on();
  void begin_period();
  void soft_vote();
  void next_vote();
  void cast(Step step, const std::optional<Block>& block);
  void say(const Ballot& ballot);
  void stand_for_two();
  void say_again();

  Lots lots() const;
  bool is_true(const Votes& votes) const;
  bool is_quorum(const Votes& votes) const;
  const Ballot* own(Step step) const;
  const Votes* soft_quorum() const;
  bool may_start_afresh() const;
  bool is(std::int64_t liar) const { return liar == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.boasts); }

  Config config_;
  BugSet bugs_;
  Ledger ledger_;
  Height open_;
};

}  // namespace faultrig::algorand_kv
