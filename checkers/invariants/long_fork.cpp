#include "checkers/invariants/long_fork.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "checkers/history/micro_operation.hpp"
#include "checkers/invariants/findings.hpp"

namespace faultrig {
namespace {

constexpr std::size_t table_limit = std::size_t{1} << 20;

// The first that may have taken effect, and the first that failed.
struct Writes {
  const Operation* counted = nullptr;
  const Operation* failed = nullptr;

  bool is_empty() const { return counted == nullptr && failed == nullptr; }
  void add(const Operation& operation) {
    const Operation*& place = operation.outcome == Outcome::fail ? failed : counted;
    if (place == nullptr) place = &operation;
  }
};

struct KeyState {
  Writes writes;            // of any value
  std::size_t counted = 0;  // of them that may have taken effect
  bool is_erased = false;   // nil was written to it
};

// Two keys read together, the one with the lower number first.
struct Together {
  const Operation* only_first = nullptr;  // a read that showed the first key and not the second
  const Operation* only_second = nullptr;
};

class LongForks {
 public:
  LongForks(PropertyFindings& findings, const CheckBudget& budget)
      : findings_(findings), budget_(budget), numbers_(table_limit), values_(table_limit) {}

  void judge(const History& history) {
    for (const Operation& operation : history.operations()) take_writes(operation);
    for (std::uint32_t number = 0; number < keys_.size(); ++number) {
      if (keys_[number].counted < 2) continue;
      findings_.leave_open(
          fmt::format("key {} was written more than once, so only its first write can be "
                      "distinguished from no write",
                      numbers_.element(number).to_string()));
    }
    for (const Operation& operation : history.operations()) {
      if (steps_ > budget_.steps) {
        findings_.leave_open(
            fmt::format("the budget ran out after {} steps, before all reads were compared; try a "
                        "larger budget",
                        steps_));
        break;
      }
      if (is_answered(operation)) look_at(operation);
    }
    if (pairs_.empty()) findings_.leave_open("no two keys were read together");
    if (!has_shown_ && has_late_read_) {
      findings_.leave_open("writes were acknowledged, and no read shows any of them");
    }
  }

  std::uint64_t reads() const { return reads_; }
  std::size_t keys() const { return keys_.size(); }
  std::size_t pairs() const { return pairs_.size(); }

 private:
  KeyState& key_of(const Value& key) {
    const std::uint32_t number = numbers_.number_of(key);
    if (number >= keys_.size()) keys_.resize(number + 1);
    return keys_[number];
  }

  Writes& writes_of(const Value& key, const Value& value) {
    const std::uint64_t number = numbers_.number_of(key);
    return writes_[number << 32 | values_.number_of(value)];
  }

  // What was written is told by the request, or by the answer where that leaves it open.
  void take_writes(const Operation& operation) {
    const Value& request = request_of(operation);
    if (!request.is_list()) return;
    const bool is_told = operation.outcome == Outcome::ok && operation.output.is_list() &&
                         why_no_answer(request, operation.output).empty();
    for (std::size_t i = 0; i < request.as_list().size(); ++i) {
      auto write = micro_operation_from(request.as_list()[i]);
      if (!write || !write->is_write) continue;
      if (write->value->is_nil() && is_told) {
        write = micro_operation_from(operation.output.as_list()[i]);
      }
      KeyState& key = key_of(*write->key);
      key.writes.add(operation);
      writes_of(*write->key, *write->value).add(operation);
      if (operation.outcome == Outcome::fail) continue;
      if (operation.outcome == Outcome::ok) {
        first_written_ = std::min(first_written_, operation.completed_at);
      }
      ++key.counted;
      key.is_erased = key.is_erased || write->value->is_nil();
    }
  }

  bool is_answered(const Operation& operation) {
    const Value& request = request_of(operation);
    if (operation.outcome != Outcome::ok || !request.is_list()) return false;
    const std::string wrong = why_no_answer(request, operation.output);
    if (wrong.empty()) return operation.output.is_list();
    findings_.leave_open(fmt::format(
        "the transaction of process {} ({}) got a response that does not match its request ({}): "
        "{}",
        process_name(operation), invocation_place(operation), completion_place(operation), wrong));
    return false;
  }

  struct Seen {
    std::uint32_t key;
    bool is_there;
  };

