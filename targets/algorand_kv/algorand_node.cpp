// A key-value store on Algorand Agreement. Nodes with a fifth of the stake may be Byzantine. There
// is no fixed leader or quorum: sortition selects a committee for each step.
//
// In each period all nodes propose, and the lowest credential leads. After 2 lambda a node
// soft-votes that proposal. A quorum of soft-votes lets it cert-vote, and a quorum of cert-votes
// decides. After 4 lambda it next-votes the starting value of the next period: the block that may
// have been certified, or none. A stalled node resends its votes and the quorums that it knows.
//
// Source: Chen, Gorbunov, Micali, Vlachos, "Algorand Agreement: Super Fast and Partition Resilient
// Byzantine Agreement" (2018), section 3.
#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "harness/random.hpp"
#include "targets/algorand_kv/bugs.hpp"
#include "targets/algorand_kv/options.hpp"
#include "targets/kit/ledger.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::algorand_kv {

// Cryptographic sortition. In every step, each of a node's coins wins a committee seat with
// probability 1/4. A hash stands in for the verifiable random function, so any node can verify a
// claim, but could also predict it.
//
// Source: Gilad, Hemo, Micali, Vlachos, Zeldovich, "Algorand: Scaling Byzantine Agreements for
// Cryptocurrencies" (2017), section 5. Cost: two draws for 64 coins.
struct Lots {
  std::int64_t seed = 0;   // the hash of the block before
  std::int64_t coins = 0;  // of each node

  Random rng_of(NodeNumber node, std::int64_t period, std::int64_t step) const {
    return Random(field_digest(std::pair(std::pair(seed, node), std::pair(period, step))));
  }
  std::int64_t seats_of(NodeNumber node, std::int64_t period, std::int64_t step) const {
    Random rng = rng_of(node, period, step);
    std::int64_t seats = 0;
    for (std::int64_t left = coins; left > 0; left -= 64) {
      const std::uint64_t half = rng.next();
      const std::uint64_t won = half & rng.next();
      seats += std::popcount(left >= 64 ? won : won >> (64 - left));
    }
    return seats;
  }
  // More than so many thousandths of the seats that a committee has on average.
  bool exceeds(std::int64_t seats, std::int64_t thousandths, std::int64_t nodes) const {
    return 4'000 * seats > thousandths * nodes * coins;
  }
};

using namespace ledger;

struct Cast {  // the record of a vote of its own
  static constexpr std::string_view type = "cast";
  Ballot ballot;
  static constexpr auto fields = std::tuple(field("ballot", &Cast::ballot));
};
using PeerMessage = std::variant<ForwardedRequest, Votes, CatchUpRequest, Decisions>;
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
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const Votes& votes);
  void handle(Place from, const CatchUpRequest& behind);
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
  bool is(std::int64_t byzantine) const { return byzantine == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.boasts); }

  Config config_;
  BugSet bugs_;
  Ledger ledger_;
  Height open_;
};

namespace {

constexpr std::int64_t threshold = 685;  // thousandths of an average committee
// A committee may fall short by chance. A next vote counts in several, so that a period ends
// anyway.
constexpr std::int64_t next_committees = 8;
constexpr std::int64_t few_coins = 2;

}  // namespace

std::string AlgorandNode::describe() const {
  return fmt::format("height {}, period {}", ledger_.height(), open_.period.number);
}

void AlgorandNode::on_start(const Start& start) {
  Random rng = replay(start);
  ledger_.begin(rng);
  set_timer(again, config_.again_ms);
  go_on();
}

void AlgorandNode::on_request(const Message& request) {
  const RegisterProblem problem = validate_register_request(request.body);
  if (!problem.text.empty()) return refuse(request, problem.code, problem.text);
  post_to_all(ledger_.register_request(request, now()));
}

void AlgorandNode::handle(Place, const ForwardedRequest& request) {
  ledger_.add_pending(request, now());
  go_on();
}

// --- committees ---

Lots AlgorandNode::lots() const {
  return {ledger_.last_hash(),
          bugs_.has(Bug::algorand_small_committee) ? few_coins : config_.coins};
}

bool AlgorandNode::is_true(const Votes& votes) const {
  if (bugs_.has(Bug::algorand_claims_unchecked) || bugs_.has(Bug::algorand_counts_repeats))
    return true;
  return std::ranges::all_of(votes.voters, [&](const auto& voter) {
    return voter.first < cluster_size() &&
           voter.second == lots().seats_of(voter.first, votes.ballot.round, votes.ballot.step);
  });
}

