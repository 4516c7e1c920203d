// The checker for histories of Jepsen's and Maelstrom's Kafka workload, declared in kafka.hpp.
#include "checkers/kafka/kafka.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/invariants/findings.hpp"
#include "checkers/kafka/poll_cycles.hpp"

namespace faultrig {
namespace {

bool is_kafka_record(const Value& pair) {
  return pair.is_list() && pair.as_list().size() == 2 && pair.as_list()[0].is_integer();
}

// Only an indeterminate send has its offset in the request (checkers/history/history.cpp).
const Value& message_of(const Operation& operation, const Value& send) {
  const Value& sent = send.as_list()[2];
  return operation.outcome == Outcome::info && is_kafka_record(sent) ? sent.as_list()[1] : sent;
}

// Calls `visit` with the key and the message of each record that the polls among `steps` returned.
template <typename Visit>
void for_each_polled(const Value& steps, const Visit& visit) {
  if (!is_kafka_transaction(steps)) return;
  for (const Value& step : steps.as_list()) {
    if (step.as_list().size() != 2 || !step.as_list()[1].is_map()) continue;
    for (const auto& [key, pairs] : step.as_list()[1].as_map()) {
      if (!pairs.is_list()) continue;
      for (const Value& pair : pairs.as_list()) {
        if (is_kafka_record(pair)) visit(key, pair.as_list()[1]);
      }
    }
  }
}

struct Partition {
  // A message that is known to be in the log.
  struct Committed {
    const Operation* send;
    const Operation* witness;  // the poll that shows that an indeterminate send committed
    const Operation* later_poll = nullptr;  // returned a later message of the same transaction

    std::int64_t known_at() const { return (witness != nullptr ? witness : send)->completed_at; }
  };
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
  std::map<Value, const Operation*> sends;  // one that did not fail, if there is any
  std::set<Value> resent;                   // by several operations that did not fail
  std::map<Value, Committed> committed;
  std::set<Value> maybe_consumed;            // returned to an indeterminate transaction
  std::map<Value, const Operation*> polled;  // the poll that returned it first
  std::vector<Advance> advances;
  std::vector<std::pair<const Operation*, const Operation*>> full_scans;  // assign and last poll
};

struct KafkaClient {
  struct Position {
    std::int64_t offset;
    const Operation* operation;
    std::size_t poll = 0;  // its number among the client's polls
    bool may_go_back = false;
  };

  std::map<std::string, Position> produced, consumed;
  std::size_t polls = 0;
  bool is_subscribed = false;
  const Operation* rewind = nullptr;      // its current assignment, if that began at offset 0
  const Operation* empty_poll = nullptr;  // its last poll, if that returned nothing
};

class KafkaConsumers {
 public:
  Verdict check(const History& history) {
    for (const Operation& operation : history.operations()) index_messages(operation);
    for (const Operation& operation : history.operations()) add(operation);
    for (auto& [process, client] : clients_) end_assignment(client);
    std::size_t messages = 0, unseen = 0;
    for (auto& [key, partition] : partitions_) {
      check_polled(key, partition);
      unseen += check_committed(key, partition);
      check_advances(key, partition);
      messages += partition.records.size();
    }
    check_dependencies(history);
    if (messages == 0) findings_.leave_open("no message is known to have an offset");
    // Maelstrom's final polls are not recorded, and they are the ones that see the last messages.
    if (unseen > (has_unrecorded_polls_ ? messages / 10 : 0)) {
      findings_.leave_open(fmt::format(
          "{} never polled, and may be lost; one is {}",
          count_of(unseen, "committed message") + (unseen == 1 ? " was" : " were"), first_unseen_));
    }
    std::string procedure = "offset by offset";
    if (unseen > 0) procedure += fmt::format(", {} never polled", count_of(unseen, "message"));
    return std::move(findings_).verdict("kafka", std::move(procedure),
                                        {{"messages", std::to_string(messages)}});
  }

 private:
  void report(std::string_view property, const std::string& key, std::string text,
              const std::vector<const Operation*>& operations) {
    findings_.add(property, Value(key), [&] {
      Told told{std::move(text), {}};
      for (const Operation* operation : operations) {
        if (operation == nullptr || std::ranges::count(told.operations, *operation) > 0) continue;
        told.operations.push_back(*operation);
      }
      return told;
    });
  }

  void refuse(const Operation& operation) {
    findings_.leave_open(fmt::format("the {} of {} is not an operation of Jepsen's Kafka workload",
                                     operation.f, invocation_place(operation)));
  }

