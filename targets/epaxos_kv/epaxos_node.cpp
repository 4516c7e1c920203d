// A key-value store on EPaxos. Each replica is the command leader for its own clients. Replicas
// agree on a command's dependencies instead of a log position, and derive the order from them.
//
// On the fast path, all replicas but one add no dependencies, and the command commits in one round
// trip. Otherwise the leader takes the union of a majority's dependencies and runs a Paxos-Accept
// phase. All commands on one key interfere. A client is answered when its command is executed, so
// no sequence numbers are needed.
//
// Source: Moraru, Andersen, Kaminsky, "There Is More Consensus in Egalitarian Parliaments" (2013),
// the basic protocol; with the two ballots of Sutra, "On the correctness of Egalitarian Paxos"
// (2020).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "targets/epaxos_kv/bugs.hpp"
#include "targets/epaxos_kv/execution.hpp"
#include "targets/epaxos_kv/options.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/registers.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::epaxos_kv {

class EpaxosNode final : public WriteAheadNode<EpaxosNode, PeerMessage, Record> {
 public:
  explicit EpaxosNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  struct Instance {
    Ballot promised = 0;
    AcceptorState votes;
    std::optional<Attributes> committed;
    std::optional<NodeTime> due;  // when this node takes it over
    std::int64_t attempts = 0;
  };
  struct Key {
    std::map<InstanceRef, Instance> instances;
    Frontier known, committed, executed;  // the highest of each leader
    std::int64_t position = 0;            // so many were executed
  };
  struct Round {  // that this node leads
    enum class Phase { preparing, pre_accepting, accepting } phase = Phase::pre_accepting;
    Ballot ballot = 0;
    Attributes attributes;
    bool is_unanimous = true;
    std::map<Place, AcceptorState> answers = {};
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void apply(const Prepared& state);
  void apply(const Commit& commit);
  void handle(Place from, const PreAccept& proposal);
  void handle(Place from, const Accept& proposal);
  void handle(Place from, const Prepare& prepare);
  void handle(Place from, const Commit& commit);
  void handle(Place from, const Missing& missing);
  Key& key_named(const Value& name);
  Instance& instance_at(const InstanceId& id);
  const Instance* open_to(Place from, const InstanceId& id, Ballot ballot);
  Frontier dependencies_of(const InstanceId& id);
  void execute_ready(const Value& name, Key& key);
  void execute(const InstanceId& id, Key& key);

