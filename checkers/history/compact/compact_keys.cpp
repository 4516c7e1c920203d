#include "checkers/history/compact/compact_keys.hpp"

#include <algorithm>
#include <array>
#include <span>

#include "checkers/history/foreign/operation_names.hpp"

namespace faultrig {
namespace {

class CompactKeys {
 public:
  explicit CompactKeys(CompactHistory& history)
      : history_(history), values_(history.values), put_(values_.add_text("put")) {}

  bool suggests_keys() const {
    return std::ranges::any_of(history_.operations, [&](const CompactOperation& operation) {
      const auto pair = pair_in(operation.f, operation.input);
      // A cas of [[1 2] [3 4]] may replace one pair by another.
      return needs_key(operation.f, pair) && !(operation.f == cells::cas && pair[0].is_list());
    });
  }

  // Whether a quarter of the events have a key field, so that pairs are values like any other.
  bool has_key_fields() const {
    std::size_t events = 0;
    for (const CompactOperation& operation : history_.operations) {
      if (operation.key.is_nil()) continue;
      events += operation.ended_at == CompactOperation::no_event ? 1 : 2;
    }
    return 4 * events >= history_.events;
  }

  // Whether the operations that seem to need a key are all answered without one.
  bool do_answers_deny_keys() const {
    bool has_answer = false;
    for (const CompactOperation& operation : history_.operations) {
      if (operation.outcome != Outcome::ok || operation.output.is_nil()) continue;
      const auto asked = pair_in(operation.f, operation.input);
      if (!needs_key(operation.f, asked)) continue;
      const auto answer = pair_in(operation.f, operation.output);
      if (!answer.empty() && is_equal(answer[0], asked[0])) return false;
      has_answer = true;
    }
    return has_answer;
  }

  bool split() {
    for (CompactOperation& operation : history_.operations) {
      const auto asked = pair_in(operation.f, operation.input);
      if (asked.empty() || !operation.key.is_nil()) return false;
      const bool is_repeated = operation.output == operation.input;
      operation.key = asked[0];
      operation.input = value_in(asked);
      if (is_repeated) {
        operation.output = operation.input;
        continue;
      }
      const auto answer = pair_in(operation.f, operation.output);
      if (answer.empty()) continue;
      if (!is_equal(answer[0], operation.key)) return false;
      operation.output = value_in(answer);
    }
    return true;
  }

 private:
  bool is_equal(ValueCell a, ValueCell b) const {
    return a == b || history_.value_of(a) == history_.value_of(b);
  }

  // The items of [key value], or for a cas also of [key from to]. Otherwise it is empty.
  std::span<const ValueCell> pair_in(ValueCell f, ValueCell value) const {
    if (!value.is_list()) return {};
    const auto items = values_.items(value);
    const bool fits = items.size() == 2 || (items.size() == 3 && f == cells::cas);
    if (!fits || items[0].is_nil()) return {};
    if (items[0].is_list() && is_transaction(values_.value_of(value))) return {};
    return items;
  }

  ValueCell value_in(std::span<const ValueCell> pair) {
    return pair.size() == 2 ? pair[1] : values_.add_list(std::array{pair[1], pair[2]});
  }

  // Whether it is a pair that would make no sense as a plain value.
  bool needs_key(ValueCell f, std::span<const ValueCell> pair) const {
    if (pair.size() != 2) return !pair.empty();
    const bool has_two = pair[1].is_list() && values_.items(pair[1]).size() == 2;
    if (f == cells::cas) return has_two;
    if (has_two && values_.items(pair[1])[0].is_nil()) return true;
    return pair[1].is_nil() && f != cells::write && f != put_;
  }

  CompactHistory& history_;
  CompactValues& values_;
  const ValueCell put_;
};

}  // namespace

bool split_compact_keys(CompactHistory& history, Keyed keyed) {
  CompactKeys keys(history);
  if (keyed == Keyed::no) return true;
  if (keyed == Keyed::yes) return keys.split();
  if (!keys.suggests_keys() || keys.has_key_fields()) return true;
  return !keys.do_answers_deny_keys() && keys.split();
}

}  // namespace faultrig
