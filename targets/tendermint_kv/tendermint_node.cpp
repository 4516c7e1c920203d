// A key-value store on Tendermint, which tolerates f Byzantine nodes out of 3f + 1. In each round
// one node proposes a block, and all vote twice. After a quorum of prevotes, a node locks and
// precommits the block, and a quorum of precommits decides it. A locked node prevotes another block
// only if the proposal has a quorum of prevotes for it that is no older than the lock.
//
// The paper relies on gossip to deliver every message to every node. Here a stalled node resends
// its own messages, and takes a vote for a later step to mean that its sender has finished the
// earlier ones. That inference only starts timers.
//
// Source: Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus" (2018), Algorithm 1.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/ledger.hpp"
#include "targets/kit/observers.hpp"
#include "targets/kit/option_checks.hpp"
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
using PeerMessage = std::variant<ForwardedRequest, Proposal, Vote, CatchUpRequest, Decisions>;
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
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const Proposal& proposal);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const CatchUpRequest& behind);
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
  std::int64_t max_byzantine() const { return (cluster_size() - 1) / 3; }
  std::int64_t quorum() const;
  bool is_quorum(const Votes& votes) const { return std::ssize(votes.voters) >= quorum(); }
  bool decides(const Votes& votes) const;
  std::int64_t max_wait() const;
  bool is(std::int64_t byzantine) const { return byzantine == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.forks); }

  Config config_;
  BugSet bugs_;
  Ledger ledger_;
  Height open_;
};

namespace {}  // namespace

std::string TendermintNode::describe() const {
  return fmt::format("height {}, round {}, locked in {}", ledger_.height(), open_.round.number,
                     open_.lock ? open_.lock->round : 0);
}

void TendermintNode::on_start(const Start& start) {
  Random rng = replay(start);
  ledger_.begin(rng);
  set_timer(again, config_.again_ms);
  go_on();
}

// Two quorums share more nodes than may lie: 2f + 1 of 3f + 1.
std::int64_t TendermintNode::quorum() const {
  if (bugs_.has(Bug::tendermint_quorum_too_small)) return max_byzantine() + 1;
  return (cluster_size() + max_byzantine()) / 2 + 1;
}

// Each round has longer, so that a slow network is not taken for a bad proposer.
std::int64_t TendermintNode::max_wait() const {
  return config_.step_ms * std::min<std::int64_t>(open_.round.number + 1, 20) / 2;
}

void TendermintNode::on_request(const Message& request) {
  const RegisterProblem problem = validate_register_request(request.body);
  if (!problem.text.empty()) return refuse(request, problem.code, problem.text);
  post_to_all(ledger_.register_request(request, now()));
}

void TendermintNode::handle(Place, const ForwardedRequest& request) {
  ledger_.add_pending(request, now());
  go_on();
}

// --- rounds ---

bool TendermintNode::is_open(Place from, std::int64_t height) {
  if (height > ledger_.height()) post(from, CatchUpRequest{ledger_.height()});
  if (height != ledger_.height()) return false;
  open_.is_wanted = true;
  return true;
}

void TendermintNode::handle(Place from, const Proposal& proposal) {
  if (!is_open(from, proposal.ballot.height) || from != proposer_of(proposal.ballot.round)) return;
  open_.proposals.try_emplace(proposal.ballot.round, proposal);
  go_on();
}

void TendermintNode::handle(Place from, const Vote& vote) {
  const Ballot& ballot = vote.ballot;
  if (!is_open(from, ballot.height)) return;
  open_.furthest[from] = std::max(open_.furthest[from], stage(ballot.round, ballot.step));
  Votes& votes = votes_for(ballot, open_.tally);
  votes.voters[from] = 1;
  if (decides(votes)) return decide(votes);
  const bool is_newer = !open_.proof || open_.proof->ballot.round < ballot.round;
  if (ballot.step == prevote && ballot.block && is_quorum(votes) && is_newer) log_and_apply(votes);
  go_on();
}

std::int64_t TendermintNode::stage_reached_by(std::int64_t nodes) const {
  std::vector<std::int64_t> stages;
  for (const auto& [node, reached] : open_.furthest) stages.push_back(reached);
  std::ranges::sort(stages, std::greater());
  return std::ssize(stages) < nodes ? 0 : stages[static_cast<std::size_t>(nodes - 1)];
}