  // Rounds
  void on_timer(TimerId timer);
  void handle(Place from, const PreAccepted& answer);
  void handle(Place from, const Accepted& answer);
  void handle(Place from, const Prepared& answer);
  Round* round_in(const InstanceId& id, Ballot ballot, Round::Phase phase);
  void take_slow_path(const InstanceId& id, Round& round);
  void decide(const InstanceId& id, const Round& round);
  void watch_over(const Value& name, Key& key);
  void go_on_from_votes(const InstanceId& id, Round& round);
  std::size_t nodes() const { return static_cast<std::size_t>(cluster_size()); }
  std::size_t majority() const { return nodes() / 2 + 1; }

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  std::map<Value, Key> keys_;
  std::set<Value> busy_;  // keys with instances that are known and not executed
  RegisterMap values_;
  std::map<InstanceId, Round> rounds_;
  std::map<InstanceId, Message> clients_;
};

namespace {

constexpr std::int64_t max_watched = 16;  // instances of one leader and key at a time
constexpr std::int64_t longest_wait_ms = 600;

constexpr std::size_t max_clients = 1'000;
constexpr std::int64_t max_commits = 50;  // of one leader, for a node that misses them

std::size_t row_of(const InstanceId& id) { return static_cast<std::size_t>(id.leader); }

void raise(Frontier& frontier, const InstanceId& id) {
  frontier[row_of(id)] = std::max(frontier[row_of(id)], id.number);
}

}  // namespace

std::string EpaxosNode::describe() const {
  return fmt::format("{} keys, {} of them wait, {} rounds", keys_.size(), busy_.size(),
                     rounds_.size());
}

void EpaxosNode::on_start(const Start& start) {
  rng_ = replay(start);
  set_timer(tick, config_.tick_ms);
}

EpaxosNode::Key& EpaxosNode::key_named(const Value& name) {
  const auto [at, is_new] = keys_.try_emplace(name);
  Key& key = at->second;
  if (is_new) key.known = key.committed = key.executed = Frontier(nodes());
  return key;
}

EpaxosNode::Instance& EpaxosNode::instance_at(const InstanceId& id) {
  Key& key = key_named(id.key);
  raise(key.known, id);
  busy_.insert(id.key);
  return key.instances[{id.number, id.leader}];
}

Frontier EpaxosNode::dependencies_of(const InstanceId& id) {
  const Key& key = key_named(id.key);
  Frontier after = bugs_.has(Bug::epaxos_missing_dependency) ? key.committed : key.known;
  after[row_of(id)] = id.number - 1;
  return after;
}

void EpaxosNode::on_request(const Message& request) {
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  if (clients_.size() >= max_clients) {
    return refuse(request, ErrorCode::temporarily_unavailable, "too many commands wait");
  }
  const Value& name = *request.body.find("key");
  const InstanceId id{name, place(), key_named(name).known[static_cast<std::size_t>(place())] + 1};
  const Attributes attributes{request.body, dependencies_of(id)};
  clients_.emplace(id, request);
  Round& round = rounds_[id];
  round.attributes = attributes;
  log_and_apply(Prepared{id, 0, {attributes, false, std::nullopt, 0}});
  post_to_all(PreAccept{id, 0, attributes});
}

// --- the acceptor ---

void EpaxosNode::apply(const Prepared& state) {
  Instance& instance = instance_at(state.id);
  instance.promised = state.ballot;
  instance.votes = state.votes;
}

// The instance, if that ballot may still change it. A late sender hears how it ended.
const EpaxosNode::Instance* EpaxosNode::open_to(Place from, const InstanceId& id, Ballot ballot) {
  if (id.leader >= cluster_size()) return nullptr;
  const Instance& instance = instance_at(id);
  if (instance.committed) post(from, Commit{id, 0, *instance.committed});
  return instance.committed || ballot < instance.promised ? nullptr : &instance;
}

void EpaxosNode::handle(Place from, const PreAccept& proposal) {
  const InstanceId& id = proposal.id;
  const Instance* instance = open_to(from, id, proposal.ballot);
  if (instance == nullptr || proposal.attributes.deps.size() != nodes()) return;
  // The leader has given its own answer with the proposal.
  const bool is_own = proposal.ballot == 0 && id.leader == place();
  // A second answer might differ from the vote on the disk.
  if (proposal.ballot == 0 && instance->votes.pre_accepted && !is_own) return;
  Frontier after = proposal.attributes.deps;
  if (!is_own) merge_frontier(after, dependencies_of(id));
  AcceptorState votes = instance->votes;
  if (!votes.pre_accepted) {
    votes.pre_accepted = proposal.attributes;
    votes.has_agreed = proposal.ballot == 0 && after == proposal.attributes.deps;
  }
  if (!is_own) log_and_apply(Prepared{id, proposal.ballot, votes});
  post(from, PreAccepted{id, proposal.ballot, {Value(), after}});
}

void EpaxosNode::handle(Place from, const Accept& proposal) {
  const Instance* instance = open_to(from, proposal.id, proposal.ballot);
  if (instance == nullptr) return;
  AcceptorState votes = instance->votes;
  votes.accepted = proposal.attributes;
  votes.accepted_ballot = proposal.ballot;
  log_and_apply(Prepared{proposal.id, proposal.ballot, votes});
  post(from, Accepted{proposal.id, proposal.ballot});
}

void EpaxosNode::handle(Place from, const Prepare& prepare) {
  const Instance* instance = open_to(from, prepare.id, prepare.ballot);
  if (instance == nullptr) return;
  const Prepared promise{prepare.id, prepare.ballot, instance->votes};
  if (prepare.ballot > instance->promised) log_and_apply(promise);
  post(from, promise);
}

// --- what is committed ---

void EpaxosNode::handle(Place, const Commit& commit) {
  const bool is_sound =
      commit.id.leader < cluster_size() && commit.attributes.deps.size() == nodes();
  if (is_sound && !instance_at(commit.id).committed) log_and_apply(commit);
}

void EpaxosNode::handle(Place from, const Missing& missing) {
  const auto key = keys_.find(missing.key);
  if (key == keys_.end() || missing.executed.size() != nodes()) return;
  for (Place leader = 0; leader < cluster_size(); ++leader) {
    const std::int64_t executed = missing.executed[static_cast<std::size_t>(leader)];
    for (std::int64_t number = executed + 1; number <= executed + max_commits; ++number) {
      const auto at = key->second.instances.find({number, leader});
      if (at == key->second.instances.end() || !at->second.committed) break;
      post(from, Commit{{missing.key, leader, number}, 0, *at->second.committed});
    }
  }
}

void EpaxosNode::apply(const Commit& commit) {
  Instance& instance = instance_at(commit.id);
  instance.committed = commit.attributes;
  instance.votes = {};
  rounds_.erase(commit.id);
  Key& key = key_named(commit.id.key);
  raise(key.committed, commit.id);
  merge_frontier(key.known, commit.attributes.deps);
  if (!bugs_.has(Bug::epaxos_executes_at_commit)) return execute_ready(commit.id.key, key);
  execute(commit.id, key);
}

void EpaxosNode::execute_ready(const Value& name, Key& key) {
  const Dependencies dependencies = [&key](InstanceRef cell) -> const Frontier* {
    const auto at = key.instances.find(cell);
    if (at == key.instances.end() || !at->second.committed) return nullptr;
    return &at->second.committed->deps;
  };
  for (std::vector<InstanceRef> cells;
       !(cells = next_component(key.executed, dependencies)).empty();) {
    if (bugs_.has(Bug::epaxos_no_scc_order)) {
      std::ranges::stable_sort(cells, {},
                               [this](InstanceRef cell) { return cell.second != place(); });
    }
    for (const auto& [number, leader] : cells) execute({name, leader, number}, key);
  }
}

void EpaxosNode::execute(const InstanceId& id, Key& key) {
  raise(key.executed, id);
  const Value& command = key.instances.at({id.number, id.leader}).committed->command;
  Value::Map result = error_body(ErrorCode::abort, "no majority has heard of the command");
  // Nobody need depend on what does nothing, so it has no place in the order.
  if (!command.is_nil()) {
    result = execute_register_request(values_, command);
    trace_when_durable("epaxos.execute",
                       {{"instance", fmt::format("n{}.{}", id.leader + 1, id.number)},
                        {"key", id.key},
                        {"position", ++key.position}});
  }
  if (const auto client = clients_.extract(id)) reply(client.mapped(), std::move(result));
}

// --- leading an instance, as its command leader or in recovery ---

EpaxosNode::Round* EpaxosNode::round_in(const InstanceId& id, Ballot ballot, Round::Phase phase) {
  const auto at = rounds_.find(id);
  if (at == rounds_.end() || at->second.ballot != ballot || at->second.phase != phase) {
    return nullptr;
  }
  // A node that has promised a higher ballot has told its owner that this round decides nothing.
  return instance_at(id).promised > ballot ? nullptr : &at->second;
}

void EpaxosNode::handle(Place from, const PreAccepted& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::pre_accepting);
  if (round == nullptr) return;
  round->answers[from];
  round->is_unanimous = round->is_unanimous && answer.attributes.deps == round->attributes.deps;
  merge_frontier(round->attributes.deps, answer.attributes.deps);
  if (round->answers.size() < majority()) return;
  if (round->ballot > 0 || !round->is_unanimous) return take_slow_path(answer.id, *round);
  const std::size_t fast_quorum =
      bugs_.has(Bug::epaxos_fast_quorum_too_small) ? majority() : nodes() - 1;
  if (round->answers.size() >= fast_quorum) decide(answer.id, *round);
}

