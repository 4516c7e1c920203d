#include "checkers/kafka/kafka_consumers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

bool is_kafka_step(const Value& step, std::string_view name) {
  if (!step.is_list() || step.as_list().empty() || !step.as_list()[0].is_string()) return false;
  std::string_view word = step.as_list()[0].as_string();
  if (word.starts_with(':')) word.remove_prefix(1);
  const std::size_t size = step.as_list().size();
  return word == name && (name == "send" ? size == 3 : size <= 2);
}

bool is_kafka_transaction(const Value& value) {
  return value.is_list() && !value.as_list().empty() &&
         std::ranges::all_of(value.as_list(), [](const Value& step) {
           return is_kafka_step(step, "send") || is_kafka_step(step, "poll");
         });
}

struct Partition {
  struct Record {
    Value message;
    const Operation* source;
    bool is_polled = false;
  };
  // A consumer went from one offset straight to another.
  struct Advance {
    std::int64_t from, to;
    const Operation *before, *after;
  };

  std::map<std::int64_t, Record> records;  // by offset
  std::map<Value, std::pair<std::int64_t, const Operation*>> offsets;
  std::map<Value, const Operation*> sends;   // one that did not fail, if there is any
  std::map<Value, const Operation*> polled;  // the poll that returned it first
  std::vector<Advance> advances;
  std::vector<std::pair<const Operation*, const Operation*>> full_scans;  // assign and last poll
};

struct KafkaClient {
  struct Position {
    std::int64_t offset;
    const Operation* operation;
    bool may_go_back = false;
  };

  std::map<std::string, Position> produced, consumed;
  bool is_subscribed = false;
  const Operation* rewind = nullptr;      // its current assignment, if that began at offset 0
  const Operation* empty_poll = nullptr;  // its last poll, if that returned nothing
};

class KafkaConsumers {
 public:
  Verdict check(const History& history) {
    for (const Operation& operation : history.operations()) add(operation);
    for (auto& [process, client] : clients_) end_assignment(client);
    std::size_t messages = 0, unseen = 0;
    for (auto& [key, partition] : partitions_) {
      check_polled(key, partition);
      unseen += check_acknowledged(key, partition);
      check_advances(key, partition);
      messages += partition.records.size();
    }
    if (messages == 0) findings_.leave_open("no message is known to have an offset");
    // Any test ends with a few messages that nobody had time to poll.
    if (unseen * 10 > messages) {
      findings_.leave_open(
          fmt::format("{} never polled, and may be lost",
                      count_of(unseen, "acknowledged message") + (unseen == 1 ? " was" : " were")));
    }
    if (mixed_ > 0) {
      findings_.leave_open(
          fmt::format("dependency cycles were not checked, and {} both sends and polls",
                      mixed_ == 1 ? "a transaction" : "more than one transaction"));
    }
    return std::move(findings_).verdict(
        "kafka",
        unseen == 0 ? "offset by offset"
                    : fmt::format("offset by offset, {} never polled", count_of(unseen, "message")),
        {{"messages", std::to_string(messages)}});
  }

 private:
  void report(std::string_view property, const std::string& key, std::string text,
              std::initializer_list<const Operation*> operations) {
    findings_.add(property, Value(key), [&] {
      Told told{std::move(text), {}};
      for (const Operation* operation : operations) {
        if (operation != nullptr) told.operations.push_back(*operation);
      }
      return told;
    });
  }

  void refuse(const Operation& operation) {
    findings_.leave_open(fmt::format("the {} of {} is not an operation of Jepsen's Kafka workload",
                                     operation.f, invocation_place(operation)));
  }

