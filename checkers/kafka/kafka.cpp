#include "checkers/kafka/kafka.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "checkers/invariants/findings.hpp"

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
            fmt::format("the response to a {} has an unexpected format: each entry must be a list "
                        "of an offset and a message",
                        operation->f));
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

}  // namespace

std::unique_ptr<Checker> make_kafka_checker() { return std::make_unique<KafkaChecker>(); }

}  // namespace faultrig