void EpaxosNode::take_slow_path(const InstanceId& id, Round& round) {
  if (bugs_.has(Bug::epaxos_no_slow_path) && round.ballot == 0) return decide(id, round);
  round.phase = Round::Phase::accepting;
  round.answers.clear();
  post_to_all(Accept{id, round.ballot, round.attributes});
}

void EpaxosNode::handle(Place from, const Accepted& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::accepting);
  if (round == nullptr) return;
  round->answers[from];
  if (round->answers.size() >= majority()) decide(answer.id, *round);
}

// The round ends with it.
void EpaxosNode::decide(const InstanceId& id, const Round& round) {
  const Commit commit{id, round.ballot, round.attributes};
  const bool is_fast = round.phase == Round::Phase::pre_accepting;
  log_and_apply(commit);
  const Value after = commit.attributes.command.is_nil() ? Value("does nothing")
                                                         : field_value(commit.attributes.deps);
  trace_when_durable("epaxos.commit",
                     {{"after", after},
                      {"instance", fmt::format("n{}.{}", id.leader + 1, id.number)},
                      {"key", commit.id.key},
                      {"path", is_fast ? "fast" : "slow"}});
  post_to_all(commit);
}

// --- recovery ---

void EpaxosNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  std::vector<InstanceId> late;  // a majority agrees, and the fast quorum is not full
  for (const auto& [id, round] : rounds_) {
    if (round.phase == Round::Phase::pre_accepting && round.answers.size() >= majority()) {
      late.push_back(id);
    }
  }
  for (const InstanceId& id : late) {
    if (Round* round = round_in(id, 0, Round::Phase::pre_accepting)) take_slow_path(id, *round);
  }
  for (const Value& name : std::exchange(busy_, {})) watch_over(name, key_named(name));
}

