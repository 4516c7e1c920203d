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

struct Entry {
  std::int64_t offset = 0;
  Value message;
};

// What is known of one offset.
struct Known {
  Value message;
  const Operation* told = nullptr;          // the first that told of it
  const Operation* acknowledged = nullptr;  // the send
  bool was_polled = false;
};

std::optional<Entry> entry_of(const Value& pair) {
  if (!pair.is_list() || pair.as_list().size() != 2 || !pair.as_list()[0].is_integer()) {
    return std::nullopt;
  }
  return Entry{pair.as_list()[0].as_integer(), pair.as_list()[1]};
}

// Nothing where the output is of another shape.
std::optional<std::vector<Entry>> entries_of(const Operation& operation) {
  std::vector<Entry> entries;
  if (operation.f == "send") {
    const std::optional<Entry> entry = entry_of(operation.output);
    if (!entry) return std::nullopt;
    return std::vector<Entry>{*entry};
  }
  if (!operation.output.is_list()) return std::nullopt;
  for (const Value& pair : operation.output.as_list()) {
    std::optional<Entry> entry = entry_of(pair);
    if (!entry) return std::nullopt;
    entries.push_back(std::move(*entry));
  }
  return entries;
}

std::int64_t asked_from(const Operation& poll) {
  const Value& input = poll.input;
  return input.is_integer() ? input.as_integer() : input.integer_or("from", 0);
}

class Log {
 public:
  Log(const ObjectOperations& object, PropertyFindings& findings)
      : key_(object.key), findings_(findings) {
    for (const Operation* operation : object.operations) {
      note_commit(*operation);
      if (operation->f == "send") note_send(*operation);
      if (operation->outcome != Outcome::ok) continue;
      if (operation->f != "send" && operation->f != "poll") continue;
      std::optional<std::vector<Entry>> entries = entries_of(*operation);
      if (!entries) {
        findings_.leave_open(
            fmt::format("the response to a {} has an unexpected format", operation->f));
        continue;
      }
      for (const Entry& entry : *entries) learn(entry, *operation);
      if (operation->f == "poll") polls_.emplace_back(operation, std::move(*entries));
    }
  }

  void judge() {
    for (const auto& [poll, entries] : polls_) check_order(*poll, entries);
    for (const auto& [poll, entries] : polls_) check_gaps(*poll, entries);
    for (const auto& [poll, entries] : polls_) check_messages(*poll, entries);
    for (const Operation* list : lists_) judge_committed(*list);
  }
  std::size_t size() const { return offsets_.size(); }
  std::size_t polls() const { return polls_.size(); }

 private:
  void learn(const Entry& entry, const Operation& operation) {
    Known& known = offsets_[entry.offset];
    if (known.told == nullptr) {
      known.message = entry.message;
      known.told = &operation;
    } else if (known.message != entry.message && conflicts_.insert(entry.offset).second) {
      add("reordered", {known.told, &operation}, [&] {
        return fmt::format("offset {} is message {} and message {}", entry.offset,
                           known.message.to_string(), entry.message.to_string());
      });
    }
    if (operation.f == "send") known.acknowledged = &operation;
    if (operation.f == "poll") known.was_polled = true;
    const auto [at, is_new] = places_.try_emplace(entry.message, entry.offset, &operation);
    if (is_new || at->second.first == entry.offset || !doubled_.insert(entry.message).second) {
      return;
    }
    add("duplicated", {at->second.second, &operation}, [&] {
      return fmt::format("message {} is at offset {} and at offset {}", entry.message.to_string(),
                         at->second.first, entry.offset);
    });
  }

  // What was asked to be sent, and where each client's last message went.
  void note_send(const Operation& send) {
    const bool has_failed = send.outcome == Outcome::fail;
    if (send.input.is_nil()) has_unknown_messages_ = has_unknown_messages_ || !has_failed;
    const Operation*& first = (has_failed ? failed_ : sent_)[send.input];
    if (first == nullptr) first = &send;
    const std::optional<Entry> entry = entry_of(send.output);
    if (send.outcome != Outcome::ok || !entry) return;
    const auto [last, is_first] = last_of_.try_emplace(send.process, entry->offset, &send);
    if (is_first) return;
    const auto [offset, before] = std::exchange(last->second, {entry->offset, &send});
    if (entry->offset > offset) return;
    add("reordered", {before, &send}, [&, offset = offset] {
      return fmt::format("process {} was given offset {} for one message and then {} for the next",
                         process_name(send), offset, entry->offset);
    });
  }

  void check_messages(const Operation& poll, const std::vector<Entry>& entries) {
    const auto find = [&](const auto& sends, const Value& message) -> const Operation* {
      const auto send = sends.find(message);
      return send == sends.end() ? nullptr : send->second;
    };
    for (const Entry& entry : entries) {
      const Operation* sent = find(sent_, entry.message);
      if (has_unknown_messages_ || (sent != nullptr && sent->invoked_at < poll.completed_at)) {
        continue;
      }
      if (!unexpected_.insert(entry.message).second) continue;
      const Operation* failed = find(failed_, entry.message);
      const Operation* known = failed != nullptr ? failed : sent;
      std::vector<const Operation*> shown = {&poll};
      if (known != nullptr) shown.push_back(known);
      add("unexpected", shown, [&] {
        return fmt::format("a poll shows message {} at offset {}, {}", entry.message.to_string(),
                           entry.offset,
                           failed != nullptr ? "though its send failed"
                           : sent != nullptr ? "before any client began to send it"
                                             : "which was never sent to this log");
      });
    }
  }

