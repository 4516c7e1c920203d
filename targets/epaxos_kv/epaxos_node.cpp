#include "targets/epaxos_kv/epaxos_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::epaxos_kv {
namespace {

constexpr std::size_t most_clients = 1'000;
constexpr std::int64_t most_commits = 50;  // of one leader, for a node that misses them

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
  chance_ = replay(start);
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
  if (const RegisterProblem problem = problem_of_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  if (clients_.size() >= most_clients) {
    return refuse(request, ErrorCode::temporarily_unavailable, "too many commands wait");
  }
  const Value& name = *request.body.find("key");
  const InstanceId id{name, place(), key_named(name).known[static_cast<std::size_t>(place())] + 1};
  const Attributes attributes{request.body, dependencies_of(id)};
  clients_.emplace(id, request);
  Round& round = rounds_[id];
  round.attributes = attributes;
  keep(Prepared{id, 0, {attributes, false, std::nullopt, 0}});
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
  if (instance == nullptr || proposal.attributes.after.size() != nodes()) return;
  // The leader has given its own answer with the proposal.
  const bool is_own = proposal.ballot == 0 && id.leader == place();
  // A second answer might differ from the vote on the disk.
  if (proposal.ballot == 0 && instance->votes.seen && !is_own) return;
  Frontier after = proposal.attributes.after;
  if (!is_own) widen(after, dependencies_of(id));
  Votes votes = instance->votes;
  if (!votes.seen) {
    votes.seen = proposal.attributes;
    votes.has_agreed = proposal.ballot == 0 && after == proposal.attributes.after;
  }
  if (!is_own) keep(Prepared{id, proposal.ballot, votes});
  post(from, PreAccepted{id, proposal.ballot, {Value(), after}});
}

void EpaxosNode::handle(Place from, const Accept& proposal) {
  const Instance* instance = open_to(from, proposal.id, proposal.ballot);
  if (instance == nullptr) return;
  Votes votes = instance->votes;
  votes.accepted = proposal.attributes;
  votes.accepted_in = proposal.ballot;
  keep(Prepared{proposal.id, proposal.ballot, votes});
  post(from, Accepted{proposal.id, proposal.ballot});
}

void EpaxosNode::handle(Place from, const Prepare& prepare) {
  const Instance* instance = open_to(from, prepare.id, prepare.ballot);
  if (instance == nullptr) return;
  const Prepared promise{prepare.id, prepare.ballot, instance->votes};
  if (prepare.ballot > instance->promised) keep(promise);
  post(from, promise);
}

// --- what is committed ---

void EpaxosNode::handle(Place, const Commit& commit) {
  const bool is_sound =
      commit.id.leader < cluster_size() && commit.attributes.after.size() == nodes();
  if (is_sound && !instance_at(commit.id).committed) keep(commit);
}

void EpaxosNode::handle(Place from, const Missing& missing) {
  const auto key = keys_.find(missing.key);
  if (key == keys_.end() || missing.executed.size() != nodes()) return;
  for (Place leader = 0; leader < cluster_size(); ++leader) {
    const std::int64_t executed = missing.executed[static_cast<std::size_t>(leader)];
    for (std::int64_t number = executed + 1; number <= executed + most_commits; ++number) {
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
  widen(key.known, commit.attributes.after);
  if (!bugs_.has(Bug::epaxos_executes_at_commit)) return execute_ready(commit.id.key, key);
  execute(commit.id, key);
}

void EpaxosNode::execute_ready(const Value& name, Key& key) {
  const Dependencies dependencies = [&key](Cell cell) -> const Frontier* {
    const auto at = key.instances.find(cell);
    if (at == key.instances.end() || !at->second.committed) return nullptr;
    return &at->second.committed->after;
  };
  for (std::vector<Cell> cells; !(cells = next_component(key.executed, dependencies)).empty();) {
    if (bugs_.has(Bug::epaxos_no_scc_order)) {
      std::ranges::stable_sort(cells, {}, [this](Cell cell) { return cell.second != place(); });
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
    result = carry_out(values_, command);
    announce("epaxos.execute", {{"instance", fmt::format("n{}.{}", id.leader + 1, id.number)},
                                {"key", id.key},
                                {"position", ++key.position}});
  }
  if (const auto client = clients_.extract(id)) reply(client.mapped(), std::move(result));
}

}  // namespace faultrig::epaxos_kv
