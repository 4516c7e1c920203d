#include "checkers/transactions/compact_transactions.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/transactions/access_text.hpp"
#include "checkers/transactions/predicate_reads.hpp"

namespace faultrig {
namespace {

using transaction_numbers::none;

// Finds the number of a version by its key and value. Each key has a hash table of its own, so the
// keys that are in use stay in the processor's cache.
class CellVersions {
 public:
  // `counts`: for each key, the most values that will be added.
  explicit CellVersions(const std::vector<std::uint32_t>& counts) {
    std::size_t slots = 0;
    for (const std::uint32_t count : counts) {
      begin_.push_back(slots);
      slots += std::size_t{count} + count / 2 + 1;
    }
    begin_.push_back(slots);
    reserve_large(slots_, slots);
    slots_.resize(slots);
  }

  [[gnu::always_inline]] void prefetch(std::uint32_t key, ValueCell value) const {
    __builtin_prefetch(&slots_[first_slot(key, value)]);
  }

  // The caller sets the number of a new version, which is `none`.
  std::uint32_t& number_of(std::uint32_t key, ValueCell value) {
    std::size_t at = first_slot(key, value);
    while (slots_[at].number != none && slots_[at].value != value) {
      if (++at == begin_[key + 1]) at = begin_[key];
    }
    slots_[at].value = value;
    return slots_[at].number;
  }

 private:
  struct VersionSlot {
    ValueCell value;
    std::uint32_t number = none;
  };

  std::size_t first_slot(std::uint32_t key, ValueCell value) const {
    std::uint64_t hash = value.bits() * 0x9e3779b97f4a7c15ULL;
    hash = ((hash ^ (hash >> 32)) * 0xd6e8feb86659fd93ULL) >> 32;
    return begin_[key] + ((hash * (begin_[key + 1] - begin_[key])) >> 32);
  }

  std::vector<std::size_t> begin_;  // of each key's slots
  std::vector<VersionSlot> slots_;
};

// Numbers keys and versions in the same order as TransactionReader. Each member that returns a bool
// returns false if the transactions are not plain.
class CompactTransactionReader {
 public:
  CompactTransactionReader(const CompactHistory& compact, CompactTransactions& result)
      : compact_(compact), result_(result), history_(result.history) {}

  bool read() {
    history_.has_real_time = compact_.file.has_real_time;
    if (compact_.has_diverging_lists || !add_accesses() || !name_keys() || !add_versions()) {
      return false;
    }
    if (history_.kind == TransactionHistory::Kind::registers) settle_start();
    mark_committed(history_, {});
    return true;
  }

 private:
  using Access = TransactionHistory::Access;
  using StepKind = CompactStep::Kind;

  bool add_accesses() {
    reserve_large(history_.intervals, compact_.operations.size());
    reserve_large(history_.accesses_begin, compact_.operations.size() + 1);
    reserve_large(history_.accesses, compact_.steps.size());
    reserve_large(values_, compact_.steps.size());
    for (const CompactOperation& operation : compact_.operations) {
      const std::uint32_t transaction = history_.size();
      const bool is_ok = operation.outcome == Outcome::ok;
      history_.intervals.push_back(
          {compact_.values.value_of(operation.process).as_integer(), operation.invoked_at,
           history_.has_real_time ? operation.completed_at() : Operation::never,
           operation.outcome});
      history_.accesses_begin.push_back(static_cast<std::uint32_t>(history_.accesses.size()));
      for (const CompactStep& step :
           compact_.steps_of(is_ok ? operation.output : operation.input)) {
        if (is_ok || !step.is_read()) add_access(transaction, step);
      }
    }
    history_.accesses_begin.push_back(static_cast<std::uint32_t>(history_.accesses.size()));
    history_.kind =
        has_lists_ ? TransactionHistory::Kind::lists : TransactionHistory::Kind::registers;
    return has_lists_ != has_registers_ && !has_written_nil_;
  }

  void add_access(std::uint32_t transaction, const CompactStep& step) {
    const std::uint32_t key = keys_.number_of(step.key);
    if (key == key_cells_.size()) {
      key_cells_.push_back(step.key);
      history_.keys.push_back({nullptr});
      counts_.push_back(0);
      longest_.emplace_back();
    }
    Access access{key, none, 0, !step.is_read()};
    ValueCell value = step.value;
    if (step.kind == StepKind::read_list) {
      has_lists_ = true;
      access.length = step.length;
      value = ValueCell();
      if (step.length > longest_[key].size()) {
        counts_[key] += step.length - static_cast<std::uint32_t>(longest_[key].size());
        longest_[key] = compact_.list_of(step);
        history_.keys[key].longest_reader = transaction;
      }
    } else if (!value.is_nil()) {
      (step.kind == StepKind::append ? has_lists_ : has_registers_) = true;
      ++counts_[key];
    } else if (access.is_write) {
      has_written_nil_ = true;
    } else {
      has_read_nil_ = true;
    }
    history_.accesses.push_back(access);
    values_.push_back(value);
  }

