#include "targets/shard_kv/shard_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/node/node.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::shard_kv {
namespace {

constexpr TimerId tick = 0;
constexpr std::chrono::milliseconds between_ticks{20};
constexpr std::int64_t master_part = 0, data_part = 1;

// The files of one part, under the names that it knows.
DiskImage files_of(const DiskImage& disk, std::int64_t part) {
  const std::string prefix = std::to_string(part) + "-";
  DiskImage files;
  for (const auto& [name, bytes] : disk) {
    if (name.starts_with(prefix)) files.emplace(name.substr(prefix.size()), bytes);
  }
  return files;
}

paxos::PaxosNode<Shards> group_member(const Config& config, BugSet bugs, std::int64_t group) {
  Shards shards(config, bugs);
  for (std::int64_t shard = group; shard < config.shards; shard += config.groups)
    shards.add_initial_shard(shard);
  return paxos::PaxosNode<Shards>(config, bugs, std::move(shards));
}

}  // namespace

ShardNode::ShardNode(Config config, BugSet bugs)
    : config_(config), bugs_(bugs), master_(config, bugs), data_(config, bugs) {}

std::string ShardNode::describe() const {
  return fmt::format("group {} with {} shards, {} changes known", group_,
                     data_.machine().shards.size(), master_.machine().changes);
}

void ShardNode::step(const Clocks& clocks, const Input& input, Effects& effects) {
  clocks_ = clocks;
  effects_ = &effects;
  if (const auto* start = std::get_if<Start>(&input)) {
    on_start(*start);
  } else if (const auto* received = std::get_if<MessageReceived>(&input)) {
    on_message(received->message);
  } else if (const auto* persisted = std::get_if<Persisted>(&input)) {
    // All writes are synced, so they are told of in their order.
    const auto [part, id] = writes_.at(persisted->id - 1);
    if (part == master_part) step_master(Persisted{id});
    if (part == data_part) step_data(Persisted{id});
  } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
    const TimerId own = fired->timer % timers_of_part;
    const std::int64_t part = static_cast<std::int64_t>(fired->timer / timers_of_part) - 1;
    if (part == master_part) step_master(TimerFired{own});
    if (part == data_part) step_data(TimerFired{own});
    if (fired->timer == tick) on_tick();
  }
  effects_ = nullptr;
}

void ShardNode::step_master(const Input& input) {
  step_part(master_, master_part, clocks_, input, nodes_, writes_, last_write_, *effects_);
}

void ShardNode::step_data(const Input& input) {
  step_part(data_, data_part, clocks_, input, group_nodes_, writes_, last_write_, *effects_);
}

void ShardNode::on_start(const Start& start) {
  self_ = start.self;
  nodes_ = start.nodes;
  const auto place = std::find(nodes_.begin(), nodes_.end(), self_) - nodes_.begin();
  group_ = place % config_.groups;
  data_ = group_member(config_, bugs_, group_);
  rng_ = start.random.fork("moves").fork(static_cast<std::uint64_t>(clocks_.monotonic.count()));
  last_move_ = clocks_.monotonic;
  Start inner = start;
  inner.disk = files_of(start.disk, master_part);
  inner.random = start.random.fork("master");
  step_master(inner);
  group_nodes_.clear();
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (static_cast<std::int64_t>(i) % config_.groups == group_) group_nodes_.push_back(nodes_[i]);
  }
  inner.nodes = group_nodes_;
  inner.disk = files_of(start.disk, data_part);
  inner.random = start.random.fork("data");
  step_data(inner);
  effects_->set_timer(tick, between_ticks);
}

