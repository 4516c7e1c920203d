#include "checkers/transactions/predicate_reads.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {
namespace {

enum class PredicateStep { read, insertion, deletion };

std::optional<PredicateStep> predicate_step(const Value& text) {
  if (!text.is_list() || text.as_list().size() < 2 || !text.as_list()[0].is_string()) {
    return std::nullopt;
  }
  std::string_view word = text.as_list()[0].as_string();
  if (word.starts_with(':')) word.remove_prefix(1);
  if (word == "delete") return PredicateStep::deletion;
  if (text.as_list().size() != 3) return std::nullopt;
  if (word == "rp") return PredicateStep::read;
  if (word == "insert") return PredicateStep::insertion;
  return std::nullopt;
}

// Finds the keys that match a predicate at some time. Keys have the numbers 0, 1, 2 ...
class RowIndex {
 public:
  using Keys = std::vector<std::uint32_t>;

  // Requires that nothing has been looked up yet.
  void add(const Value& key, const Value& row) {
    const auto [known, is_new] = numbers_.try_emplace(canonical_key(key), names_.size());
    const std::uint32_t number = known->second;
    if (is_new) {
      names_.push_back(known->first);
      all_.push_back(number);
    }
    if (row == deleted_row()) {
      deleted_.insert(known->first);
    } else if (!row.is_nil()) {
      rows_.emplace_back(number, row);
    }
  }

  const Keys& keys_for(const RowPredicate& predicate) {
    if (predicate.kind == RowPredicate::Kind::all) return all_;
    const auto [index, is_new] = indexes_.try_emplace(predicate.modulus);
    if (is_new) {
      for (const auto& [key, row] : rows_) {
        const bool is_whole = predicate.kind == RowPredicate::Kind::equal;
        index->second[is_whole ? row : remainder_of(row, predicate.modulus)].push_back(key);
      }
      for (auto& [value, keys] : index->second) {
        std::ranges::sort(keys);
        keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
      }
    }
    return index->second[predicate.operand];
  }

  const Value& name_of(std::uint32_t key) const { return names_[key]; }
  std::size_t size() const { return names_.size(); }
  bool is_ever_deleted(const Value& key) const { return deleted_.contains(canonical_key(key)); }

 private:
  std::unordered_map<Value, std::uint32_t> numbers_;
  std::vector<Value> names_;
  Keys all_;
  std::unordered_set<Value> deleted_;
  std::vector<std::pair<std::uint32_t, Value>> rows_;
  std::map<std::int64_t, std::unordered_map<Value, Keys>> indexes_;  // by modulus; 0: by value
};

Value unmatched_step(const Value& key) { return Value::list({"unmatched", key, Value()}); }

class PredicateReader {
 public:
  PredicateReader(std::span<const Operation> operations, const Value& initial) {
    plain_.operations.assign(operations.begin(), operations.end());
    if (initial.is_map()) {
      for (const auto& [key, value] : initial.as_map()) index_.add(Value(key), value);
    }
    for (const Operation& operation : operations) {
      if (operation.outcome == Outcome::fail) continue;
      if (is_init_operation(operation)) {
        for (const auto& [key, value] : operation.input.as_map()) index_.add(Value(key), value);
      } else if (const Value& request = request_of(operation); request.is_list()) {
        for (const Value& step : request.as_list()) {
          if (const Value* row = row_written_by(step)) index_.add(step.as_list()[1], *row);
        }
      }
    }
    for (std::uint32_t key = 0; key < index_.size(); ++key) {
      unmatched_steps_.push_back(unmatched_step(index_.name_of(key)));
    }
  }

  PlainTransactions read() {
    for (std::uint32_t i = 0; i < plain_.operations.size(); ++i) {
      Operation& operation = plain_.operations[i];
      if (is_init_operation(operation)) {
        operation.input = operation.output = writes_of(operation.input);
        continue;
      }
      const Value& request = request_of(operation);
      if (!request.is_list()) continue;
      const bool is_ok = operation.outcome == Outcome::ok;
      const bool is_told = is_ok && operation.output.is_list() &&
                           operation.output.as_list().size() == request.as_list().size();
      if (is_ok && !is_told) continue;  // for others to complain of
      Progress progress{i};
      for (std::size_t at = 0; at < request.as_list().size(); ++at) {
        add_steps(request.as_list()[at], is_told ? &operation.output.as_list()[at] : nullptr,
                  progress);
      }
      // Both halves say the same, reads filled in.
      operation.input = Value(std::move(progress.steps));
      if (is_ok) operation.output = operation.input;
    }
    return std::move(plain_);
  }

 private:
  using MissKind = TransactionHistory::QueryError::Kind;

  // A transaction, as far as it has been translated.
  struct Progress {
    std::uint32_t transaction;
    Value::List steps = {};
    std::map<Value, Value> written = {}, read = {};  // by key: the latest row

