// The replicated state machine of txn_queue: a partitioned input, a consumer group, and an output
// that the consumers write in transactions. A commit atomically publishes a transaction's records
// and advances its input offset, so each message is processed exactly once.
//
// A joining consumer gets an epoch, which fences off earlier consumers with the same name. Every
// rebalance starts a new generation, and commits from older ones are rejected. Readers see only
// committed records, up to the first open transaction.
//
// Source: Kafka, KIP-98 (transactions) and KIP-447 (their fencing by the generation); Wang et al.,
// "Consistency and Completeness: Rethinking Distributed Stream Processing in Apache Kafka" (2021).
#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/paxos/node.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/txn_queue/bugs.hpp"
#include "targets/txn_queue/options.hpp"

namespace faultrig::txn_queue {

struct Input {  // one partition
  std::vector<Value> messages;
  std::int64_t committed = 0;  // so many were worked on
  static constexpr auto fields =
      std::tuple(field("committed", &Input::committed), field("messages", &Input::messages));
};
struct Output {  // one record
  Value value;
  bool is_open = true, is_committed = false;
  static constexpr auto fields =
      std::tuple(field("is_committed", &Output::is_committed), field("is_open", &Output::is_open),
                 field("value", &Output::value));
};
struct Member {
  std::int64_t epoch = 0;
  std::int64_t heard = 0;             // milliseconds
  std::vector<std::int64_t> written;  // offsets of its open transaction
  static constexpr auto fields =
      std::tuple(field("epoch", &Member::epoch), field("heard", &Member::heard, -largest_field),
                 field("written", &Member::written));
};

struct Broker {
  using Config = txn_queue::Config;
  using Bugs = BugSet;

  Broker(const Config& config, Bugs bugs);
  static paxos::Faults faults(Bugs) { return {}; }
  static std::string problem_of(const Value& request);
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::vector<Input> inputs;
  std::vector<Output> outputs;
  std::map<std::int64_t, Member> members;
  std::int64_t generation = 0, last_epoch = 0, sent = 0;
  static constexpr auto fields =
      std::tuple(field("generation", &Broker::generation), field("inputs", &Broker::inputs),
                 field("last_epoch", &Broker::last_epoch), field("members", &Broker::members),
                 field("outputs", &Broker::outputs), field("sent", &Broker::sent));

 private:
  Value::Map join(std::int64_t name, std::int64_t milliseconds);
  void leave(std::int64_t name);
  Value::Map fetch(std::int64_t name);
  Value::Map commit(Member& member, const Value& request);
  Value::Map read(std::int64_t from) const;
  void end_transaction(Member& member, bool commits);

