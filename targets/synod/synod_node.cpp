#include "targets/synod/synod_node.hpp"

#include <algorithm>

namespace faultrig::synod {
namespace {

using std::chrono::milliseconds;

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 5;
// With these a proposer begins 13 ballots at most before it gives up; decrees.lua relies on it.
constexpr milliseconds patience(1'000), shortest_rest(4), longest_rest(256);

}  // namespace

void SynodNode::on_start(const Start& start) {
  chance_ = replay(start);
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
  if (prepare.ballot > acceptor.promised) keep(prepare, !bugs_.has(Bug::synod_no_persist));
  post(from, Promise{prepare, acceptor.last});
}

void SynodNode::handle(Place from, const Accept& accept) {
  const Prepare ballot{accept.decree, accept.ballot};
  const Ballot promised = acceptors_[accept.decree].promised;
  if (accept.ballot < promised && !bugs_.has(Bug::synod_accept_below_promise)) {
    return post(from, Reject{ballot, promised});
  }
  keep(accept, !bugs_.has(Bug::synod_no_persist));
  announce("synod.accepted",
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
  keep(prepare, !bugs_.has(Bug::synod_no_persist));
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
  announce("synod.chosen", {{"decree", proposal.decree}, {"value", proposal.value}});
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
  proposer.due = now() + chance_.between(most / 2, most);
}

void SynodNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  std::erase_if(proposers_, [this](const auto& entry) {
    if (now() - entry.second.began < patience) return false;
    for (const Message& client : entry.second.clients) {
      decline(client, ErrorCode::timeout, "no ballot has found a majority");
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

}  // namespace faultrig::synod
