// A history of transactions as integer arrays: which transaction read which version of which key,
// and who wrote that version.
//
// Two kinds of histories can be told apart by their content, as Elle does (Kingsbury and Alvaro,
// VLDB 2020):
//
//   lists      ["append", k, v], ["r", k, [v, ...]]: a read shows its version and all before it, so
//              the longest read of a key is the order of its versions
//   registers  ["w", k, v], ["r", k, v]: a read shows its version alone. Reads by a predicate are
//              reads of registers (predicate_reads.hpp)
//
// A value that is written twice to a key is two versions. If a response does not match its request,
// this is recorded in `complaints`, and whatever depends on it is left out. Transactions have the
// numbers of their operations. Cost: linear in the size of the reads; a read takes 16 bytes here,
// however long its list is.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

struct TransactionHistory {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::uint32_t initial = none - 1;  // the version before the first write

  enum class Kind { lists, registers };

  // One read or write within a transaction.
  struct Access {
    std::uint32_t key;
    // The version that was written or read; for a list, its last element. It is `initial` for a
    // read before the first write, and `none` for a read that reveals nothing.
    std::uint32_t version;
    std::uint32_t length;  // for a read of a list, its number of elements
    bool is_write;
    bool is_unmatched = false;     // a row that a predicate did not match (predicate_reads.hpp)
    bool continues_query = false;  // it belongs to the same query as the previous read
  };
  struct Version {
    const Value* value;  // points into the history
    std::uint32_t key;
    std::uint32_t writer;    // `none` if no transaction wrote it, or several did
    std::uint32_t position;  // in the key's version order; `none` if no read shows it
    bool is_last;            // it is its transaction's final write to the key
    bool is_ambiguous;       // written more than once
  };
  struct Key {
    const Value* name;
    // The key's range in `order`. For a list these are the versions of its longest read, and for a
    // register the version that is known to be first, if any.
    std::uint32_t order_begin = 0;
    std::uint32_t order_end = 0;
    std::uint32_t longest_reader = none;
    // The first two transactions whose reads of the list contradict each other; they may be the
    // same. If they are set, `order` is not valid for this key.
    std::uint32_t one_reader = none;
    std::uint32_t other_reader = none;
  };
  // The process, interval and outcome of a transaction.
  struct Interval {
    ProcessId process;
    std::int64_t begin;  // the event index of the invocation
    std::int64_t end;    // that of the completion, or Operation::never
    Outcome outcome;
  };
  // Something malformed in a transaction or its response, which prevents a complete check.
  struct Complaint {
    std::uint32_t transaction;
    std::string message;
  };

  Kind kind = Kind::lists;
  bool has_real_time = true;  // false: only the order of each process is known
  // The original operations, not owned. For a compact history they are absent until an anomaly has
  // to be explained.
  std::span<const Operation> operations;
  std::vector<Interval> intervals;            // one for each transaction
  std::vector<std::uint32_t> accesses_begin;  // offsets into `accesses`, plus the end
  std::vector<Access> accesses;               // in the order of the transaction
  std::vector<Version> versions;
  std::vector<Key> keys;
  std::vector<std::uint32_t> order;  // the known version order of each key; see Key
  // For each transaction, whether it was acknowledged or a read observed one of its writes.
  std::vector<bool> is_committed;
  std::vector<Complaint> complaints;  // the first few
  std::uint64_t more_complaints = 0;
  // Some transaction may have written values that its invocation does not show.
  bool has_unknown_writes = false;
  // The history has operations other than transactions, such as `trim`, whose effect is unknown.
  // They are also reported in `complaints`.
  bool has_other_operations = false;
  std::vector<Value> initial_names;  // the keys that were given an initial value
  // The initial value of registers, which points into the history; nullptr if it is nil.
  const Value* start = nullptr;
  // The operations with predicates rewritten as reads and writes; empty if there are no predicates.
  std::vector<Operation> plain_operations;
  // A row that a query is wrong about, whichever version it read.
  struct QueryError {
    enum class Kind {
      always_matches,  // the query omits it, although all of its versions match
      known_row,       // the query omits it, although its transaction wrote or read a match
      mismatch,        // the query returns it, although it does not match
    };
    std::uint32_t transaction;
    Value key;
    Kind kind = Kind::always_matches;
  };
  std::vector<QueryError> misses;
  // A read of a list that does not start with its key's declared initial elements.
  struct ListWithoutInitial {
    std::uint32_t transaction;
    std::uint32_t version;  // stands for the whole list
  };
  std::vector<ListWithoutInitial> lists_without_initial;
  // A read of a register that may have seen one of several versions. Its version is `none`.
  struct OpenRead {
    std::uint32_t transaction;
    std::uint32_t access;
    std::uint32_t candidates;  // index into `equal_versions`
    bool is_absence = false;   // true: it found no row (absent_rows.hpp); false: a repeated value
  };
  std::vector<OpenRead> open_reads;
  std::vector<std::vector<std::uint32_t>> equal_versions;  // each may include `initial`