    std::uint32_t size() const { return static_cast<std::uint32_t>(steps.size()); }
  };

  // Each takes about 100 bytes until the check ends.
  static constexpr std::size_t max_absent_rows = 20'000'000;

  static Value writes_of(const Value& held) {
    Value::List steps;
    for (const auto& [key, value] : held.as_map()) {
      steps.push_back(Value::list({"w", Value(key), value}));
    }
    return Value(std::move(steps));
  }

  // Nullptr if the step is not a write.
  static const Value* row_written_by(const Value& step) {
    if (const auto known = predicate_step(step)) {
      if (known == PredicateStep::read) return nullptr;
      return known == PredicateStep::deletion ? &deleted_row() : &step.as_list()[2];
    }
    const auto access = parse_access(step);
    return access && access->kind == ParsedAccess::Kind::write ? access->value : nullptr;
  }

  void add_steps(const Value& asked, const Value* told, Progress& progress) {
    const auto known = predicate_step(asked);
    if (known == PredicateStep::read) {
      if (told != nullptr) add_query(asked, *told, progress);
      return;
    }
    const Value& step = known || told == nullptr ? asked : *told;
    if (const Value* row = row_written_by(step)) {
      progress.written[canonical_key(step.as_list()[1])] = *row;
      progress.steps.push_back(known ? Value::list({"w", step.as_list()[1], *row}) : step);
      return;
    }
    const auto access = parse_access(step);
    if (told == nullptr || !access || access->kind != ParsedAccess::Kind::read) {
      progress.steps.push_back(step);
    } else if (access->value->is_nil() && index_.is_ever_deleted(*access->key)) {
      const std::uint32_t begin = progress.size();
      add_absent(canonical_key(*access->key), unmatched_step(*access->key), {}, progress);
      plain_.queries.push_back({progress.transaction, begin, progress.size(), {}, true});
    } else {
      progress.read[canonical_key(*access->key)] = *access->value;
      progress.steps.push_back(step);
    }
  }

  void add_query(const Value& asked, const Value& told, Progress& progress) {
    const auto complain = [&](std::string words) {
      plain_.complaints.push_back({progress.transaction, std::move(words)});
    };
    const std::optional<RowPredicate> predicate = row_predicate_from(asked.as_list()[1]);
    if (!predicate) {
      return complain(fmt::format("{} is not a known predicate; use :true, [:= v] or [:mod m r]",
                                  shown_value(asked.as_list()[1])));
    }
    const bool is_answer =
        predicate_step(told) == PredicateStep::read && told.as_list()[1] == asked.as_list()[1];
    // Some JSON encoders write an empty map as an empty list.
    if (!is_answer || (!told.as_list()[2].is_map() && told.as_list()[2] != Value::list({}))) {
      return complain(fmt::format("{} was requested, but the response has {}, not a map of rows",
                                  shown_value(asked), shown_value(told)));
    }
    const std::uint32_t begin = progress.size();
    const std::unordered_set<Value> returned = add_rows(told.as_list()[2], *predicate, progress);
    for (const std::uint32_t key : index_.keys_for(*predicate)) {
      if (returned.contains(index_.name_of(key))) continue;
      if (++absent_rows_ > max_absent_rows) {
        complain("the queries up to it omit too many rows that match them at another time");
        break;
      }
      add_absent(index_.name_of(key), unmatched_steps_[key], *predicate, progress);
    }
    plain_.queries.push_back({progress.transaction, begin, progress.size(), *predicate});
  }

  // Returns the names of their keys.
  std::unordered_set<Value> add_rows(const Value& rows, const RowPredicate& predicate,
                                     Progress& progress) {
    std::unordered_set<Value> returned;
    if (!rows.is_map()) return returned;
    for (const auto& [key, row] : rows.as_map()) {
      if (row.is_nil()) continue;  // the same as no row
      const Value& name = *returned.insert(canonical_key(Value(key))).first;
      progress.steps.push_back(Value::list({"r", name, row}));
      progress.read[name] = row;
      if (!predicate.matches(row)) {
        plain_.misses.push_back({progress.transaction, name, MissKind::mismatch});
      }
    }
    return returned;
  }

  void add_absent(const Value& key, const Value& step, const RowPredicate& predicate,
                  Progress& progress) {
    const auto own = progress.written.find(key), read = progress.read.find(key);
    const bool is_own = own != progress.written.end();
    if (is_own && !predicate.matches(own->second)) return;
    if (is_own || (read != progress.read.end() && predicate.matches(read->second))) {
      plain_.misses.push_back({progress.transaction, key, MissKind::known_row});
    }
    progress.steps.push_back(step);
  }