bool AlgorandNode::is_quorum(const Votes& votes) const {
  const Ballot& ballot = votes.ballot;
  const std::int64_t needed = bugs_.has(Bug::algorand_half_is_enough) ? 500 : threshold;
  if (ballot.step == proposal || (ballot.step != next && !ballot.block)) return false;
  if (lots().exceeds(votes.weight(), needed, cluster_size())) return true;
  for (std::int64_t more = 1; ballot.step == next && more < next_committees; ++more) {
    std::int64_t seats = 0;
    for (const auto& voter : votes.voters)
      seats += lots().seats_of(voter.first, ballot.round, next + more);
    if (lots().exceeds(seats, needed, cluster_size())) return true;
  }
  return false;
}

void AlgorandNode::handle(Place from, const Votes& votes) {
  const Ballot& ballot = votes.ballot;
  if (ballot.height > ledger_.height()) post(from, CatchUpRequest{ledger_.height()});
  if (ballot.height != ledger_.height() || ballot.step > next || !is_true(votes)) return;
  open_.is_wanted = true;
  Votes& all = votes_for(ballot, open_.tally);
  const bool adds_up = bugs_.has(Bug::algorand_counts_repeats);
  for (const auto& [voter, seats] : votes.voters) {
    all.voters[voter] = std::min(max_per_count, seats + (adds_up ? all.voters[voter] : 0));
  }
  if (!open_.quorums.contains({ballot.round, ballot.step, hash_of(ballot.block)}) &&
      is_quorum(all)) {
    if (ballot.step == cert) {
      log_and_apply(Decisions{{all}});
    } else {
      log_and_apply(all);
    }
  }
  go_on();
}

// --- periods ---

const Ballot* AlgorandNode::own(Step step) const {
  const auto found = std::ranges::find(open_.period.cast, step, &Ballot::step);
  return found == open_.period.cast.end() ? nullptr : &*found;
}

const Votes* AlgorandNode::soft_quorum() const {
  const auto found = open_.quorums.lower_bound({open_.period.number, soft, 0});
  const bool is_there = found != open_.quorums.lower_bound({open_.period.number, cert, 0});
  return is_there ? &found->second : nullptr;
}

// Nothing can have been decided in an earlier period.
bool AlgorandNode::may_start_afresh() const {
  const std::int64_t period = open_.period.number;
  return period == 1 || open_.quorums.contains({period - 1, next, 0});
}

// Whatever may follow from what the node knows now.
void AlgorandNode::go_on() {
  if (!open_.is_wanted && !ledger_.has_work()) return;
  open_.is_wanted = true;
  if (!std::exchange(open_.period.has_begun, true)) begin_period();
  const Votes* const agreed = soft_quorum();
  if (own(next) == nullptr) {
    if (agreed != nullptr && own(cert) == nullptr) cast(cert, agreed->ballot.block);
    return;
  }
  if (agreed != nullptr) cast(next, agreed->ballot.block);
  if (own(cert) == nullptr && may_start_afresh()) cast(next, std::nullopt);
}

// Each period has longer, so that a slow network does not end them all.
void AlgorandNode::begin_period() {
  const std::int64_t lambda = config_.lambda_ms * std::min<std::int64_t>(open_.period.number, 10);
  set_timer(soft_time, 2 * lambda);
  set_timer(next_time, 4 * lambda);
  if (is(config_.equivocates) || is(config_.boasts)) return stand_for_two();
  if (own(proposal) == nullptr && may_start_afresh())
    cast(proposal, ledger_.next_block(2 * place()));
}

void AlgorandNode::on_timer(TimerId timer) {
  if (timer == again) return say_again();
  if (!open_.period.has_begun) return;  // of a height that is decided
  if (timer == soft_time && own(soft) == nullptr) soft_vote();
  if (timer == next_time && own(next) == nullptr) next_vote();
  go_on();
}

void AlgorandNode::soft_vote() {
  const std::int64_t period = open_.period.number;
  if (!may_start_afresh()) return cast(soft, open_.period.start);
  const Ballot* best = nullptr;
  std::uint64_t lowest = 0;
  const auto end = open_.tally.lower_bound({period, soft, 0});
  for (auto at = open_.tally.lower_bound({period, proposal, 1}); at != end; ++at) {
    for (const auto& voter : at->second.voters) {
      const std::uint64_t lot = lots().rng_of(voter.first, period, proposal).next();
      if (best != nullptr && lot >= lowest) continue;
      best = &at->second.ballot;
      lowest = lot;
    }
  }
  if (best != nullptr) cast(soft, best->block);
}

void AlgorandNode::next_vote() {
  std::optional<Block> block = may_start_afresh() ? std::nullopt : open_.period.start;
  const Ballot* const certified = own(cert);
  if (certified != nullptr && !bugs_.has(Bug::algorand_next_forgets_cert)) block = certified->block;
  cast(next, block);
}

