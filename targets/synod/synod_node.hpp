// Paxos for one decree, as the paper first tells it, without a leader and without a log. Clients
// number the decrees, and no decree has anything to do with another.
//
// A proposer asks for promises for a ballot. With those of a majority it proposes the value of the
// highest ballot that any of them has accepted, or else its own; a majority that accepts has chosen
// it. Two proposers can outbid each other for ever, so one that has failed waits by chance.
//
// Source: Lamport, "Paxos Made Simple" (2001), section 2.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/write_ahead_node.hpp"
#include "targets/synod/bugs.hpp"
#include "targets/synod/options.hpp"

namespace faultrig::synod {

using Decree = std::int64_t;
using Ballot = std::int64_t;  // from 1; modulo the number of nodes it is its proposer

struct Prepare {  // also the record of the promise
  static constexpr std::string_view type = "prepare";
  Decree decree = 0;
  Ballot ballot = 0;
  static constexpr auto fields =
      std::tuple(field("ballot", &Prepare::ballot), field("decree", &Prepare::decree));
};
struct Accept {  // also the record of the vote
  static constexpr std::string_view type = "accept";
  Decree decree = 0;
  Ballot ballot = 0;
  Value value;
  static constexpr auto fields =
      std::tuple(field("ballot", &Accept::ballot), field("decree", &Accept::decree),
                 field("value", &Accept::value));
};
struct Promise {
  static constexpr std::string_view type = "promise";
  Prepare to;
  Accept last;  // that it has accepted; ballot 0: none
  static constexpr auto fields =
      std::tuple(field("last", &Promise::last), field("to", &Promise::to));
};
struct Accepted {
  static constexpr std::string_view type = "accepted";
  Prepare in;
  static constexpr auto fields = std::tuple(field("in", &Accepted::in));
};
struct Reject {
  static constexpr std::string_view type = "reject";
  Prepare of;
  Ballot promised = 0;
  static constexpr auto fields =
      std::tuple(field("of", &Reject::of), field("promised", &Reject::promised));
};
using PeerMessage = std::variant<Prepare, Promise, Accept, Accepted, Reject>;
using Record = std::variant<Prepare, Accept>;

class SynodNode final : public WriteAheadNode<SynodNode, PeerMessage, Record> {
 public:
  explicit SynodNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(acceptors_.size()) + " decrees"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Acceptor {
    Ballot promised = 0;
    Accept last;
  };
  struct Proposer {
    enum class Phase { resting, preparing, proposing } phase = Phase::resting;
    std::vector<Message> clients;
    Accept proposal;
    Ballot adopted = 0;  // whose value it has taken over
    Ballot highest = 0;  // that has outbid it
    std::multiset<Place> votes;
    std::int64_t ballots = 0;
    NodeTime began{}, due{};  // the first ballot, and the end of this phase
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void apply(const Prepare& prepare);
  void apply(const Accept& accept);
  void handle(Place from, const Prepare& prepare);
  void handle(Place from, const Promise& promise);
  void handle(Place from, const Accept& accept);
  void handle(Place from, const Accepted& accepted);
  void handle(Place from, const Reject& reject);

  void begin_ballot(Decree decree, Proposer& proposer);
  void rest(Proposer& proposer);
  bool has_majority_with(Place voter, Proposer& proposer) const;

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  std::map<Decree, Acceptor> acceptors_;
  std::map<Decree, Proposer> proposers_;
};

}  // namespace faultrig::synod
