// A bank with three-phase commit. All nodes take part in each transfer. When all have voted yes,
// the coordinator has a majority lean towards commit, and only then commits. So a majority can
// always end a transaction without it: a node that has waited too long asks how far the others are,
// goes on with the latest leaning or else with abort, and has a majority lean that way first.
//
// A yes sets the money aside. A read asks all nodes, and again until they have committed the same
// transactions. The methods lie in files by role: three_phase_node.cpp (participant, reads),
// coordinator.cpp.
//
// Source: Skeen, "Nonblocking Commit Protocols" (1981) and "A Quorum-Based Commit Protocol" (1982);
// numbered attempts: Keidar and Dolev, "Increasing the Resilience of Atomic Commit, at No
// Additional Cost" (1995).
#pragma once

#include <map>
#include <set>
#include <string>

#include "targets/bank_3pc/bugs.hpp"
#include "targets/bank_3pc/messages.hpp"
#include "targets/bank_3pc/options.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::bank_3pc {

class ThreePhaseNode final : public WriteAheadNode<ThreePhaseNode, PeerMessage, Record> {
 public:
  explicit ThreePhaseNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(doubts_.size()) + " in doubt"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  static constexpr std::int64_t tick_ms = 10;
  struct Doubt {  // a yes without an outcome
    MoneyOrder order;
    Attempt promised = 0;
    std::optional<Lean> last;
    std::optional<NodeTime> due;
    std::int64_t tries = 0;
  };
  struct Round {  // of this node as a coordinator
    enum class Phase { voting, electing, leaning } phase = Phase::voting;
    Attempt attempt = 0;
    NodeTime began{};
    std::optional<Lean> latest = {};
    std::set<Place> answered = {};
  };
  struct Read {
    Message client;
    NodeTime began{};
    std::map<Place, Looked> parts = {};
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void apply(const Ask& ask) { doubts_[ask.tx].order = ask.order; }
  void apply(const Lean& lean);
  void apply(const Elect& elect) { doubts_[elect.tx].promised = elect.attempt; }
  void apply(const Decided& decided);
  void handle(Place from, const Ask& ask);
  void handle(Place from, const Lean& lean);
  void handle(Place from, const Elect& elect);
  void handle(Place from, const Decided& decided);
  void handle(Place from, const Look& look);
  void handle(Place from, const Looked& looked);
  const Doubt* doubt_for(Place from, TxId tx);
  void begin_read(Read read);

  // coordinator.cpp
  void on_timer(TimerId timer);
  void handle(Place from, const Voted& voted);
  void handle(Place from, const Leaned& leaned);
  void handle(Place from, const Elected& elected);
  Round* count(Place from, TxId tx, Attempt attempt, Round::Phase phase);
  void go_for(TxId tx, Round& round, bool commits);
  void decide(TxId tx, bool commits);
  void take_over(TxId tx, Doubt& doubt);
  bool is_majority(const Round& round) const {
    return std::ssize(round.answered) > cluster_size() / 2;
  }

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  AccountBalances balances_;
  std::int64_t commits_ = 0;  // as Looked says it
  std::map<TxId, Doubt> doubts_;
  std::map<TxId, bool> outcomes_;
  std::map<TxId, Round> rounds_;
  std::map<TxId, Message> clients_;
  std::map<std::int64_t, Read> reads_;
  std::int64_t last_number_ = 0;  // of transactions and reads
};

}  // namespace faultrig::bank_3pc