  // Operations come in the order in which they began.
  void note_commit(const Operation& operation) {
    if (operation.f == "commit_offsets" && operation.outcome != Outcome::fail) {
      if (!operation.input.is_integer()) return;
      const std::int64_t highest = commits_.empty() ? -1 : commits_.back().second;
      commits_.emplace_back(operation.invoked_at, std::max(highest, operation.input.as_integer()));
    } else if (operation.f == "list_committed_offsets" && operation.outcome == Outcome::ok &&
               operation.output.is_integer()) {
      lists_.push_back(&operation);
    }
  }

  void judge_committed(const Operation& list) {
    const auto later = std::ranges::lower_bound(commits_, list.completed_at, {},
                                                &std::pair<std::int64_t, std::int64_t>::first);
    const std::int64_t highest = later == commits_.begin() ? -1 : std::prev(later)->second;
    const std::int64_t told = list.output.as_integer();
    if (told <= highest + 1) return;
    add("overcommitted", {&list}, [&] {
      return highest < 0
                 ? fmt::format("offset {} is reported as committed, but no offset was committed",
                               told)
                 : fmt::format(
                       "offset {} is reported as committed, but the highest committed offset is {}",
                       told, highest);
    });
  }

  void check_order(const Operation& poll, const std::vector<Entry>& entries) {
    const auto falls = std::ranges::adjacent_find(
        entries, [](const Entry& a, const Entry& b) { return b.offset <= a.offset; });
    if (falls != entries.end()) {
      add("reordered", {&poll}, [&] {
        return fmt::format("a poll shows offset {} after offset {}", std::next(falls)->offset,
                           falls->offset);
      });
    }
    if (!entries.empty() && entries.front().offset < asked_from(poll)) {
      add("before-asked", {&poll}, [&] {
        return fmt::format("a poll from offset {} shows offset {}", asked_from(poll),
                           entries.front().offset);
      });
    }
  }

  void check_gaps(const Operation& poll, const std::vector<Entry>& entries) {
    auto known = offsets_.lower_bound(asked_from(poll));
    for (const Entry& entry : entries) {
      for (; known != offsets_.end() && known->first < entry.offset; ++known) {
        miss(known->first, known->second, poll,
             fmt::format("a poll shows offset {} and not", entry.offset));
      }
      if (known != offsets_.end() && known->first == entry.offset) ++known;
    }
    const bool is_final = poll.input.find("final") != nullptr;
    if (!entries.empty() || !is_final || known == offsets_.end()) return;
    miss(known->first, known->second, poll, "a final poll finds nothing and not even");
  }

  void miss(std::int64_t offset, const Known& known, const Operation& poll,
            const std::string& words) {
    if (!missed_.insert(offset).second) return;
    const bool is_lost = !known.was_polled;
    add(is_lost ? "lost" : "skipped", {known.told, &poll}, [&] {
      return fmt::format("{} message {} at offset {}, which {}", words, known.message.to_string(),
                         offset,
                         is_lost ? "was acknowledged and never shown" : "others were shown");
    });
  }

  template <typename Words>
  void add(std::string_view property, const std::vector<const Operation*>& shown, Words words) {
    findings_.add(property, key_, [&] {
      std::vector<Operation> operations;
      for (const Operation* operation : shown) operations.push_back(*operation);
      std::ranges::sort(operations, {}, &Operation::invoked_at);
      return Told(words(), std::move(operations));
    });
  }

  std::optional<Value> key_;
  PropertyFindings& findings_;
  std::map<std::int64_t, Known> offsets_;
  std::map<Value, std::pair<std::int64_t, const Operation*>> places_;  // of messages
  std::vector<std::pair<const Operation*, std::vector<Entry>>> polls_;
  std::vector<std::pair<std::int64_t, std::int64_t>> commits_;  // begun at; highest until then
  std::vector<const Operation*> lists_;                         // that show a committed offset
  std::set<std::int64_t> conflicts_, missed_;
  std::set<Value> doubled_, unexpected_;
  std::map<Value, const Operation*> sent_, failed_;  // by message, the first
  bool has_unknown_messages_ = false;                // somebody may have sent anything
  std::map<ProcessId, std::pair<std::int64_t, const Operation*>> last_of_;
};

class KafkaChecker final : public Checker {
 public:
  std::string name() const override { return "kafka"; }

  Verdict check(const History& history, const CheckBudget&) const override {
    if (has_kafka_transactions(history)) return check_kafka_consumers(history);
    PropertyFindings findings;
    std::size_t messages = 0, polls = 0;
    for (const ObjectOperations& object : objects_of(history)) {
      Log log(object, findings);
      log.judge();
      messages += log.size();
      polls += log.polls();
    }
    if (messages == 0) findings.leave_open("no message is known to have an offset");
    return std::move(findings).verdict(
        name(), "offset by offset",
        {{"messages", std::to_string(messages)}, {"polls", std::to_string(polls)}});
  }
};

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
      report("G1c", cycle->key, cycle->words, cycle->transactions);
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

std::unique_ptr<Checker> make_kafka_checker() { return std::make_unique<KafkaChecker>(); }

bool has_kafka_transactions(const History& history) {
  return std::ranges::any_of(history.operations(), [](const Operation& operation) {
    const bool may_be = operation.f == "send" || operation.f == "poll" || operation.f == "txn" ||
                        operation.f.ends_with("-with-rebalance");
    return may_be && !operation.key && is_kafka_transaction(operation.input);
  });
}

Verdict check_kafka_consumers(const History& history) { return KafkaConsumers().check(history); }

}  // namespace faultrig
