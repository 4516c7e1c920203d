// The replicated state machine of message_queue: logs that producers append to and consumers read
// by offset, and a queue with competing consumers.
#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/message_queue/bugs.hpp"
#include "targets/message_queue/options.hpp"

namespace faultrig::message_queue {

struct Partition {
  std::vector<Value> messages;
  std::int64_t committed = 0;  // so many were handed out
  static constexpr auto fields = std::tuple(field("committed", &Partition::committed),
                                            field("messages", &Partition::messages));
};

struct Queues {
  using Config = message_queue::Config;
  using Bugs = BugSet;

  Queues(const Config& config, Bugs bugs);
  static paxos::Faults faults(Bugs bugs);
  static std::string problem_of(const Value& request);
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::map<std::string, std::vector<Value>> logs;
  std::map<std::string, std::int64_t> offsets;  // that consumers have committed
  std::vector<Partition> partitions;
  std::int64_t turn = 0;  // of the partitions
  static constexpr auto fields =
      std::tuple(field("logs", &Queues::logs), field("offsets", &Queues::offsets),
                 field("partitions", &Queues::partitions), field("turn", &Queues::turn));

 private:
  Value::Map send(const std::string& log, const Value& message, std::int64_t milliseconds);
  Value::Map poll(const Value::Map& from) const;
  Value::Map dequeue(std::int64_t milliseconds);

  Bugs bugs_;
  std::int64_t limit_;
  std::int64_t last_change_ = 0;
};

namespace {

// A map of logs to offsets, as consumers send it.
bool are_offsets(const Value* value) {
  return value != nullptr && value->is_map() &&
         std::all_of(value->as_map().begin(), value->as_map().end(), [](const Value::Field& each) {
           return each.second.is_integer() && each.second.as_integer() >= 0;
         });
}

}  // namespace

Queues::Queues(const Config& config, Bugs bugs)
    : partitions(static_cast<std::size_t>(config.partitions)),
      bugs_(bugs),
      limit_(config.poll_limit) {}

paxos::Faults Queues::faults(Bugs bugs) {
  paxos::Faults faults;
  faults.learns_from_one = bugs.has(Bug::mq_ack_before_replicate);
  faults.forgets_promises = bugs.has(Bug::mq_lazy_fsync);
  faults.repeats_commands = bugs.has(Bug::mq_dup_on_retry);
  return faults;
}

std::string Queues::problem_of(const Value& request) {
  const std::string type = request.string_or("type", "");
  const Value* key = request.find("key");
  if (type == "send" && key != nullptr && key->is_string() && request.find("msg")) return "";
  if ((type == "poll" || type == "commit_offsets") && are_offsets(request.find("offsets"))) {
    return "";
  }
  const Value* keys = request.find("keys");
  if (type == "list_committed_offsets" && keys != nullptr && keys->is_list()) return "";
  if (type == "dequeue" || (type == "enqueue" && request.find("value"))) return "";
  return "only send (key, msg), poll (offsets), commit_offsets (offsets), list_committed_offsets "
         "(keys), enqueue (value) and dequeue";
}

Value::Map Queues::execute(const Value& request, std::int64_t milliseconds) {
  const std::string type = request.string_or("type", "");
  if (type == "send") {
    return send(request.find("key")->as_string(), *request.find("msg"), milliseconds);
  }
  if (type == "poll") return poll(request.find("offsets")->as_map());
  if (type == "dequeue") return dequeue(milliseconds);
  if (type == "enqueue") {
    turn = (turn + 1) % static_cast<std::int64_t>(partitions.size());
    partitions[static_cast<std::size_t>(turn)].messages.push_back(*request.find("value"));
    return {{"type", "enqueue_ok"}};
  }
  if (type == "commit_offsets") {
    for (const auto& [log, offset] : request.find("offsets")->as_map()) {
      offsets[log] = std::max(offsets[log], offset.as_integer());
    }
    return {{"type", "commit_offsets_ok"}};
  }
  Value::Map committed;
  for (const Value& log : request.find("keys")->as_list()) {
    const auto at = log.is_string() ? offsets.find(log.as_string()) : offsets.end();
    if (at != offsets.end()) committed.emplace_back(at->first, at->second);
  }
  return {{"type", "list_committed_offsets_ok"}, {"offsets", Value(std::move(committed))}};
}

Value::Map Queues::send(const std::string& log, const Value& message, std::int64_t milliseconds) {
  std::vector<Value>& messages = logs[log];
  const bool is_same_instant = milliseconds == std::exchange(last_change_, milliseconds);
  if (bugs_.has(Bug::mq_offset_reuse) && is_same_instant && !messages.empty()) messages.pop_back();
  messages.push_back(message);
  return {{"type", "send_ok"}, {"offset", messages.size() - 1}};
}

Value::Map Queues::poll(const Value::Map& from) const {
  Value::Map found;
  for (const auto& [log, offset] : from) {
    const auto at = logs.find(log);
    if (at == logs.end()) continue;
    const auto end = static_cast<std::int64_t>(at->second.size());
    std::int64_t next = offset.as_integer();
    if (bugs_.has(Bug::mq_poll_skip)) next = std::max(next, end - limit_ / 10);
    Value::List messages;
    for (; next < end && static_cast<std::int64_t>(messages.size()) < limit_; ++next) {
      messages.push_back(Value::list({next, at->second[static_cast<std::size_t>(next)]}));
    }
    found.emplace_back(log, Value(std::move(messages)));
  }
  return {{"type", "poll_ok"}, {"msgs", Value(std::move(found))}};
}

// The next message of the first partition that has one, from turn to turn.
Value::Map Queues::dequeue(std::int64_t milliseconds) {
  const bool is_same_instant = milliseconds == std::exchange(last_change_, milliseconds);
  std::size_t served = partitions.size();
  if (bugs_.has(Bug::mq_partition_without_consumer) && served > 1) --served;
  for (std::size_t i = 0; i < served; ++i) {
    Partition& partition = partitions[(static_cast<std::size_t>(turn) + i) % served];
    const auto next = static_cast<std::size_t>(partition.committed);
    if (next >= partition.messages.size()) continue;
    if (!bugs_.has(Bug::mq_double_delivery) || !is_same_instant) ++partition.committed;
    if (bugs_.has(Bug::mq_commit_before_process)) {
      partition.committed =
          std::min<std::int64_t>(partition.committed + 1, std::ssize(partition.messages));
    }
    return {{"type", "dequeue_ok"}, {"value", partition.messages[next]}};
  }
  return {{"type", "dequeue_ok"}, {"value", Value()}};
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<paxos::PaxosNode<Queues>, paxos::PaxosObserver<Queues>>(
      "message_queue", config_options(), bugs_named);
}

}  // namespace faultrig::message_queue
