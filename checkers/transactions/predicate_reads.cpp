#include "checkers/transactions/predicate_reads.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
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

// What a key holds when it has been deleted; no client can write it.
const Value& deleted() {
  static const Value value = Value::list({Value::list({"deleted"})});
  return value;
}

bool matches(const Value& predicate, const Value& version) {
  if (version.is_nil() || version == deleted()) return false;
  if (!predicate.is_list() || predicate.as_list().size() < 2) return true;  // :true
  const Value::List& parts = predicate.as_list();
  if (parts.size() == 2) return parts[1] == version;
  const bool can_divide = parts[1].is_integer() && parts[1].as_integer() > 0 &&
                          parts[2].is_integer() && version.is_integer();
  if (!can_divide) return false;
  const std::int64_t rest = version.as_integer() % parts[1].as_integer();
  return (rest < 0 ? rest + parts[1].as_integer() : rest) == parts[2].as_integer();
}

class PredicateReader {
 public:
  explicit PredicateReader(std::span<const Operation> operations) {
    plain_.operations.assign(operations.begin(), operations.end());
    for (const Operation& operation : operations) {
      if (operation.outcome == Outcome::fail) continue;
      if (sets_up_keys(operation)) {
        for (const auto& [key, value] : operation.input.as_map()) {
          std::vector<Value>& versions = versions_[key_name(Value(key))];
          // It was there before all others, so that nobody saw the key without it.
          std::erase(versions, Value());
          versions.push_back(value);
        }
      } else if (const Value& request = request_of(operation); request.is_list()) {
        for (const Value& step : request.as_list()) add_version(step);
      }
    }
  }

  PlainTransactions read() {
    for (std::uint32_t i = 0; i < plain_.operations.size(); ++i) {
      Operation& operation = plain_.operations[i];
      if (sets_up_keys(operation)) {
        operation.input = operation.output = writes_of(operation.input);
        continue;
      }
      const Value& request = request_of(operation);
      if (!request.is_list()) continue;
      const bool is_ok = operation.outcome == Outcome::ok;
      const bool is_told = is_ok && operation.output.is_list() &&
                           operation.output.as_list().size() == request.as_list().size();
      if (is_ok && !is_told) continue;  // for others to complain of
      Value::List steps;
      std::set<Value> written;
      for (std::size_t at = 0; at < request.as_list().size(); ++at) {
        add_steps(i, request.as_list()[at], is_told ? &operation.output.as_list()[at] : nullptr,
                  written, steps);
      }
      // Both halves say the same, reads filled in.
      operation.input = Value(steps);
      if (is_ok) operation.output = Value(std::move(steps));
    }
    return std::move(plain_);
  }

 private:
  static Value writes_of(const Value& held) {
    Value::List steps;
    for (const auto& [key, value] : held.as_map()) {
      steps.push_back(Value::list({"w", Value(key), value}));
    }
    return Value(std::move(steps));
  }

  void add_version(const Value& step) {
    const auto known = predicate_step(step);
    const auto access = access_text_from(step);
    const bool writes =
        known ? *known != PredicateStep::read : access && access->kind == AccessText::Kind::write;
    if (!writes) return;
    const Value& key = step.as_list()[1];
    auto [versions, is_new] = versions_.try_emplace(key_name(key));
    if (is_new) versions->second.emplace_back();  // before its first write
    versions->second.push_back(known == PredicateStep::deletion ? deleted() : step.as_list()[2]);
  }

