#include "runner/transaction_mistakes.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <vector>

#include "checkers/history/quoted_integer.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/transactions/access_text.hpp"

namespace faultrig {
namespace {

constexpr int max_early_reads = 30;

std::vector<ParsedAccess> accesses_of(const Value& transaction) {
  std::vector<ParsedAccess> accesses;
  if (!transaction.is_list()) return accesses;
  for (const Value& text : transaction.as_list()) {
    if (const auto access = parse_access(text)) accesses.push_back(*access);
  }
  return accesses;
}

// Returns the value that a read shows, or the first of its list. An unwritten key may read as 0.
const Value* first_value_of(const ParsedAccess& access) {
  const Value& value = *access.value;
  if (access.kind != ParsedAccess::Kind::read || value.is_nil() || value == Value(0))
    return nullptr;
  if (!value.is_list()) return &value;
  return value.as_list().empty() ? nullptr : &value.as_list().front();
}

}  // namespace

std::string explain_transactions(std::span<const Operation> operations, Time first_fault) {
  std::map<Value, std::int64_t> first_writes;  // by key
  for (const Operation& operation : operations) {
    for (const ParsedAccess& access : accesses_of(operation.input)) {
      if (access.kind != ParsedAccess::Kind::read)
        first_writes.try_emplace(*access.key, operation.invoked_at);
    }
  }
  const Value* text = nullptr;
  bool has_other_type = false;
  int reads = 0;
  for (const Operation& operation : operations) {
    if (operation.outcome != Outcome::ok) continue;
    for (const ParsedAccess& access : accesses_of(operation.output)) {
      const Value* const value = first_value_of(access);
      if (value == nullptr) continue;
      const auto write = first_writes.find(*access.key);
      // Only the first reads count, since a bug may later show one key's value under another.
      const bool is_at_start = operation.complete_time < first_fault && reads++ < max_early_reads;
      if (is_at_start && (write == first_writes.end() || write->second > operation.completed_at)) {
        return fmt::format(
            "key {} held {} before any client had written to it, so the system seems to have old "
            "data; this workload needs an empty one",
            shown(access.key->to_string()), shown(access.value->to_string()));
      }
      if (unquoted_integer(*value) != *value) {
        text = value;
      } else {
        has_other_type = true;
      }
    }
  }
  if (text == nullptr || has_other_type) return "";
  return fmt::format("clients sent numbers, but got back only strings such as {}; return numbers",
                     shown(text->to_string()));
}

}  // namespace faultrig
