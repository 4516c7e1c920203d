// Single-decree Paxos, without a leader or a log. Clients number the decrees, which are independent
// of each other.
//
// A proposer asks for promises for its ballot. With promises from a majority, it proposes the value
// of the highest ballot that any of them has accepted, or else its own. The value is chosen once a
// majority accepts it. Two proposers can preempt each other forever, so one that fails backs off
// for a random time.
//
// Source: Lamport, "Paxos Made Simple" (2001), section 2.
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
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
  Random rng_{0};
  std::map<Decree, Acceptor> acceptors_;
  std::map<Decree, Proposer> proposers_;
};

namespace {

using std::chrono::milliseconds;

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 5;
// With these a proposer begins 13 ballots at most before it gives up; decrees.lua relies on it.
constexpr milliseconds max_wait(1'000), shortest_rest(4), longest_rest(256);

}  // namespace

void SynodNode::on_start(const Start& start) {
  rng_ = replay(start);
  set_timer(tick, tick_ms);
}

// --- the acceptor ---

void SynodNode::apply(const Prepare& prepare) {
  Ballot& promised = acceptors_[prepare.decree].promised;
  promised = std::max(promised, prepare.ballot);
}

void SynodNode::apply(const Accept& accept) {
  apply(Prepare{accept.decree, accept.ballot});
  acceptors_[accept.decree].last = accept;
}

void SynodNode::handle(Place from, const Prepare& prepare) {
  const Acceptor& acceptor = acceptors_[prepare.decree];
  if (prepare.ballot < acceptor.promised) return post(from, Reject{prepare, acceptor.promised});
  if (prepare.ballot > acceptor.promised) log_and_apply(prepare, !bugs_.has(Bug::synod_no_persist));
  post(from, Promise{prepare, acceptor.last});
}

void SynodNode::handle(Place from, const Accept& accept) {
  const Prepare ballot{accept.decree, accept.ballot};
  const Ballot promised = acceptors_[accept.decree].promised;
  if (accept.ballot < promised && !bugs_.has(Bug::synod_accept_below_promise)) {
    return post(from, Reject{ballot, promised});
  }
  log_and_apply(accept, !bugs_.has(Bug::synod_no_persist));
  trace_when_durable(
      "synod.accepted",
      {{"ballot", accept.ballot}, {"decree", accept.decree}, {"value", accept.value}});
  post(from, Accepted{ballot});
}

// --- the proposer ---

void SynodNode::on_request(const Message& request) {
  const Decree decree = request.body.integer_or("decree", -1);
  if (request.body.string_or("type", "") != "propose" || decree < 0 || decree > largest_field ||
      request.body.find("value") == nullptr) {
    return refuse(request, ErrorCode::not_supported, "only propose, with a decree and a value");
  }
  Proposer& proposer = proposers_[decree];
  proposer.clients.push_back(request);
  if (proposer.clients.size() > 1) return;
  proposer.began = now();
  begin_ballot(decree, proposer);
}

// Its own promise is on its disk before anybody hears of the ballot, so it uses none twice.
void SynodNode::begin_ballot(Decree decree, Proposer& proposer) {
  const Ballot known = std::max(proposer.highest, acceptors_[decree].promised);
  const Place own = bugs_.has(Bug::synod_ballot_not_unique) ? 0 : place();
  const Prepare prepare{decree, (known / cluster_size() + 1) * cluster_size() + own};
  proposer.phase = Proposer::Phase::preparing;
  proposer.proposal = {decree, prepare.ballot, *proposer.clients.front().body.find("value")};
  proposer.adopted = 0;
  proposer.votes.clear();
  proposer.due = now() + milliseconds(config_.ballot_ms);
  ++proposer.ballots;
  log_and_apply(prepare, !bugs_.has(Bug::synod_no_persist));
  post_to_all(prepare);
}

bool SynodNode::has_majority_with(Place voter, Proposer& proposer) const {
  if (!proposer.votes.contains(voter) || bugs_.has(Bug::synod_count_duplicate_acks)) {
    proposer.votes.insert(voter);
  }
  return std::ssize(proposer.votes) > cluster_size() / 2;
}

void SynodNode::handle(Place from, const Promise& promise) {
  const auto found = proposers_.find(promise.to.decree);
  if (found == proposers_.end()) return;
  Proposer& proposer = found->second;
  const bool is_for_it = promise.to.ballot == proposer.proposal.ballot;
  if (proposer.phase != Proposer::Phase::preparing || !is_for_it) return;
  const bool has_enough = bugs_.has(Bug::synod_propose_own_value) ||
                          (bugs_.has(Bug::synod_adopt_any_accepted) && proposer.adopted > 0);
  if (promise.last.ballot > proposer.adopted && !has_enough) {
    proposer.adopted = promise.last.ballot;
    proposer.proposal.value = promise.last.value;
  }
  if (!has_majority_with(from, proposer)) return;
  proposer.phase = Proposer::Phase::proposing;
  proposer.votes.clear();
  post_to_all(proposer.proposal);
}

void SynodNode::handle(Place from, const Accepted& accepted) {
  const auto found = proposers_.find(accepted.in.decree);
  if (found == proposers_.end()) return;
  Proposer& proposer = found->second;
  const Accept& proposal = proposer.proposal;
  if (proposer.phase != Proposer::Phase::proposing || accepted.in.ballot != proposal.ballot ||
      !has_majority_with(from, proposer)) {
    return;
  }
  trace_when_durable("synod.chosen", {{"decree", proposal.decree}, {"value", proposal.value}});
  for (const Message& client : proposer.clients) {
    reply(client,
          {{"type", "propose_ok"}, {"ballots", proposer.ballots}, {"value", proposal.value}});
  }
  proposers_.erase(found);
}

void SynodNode::handle(Place, const Reject& reject) {
  const auto found = proposers_.find(reject.of.decree);
  if (found == proposers_.end()) return;
  Proposer& proposer = found->second;
  if (proposer.phase == Proposer::Phase::resting || reject.of.ballot != proposer.proposal.ballot) {
    return;
  }
  proposer.highest = std::max(proposer.highest, reject.promised);
  if (bugs_.has(Bug::synod_no_backoff)) return begin_ballot(reject.of.decree, proposer);
  rest(proposer);
}

void SynodNode::rest(Proposer& proposer) {
  const NodeTime most = std::min<NodeTime>(
      longest_rest, shortest_rest * (1 << std::min<std::int64_t>(proposer.ballots, 8)));
  proposer.phase = Proposer::Phase::resting;
  proposer.due = now() + rng_.between(most / 2, most);
}

void SynodNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  std::erase_if(proposers_, [this](const auto& entry) {
    if (now() - entry.second.began < max_wait) return false;
    for (const Message& client : entry.second.clients) {
      reply_error(client, ErrorCode::timeout, "no ballot has found a majority");
    }
    return true;
  });
  for (auto& [decree, proposer] : proposers_) {
    if (now() < proposer.due) continue;
    if (proposer.phase == Proposer::Phase::resting) {
      begin_ballot(decree, proposer);
    } else {
      rest(proposer);
    }
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<SynodNode>("synod", config_options(), bugs_named);
}

}  // namespace faultrig::synod