  void add(const Operation& operation) {
    const std::string& f = operation.f;
    if (f == "crash" || f == "debug-topic-partitions") return;
    KafkaClient& client = clients_[operation.process];
    if (f == "assign" || f == "assign-from-beginning" || f == "subscribe") {
      return assign(operation, client);
    }
    if (!is_kafka_transaction(operation.input)) return refuse(operation);
    bool sends = false, polls = false;
    for (const Value& step : operation.input.as_list()) {
      const bool is_send = is_kafka_step(step, "send");
      (is_send ? sends : polls) = true;
      if (!is_send) continue;
      const Operation*& first =
          partitions_[register_name(step.as_list()[1])].sends[step.as_list()[2]];
      if (first == nullptr || first->outcome == Outcome::fail) first = &operation;
    }
    if (operation.outcome != Outcome::ok) {
      if (polls) lose_track(client);
      return;
    }
    if (!is_kafka_transaction(operation.output)) return refuse(operation);
    mixed_ += sends && polls;
    for (const Value& step : operation.output.as_list()) {
      if (is_kafka_step(step, "send")) {
        add_send(operation, step.as_list(), client);
      } else if (step.as_list().size() == 2) {
        add_poll(operation, step.as_list()[1], client);
      } else {
        lose_track(client);  // Maelstrom does not record what its final polls return
      }
    }
  }

  // Nobody knows how far the consumer got.
  static void lose_track(KafkaClient& client) {
    client.consumed.clear();
    client.rewind = nullptr;
  }

  void end_assignment(KafkaClient& client) {
    if (client.rewind != nullptr && client.empty_poll != nullptr) {
      for (const Value& key : client.rewind->input.as_list()) {
        partitions_[register_name(key)].full_scans.emplace_back(client.rewind, client.empty_poll);
      }
    }
    client.rewind = client.empty_poll = nullptr;
  }

  void assign(const Operation& operation, KafkaClient& client) {
    end_assignment(client);
    client.is_subscribed =
        operation.f == "subscribe" || (client.is_subscribed && operation.outcome != Outcome::ok);
    std::map<std::string, KafkaClient::Position> kept;
    if (operation.outcome == Outcome::ok && operation.input.is_list()) {
      if (operation.f == "assign-from-beginning") client.rewind = &operation;
      for (const Value& key : operation.input.as_list()) {
        kept.insert(client.consumed.extract(register_name(key)));
      }
    }
    for (auto& [key, position] : kept) position.may_go_back = true;
    client.consumed = std::move(kept);
  }

  // Returns the offset of [offset, message], if it has one.
  std::optional<std::int64_t> add_record(const std::string& key, const Value& pair,
                                         const Operation& operation) {
    if (!pair.is_list() || pair.as_list().size() != 2 || !pair.as_list()[0].is_integer()) {
      return std::nullopt;
    }
    const std::int64_t offset = pair.as_list()[0].as_integer();
    const Value& message = pair.as_list()[1];
    Partition& partition = partitions_[key];
    const Partition::Record& record =
        partition.records.try_emplace(offset, Partition::Record{message, &operation}).first->second;
    if (record.message != message && conflicts_.emplace(key, offset).second) {
      report("reordered", key,
             fmt::format("offset {} is message {} and message {}", offset,
                         record.message.to_string(), message.to_string()),
             {record.source, &operation});
    }
    const auto [first, source] =
        partition.offsets.try_emplace(message, offset, &operation).first->second;
    if (first != offset && conflicts_.emplace(key, offset).second) {
      report("duplicated", key,
             fmt::format("message {} is at offset {} and at offset {}", message.to_string(), first,
                         offset),
             {source, &operation});
    }
    return offset;
  }

  void add_send(const Operation& operation, const Value::List& step, KafkaClient& client) {
    const std::string key = register_name(step[1]);
    const auto offset = add_record(key, step[2], operation);
    if (!offset) return;
    const KafkaClient::Position now{*offset, &operation};
    const auto [last, is_first] = client.produced.try_emplace(key, now);
    if (!is_first && *offset < last->second.offset) {
      report("reordered", key,
             fmt::format("process {} was given offset {} for one message and then {} for the next",
                         process_name(operation), last->second.offset, *offset),
             {last->second.operation, &operation});
    }
    last->second = now;
  }

  void add_poll(const Operation& operation, const Value& result, KafkaClient& client) {
    if (!result.is_nil() && !result.is_map()) return refuse(operation);
    client.empty_poll = &operation;
    if (result.is_nil()) return;
    for (const auto& [key, pairs] : result.as_map()) {
      if (pairs.is_nil()) continue;
      if (!pairs.is_list()) return refuse(operation);
      for (const Value& pair : pairs.as_list()) {
        const auto offset = add_record(key, pair, operation);
        if (!offset) return refuse(operation);
        client.empty_poll = nullptr;
        Partition& partition = partitions_[key];
        partition.records.at(*offset).is_polled = true;
        const Operation*& first = partition.polled[pair.as_list()[1]];
        if (first == nullptr || operation.completed_at < first->completed_at) first = &operation;
        advance(key, {*offset, &operation}, client);
      }
    }
  }

