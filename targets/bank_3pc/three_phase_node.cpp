// A bank with quorum-based three-phase commit. All nodes participate in each transfer. Once all
// have voted yes, the coordinator pre-commits on a majority, and then commits. So a majority can
// always terminate without it: a node that times out collects the others' states, adopts the latest
// pre-commit or pre-abort (abort if there is none), and brings a majority to that state first.
//
// A yes vote reserves the money. A read polls all nodes until they have committed the same
// transactions.
//
// Messages:
// - ask -> voted: the vote request for a transfer
// - lean -> leaned: pre-commit or pre-abort
// - decided: the outcome
// - elect -> elected: a new coordinator collects the participants' states
// - look -> looked: the balances for a read
//
// Source: Skeen, "Nonblocking Commit Protocols" (1981) and "A Quorum-Based Commit Protocol" (1982);
// numbered attempts: Keidar and Dolev, "Increasing the Resilience of Atomic Commit, at No
// Additional Cost" (1995).
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>

#include "targets/bank_3pc/bugs.hpp"
#include "targets/bank_3pc/options.hpp"
#include "targets/kit/accounts.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::bank_3pc {

using TxId = std::int64_t;
// 0 is that of the first coordinator; a higher one, modulo the number of nodes, names another.
using Attempt = std::int64_t;

struct Ask {  // also the record of a yes
  static constexpr std::string_view type = "ask";
  TxId tx = 0;
  TransferRequest order;
  static constexpr auto fields = std::tuple(field("order", &Ask::order), field("tx", &Ask::tx));
};
using Voted = NumberMessage<"voted">;  // yes; a no is `decided`

template <TypeName name>
struct Step {
  static constexpr std::string_view type = name.text;
  TxId tx = 0;
  Attempt attempt = 0;
  bool commits = false;
  static constexpr auto fields = std::tuple(
      field("attempt", &Step::attempt), field("commits", &Step::commits), field("tx", &Step::tx));
};
using Lean = Step<"lean">;
using Leaned = Step<"leaned">;
using Decided = Step<"decided">;
using Elect = Step<"elect">;

struct Elected {
  static constexpr std::string_view type = "elected";
  Elect by;
  std::optional<Lean> last;
  static constexpr auto fields =
      std::tuple(field("by", &Elected::by), field("last", &Elected::last));
};

using Look = NumberMessage<"look">;
struct Looked {
  static constexpr std::string_view type = "looked";
  std::int64_t number = 0;
  AccountBalances balances;
  std::int64_t commits = 0;  // a hash of the set of transactions that they have
  static constexpr auto fields =
      std::tuple(field("balances", &Looked::balances, -largest_field),
                 field("commits", &Looked::commits), field("number", &Looked::number));
};

using PeerMessage = std::variant<Ask, Voted, Lean, Leaned, Decided, Elect, Elected, Look, Looked>;
using Record = std::variant<Ask, Lean, Decided, Elect>;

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
    TransferRequest order;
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

  // Coordinator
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
  Random rng_{0};
  AccountBalances balances_;
  std::int64_t commits_ = 0;  // as Looked says it
  std::map<TxId, Doubt> doubts_;
  std::map<TxId, bool> outcomes_;
  std::map<TxId, Round> rounds_;
  std::map<TxId, Message> clients_;
  std::map<std::int64_t, Read> reads_;
  std::int64_t last_number_ = 0;  // of transactions and reads
};

namespace {

constexpr std::chrono::milliseconds timeout(600);  // with a read

}  // namespace

void ThreePhaseNode::on_start(const Start& start) {
  balances_ = Accounts::of(config_).initial_balances(place(), cluster_size());
  rng_ = replay(start);
  last_number_ = rng_.between(1, std::int64_t{1} << 52);
  set_timer(tick, tick_ms);
}

void ThreePhaseNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") == "read") return begin_read({request, now()});
  const std::optional<TransferRequest> order = Accounts::of(config_).parse_transfer(request.body);
  if (!order) {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  const TxId tx = ++last_number_;
  clients_.emplace(tx, request);
  rounds_[tx].began = now();
  post_to_all(Ask{tx, *order});
}

// --- the participant ---