  // Notes who sent and who polled each message.
  void index_messages(const Operation& operation) {
    if (!is_kafka_transaction(operation.input)) return;
    for (const Value& step : operation.input.as_list()) {
      if (!is_kafka_step(step, "send")) continue;
      Partition& partition = partitions_[register_name(step.as_list()[1])];
      const auto add_sender = [&](const Value& message) {
        const Operation*& first = partition.sends[message];
        if (first == nullptr || first->outcome == Outcome::fail) first = &operation;
        if (first != &operation && operation.outcome != Outcome::fail) {
          partition.resent.insert(message);
        }
      };
      add_sender(message_of(operation, step));
      add_sender(step.as_list()[2]);  // the message itself may look like [offset message]
    }
    for_each_polled(operation.output, [&](const std::string& key, const Value& message) {
      const Operation*& first = partitions_[key].polled[message];
      if (first == nullptr || operation.completed_at < first->completed_at) first = &operation;
    });
    if (operation.outcome != Outcome::info) return;
    for_each_polled(operation.input, [&](const std::string& key, const Value& message) {
      partitions_[key].maybe_consumed.insert(message);
    });
  }

  // The first poll that returned the message of this send, unless another one sent it too.
  const Operation* poll_of(const Operation& operation, const Value& send) {
    const Partition& partition = partitions_[register_name(send.as_list()[1])];
    const Value& message = message_of(operation, send);
    const auto poll = partition.polled.find(message);
    return poll == partition.polled.end() || partition.resent.contains(message) ? nullptr
                                                                                : poll->second;
  }

  // An indeterminate transaction has committed if any of its messages was polled. Then all of its
  // sends count as if they had been acknowledged.
  void add_indeterminate(const Operation& operation, KafkaClient& client) {
    const Operation* witness = nullptr;
    for (const Value& step : operation.input.as_list()) {
      const Operation* poll = is_kafka_step(step, "send") ? poll_of(operation, step) : nullptr;
      if (poll == nullptr) continue;
      if (witness == nullptr || poll->completed_at < witness->completed_at) witness = poll;
    }
    if (witness == nullptr) return;
    add_committed(operation, witness);
    for (const Value& step : operation.input.as_list()) {
      if (is_kafka_step(step, "send")) add_send(operation, step.as_list(), client);
    }
  }

  void add_committed(const Operation& operation, const Operation* witness) {
    std::map<std::string, const Operation*> later_polls;  // by key
    const Value::List& steps = operation.input.as_list();
    for (auto step = steps.rbegin(); step != steps.rend(); ++step) {
      if (!is_kafka_step(*step, "send")) continue;
      const std::string key = register_name(step->as_list()[1]);
      partitions_[key].committed.try_emplace(
          message_of(operation, *step),
          Partition::Committed{&operation, witness, later_polls[key]});
      if (const Operation* poll = poll_of(operation, *step)) later_polls[key] = poll;
    }
  }