void EpaxosNode::watch_over(const Value& name, Key& key) {
  if (key.known != key.executed) busy_.insert(name);
  bool is_stuck = false;
  for (Place leader = 0; leader < cluster_size(); ++leader) {
    const auto row = static_cast<std::size_t>(leader);
    const std::int64_t last = std::min(key.known[row], key.executed[row] + max_watched);
    for (std::int64_t number = key.executed[row] + 1; number <= last; ++number) {
      Instance& instance = key.instances[{number, leader}];
      if (instance.committed) continue;
      is_stuck = is_stuck || instance.due;
      if (instance.due && now() < *instance.due) continue;
      const bool is_due = instance.due.has_value();
      // Nodes that take over too early undo each other's rounds, so each attempt waits longer.
      const std::int64_t longest = std::max(4 * config_.recover_ms, longest_wait_ms);
      const NodeTime wait = std::chrono::milliseconds(
          std::min(config_.recover_ms << std::min<std::int64_t>(instance.attempts++, 10), longest));
      instance.due = now() + rng_.between(wait, 3 * wait);
      if (!is_due) continue;
      // Ballots that it has not heard of are passed by in time, since each attempt skips more.
      const InstanceId id{name, leader, number};
      const Ballot ballot =
          (instance.promised / cluster_size() + instance.attempts) * cluster_size() + place();
      rounds_[id] = {Round::Phase::preparing, ballot, {}};
      log_and_apply(Prepared{id, ballot, instance.votes});
      post_to_all(Prepare{id, ballot});
    }
  }
  if (is_stuck) post(rng_.between(0, cluster_size() - 1), Missing{name, key.executed});
}

void EpaxosNode::handle(Place from, const Prepared& answer) {
  Round* round = round_in(answer.id, answer.ballot, Round::Phase::preparing);
  if (round == nullptr) return;
  round->answers[from] = answer.votes;
  if (round->answers.size() >= majority()) go_on_from_votes(answer.id, *round);
}

// A majority has said what it did. Whatever may be committed somewhere must be committed again.
void EpaxosNode::go_on_from_votes(const InstanceId& id, Round& round) {
  const AcceptorState *accepted = nullptr, *agreed = nullptr, *seen = nullptr;
  std::size_t agreeing = 0;
  for (const auto& [voter, votes] : round.answers) {
    if (votes.accepted &&
        (accepted == nullptr || votes.accepted_ballot > accepted->accepted_ballot)) {
      accepted = &votes;
    }
    if (votes.pre_accepted) seen = &votes;
    if (!votes.pre_accepted || !votes.has_agreed) continue;
    agreed = &votes;
    ++agreeing;
  }
  // A fast quorum lacks one node at most. With the leader these are a majority, as a command needs.
  const bool may_be_fast = agreed != nullptr && agreeing + 1 >= majority() &&
                           !bugs_.has(Bug::epaxos_recovery_ignores_fast_path);
  if (accepted != nullptr && !bugs_.has(Bug::epaxos_recovery_ignores_accepted)) {
    round.attributes = *accepted->accepted;
  } else if (may_be_fast) {
    round.attributes = *agreed->pre_accepted;
  } else if (seen != nullptr) {
    round.attributes = *seen->pre_accepted;
    round.phase = Round::Phase::pre_accepting;
    round.answers.clear();
    return post_to_all(PreAccept{id, round.ballot, round.attributes});
  } else {
    round.attributes = {Value(), Frontier(nodes())};
  }
  take_slow_path(id, round);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<EpaxosNode>("epaxos_kv", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"tick_ms", &Config::tick_ms, "recover_ms", &Config::recover_ms,
                        "a leader must get to its slow path before others take over"});
  return target;
}

}  // namespace faultrig::epaxos_kv