// Whatever may follow from what the node knows now.
void TendermintNode::go_on() {
  if (open_.pauses || (!open_.is_wanted && !ledger_.has_work())) return;
  open_.is_wanted = true;
  enter(stage_reached_by(max_byzantine() + 1) / 2);  // one of them is honest
  Round& round = open_.round;
  if (!std::exchange(round.has_begun, true)) {
    cancel_timer(no_proof);
    cancel_timer(no_decision);
    set_timer(no_proposal, max_wait());
    propose();
  }
  const auto proposal = open_.proposals.find(round.number);
  if (!has_cast(prevote) && proposal != open_.proposals.end()) answer_proposal(proposal->second);
  if (has_cast(prevote) && !has_cast(precommit)) answer_prevotes();
  const bool is_over = stage_reached_by(quorum()) >= stage(round.number, precommit);
  if (is_over && !std::exchange(round.awaits_decision, true)) set_timer(no_decision, max_wait());
}

void TendermintNode::enter(std::int64_t round) {
  if (round > open_.round.number) open_.round = {round};
}

void TendermintNode::on_timer(TimerId timer) {
  if (timer == again) return say_again();
  if (timer == pause_over) open_.pauses = false;
  if (timer == no_proposal && !has_cast(prevote)) cast(prevote, std::nullopt);
  if (timer == no_proof && !has_cast(precommit)) cast(precommit, std::nullopt);
  if (timer == no_decision) enter(open_.round.number + 1);
  go_on();
}

void TendermintNode::propose() {
  const std::int64_t round = open_.round.number;
  const bool has_proposed = open_.own && open_.own->ballot.round == round;
  if (proposer_of(round) != place() || has_proposed || is(config_.silent)) return;
  Proposal proposal{{ledger_.height(), round, prevote, ledger_.next_block(2 * round)}, open_.proof};
  if (is(config_.forks)) {  // an outdated proof, or none
    const bool has_two = open_.proof && open_.first_proof->ballot.round < open_.proof->ballot.round;
    proposal.proof = has_two ? open_.first_proof : std::nullopt;
  }
  if (proposal.proof) proposal.ballot.block = proposal.proof->ballot.block;
  if (!is(config_.equivocates)) {
    log_and_apply(proposal, !bugs_.has(Bug::tendermint_votes_volatile));
    return post_to_all(std::move(proposal));
  }
  for (Place node = 0; node < cluster_size(); ++node) {  // and votes for what each one got
    Ballot ballot{ledger_.height(), round, prevote, ledger_.next_block(2 * round + node % 2)};
    post(node, Proposal{ballot, std::nullopt});
    post(node, Vote{ballot});
    ballot.step = precommit;
    post(node, Vote{ballot});
  }
}

void TendermintNode::answer_proposal(const Proposal& proposal) {
  const std::int64_t hash = hash_of(proposal.ballot.block);
  const std::optional<Votes>& proof = proposal.proof;
  const bool is_proven = proof && is_quorum(*proof) && proof->ballot.step == prevote &&
                         proof->ballot.height == ledger_.height() &&
                         proof->ballot.round < open_.round.number &&
                         hash_of(proof->ballot.block) == hash;
  const std::int64_t proof_round = is_proven ? proof->ballot.round : 0;
  const bool is_free = !open_.lock || hash_of(open_.lock->block) == hash ||
                       proof_round >= open_.lock->round || bugs_.has(Bug::tendermint_no_lock) ||
                       (is_proven && bugs_.has(Bug::tendermint_old_proof_unlocks));
  cast(prevote, is_free ? proposal.ballot.block : std::nullopt, proof_round);
}

void TendermintNode::answer_prevotes() {
  Round& round = open_.round;
  const auto end = open_.tally.lower_bound({round.number, precommit, 0});
  for (auto at = open_.tally.lower_bound({round.number, prevote, 0}); at != end; ++at) {
    if (is_quorum(at->second)) return cast(precommit, at->second.ballot.block);
  }
  const bool have_voted = stage_reached_by(quorum()) >= stage(round.number, prevote);
  if (have_voted && !std::exchange(round.awaits_proof, true)) set_timer(no_proof, max_wait());
}

void TendermintNode::cast(std::int64_t step, std::optional<Block> block, std::int64_t proof_round) {
  const Vote vote{{ledger_.height(), open_.round.number, step, std::move(block)}, proof_round};
  log_and_apply(vote, !bugs_.has(Bug::tendermint_votes_volatile));
  if (!lies()) {
    trace_when_durable(step == prevote ? "tendermint.prevote" : "tendermint.precommit",
                       {{"block", hash_of(vote.ballot.block)},
                        {"height", ledger_.height()},
                        {"round", vote.ballot.round}});
  }
  if (!is(config_.silent)) post_to_all(vote);
}