  Bugs bugs_;
  std::int64_t session_ms_;
};

namespace {

constexpr std::int64_t max_read = 5'000;  // offsets in one answer

}  // namespace

Broker::Broker(const Config& config, Bugs bugs)
    : inputs(static_cast<std::size_t>(config.partitions)),
      bugs_(bugs),
      session_ms_(config.session_ms) {}

std::string Broker::problem_of(const Value& request) {
  static const std::map<std::string, std::vector<std::string_view>> numbers = {
      {"send", {}},
      {"read", {"from"}},
      {"join", {"member"}},
      {"leave", {"member", "epoch"}},
      {"fetch", {"member", "epoch"}},
      {"write", {"member", "epoch"}},
      {"abort", {"member", "epoch"}},
      {"commit", {"member", "epoch", "generation", "partition", "offset"}},
  };
  const auto kind = numbers.find(request.string_or("type", ""));
  if (kind == numbers.end()) return "only send, read, join, leave, fetch, write, abort and commit";
  for (const std::string_view name : kind->second) {
    const std::int64_t number = request.integer_or(name, -1);
    if (number < 0 || number > largest_field) {
      return fmt::format("{} needs `{}`, a whole number from 0", kind->first, name);
    }
  }
  const bool needs_value = kind->first == "send" || kind->first == "write";
  return needs_value && request.find("value") == nullptr ? kind->first + " needs a `value`" : "";
}

Value::Map Broker::execute(const Value& request, std::int64_t milliseconds) {
  std::vector<std::int64_t> silent;
  for (const auto& [name, member] : members) {
    if (milliseconds - member.heard > session_ms_) silent.push_back(name);
  }
  for (const std::int64_t name : silent) leave(name);

  const std::string type = request.string_or("type", "");
  const std::int64_t name = request.integer_or("member", 0);
  if (type == "read") return read(request.integer_or("from", 0));
  if (type == "join") return join(name, milliseconds);
  if (type == "send") {
    Input& input = inputs[static_cast<std::size_t>(sent++) % inputs.size()];
    input.messages.push_back(*request.find("value"));
    return {{"type", "send_ok"}};
  }
  const auto found = members.find(name);
  if (found == members.end() || (found->second.epoch != request.integer_or("epoch", 0) &&
                                 !bugs_.has(Bug::mq_zombie_not_fenced))) {
    return error_body(ErrorCode::precondition_failed, "this consumer is fenced, and has to join");
  }
  Member& member = found->second;
  member.heard = milliseconds;
  if (type == "fetch") return fetch(name);
  if (type == "commit") return commit(member, request);
  if (type == "write") {
    member.written.push_back(std::ssize(outputs));
    outputs.push_back({*request.find("value")});
    return {{"type", "write_ok"}, {"offset", member.written.back()}};
  }
  type == "leave" ? leave(name) : end_transaction(member, false);
  return {{"type", type + "_ok"}};
}

// --- the group ---

Value::Map Broker::join(std::int64_t name, std::int64_t milliseconds) {
  if (!members.contains(name)) ++generation;
  Member& member = members[name];
  if (!bugs_.has(Bug::mq_join_keeps_transaction)) end_transaction(member, false);
  member.epoch = ++last_epoch;
  member.heard = milliseconds;
  return {{"type", "join_ok"}, {"epoch", member.epoch}};
}

void Broker::leave(std::int64_t name) {
  end_transaction(members.at(name), false);
  members.erase(name);
  ++generation;
}

// The members take the partitions in turn. A member gets its partition that is most behind.
Value::Map Broker::fetch(std::int64_t name) {
  const auto rank = static_cast<std::size_t>(std::distance(members.begin(), members.find(name)));
  const auto lag = [this](std::size_t at) {
    return std::ssize(inputs[at].messages) - inputs[at].committed;
  };
  std::optional<std::size_t> chosen;
  for (std::size_t at = rank; at < inputs.size(); at += members.size()) {
    if (lag(at) > (chosen ? lag(*chosen) : 0)) chosen = at;
  }
  if (!chosen) return {{"type", "fetch_ok"}};
  Input& input = inputs[*chosen];
  const std::int64_t offset = input.committed;
  if (bugs_.has(Bug::mq_offset_outside_transaction)) ++input.committed;
  return {{"type", "fetch_ok"},
          {"generation", generation},
          {"offset", offset},
          {"partition", *chosen},
          {"value", input.messages[static_cast<std::size_t>(offset)]}};
}

// --- transactions ---

Value::Map Broker::commit(Member& member, const Value& request) {
  const auto partition = static_cast<std::size_t>(request.integer_or("partition", 0));
  const bool is_owner =
      request.integer_or("generation", 0) == generation || bugs_.has(Bug::mq_rebalance_double_own);
  const bool commits = is_owner && partition < inputs.size();
  end_transaction(member, commits);
  if (!commits) return error_body(ErrorCode::txn_conflict, "the partition may be another's by now");
  Input& input = inputs[partition];
  input.committed = std::max(input.committed, request.integer_or("offset", 0) + 1);
  return {{"type", "commit_ok"}};
}

void Broker::end_transaction(Member& member, bool commits) {
  for (const std::int64_t offset : std::exchange(member.written, {})) {
    Output& record = outputs[static_cast<std::size_t>(offset)];
    record.is_open = false;
    record.is_committed = commits;
  }
}

// `next` is where the reader goes on: all before it is decided.
Value::Map Broker::read(std::int64_t from) const {
  Value::List records;
  std::int64_t next = from;
  for (; next < std::min(std::ssize(outputs), from + max_read); ++next) {
    const Output& record = outputs[static_cast<std::size_t>(next)];
    if (record.is_open && !bugs_.has(Bug::mq_read_past_open)) break;
    if (!record.is_committed && !bugs_.has(Bug::mq_read_uncommitted)) continue;
    records.push_back(Value::map({{"offset", next}, {"value", record.value}}));
  }
  return {{"type", "read_ok"}, {"next", next}, {"records", Value(std::move(records))}};
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<paxos::PaxosNode<Broker>, paxos::PaxosObserver<Broker>>(
          "txn_queue", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"heartbeat_ms", &Config::heartbeat_ms, "election_ms", &Config::election_ms,
                        "a leader that is there would count as dead"});
  return target;
}

}  // namespace faultrig::txn_queue