  void add_steps(std::uint32_t transaction, const Value& asked, const Value* told,
                 std::set<Value>& written, Value::List& steps) {
    const auto known = predicate_step(asked);
    if (known == PredicateStep::read) {
      if (told != nullptr && told->is_list() && told->as_list().size() == 3) {
        add_reads(transaction, told->as_list()[1], told->as_list()[2], written, steps);
      }
      return;
    }
    const Value& key = asked.as_list().size() > 1 ? asked.as_list()[1] : asked;
    if (known) {
      written.insert(key_name(key));
      const bool deletes = known == PredicateStep::deletion;
      steps.push_back(Value::list({"w", key, deletes ? deleted() : asked.as_list()[2]}));
      return;
    }
    const auto access = access_text_from(told == nullptr ? asked : *told);
    if (access && access->kind == AccessText::Kind::write) written.insert(key_name(key));
    const bool reads_nothing =
        access && access->kind == AccessText::Kind::read && access->value->is_nil();
    if (told != nullptr && reads_nothing) {
      // Not there yet, or no more: where both may be, nobody knows which.
      const auto seen = only_version(
          key, [](const Value& version) { return version.is_nil() || version == deleted(); });
      if (seen) steps.push_back(Value::list({"r", key, *seen}));
      return;
    }
    steps.push_back(told == nullptr ? asked : *told);
  }

  void add_reads(std::uint32_t transaction, const Value& predicate, const Value& found,
                 const std::set<Value>& written, Value::List& steps) {
    std::set<Value> returned;
    if (found.is_map()) {
      for (const auto& [key, value] : found.as_map()) {
        returned.insert(key_name(Value(key)));
        steps.push_back(Value::list({"r", Value(key), value}));
      }
    }
    for (const auto& [key, versions] : versions_) {
      if (returned.contains(key) || written.contains(key)) continue;
      const auto is_unmatched = [&](const Value& version) { return !matches(predicate, version); };
      if (std::none_of(versions.begin(), versions.end(), is_unmatched)) {
        plain_.misses.push_back({transaction, key});
      } else if (const auto seen = only_version(key, is_unmatched)) {
        steps.push_back(Value::list({"unmatched", key, *seen}));
      }
    }
  }

  // The one version of the key that is such; nothing where there are none or several.
  template <typename IsSuch>
  std::optional<Value> only_version(const Value& key, const IsSuch& is_such) const {
    const auto versions = versions_.find(key_name(key));
    if (versions == versions_.end()) return Value();
    const auto& all = versions->second;
    const auto first = std::find_if(all.begin(), all.end(), is_such);
    if (first == all.end()) return is_such(Value()) ? std::optional<Value>(Value()) : std::nullopt;
    if (std::find_if(first + 1, all.end(), is_such) != all.end()) return std::nullopt;
    return *first;
  }

  PlainTransactions plain_;
  std::map<Value, std::vector<Value>> versions_;  // of a key that somebody wrote; nil: before that
};

bool is_transaction_text(const Value& value) {
  return value.is_list() && !value.as_list().empty() &&
         std::all_of(value.as_list().begin(), value.as_list().end(), [](const Value& text) {
           return access_text_from(text).has_value() || is_about_predicates(text);
         });
}

}  // namespace

bool is_about_predicates(const Value& text) { return predicate_step(text).has_value(); }

bool sets_up_keys(const Operation& operation) {
  return operation.f == "init" && operation.input.is_map();
}

PlainTransactions without_predicates(std::span<const Operation> operations) {
  return PredicateReader(operations).read();
}

bool begins_with(const Value& told, const Value& held) {
  if (!held.is_list()) return true;
  const Value::List& first = held.as_list();
  if (!told.is_list()) return first.empty();
  const Value::List& list = told.as_list();
  return list.size() >= first.size() && std::equal(first.begin(), first.end(), list.begin());
}

void find_start(TransactionHistory& history) {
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
    if (!history.is_committed[i] || !sets_up_keys(history.operations[i])) continue;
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
    if (sets_up_keys(operation)) continue;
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
        const auto access = access_text_from(text);
        if (!access) continue;
        if (access->kind == AccessText::Kind::append) return Kind::lists;
        if (access->kind == AccessText::Kind::write) return Kind::registers;
      }
    }
  }
  for (const Operation& operation : operations) {
    if (!operation.output.is_list()) continue;
    for (const Value& text : operation.output.as_list()) {
      const auto access = access_text_from(text);
      if (access && access->value->is_list()) return Kind::lists;
    }
  }
  return Kind::registers;
}

bool has_others_between(std::span<const Operation> operations) {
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
             const auto access = access_text_from(text);
             return access && access->kind == AccessText::Kind::append;
           });
  });
}

}  // namespace faultrig