void TendermintNode::apply(const Proposal& proposal) {
  enter(proposal.ballot.round);
  open_.own = proposal;
  open_.is_wanted = true;
}

void TendermintNode::apply(const Vote& vote) {
  const Ballot& ballot = vote.ballot;
  enter(ballot.round);
  open_.cast[stage(ballot.round, ballot.step)] = vote;
  open_.is_wanted = true;
  if (ballot.step != precommit) return;
  if (ballot.block) open_.lock = ballot;
  if (!ballot.block && bugs_.has(Bug::tendermint_nil_unlocks)) open_.lock.reset();
}

void TendermintNode::apply(const Votes& proof) {
  if (!open_.first_proof) open_.first_proof = proof;
  open_.proof = proof;
}

// --- decisions ---

bool TendermintNode::decides(const Votes& votes) const {
  const bool is_final =
      votes.ballot.step == precommit || bugs_.has(Bug::tendermint_decides_on_prevotes);
  return is_final && votes.ballot.height == ledger_.height() && votes.ballot.block &&
         is_quorum(votes);
}

void TendermintNode::decide(const Votes& quorum) {
  log_and_apply(Decisions{{quorum}});
  for (const TimerId timer : {no_proposal, no_proof, no_decision}) cancel_timer(timer);
  open_.pauses = true;
  set_timer(pause_over, config_.pause_ms);
}

void TendermintNode::apply(const Decisions& decisions) {
  for (const Votes& quorum : decisions.quorums) {
    if (!lies()) {
      trace_when_durable("tendermint.decide",
                         {{"block", hash_of(quorum.ballot.block)}, {"height", ledger_.height()}});
    }
    for (auto& [client, body] : ledger_.append(quorum)) reply(client, std::move(body));
  }
  open_ = {};
}

void TendermintNode::say_again() {
  set_timer(again, config_.again_ms);
  for (const Message& client : ledger_.expire_requests(now())) {
    reply_error(client, ErrorCode::timeout, "no block with the request was decided in time");
  }
  if (!open_.is_wanted || !std::exchange(open_.is_slow, true)) return;
  post_to_all(CatchUpRequest{ledger_.height()});
  if (is(config_.silent)) return;
  if (open_.own && open_.own->ballot.round == open_.round.number) post_to_all(*open_.own);
  const auto end = open_.cast.end();
  for (auto at = open_.cast.lower_bound(stage(open_.round.number, prevote)); at != end; ++at) {
    post_to_all(at->second);
  }
}

void TendermintNode::handle(Place from, const CatchUpRequest& behind) {
  if (behind.number == 0) return;
  if (behind.number < ledger_.height()) post(from, ledger_.decisions_from(behind.number));
  if (is_open(from, behind.number)) go_on();
}

void TendermintNode::handle(Place, const Decisions& decisions) {
  for (const Votes& quorum : decisions.quorums) {
    if (decides(quorum)) decide(quorum);
  }
}

// --- simulation ---

namespace {

// A node that has precommitted a block prevotes no other without a proof that is as new.
class LockWatch final : public ClusterObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const TendermintNode*>(nodes[stepped]);
    if (node == nullptr) return;
    const Ballot* lock = nullptr;
    for (const auto& [stage, vote] : node->votes()) {
      const Ballot& ballot = vote.ballot;
      if (!ballot.block) continue;
      if (ballot.step == precommit) lock = &ballot;
      if (ballot.step == precommit || lock == nullptr || vote.proof_round >= lock->round ||
          hash_of(ballot.block) == hash_of(lock->block)) {
        continue;
      }
      findings_.report("lock",
                       fmt::format("{} has precommitted a block in round {} of height {}, and "
                                   "prevotes another in round {}",
                                   node->name(), lock->round, ballot.height, ballot.round),
                       {vote.proof_round > 0 ? "with an older proof" : "without a proof"});
    }
  }
  void on_request(const Message&) override {}
  void on_reply(const Message&) override {}
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

 private:
  Findings findings_;
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<TendermintNode, LockWatch>("tendermint_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "tendermint_kv");
    check_byzantine_nodes({config.silent, config.equivocates, config.forks}, around.nodes,
                          "`silent`, `equivocates` and `forks`");
  };
  return target;
}

}  // namespace faultrig::tendermint_kv