  void add(const Operation& operation) {
    const std::string& f = operation.f;
    if (f == "crash" || f == "debug-topic-partitions") return;
    KafkaClient& client = clients_[operation.process];
    if (f == "assign" || f == "assign-from-beginning" || f == "subscribe") {
      return assign(operation, client);
    }
    if (!is_kafka_transaction(operation.input)) return refuse(operation);
    const bool polls = std::ranges::any_of(
        operation.input.as_list(), [](const Value& step) { return is_kafka_step(step, "poll"); });
    if (operation.outcome == Outcome::info) add_indeterminate(operation, client);
    if (operation.outcome != Outcome::ok) {
      if (polls) lose_track(client);
      return;
    }
    if (!is_kafka_transaction(operation.output)) return refuse(operation);
    add_committed(operation, nullptr);
    for (const Value& step : operation.output.as_list()) {
      if (is_kafka_step(step, "send")) {
        add_send(operation, step.as_list(), client);
      } else if (step.as_list().size() == 2) {
        add_poll(operation, step.as_list()[1], client);
      } else {
        has_unrecorded_polls_ = true;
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
    if (!is_kafka_record(pair)) return std::nullopt;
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
    ++client.polls;
    if (result.is_nil()) return;
    for (const auto& [key, pairs] : result.as_map()) {
      if (pairs.is_nil()) continue;
      if (!pairs.is_list()) return refuse(operation);
      for (const Value& pair : pairs.as_list()) {
        const auto offset = add_record(key, pair, operation);
        if (!offset) return refuse(operation);
        client.empty_poll = nullptr;
        partitions_[key].records.at(*offset).is_polled = true;
        advance(key, {*offset, &operation, client.polls}, client);
      }
    }
  }

  void advance(const std::string& key, const KafkaClient::Position& now, KafkaClient& client) {
    const auto [entry, is_first] = client.consumed.try_emplace(key, now);
    const KafkaClient::Position last = std::exchange(entry->second, now);
    if (is_first) return;
    // A group may rebalance at any time, but a transaction records those that it has seen.
    const bool may_have_rebalanced =
        last.operation != now.operation ||
        (last.poll != now.poll && now.operation->f.ends_with("-with-rebalance"));
    if (client.is_subscribed && may_have_rebalanced) return;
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

  void check_dependencies(const History& history) {
    std::vector<PolledMessage> polled;
    for (const Operation& poll : history.operations()) {
      for_each_polled(poll.output, [&](const std::string& key, const Value& message) {
        const Partition& partition = partitions_[key];
        const auto sent = partition.sends.find(message);
        if (sent == partition.sends.end() || partition.resent.contains(message)) return;
        const Operation* send = sent->second;
        // Both are reported by check_polled().
        if (send->outcome == Outcome::fail || send->invoked_at > poll.completed_at) return;
        if (send != &poll) return polled.push_back({send, &poll, &key, &message});
        report("precommitted-read", key,
               fmt::format("process {} polled its own message {} before its transaction committed",
                           process_name(poll), message.to_string()),
               {&poll});
      });
    }
    if (const std::optional<PollCycle> cycle = find_poll_cycle(history, polled)) {
      report("G1c", cycle->key, cycle->description, cycle->transactions);
    }
  }

  static std::string committed_words(const Value& message, const Partition::Committed& committed) {
    return fmt::format("message {} was {}", message.to_string(),
                       committed.witness == nullptr
                           ? "acknowledged"
                           : "committed (a poll returned another message of its transaction)");
  }

  // The latest send whose message was polled, and that poll.
  static std::pair<const Operation*, const Operation*> newest_polled(const Partition& partition) {
    std::pair<const Operation*, const Operation*> newest{nullptr, nullptr};
    for (const auto& [message, poll] : partition.polled) {
      const auto send = partition.sends.find(message);
      if (send == partition.sends.end()) continue;
      if (newest.first == nullptr || send->second->invoked_at > newest.first->invoked_at) {
        newest = {send->second, poll};
      }
    }
    return newest;
  }

  // Returns how many committed messages were neither polled nor shown to be lost.
  std::size_t check_committed(const std::string& key, const Partition& partition) {
    const auto highest = std::find_if(partition.records.rbegin(), partition.records.rend(),
                                      [](const auto& record) { return record.second.is_polled; });
    const auto scan = std::ranges::max_element(
        partition.full_scans, {}, [](const auto& one) { return one.first->invoked_at; });
    const auto [newest_send, newest_poll] = newest_polled(partition);
    std::size_t unseen = 0;
    for (const auto& [message, committed] : partition.committed) {
      if (partition.polled.contains(message)) continue;
      const std::string subject = committed_words(message, committed);
      const auto offset = partition.offsets.find(message);
      const bool has_offset = offset != partition.offsets.end();
      const bool was_skipped = !partition.maybe_consumed.contains(message);
      const bool has_successor =
          committed.later_poll != nullptr ||
          (newest_send != nullptr && committed.known_at() < newest_send->invoked_at);
      if (was_skipped && has_offset && highest != partition.records.rend() &&
          offset->second.first < highest->first) {
        const auto poll = partition.polled.find(highest->second.message);
        report("lost", key,
               fmt::format("{} at offset {} and never polled, though offset {} was", subject,
                           offset->second.first, highest->first),
               {committed.send, committed.witness,
                poll != partition.polled.end() ? poll->second : nullptr});
      } else if (was_skipped && !has_offset && has_successor) {
        const bool is_own = committed.later_poll != nullptr;
        report("lost", key, subject + " and never polled, though a later message was",
               {committed.send, committed.witness, is_own ? nullptr : newest_send,
                is_own ? committed.later_poll : newest_poll});
      } else if (scan != partition.full_scans.end() &&
                 committed.known_at() < scan->first->invoked_at) {
        report("lost", key, subject + ", and a consumer later read the whole log without it",
               {committed.send, committed.witness, scan->first, scan->second});
      } else {
        ++unseen;
        if (first_unseen_.empty()) {
          first_unseen_ = fmt::format("message {} of key {}", message.to_string(), key);
        }
      }
    }
    return unseen;
  }

  void check_advances(const std::string& key, const Partition& partition) {
    for (const Partition::Advance& advance : partition.advances) {
      const auto next = partition.records.upper_bound(advance.from);
      const bool was_seen =
          next->second.is_polled || partition.maybe_consumed.contains(next->second.message);
      if (next->first >= advance.to || !was_seen) continue;  // else it is lost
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
  std::string first_unseen_;                                  // in words
  bool has_unrecorded_polls_ = false;
};

}  // namespace

bool has_kafka_transactions(const History& history) {
  return std::ranges::any_of(history.operations(), [](const Operation& operation) {
    const bool may_be = operation.f == "send" || operation.f == "poll" || operation.f == "txn" ||
                        operation.f.ends_with("-with-rebalance");
    return may_be && !operation.key && is_kafka_transaction(operation.input);
  });
}

Verdict check_kafka_consumers(const History& history) { return KafkaConsumers().check(history); }

}  // namespace faultrig