void ThreePhaseNode::handle(Place from, const Ask& ask) {
  if (!outcomes_.contains(ask.tx) && !doubts_.contains(ask.tx)) {
    const auto account = balances_.find(ask.order.from);
    std::int64_t left = account == balances_.end() ? ask.order.amount : account->second;
    for (const auto& [tx, doubt] : doubts_) {
      if (account != balances_.end() && doubt.order.from == account->first) {
        left -= doubt.order.amount;
      }
    }
    if (left >= ask.order.amount) log_and_apply(ask);
  }
  if (doubt_for(from, ask.tx) != nullptr) post(from, Voted{ask.tx});
}

// Nothing when the outcome is known, which the other is told. A node that has not voted yes never
// will.
const ThreePhaseNode::Doubt* ThreePhaseNode::doubt_for(Place from, TxId tx) {
  if (const auto doubt = doubts_.find(tx); doubt != doubts_.end()) return &doubt->second;
  handle(place(), Decided{tx, 0, outcomes_.contains(tx) && outcomes_.at(tx)});
  post(from, Decided{tx, 0, outcomes_.at(tx)});
  return nullptr;
}

void ThreePhaseNode::handle(Place from, const Lean& lean) {
  const Doubt* doubt = doubt_for(from, lean.tx);
  if (doubt == nullptr) return;
  if (lean.attempt < doubt->promised && !bugs_.has(Bug::tpc3_old_coordinator_obeyed)) return;
  log_and_apply(lean, !bugs_.has(Bug::tpc3_precommit_volatile));
  post(from, Leaned{lean.tx, lean.attempt});
}

void ThreePhaseNode::apply(const Lean& lean) {
  Doubt& doubt = doubts_[lean.tx];
  doubt.promised = std::max(doubt.promised, lean.attempt);
  doubt.last = lean;
}

void ThreePhaseNode::handle(Place from, const Elect& elect) {
  const Doubt* doubt = doubt_for(from, elect.tx);
  if (doubt == nullptr || elect.attempt < doubt->promised) return;
  if (elect.attempt > doubt->promised) log_and_apply(elect);
  post(from, Elected{elect, doubt->last});
}

void ThreePhaseNode::handle(Place, const Decided& decided) {
  if (outcomes_.contains(decided.tx)) return;
  log_and_apply(decided);
  trace_when_durable("three.decide",
                     {{"outcome", decided.commits ? "commit" : "abort"}, {"tx", decided.tx}});
  const auto client = clients_.extract(decided.tx);
  if (client && decided.commits) reply(client.mapped(), {{"type", "transfer_ok"}});
  if (client && !decided.commits) {
    reply_error(client.mapped(), ErrorCode::abort, "there is too little money, or a node is away");
  }
}

void ThreePhaseNode::apply(const Decided& decided) {
  outcomes_[decided.tx] = decided.commits;
  rounds_.erase(decided.tx);
  const auto doubt = doubts_.extract(decided.tx);
  if (!doubt || !decided.commits) return;
  const TransferRequest& order = doubt.mapped().order;
  if (balances_.contains(order.from)) balances_[order.from] -= order.amount;
  if (balances_.contains(order.to)) balances_[order.to] += order.amount;
  commits_ ^= static_cast<std::int64_t>(mix64(static_cast<std::uint64_t>(decided.tx)) >> 12);
}

// --- reads ---

void ThreePhaseNode::begin_read(Read read) {
  read.parts.clear();
  reads_.emplace(++last_number_, std::move(read));
  post_to_all(Look{last_number_});
}

void ThreePhaseNode::handle(Place from, const Look& look) {
  post(from, Looked{look.number, balances_, commits_});
}

void ThreePhaseNode::handle(Place from, const Looked& looked) {
  const auto found = reads_.find(looked.number);
  if (found == reads_.end()) return;
  found->second.parts.emplace(from, looked);
  if (std::ssize(found->second.parts) < cluster_size()) return;
  Read read = std::move(reads_.extract(found).mapped());
  AccountBalances all;
  for (const auto& [node, part] : read.parts) {
    if (part.commits != looked.commits) return begin_read(std::move(read));
    all.insert(part.balances.begin(), part.balances.end());
  }
  reply(read.client, balances_body(all));
}

// --- the coordinator: the client's node, or any participant that has timed out ---

