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
// A value that is written twice to a key is two versions (transaction_history.cpp). Where an answer
// does not fit its request, a complaint says so and what depends on it is left out. Transactions
// have the numbers of their operations. Cost: linear in all that was read; a read takes 16 bytes
// here, however long its list is.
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

  struct Access {
    std::uint32_t key;
    // Written, or read: of a list the last element. A read of a key before its first write has
    // `initial`, and one that tells nothing `none`.
    std::uint32_t version;
    std::uint32_t length;  // of a list that was read: how many versions it shows
    bool is_write;
    bool is_unmatched = false;     // read as what a predicate did not match (predicate_reads.hpp)
    bool continues_query = false;  // one query made this read and the one before, in no order
  };
  struct Version {
    const Value* value;  // in the history
    std::uint32_t key;
    std::uint32_t writer;    // `none`: nobody in this history, or several
    std::uint32_t position;  // in the order of the key; `none`: no read shows it
    bool is_last;            // of what its transaction wrote to the key
    bool is_ambiguous;       // written more than once
  };
  struct Key {
    const Value* name;
    // In `order`: the versions of a list, as its longest read has them; of a register the one that
    // is known to be the first, if any.
    std::uint32_t order_begin = 0;
    std::uint32_t order_end = 0;
    std::uint32_t longest_reader = none;
    // The first two whose lists contradict each other, maybe one that read twice; then `order` is
    // no order of the key.
    std::uint32_t one_reader = none;
    std::uint32_t other_reader = none;
  };
  // What an operation says of clients and time, apart from the values that lie between.
  struct Life {
    ProcessId process;
    std::int64_t begin;  // event of the invocation
    std::int64_t end;    // of the completion, or Operation::never
    Outcome outcome;
  };
  // A rule that the history or an answer breaks, so that not everything in it can be checked.
  struct Complaint {
    std::uint32_t transaction;
    std::string words;
  };

  Kind kind = Kind::lists;
  bool has_real_time = true;  // false: only the order of each process is known
  // Those of the history, not owned. If it was built from a compact history, they are absent until
  // an anomaly has to be explained.
  std::span<const Operation> operations;
  std::vector<Life> lives;                    // of the operations
  std::vector<std::uint32_t> accesses_begin;  // of a transaction; one more than there are
  std::vector<Access> accesses;               // in the order of the transaction
  std::vector<Version> versions;
  std::vector<Key> keys;
  std::vector<std::uint32_t> order;
  // It took effect: its client was told so, or somebody saw what it wrote.
  std::vector<bool> is_committed;
  std::vector<Complaint> complaints;  // the first few
  std::uint64_t more_complaints = 0;
  // Somebody may have written what no invocation tells.
  bool has_unknown_writes = false;
  // Something else than transactions was done, such as `trim`, and nobody knows what it changed.
  // Then there is a complaint about it.
  bool has_other_operations = false;
  std::vector<Value> initial_names;  // of keys that were said to hold something
  // What registers read as before their first write, where that is no nil; in the history.
  const Value* start = nullptr;
  // What operations with predicates mean in reads and writes; empty where there are none.
  std::vector<Operation> plain_operations;
  // A row that a query is wrong about, whichever version it read.
  struct Miss {
    enum class Kind {
      always_matches,  // the query omits it, although all of its versions match
      known_row,       // the query omits it, although its transaction wrote or read a match
      mismatch,        // the query returns it, although it does not match
    };
    std::uint32_t transaction;
    Value key;
    Kind kind = Kind::always_matches;
  };
  std::vector<Miss> misses;
  // A list that was read without what its key had been said to hold from the start.
  struct ForeignList {
    std::uint32_t transaction;
    std::uint32_t version;  // stands for the whole list
  };
  std::vector<ForeignList> foreign_lists;
  // A read of a register that may have seen one of several versions. Its version is `none`.
  struct OpenRead {
    std::uint32_t transaction;
    std::uint32_t access;
    std::uint32_t candidates;  // index into `equal_versions`
    bool is_absence = false;   // it found no row (absent_rows.hpp); else its value is repeated
  };
  std::vector<OpenRead> open_reads;
  std::vector<std::vector<std::uint32_t>> equal_versions;  // each may include `initial`

  // Adds a complaint, or counts it if there are enough.
  void complain(std::uint32_t transaction, std::string words);

  std::uint32_t size() const { return static_cast<std::uint32_t>(lives.size()); }
  std::span<const Access> accesses_of(std::uint32_t transaction) const {
    return {accesses.data() + accesses_begin[transaction],
            accesses_begin[transaction + 1] - accesses_begin[transaction]};
  }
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
  bool has_order(std::uint32_t key) const { return keys[key].other_reader == none; }
  bool has_failed(std::uint32_t transaction) const {
    return lives[transaction].outcome == Outcome::fail;
  }
};

// For files that name it often: `using transaction_numbers::none`.
namespace transaction_numbers {
inline constexpr std::uint32_t none = TransactionHistory::none;
}

// Whether the operations are transactions: lists of reads, writes and appends.
bool has_transactions(std::span<const Operation> operations);
// Whether one of these appends to a list.
bool has_appends(std::span<const Operation> operations);

// What a history of them is about: a list that was read, or an append, makes it one of lists.
TransactionHistory::Kind kind_of(std::span<const Operation> operations);
// Whether there are operations of other names beside them, such as `trim`. A transaction that was
// asked for nonsense is none of these.
bool has_others_between(std::span<const Operation> operations);

// Whether the file numbers its events, and far more precede the first than its clients and a
// nemesis can explain.
bool begins_in_the_middle(std::span<const Operation> operations);

// Sets `is_committed`, and `is_last` of each version. `also_read`: the elements of lists that fit
// no order.
void settle_commits(TransactionHistory& history, std::span<const std::uint32_t> also_read);

// The operations must outlive the result, and so must `initial`: nil, or a map of what keys held
// before the first transaction. Throws std::invalid_argument for another one. Without
// `starts_as_nil` a register that reads as nil tells nothing; without `has_real_time` only the
// order of each process does. In an excerpt, the writer of a value may be missing.
TransactionHistory transaction_history(std::span<const Operation> operations, const Value& initial,
                                       bool starts_as_nil = true, bool has_real_time = true,
                                       bool is_excerpt = false);

}  // namespace faultrig