void ShardNode::on_message(const Message& message) {
  if (const auto* part = dynamic_cast<const PartBody*>(message.native.get())) {
    const MessageReceived inner{part->inner()};
    return part->part() == master_part ? step_master(inner) : step_data(inner);
  }
  if (std::find(nodes_.begin(), nodes_.end(), message.src) == nodes_.end()) {
    // The sender is a client. It may ask for a move, but the steps of a move are the nodes' alone.
    const std::string type = message.type();
    if (type == "move") return on_client_move(message);
    if (type == "add_member" || type == "remove_member") {
      return on_member_request(message, type == "add_member");
    }
    if (!Shards::is_move(type)) return step_data(MessageReceived{message});
    return effects_->send(
        error_reply(message, ErrorCode::not_supported, validate_register_request({}).text));
  }
  const Value body = message.wire_body();
  const Value* inner = body.find("body");
  if (body.string_or("type", "") == "part" && inner != nullptr) {
    const MessageReceived received{{message.src, message.dest, *inner}};
    const std::int64_t part = body.integer_or("part", -1);
    if (part == master_part) step_master(received);
    if (part == data_part) step_data(received);
    return;
  }
  handle_message<GroupMessage>(message, [&](const auto& content) { handle(message.src, content); });
}

void ShardNode::on_client_move(const Message& message) {
  const std::int64_t shard = message.body.integer_or("shard", -1);
  const std::int64_t to = message.body.integer_or("to", -1);
  if (shard >= 0 && shard < config_.shards && to >= 0 && to < config_.groups) {
    return step_master(MessageReceived{message});
  }
  effects_->send(error_reply(message, ErrorCode::malformed_request,
                             fmt::format("`shard` is 0 to {}, `to` is a group, 0 to {}",
                                         config_.shards - 1, config_.groups - 1)));
}

// An administrator takes a node away, or brings it back: its group leaves first, and joins again.
// Asked for until it is done, so each answer before that is an error without effect.
void ShardNode::on_member_request(const Message& message, bool joins) {
  const auto refuse = [&](ErrorCode code, const std::string& why) {
    effects_->send(error_reply(message, code, why));
  };
  const auto place = std::ranges::find(nodes_, message.body.string_or("node", ""));
  if (place == nodes_.end()) return refuse(ErrorCode::malformed_request, "`node` names no node");
  const std::int64_t group = (place - nodes_.begin()) % config_.groups;
  if (master_.machine().left.contains(group) == joins) {
    submit_command(true, {{"type", joins ? "join_group" : "leave_group"}, {"group", group}});
    return refuse(ErrorCode::temporarily_unavailable, "the master is being asked");
  }
  if (!joins && group != group_) {
    return refuse(ErrorCode::temporarily_unavailable, "only its group knows whether it is done");
  }
  if (!joins && !data_.machine().shards.empty()) {
    return refuse(ErrorCode::temporarily_unavailable, "its group still has shards");
  }
  effects_->send(reply_to(message, {{"type", "members"}, {"group", group}}));
}

void ShardNode::on_tick() {
  effects_->set_timer(tick, between_ticks);
  ++ticks_;
  const bool is_time = clocks_.monotonic >= last_move_ + std::chrono::milliseconds(config_.move_ms);
  if (master_.leads() && config_.move_ms > 0 && config_.groups > 1 && is_time) {
    last_move_ = clocks_.monotonic;
    submit_command(true, {{"type", "move"},
                          {"shard", rng_.between(0, config_.shards - 1)},
                          {"to", rng_.between(0, config_.groups - 1)}});
  }
  if (data_.leads()) move_shards();
}

// Each step is asked for until the log of a group shows that it was taken.
void ShardNode::move_shards() {
  const std::vector<Assignment>& wanted = master_.machine().shards;
  for (const auto& [number, shard] : std::map(data_.machine().shards)) {
    const Assignment& its = wanted[static_cast<std::size_t>(number)];
    if (!shard.is_leaving && its.group != group_ && its.since > shard.since) {
      submit_command(
          false, {{"type", "leave"}, {"shard", number}, {"change", its.since}, {"to", its.group}});
    }
    if (!shard.is_leaving) continue;
    const std::int64_t to = bugs_.has(Bug::shard_sent_to_latest) ? its.group : shard.to;
    std::vector<NodeName> members;
    for (std::size_t i = 0; i < nodes_.size(); ++i) {
      if (static_cast<std::int64_t>(i) % config_.groups == to) members.push_back(nodes_[i]);
    }
    std::map<Value, Value> values = shard.values;
    if (bugs_.has(Bug::shard_sent_in_part) && values.size() > 1) values.erase(values.begin());
    const auto turn = static_cast<std::size_t>(ticks_) % members.size();
    send_to(members[turn], Transfer{number, shard.change, std::move(values)});
    if (bugs_.has(Bug::shard_dropped_before_confirmed)) {
      submit_command(false, {{"type", "drop"}, {"shard", number}, {"change", shard.change}});
    }
  }
  if (!bugs_.has(Bug::shard_serve_before_install)) return;
  for (std::size_t i = 0; i < wanted.size(); ++i) {
    const auto number = static_cast<std::int64_t>(i);
    if (wanted[i].group != group_ || data_.machine().shards.contains(number)) continue;
    submit_command(false, {{"type", "install"},
                           {"shard", number},
                           {"change", wanted[i].since},
                           {"values", Value(Value::List())}});
  }
}