  void look_at(const Operation& operation) {
    std::vector<Seen> seen;
    std::vector<std::uint32_t> own;
    for (const Value& item : operation.output.as_list()) {
      const auto access = micro_operation_from(item);
      if (!access) continue;
      key_of(*access->key);
      const std::uint32_t number = numbers_.number_of(*access->key);
      if (access->is_write) {
        own.push_back(number);
        continue;
      }
      // A key may start at 0, unless a client writes that.
      const bool is_initial =
          *access->value == Value(0) && writes_of(*access->key, Value(0)).is_empty();
      const bool is_there = !access->value->is_nil() && !is_initial;
      if (is_there) judge_value(operation, *access);
      seen.push_back({number, is_there});
    }
    std::erase_if(seen, [&](const Seen& one) {
      return std::find(own.begin(), own.end(), one.key) != own.end() || keys_[one.key].is_erased;
    });
    if (seen.empty()) return;
    ++reads_;
    has_shown_ = has_shown_ || std::ranges::any_of(seen, &Seen::is_there);
    has_late_read_ = has_late_read_ || first_written_ < operation.invoked_at;
    steps_ += seen.size() * seen.size();
    compare(operation, seen);
  }

  // Some write of the value that had begun when the read ended explains it, unless it failed.
  void judge_value(const Operation& read, const MicroOperation& access) {
    const Writes writes = writes_of(*access.key, *access.value);
    const auto had_begun = [&](const Operation* write) {
      return write != nullptr && write->invoked_at < read.completed_at;
    };
    if (had_begun(writes.counted)) return;
    findings_.add("unexpected", std::nullopt, [&] {
      const Operation* shown = key_of(*access.key).writes.counted;
      std::string why = "which was never written to it";
      if (had_begun(writes.failed)) {
        shown = writes.failed;
        why = "though the write failed";
      } else if (writes.counted != nullptr) {
        shown = writes.counted;
        why = "before any client began to write it";
      }
      std::vector<Operation> operations = {read};
      if (shown != nullptr) operations.push_back(*shown);
      return Told(fmt::format("a read of {} shows key {} with {}, {}", who_answered(read),
                              access.key->to_string(), access.value->to_string(), why),
                  std::move(operations));
    });
  }

  void compare(const Operation& operation, const std::vector<Seen>& seen) {
    for (std::size_t i = 0; i < seen.size(); ++i) {
      for (std::size_t j = i + 1; j < seen.size(); ++j) {
        if (seen[i].key == seen[j].key) continue;
        const Seen& low = seen[i].key < seen[j].key ? seen[i] : seen[j];
        const Seen& high = seen[i].key < seen[j].key ? seen[j] : seen[i];
        Together& pair = pairs_[std::uint64_t{low.key} << 32 | high.key];
        if (low.is_there == high.is_there) continue;
        const Operation*& place = low.is_there ? pair.only_first : pair.only_second;
        if (place != nullptr) continue;
        place = &operation;
        if (pair.only_first != nullptr && pair.only_second != nullptr) tell(low, high, pair);
      }
    }
  }

  void tell(const Seen& low, const Seen& high, const Together& pair) {
    findings_.add("long fork", std::nullopt, [&] {
      std::vector<Operation> operations = {*pair.only_first, *pair.only_second};
      for (const std::uint32_t key : {low.key, high.key}) {
        if (keys_[key].writes.counted != nullptr) operations.push_back(*keys_[key].writes.counted);
      }
      const std::string a = numbers_.element(low.key).to_string();
      const std::string b = numbers_.element(high.key).to_string();
      return Told(
          fmt::format("process {} saw key {} and not yet {}, process {} saw {} and "
                      "not yet {}",
                      process_name(*pair.only_first), a, b, process_name(*pair.only_second), b, a),
          std::move(operations));
    });
  }

  PropertyFindings& findings_;
  const CheckBudget& budget_;
  ElementNumbers numbers_;  // of keys
  ElementNumbers values_;
  std::vector<KeyState> keys_;
  std::unordered_map<std::uint64_t, Writes> writes_;  // by key and value
  std::unordered_map<std::uint64_t, Together> pairs_;
  std::uint64_t reads_ = 0;
  std::uint64_t steps_ = 0;
  std::int64_t first_written_ = Operation::never;  // when a write was acknowledged
  bool has_shown_ = false;                         // some read, some key
  bool has_late_read_ = false;                     // that began after it
};

class LongForkChecker final : public Checker {
 public:
  std::string name() const override { return "long-fork"; }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    PropertyFindings findings;
    findings.stand_alone_for(name());
    LongForks forks(findings, budget);
    forks.judge(history);
    return std::move(findings).verdict(name(), "pair of keys by pair of keys",
                                       {{"reads", std::to_string(forks.reads())},
                                        {"keys", std::to_string(forks.keys())},
                                        {"pairs", std::to_string(forks.pairs())}});
  }
};

}  // namespace

std::unique_ptr<Checker> make_long_fork_checker() { return std::make_unique<LongForkChecker>(); }

}  // namespace faultrig