  void advance(const std::string& key, const KafkaClient::Position& now, KafkaClient& client) {
    const auto [entry, is_first] = client.consumed.try_emplace(key, now);
    const KafkaClient::Position last = std::exchange(entry->second, now);
    if (is_first || (client.is_subscribed && last.operation != now.operation)) return;
    if (now.offset > last.offset) {
      if (now.offset - 1 == last.offset) return;
      partitions_[key].advances.push_back({last.offset, now.offset, last.operation, now.operation});
    } else if (!last.may_go_back) {
      report("reordered", key,
             fmt::format("process {} polled offset {} after offset {}",
                         process_name(*now.operation), now.offset, last.offset),
             {last.operation, now.operation});
    }
  }

  void check_polled(const std::string& key, const Partition& partition) {
    for (const auto& [message, poll] : partition.polled) {
      const auto found = partition.sends.find(message);
      const Operation* send = found == partition.sends.end() ? nullptr : found->second;
      const char* problem = send == nullptr                         ? "which was never sent"
                            : send->outcome == Outcome::fail        ? "though its send failed"
                            : send->invoked_at > poll->completed_at ? "before it was sent"
                                                                    : nullptr;
      if (problem == nullptr) continue;
      report("unexpected", key,
             fmt::format("a poll returned message {}, {}", message.to_string(), problem),
             {poll, send});
    }
  }

  // Returns how many acknowledged messages were neither polled nor shown to be lost.
  std::size_t check_acknowledged(const std::string& key, const Partition& partition) {
    const auto highest = std::find_if(partition.records.rbegin(), partition.records.rend(),
                                      [](const auto& record) { return record.second.is_polled; });
    const auto scan = std::ranges::max_element(
        partition.full_scans, {}, [](const auto& one) { return one.first->invoked_at; });
    std::size_t unseen = 0;
    for (const auto& [message, send] : partition.sends) {
      if (send->outcome != Outcome::ok || partition.polled.contains(message)) continue;
      const auto offset = partition.offsets.find(message);
      const bool is_passed = offset != partition.offsets.end() &&
                             highest != partition.records.rend() &&
                             offset->second.first < highest->first;
      const std::string subject = fmt::format("message {} was acknowledged", message.to_string());
      if (is_passed) {
        report("lost", key,
               fmt::format("{} at offset {} and never polled, though offset {} was", subject,
                           offset->second.first, highest->first),
               {send, partition.polled.contains(highest->second.message)
                          ? partition.polled.at(highest->second.message)
                          : nullptr});
      } else if (scan != partition.full_scans.end() &&
                 send->completed_at < scan->first->invoked_at) {
        report("lost", key, subject + ", and a consumer later read the whole log without it",
               {send, scan->first, scan->second});
      } else {
        ++unseen;
      }
    }
    return unseen;
  }

  void check_advances(const std::string& key, const Partition& partition) {
    for (const Partition::Advance& advance : partition.advances) {
      const auto next = partition.records.upper_bound(advance.from);
      if (next->first >= advance.to || !next->second.is_polled) continue;  // else it is lost
      report("skipped", key,
             fmt::format("process {} polled offset {} and then offset {}, without message {} at "
                         "offset {}",
                         process_name(*advance.after), advance.from, advance.to,
                         next->second.message.to_string(), next->first),
             {advance.before, advance.after, next->second.source});
    }
  }

  PropertyFindings findings_;
  std::map<std::string, Partition> partitions_;
  std::map<ProcessId, KafkaClient> clients_;
  std::set<std::pair<std::string, std::int64_t>> conflicts_;  // reported already
  std::size_t mixed_ = 0;
};

}  // namespace

bool has_kafka_transactions(const History& history) {
  return std::ranges::any_of(history.operations(), [](const Operation& operation) {
    const bool may_be = operation.f == "send" || operation.f == "poll" || operation.f == "txn";
    return may_be && !operation.key && is_kafka_transaction(operation.input);
  });
}

Verdict check_kafka_consumers(const History& history) { return KafkaConsumers().check(history); }

}  // namespace faultrig