void ShardNode::handle(const NodeName& from, const Transfer& message) {
  const auto& latest = data_.machine().latest;
  const auto known = latest.find(message.shard);
  const bool is_installed = known != latest.end() && known->second >= message.change;
  if (is_installed || bugs_.has(Bug::shard_confirmed_early)) {
    send_to(from, Installed{message.shard, message.change});
  }
  if (is_installed && !bugs_.has(Bug::shard_old_move_overwrites)) return;
  submit_command(false, {{"type", "install"},
                         {"shard", message.shard},
                         {"change", message.change},
                         {"values", field_value(message.values)}});
}

void ShardNode::handle(const NodeName&, const Installed& message) {
  submit_command(false, {{"type", "drop"}, {"shard", message.shard}, {"change", message.change}});
}

void ShardNode::submit_command(bool is_for_master, Value::Map body) {
  body.emplace_back("msg_id", 1);
  const MessageReceived request{{"nobody", self_, Value(std::move(body))}};
  return is_for_master ? step_master(request) : step_data(request);
}

void ShardNode::send_to(const NodeName& to, GroupMessage message) {
  effects_->send(
      {self_, to, Value(), std::make_shared<const StructBody<GroupMessage>>(std::move(message))});
}

bool Shards::is_move(const std::string& type) {
  return type == "leave" || type == "install" || type == "drop";
}

std::string Shards::problem_of(const Value& request) {
  const std::string type = request.string_or("type", "");
  if (type == "install" && request.find("values") == nullptr) return "install needs `values`";
  return is_move(type) ? "" : validate_register_request(request).text;
}

Value::Map Shards::execute(const Value& request, std::int64_t) {
  const std::string type = request.string_or("type", "");
  if (is_move(type)) return move(type, request);
  const Value& key = *request.find("key");
  const auto number =
      static_cast<std::int64_t>(stable_hash(key) % static_cast<std::uint64_t>(config_.shards));
  if (bugs_.has(Bug::shard_serve_not_owned)) shards.try_emplace(number);
  const auto shard = shards.find(number);
  const bool serves = shard != shards.end() &&
                      (!shard->second.is_leaving || bugs_.has(Bug::shard_serve_while_copying) ||
                       bugs_.has(Bug::shard_serve_not_owned));
  if (!serves) {
    return error_body(ErrorCode::temporarily_unavailable,
                      fmt::format("shard {} is with another group", number));
  }
  return execute_register_request(shard->second.values, request);
}

Value::Map Shards::move(const std::string& type, const Value& request) {
  const std::int64_t number = request.integer_or("shard", 0);
  const std::int64_t change = request.integer_or("change", 0);
  const auto shard = shards.find(number);
  if (type == "install") {
    const bool is_old = change <= latest[number] && !bugs_.has(Bug::shard_old_move_overwrites);
    const auto values = field_from<std::map<Value, Value>>(*request.find("values"));
    if (is_old || !values) return {{"type", "move_ok"}};
    shards[number] = {change, false, 0, 0, *values};
    latest[number] = std::max(latest[number], change);
  } else if (shard != shards.end() && type == "leave" && !shard->second.is_leaving &&
             change > shard->second.since) {
    shard->second.is_leaving = true;
    shard->second.change = change;
    shard->second.to = request.integer_or("to", 0);
  } else if (shard != shards.end() && type == "drop" && shard->second.is_leaving &&
             shard->second.change == change) {
    shards.erase(shard);
  }
  return {{"type", "move_ok"}};
}

}  // namespace faultrig::shard_kv