// The round that the answer belongs to, if it still waits for such.
ThreePhaseNode::Round* ThreePhaseNode::count(Place from, TxId tx, Attempt attempt,
                                             Round::Phase phase) {
  const auto at = rounds_.find(tx);
  if (at == rounds_.end() || at->second.attempt != attempt || at->second.phase != phase) {
    return nullptr;
  }
  at->second.answered.insert(from);
  return &at->second;
}

void ThreePhaseNode::handle(Place from, const Voted& voted) {
  Round* round = count(from, voted.number, 0, Round::Phase::voting);
  if (round == nullptr || std::ssize(round->answered) < cluster_size()) return;
  if (bugs_.has(Bug::tpc3_skip_precommit)) return decide(voted.number, true);
  go_for(voted.number, *round, true);
}

void ThreePhaseNode::go_for(TxId tx, Round& round, bool commits) {
  round.phase = Round::Phase::leaning;
  round.latest = Lean{tx, round.attempt, commits};
  round.answered.clear();
  post_to_all(*round.latest);
}

void ThreePhaseNode::handle(Place from, const Leaned& leaned) {
  const Round* round = count(from, leaned.tx, leaned.attempt, Round::Phase::leaning);
  if (round != nullptr && is_majority(*round)) decide(leaned.tx, round->latest->commits);
}

void ThreePhaseNode::decide(TxId tx, bool commits) {
  handle(place(), Decided{tx, 0, commits});
  post_to_all(Decided{tx, 0, commits});
}

// --- without the first coordinator ---

void ThreePhaseNode::take_over(TxId tx, Doubt& doubt) {
  // Attempts that it has not heard of are passed by in time, since each try skips more.
  const Elect elect{tx,
                    (doubt.promised / cluster_size() + ++doubt.tries) * cluster_size() + place()};
  rounds_[tx] = {Round::Phase::electing, elect.attempt, now()};
  log_and_apply(elect);
  post_to_all(elect);
}

void ThreePhaseNode::handle(Place from, const Elected& elected) {
  Round* round = count(from, elected.by.tx, elected.by.attempt, Round::Phase::electing);
  if (round == nullptr) return;
  if (elected.last && (!round->latest || elected.last->attempt > round->latest->attempt)) {
    round->latest = elected.last;
  }
  if (is_majority(*round)) go_for(elected.by.tx, *round, round->latest && round->latest->commits);
}

void ThreePhaseNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  std::erase_if(reads_, [this](const auto& entry) {
    if (now() - entry.second.began < timeout) return false;
    reply_error(entry.second.client, ErrorCode::temporarily_unavailable,
                "a node is away or in doubt");
    return true;
  });
  std::map<TxId, bool> ended;
  for (const auto& [tx, round] : rounds_) {
    if (now() - round.began < std::chrono::milliseconds(config_.vote_ms)) continue;
    // Only this node could have begun to lean towards commit.
    if (round.phase == Round::Phase::voting) ended[tx] = bugs_.has(Bug::tpc3_timeout_is_yes);
    if (round.phase == Round::Phase::electing && bugs_.has(Bug::tpc3_no_quorum_termination)) {
      ended[tx] = round.latest && round.latest->commits;
    }
  }
  const NodeTime wait = std::chrono::milliseconds(config_.doubt_ms);
  for (auto& [tx, doubt] : doubts_) {
    if (ended.contains(tx) || (doubt.due && now() < *doubt.due)) continue;
    if (doubt.due && bugs_.has(Bug::tpc3_partition_split)) {
      ended[tx] = doubt.last.has_value();
    } else if (doubt.due) {
      take_over(tx, doubt);
    }
    // The first coordinator gives its own round longer.
    const bool is_first = clients_.contains(tx) && doubt.tries == 0;
    doubt.due = now() + (is_first ? 4 * wait : rng_.between(wait, 2 * wait));
  }
  for (const auto& [tx, commits] : ended) decide(tx, commits);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ThreePhaseNode>("bank_3pc", config_options(), bugs_named);
  expect_order<Config>(
      target, config_options(),
      {"vote_ms", &Config::vote_ms, "doubt_ms", &Config::doubt_ms,
       "participants would take over from a coordinator that still collects votes"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    check_accounts(Accounts::of(config_from(settings, config_options(), "bank_3pc")), settings,
                   around);
  };
  return target;
}

}  // namespace faultrig::bank_3pc