  bool name_keys() {
    result_.key_names.reserve(key_cells_.size());
    for (std::size_t key = 0; key < key_cells_.size(); ++key) {
      const Value& name = result_.key_names.emplace_back(compact_.values.value_of(key_cells_[key]));
      history_.keys[key].name = &name;
      if (name.is_string() && canonical_key(name) != name) return false;  // "7" is also 7
    }
    return true;
  }

  std::uint32_t version_of(CellVersions& versions, std::uint32_t key, ValueCell value) {
    std::uint32_t& number = versions.number_of(key, value);
    if (number != none) return number;
    number = static_cast<std::uint32_t>(history_.versions.size());
    const Value& kept = result_.written_values.emplace_back(compact_.values.value_of(value));
    history_.versions.push_back({&kept, key, none, none, false, false});
    return number;
  }

  bool add_versions() {
    constexpr std::size_t ahead = 16;
    std::size_t most = 0;
    for (const std::uint32_t count : counts_) most += count;
    reserve_large(result_.written_values, most);  // so that they never move
    reserve_large(history_.versions, most);
    CellVersions versions(counts_);
    for (std::uint32_t i = 0; i < history_.size(); ++i) {
      for (std::size_t at = history_.accesses_begin[i]; at < history_.accesses_begin[i + 1]; ++at) {
        if (at + ahead < values_.size()) {
          versions.prefetch(history_.accesses[at + ahead].key, values_[at + ahead]);
        }
        Access& access = history_.accesses[at];
        if (values_[at].is_nil()) {
          access.version = TransactionHistory::initial;
          continue;
        }
        access.version = version_of(versions, access.key, values_[at]);
        if (!access.is_write) continue;
        if (std::exchange(history_.versions[access.version].writer, i) != none) return false;
      }
    }
    if (has_lists_) add_orders(versions);
    return true;
  }

  void add_orders(CellVersions& versions) {
    for (std::uint32_t key = 0; key < history_.keys.size(); ++key) {
      history_.keys[key].order_begin = static_cast<std::uint32_t>(history_.order.size());
      for (std::uint32_t position = 0; position < longest_[key].size(); ++position) {
        const std::uint32_t version = version_of(versions, key, longest_[key][position]);
        history_.order.push_back(version);
        if (history_.versions[version].position == none) {
          history_.versions[version].position = position;
        }
      }
      history_.keys[key].order_end = static_cast<std::uint32_t>(history_.order.size());
    }
    for (Access& access : history_.accesses) {
      if (access.length > 0) access.version = history_.order_of(access.key)[access.length - 1];
    }
  }

  // Registers that are never read as nil may start as 0.
  void settle_start() {
    if (!has_read_nil_) infer_initial_value(history_);
    if (history_.start == nullptr) return;
    for (Access& access : history_.accesses) {
      if (history_.versions[access.version].writer == TransactionHistory::initial) {
        access.version = TransactionHistory::initial;
      }
    }
  }

  const CompactHistory& compact_;
  CompactTransactions& result_;
  TransactionHistory& history_;
  CellNumbers keys_;
  std::vector<ValueCell> key_cells_;
  std::vector<std::uint32_t> counts_;  // for each key, the most values that it may have
  std::vector<std::span<const ValueCell>> longest_;  // for each key, the longest list that was read
  std::vector<ValueCell> values_;                    // for each access; nil for a read of a list
  bool has_lists_ = false, has_registers_ = false;
  bool has_read_nil_ = false, has_written_nil_ = false;
};

}  // namespace

bool has_only_plain_transactions(const CompactHistory& history) {
  return std::ranges::all_of(history.operations, [](const CompactOperation& operation) {
    const ValueCell steps = operation.outcome == Outcome::ok ? operation.output : operation.input;
    return operation.f == cells::txn && operation.key.is_nil() && steps.has_steps();
  });
}

[[gnu::flatten]] std::unique_ptr<CompactTransactions> compact_transactions(
    const CompactHistory& history) {
  auto result = std::make_unique<CompactTransactions>();
  if (!CompactTransactionReader(history, *result).read()) return nullptr;
  return result;
}

}  // namespace faultrig