  PlainTransactions plain_;
  RowIndex index_;
  std::vector<Value> unmatched_steps_;  // by key, shared by all queries
  std::size_t absent_rows_ = 0;
};

bool is_transaction_text(const Value& value) {
  return value.is_list() && !value.as_list().empty() &&
         std::all_of(value.as_list().begin(), value.as_list().end(), [](const Value& text) {
           return parse_access(text).has_value() || is_predicate_step(text);
         });
}

}  // namespace

bool is_predicate_step(const Value& text) { return predicate_step(text).has_value(); }

bool is_init_operation(const Operation& operation) {
  return operation.f == "init" && operation.input.is_map();
}

PlainTransactions without_predicates(std::span<const Operation> operations, const Value& initial) {
  return PredicateReader(operations, initial).read();
}

bool starts_with_initial_list(const Value& told, const Value& held) {
  if (!held.is_list()) return true;
  const Value::List& first = held.as_list();
  if (!told.is_list()) return first.empty();
  const Value::List& list = told.as_list();
  return list.size() >= first.size() && std::equal(first.begin(), first.end(), list.begin());
}

void infer_initial_value(TransactionHistory& history) {
  if (history.has_unknown_writes) return;
  const auto is_unwritten = [](const TransactionHistory::Version& version) {
    return version.writer == TransactionHistory::none && !version.is_ambiguous;
  };
  const auto first = std::find_if(history.versions.begin(), history.versions.end(), is_unwritten);
  if (first == history.versions.end()) return;
  const Value& start = *first->value;
  if (start != Value(0) && start != Value("")) return;
  const bool is_start_of_all = std::all_of(
      history.versions.begin(), history.versions.end(),
      [&](const auto& version) { return is_unwritten(version) == (*version.value == start); });
  if (!is_start_of_all) return;
  history.start = &start;
  for (TransactionHistory::Version& version : history.versions) {
    if (is_unwritten(version)) version.writer = TransactionHistory::initial;
  }
}

void put_init_first(TransactionHistory& history) {
  if (history.kind != TransactionHistory::Kind::registers) return;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (!history.is_committed[i] || !is_init_operation(history.operations[i])) continue;
    for (const TransactionHistory::Access& access : history.accesses_of(i)) {
      TransactionHistory::Key& key = history.keys[access.key];
      TransactionHistory::Version& version = history.versions[access.version];
      if (key.order_begin != key.order_end || version.writer != i || version.is_ambiguous) continue;
      version.position = 0;
      key.order_begin = static_cast<std::uint32_t>(history.order.size());
      history.order.push_back(access.version);
      key.order_end = key.order_begin + 1;
    }
  }
}

// Other operations may stand between them: `create`, `trim`.
bool has_transactions(std::span<const Operation> operations) {
  std::set<std::string> names, other_names;
  for (const Operation& operation : operations) {
    const Value& request = request_of(operation);
    if (request.is_nil() || (request.is_list() && request.as_list().empty())) continue;
    if (is_init_operation(operation)) continue;
    (is_transaction_text(request) ? names : other_names).insert(operation.f);
  }
  return !names.empty() && std::none_of(names.begin(), names.end(), [&](const std::string& name) {
    return other_names.contains(name);
  });
}

TransactionHistory::Kind kind_of(std::span<const Operation> operations) {
  using Kind = TransactionHistory::Kind;
  for (const Operation& operation : operations) {
    for (const Value* told : {&request_of(operation), &operation.output}) {
      if (!told->is_list()) continue;
      for (const Value& text : told->as_list()) {
        const auto access = parse_access(text);
        if (!access) continue;
        if (access->kind == ParsedAccess::Kind::append) return Kind::lists;
        if (access->kind == ParsedAccess::Kind::write) return Kind::registers;
      }
    }
  }
  for (const Operation& operation : operations) {
    if (!operation.output.is_list()) continue;
    for (const Value& text : operation.output.as_list()) {
      const auto access = parse_access(text);
      if (access && access->value->is_list()) return Kind::lists;
    }
  }
  return Kind::registers;
}

bool has_non_transactions(std::span<const Operation> operations) {
  std::set<std::string> names, other_names;
  for (const Operation& operation : operations) {
    const Value& request = request_of(operation);
    if (request.is_nil() || operation.outcome == Outcome::fail) continue;
    (request.is_list() ? names : other_names).insert(operation.f);
  }
  return std::any_of(other_names.begin(), other_names.end(),
                     [&](const std::string& name) { return !names.contains(name); });
}

bool has_appends(std::span<const Operation> operations) {
  return std::any_of(operations.begin(), operations.end(), [](const Operation& operation) {
    const Value& request = request_of(operation);
    return request.is_list() &&
           std::any_of(request.as_list().begin(), request.as_list().end(), [](const Value& text) {
             const auto access = parse_access(text);
             return access && access->kind == ParsedAccess::Kind::append;
           });
  });
}

}  // namespace faultrig
