// A history as flat arrays of integers: 72 bytes for an operation and 12 for a step of a
// transaction, however long the list is that the step read.
//
// The checkers of registers and transactions work on it directly. All other code needs a History,
// which expanded_history builds.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <span>
#include <vector>

#include "checkers/history/any_history.hpp"
#include "checkers/history/compact/compact_values.hpp"

namespace faultrig {

// The compact form of an Operation. Absent fields are nil.
struct CompactOperation {
  static constexpr std::uint32_t no_event = std::numeric_limits<std::uint32_t>::max();

  ValueCell process, f, key, input;
  ValueCell output;  // also set for an info whose value differs from that of its invocation
  ValueCell node, error;
  Outcome outcome = Outcome::info;
  std::uint32_t invoked_at = 0;
  std::uint32_t ended_at = no_event;  // the index of the completion, even if that is an info
  Time invoke_time{}, complete_time{};
  std::int64_t invoked_in_file = 0, completed_in_file = 0;

  // Returns the event index of the completion, or Operation::never if the outcome is info.
  std::int64_t completed_at() const {
    return outcome == Outcome::info ? Operation::never : std::int64_t{ended_at};
  }
};

// A micro-operation: [r key value], [w key value] or [append key value], with a scalar key.
struct CompactStep {
  enum class Kind : std::uint8_t { read, read_list, write, append };

  ValueCell key;
  // A scalar. For `read_list` it is the index in `shared_lists` of a list that starts with the
  // `length` elements that were read.
  ValueCell value;
  std::uint32_t length : 29;
  Kind kind : 2;
  bool is_last : 1;  // it is the last step of its transaction

  CompactStep(Kind its_kind, ValueCell its_key, ValueCell its_value)
      : key(its_key), value(its_value), length(0), kind(its_kind), is_last(false) {}

  bool is_read() const { return kind == Kind::read || kind == Kind::read_list; }
  // Returns the constant `r`, `w` or `append`.
  ValueCell name_cell() const {
    return is_read() ? cells::r : kind == Kind::write ? cells::w : cells::append;
  }
};

struct CompactHistory {
  CompactValues values;
  std::vector<CompactOperation> operations;  // in order of invocation
  std::vector<CompactStep> steps;
  // The lists of scalars of which reads return prefixes; one for each key that holds a list.
  std::vector<std::vector<ValueCell>> shared_lists;
  std::uint32_t events = 0;  // the number of events
  std::shared_ptr<Origin> origin = std::make_shared<Origin>();
  AnyHistory file;  // the file's format, warnings and other metadata; its history is empty

  // Two reads of a key returned lists of which neither is a prefix of the other.
  bool has_diverging_lists = false;
  // A skipped field may be a key. That can only explain an anomaly away, so a valid verdict holds,
  // but any other verdict needs the general reader.
  bool may_have_other_keys = false;

  // Returns the micro-operations of a transaction. Requires `transaction.has_steps()`.
  std::span<const CompactStep> steps_of(ValueCell transaction) const {
    const CompactStep* const first = steps.data() + transaction.index();
    const CompactStep* last = first;
    while (!last->is_last) ++last;
    return {first, last + 1};
  }
  // Returns the list that a step of the kind `read_list` has read.
  std::span<const ValueCell> list_of(const CompactStep& step) const {
    return std::span(shared_lists[static_cast<std::size_t>(step.value.integer())])
        .first(step.length);
  }
  Value value_of(ValueCell cell) const;
};

// Converts all operations to an ordinary History. Throws ReadingTooLong.
History expanded_history(const CompactHistory& history);

// Returns a History of the first `count` operations, plus the first one of each later combination
// of f and outcome.
History sample_of(const CompactHistory& history, std::size_t count);

}  // namespace faultrig