  // Records a malformed transaction. Beyond the first few, it only counts them.
  void complain(std::uint32_t transaction, std::string words);

  std::uint32_t size() const { return static_cast<std::uint32_t>(intervals.size()); }
  std::span<const Access> accesses_of(std::uint32_t transaction) const {
    return {accesses.data() + accesses_begin[transaction],
            accesses_begin[transaction + 1] - accesses_begin[transaction]};
  }
  // Returns the key's versions whose order is known: those of a list's longest read, or a
  // register's first version, if any. It is valid only if `has_order(key)`.
  std::span<const std::uint32_t> order_of(std::uint32_t key) const {
    return {order.data() + keys[key].order_begin, keys[key].order_end - keys[key].order_begin};
  }
  // For loops over the accesses, whose versions lie all over the memory: starts to fetch the
  // version of an access that comes a little later. g++ drops a call that only prefetches, unless
  // it is inlined.
  [[gnu::always_inline]] void prefetch_after(const Access& access) const {
    constexpr std::size_t ahead = 24;
    const auto later = static_cast<std::size_t>(&access - accesses.data()) + ahead;
    if (later >= accesses.size() || accesses[later].version >= initial) return;
    __builtin_prefetch(&versions[accesses[later].version].writer);
  }
  // Returns false only if reads of the key contradict each other; its order may still be unknown.
  bool has_order(std::uint32_t key) const { return keys[key].other_reader == none; }
  bool has_failed(std::uint32_t transaction) const {
    return intervals[transaction].outcome == Outcome::fail;
  }
};

// For files that name it often: `using transaction_numbers::none`.
namespace transaction_numbers {
inline constexpr std::uint32_t none = TransactionHistory::none;
}

// Returns whether some operations are transactions, and no other kind of request shares their `f`.
bool has_transactions(std::span<const Operation> operations);
// Returns whether any transaction appends to a list.
bool has_appends(std::span<const Operation> operations);

// Returns `lists` if the first update is an append, and `registers` if it is a write. Without
// updates, returns `lists` only if some read returned a list.
TransactionHistory::Kind kind_of(std::span<const Operation> operations);
// Returns whether there are operations of other names among the transactions, such as `trim`.
// Malformed transactions, failed operations and those whose request is nil or a list do not count.
bool has_non_transactions(std::span<const Operation> operations);

// Returns whether the history seems to be an excerpt: its first event has a far higher index than
// its clients and a nemesis can explain.
bool looks_like_excerpt(std::span<const Operation> operations);

// Marks as committed the ok transactions and the indeterminate ones whose writes were read, and
// flags each transaction's final write to a key. `also_read` holds the versions that were read in
// lists that fit no order.
void mark_committed(TransactionHistory& history, std::span<const std::uint32_t> also_read);

// Converts operations to a TransactionHistory. `initial` is nil or a map of the keys' initial
// values; anything else throws std::invalid_argument. Both arguments must outlive the result.
// Without `starts_as_nil`, a register read of nil is ignored. Without `has_real_time`, only the
// order within each process counts. In an excerpt, the writer of a value may be missing.
TransactionHistory transaction_history(std::span<const Operation> operations, const Value& initial,
                                       bool starts_as_nil = true, bool has_real_time = true,
                                       bool is_excerpt = false);

}  // namespace faultrig