void AlgorandNode::cast(Step step, const std::optional<Block>& block) {
  const std::int64_t hash = hash_of(block);
  const auto is_same = [&](const Ballot& one) {
    return one.step == step && hash_of(one.block) == hash;
  };
  if (std::ranges::any_of(open_.period.cast, is_same)) return;
  const bool is_first = own(step) == nullptr;
  const Ballot ballot{ledger_.height(), open_.period.number, step, block};
  log_and_apply(Cast{ballot}, !bugs_.has(Bug::algorand_votes_volatile));
  if (!lies() && is_first && step != proposal) {
    trace_when_durable(step == soft   ? "algorand.soft"
                       : step == cert ? "algorand.cert"
                                      : "algorand.next",
                       {{"block", hash}, {"height", ballot.height}, {"period", ballot.round}});
  }
  say(ballot);
}

void AlgorandNode::say(const Ballot& ballot) {
  if (is(config_.silent)) return;
  post_to_all(Votes{ballot, {{place(), lots().seats_of(place(), ballot.round, ballot.step)}}});
}

// Every other node is told of another block, with all votes for it.
void AlgorandNode::stand_for_two() {
  const std::int64_t period = open_.period.number;
  for (Place node = 0; node < cluster_size(); ++node) {
    if (node == place()) continue;
    const Block block = ledger_.next_block(2 * place() + node % 2);
    for (const Step step : {proposal, soft, cert}) {
      const std::int64_t seats = is(config_.boasts) ? cluster_size() * config_.coins
                                                    : lots().seats_of(place(), period, step);
      post(node, Votes{{ledger_.height(), period, step, block}, {{place(), seats}}});
    }
  }
}

void AlgorandNode::apply(const Cast& own) {
  open_.period.cast.push_back(own.ballot);
  open_.is_wanted = true;
}

void AlgorandNode::apply(const Votes& quorum) {
  const Ballot& ballot = quorum.ballot;
  votes_for(ballot, open_.quorums) = quorum;
  open_.is_wanted = true;
  if (ballot.step == next && ballot.round >= open_.period.number) {
    open_.period = {ballot.round + 1, ballot.block};
  }
}

// --- decisions ---

void AlgorandNode::apply(const Decisions& decisions) {
  for (const Votes& quorum : decisions.quorums) {
    const std::int64_t height = ledger_.height();
    const auto answers = ledger_.append(quorum);
    if (!lies())
      trace_when_durable("algorand.decide", {{"block", ledger_.last_hash()}, {"height", height}});
    for (const auto& [client, body] : answers) reply(client, body);
  }
  open_ = {};
}

void AlgorandNode::say_again() {
  set_timer(again, config_.again_ms);
  for (const Message& client : ledger_.expire_requests(now())) {
    reply_error(client, ErrorCode::timeout, "no committee has certified the request in time");
  }
  if (!open_.is_wanted || !std::exchange(open_.is_slow, true)) return;
  post_to_all(CatchUpRequest{ledger_.height()});
  for (const Ballot& ballot : open_.period.cast) say(ballot);
  const auto end = open_.quorums.end();
  for (auto at = open_.quorums.lower_bound({open_.period.number - 1, next, 0}); at != end; ++at) {
    if (!is(config_.silent)) post_to_all(at->second);
  }
}

void AlgorandNode::handle(Place from, const CatchUpRequest& behind) {
  if (behind.number > ledger_.height()) post(from, CatchUpRequest{ledger_.height()});
  if (behind.number > 0 && behind.number < ledger_.height())
    post(from, ledger_.decisions_from(behind.number));
}

void AlgorandNode::handle(Place, const Decisions& decisions) {
  for (const Votes& quorum : decisions.quorums) {
    const bool is_next = quorum.ballot.height == ledger_.height() && quorum.ballot.step == cert;
    if (is_next && is_true(quorum) && is_quorum(quorum)) log_and_apply(Decisions{{quorum}});
  }
  go_on();
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<AlgorandNode>("algorand_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "algorand_kv");
    std::set<std::int64_t> liars = {config.silent, config.equivocates, config.boasts};
    liars.erase(0);
    if (5 * liars.size() > around.nodes) {
      throw UsageError(fmt::format("{} of {} nodes are to lie", liars.size(), around.nodes),
                       fmt::format("committees of this size are safe while liars have a fifth of "
                                   "the coins at most (Gilad et al., 2017): --nodes {}",
                                   5 * liars.size()));
    }
    check_byzantine_nodes(liars, around.nodes, "`silent`, `equivocates` and `boasts`");
  };
  return target;
}

}  // namespace faultrig::algorand_kv
