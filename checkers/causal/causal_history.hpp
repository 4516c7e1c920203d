// A history of reads and writes as integer arrays: the sessions, the reads-from relation, and which
// session wrote which key. The causal checks work only on these arrays.
//
// Each process is a session. Operations are numbered session by session, so a session is a range of
// numbers, and the past of an operation is one bound for each session. Failed operations, unknown
// reads, and unknown writes that were never read (they need not have happened) are left out. An
// unknown write that was read did happen, and is the last operation of its session.
//
// Written values must be distinct for each key ("differentiated" in Bouajjani, Enea, Guerraoui,
// Hamza, POPL 2017), so that each read identifies its write. Other histories are rejected. Only the
// arrays assume that an operation is a single read or write: a transaction would be a number with
// several keys and sources. Cost: O(n) hashing.
#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <unordered_map>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// A read of a value that was never written (a thin-air read), or only by a failed write.
struct BaselessRead {
  std::uint32_t read;                            // the read's operation number
  std::optional<std::size_t> failed_write = {};  // the failed write's index in the history, if any
};

struct CausalHistory {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::uint32_t initial = none - 1;  // the source of a read of the initial value

  std::span<const Operation> operations;     // the original history; not owned
  std::vector<std::uint32_t> position;       // each operation's index in `operations`
  std::vector<std::uint32_t> session_begin;  // each session's first operation, then size()
  std::vector<std::uint32_t> session_of;     // by operation number
  std::vector<std::uint32_t> key_of;         // by operation number
  // The source of each read: the write it returned, `initial`, or none for a baseless read. A write
  // is its own source.
  std::vector<std::uint32_t> source_of;
  // A slot is a pair of a key and a session that wrote it. The slots of one key are adjacent, in
  // order of session.
  std::vector<std::uint32_t> slot_of;      // each write's slot; `none` for a read
  std::vector<std::uint32_t> slots_begin;  // each key's first slot, then slots()
  std::vector<std::uint32_t> session_of_slot;
  std::vector<std::uint32_t> writes_begin;  // each slot's start in `writes`, then the end
  std::vector<std::uint32_t> writes;        // ascending within a slot
  std::vector<BaselessRead> baseless;       // in order of invocation
  std::string refusal;                      // why it cannot be checked; empty when it can

  std::uint32_t size() const { return static_cast<std::uint32_t>(session_of.size()); }
  std::uint32_t sessions() const { return static_cast<std::uint32_t>(session_begin.size()) - 1; }
  // Returns the number of distinct pairs of a key and a session that wrote it.
  std::uint32_t slots() const { return static_cast<std::uint32_t>(session_of_slot.size()); }
  bool is_write(std::uint32_t number) const { return source_of[number] == number; }
  // Returns whether this is a read with a known source: a write or the initial value.
  bool is_judged_read(std::uint32_t number) const {
    return source_of[number] != number && source_of[number] != none;
  }
  const Operation& operation(std::uint32_t number) const { return operations[position[number]]; }
};

// For files that name it often: `using causal_numbers::none`.
namespace causal_numbers {
inline constexpr std::uint32_t none = CausalHistory::none;
}

// Converts a history, which must outlive the result. Reads of `initial` and of nil both mean that
// nothing was written yet.
CausalHistory causal_history(const History& history, const Value& initial);

// Numbers keys or processes 0, 1, 2 ... in order of first appearance. Most are small integers,
// which cost one array lookup. The hash table for the others is never iterated, so no verdict
// depends on its order.
template <typename Thing>
class SmallNumbers {
 public:
  // Returns the dense number of a key or process, and assigns the next one if it is new.
  std::uint32_t number_of(const Thing& thing) {
    if (const auto small = small_integer(thing)) return number_of_small(*small);
    const auto [at, is_new] = others_.try_emplace(thing, count_);
    count_ += is_new ? 1 : 0;
    return at->second;
  }
  std::uint32_t count() const { return count_; }

 private:
  static constexpr std::int64_t max_small = 1 << 20;
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  // Returns the key or process as an array index if it is an integer in [0, max_small), and nullopt
  // otherwise.
  static std::optional<std::size_t> small_integer(const Thing& thing) {
    std::int64_t integer = -1;
    if constexpr (std::is_integral_v<Thing>) {
      integer = thing;
    } else if (thing && thing->is_integer()) {
      integer = thing->as_integer();
    }
    if (integer < 0 || integer >= max_small) return std::nullopt;
    return static_cast<std::size_t>(integer);
  }
  // Returns the dense number of a small integer, and assigns the next one if it is new.
  std::uint32_t number_of_small(std::size_t integer) {
    if (integer >= small_.size()) small_.resize(std::max(integer + 1, small_.size() * 2), none);
    if (small_[integer] == none) small_[integer] = count_++;
    return small_[integer];
  }

  std::vector<std::uint32_t> small_;
  std::unordered_map<Thing, std::uint32_t> others_;
  std::uint32_t count_ = 0;
};

// A hash table from a key and a value to the operation that wrote it. It is never iterated. Integer
// values cost one probe, and others are interned first. Implemented in written_values.cpp.
class WrittenValues {
 public:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  void reserve(std::size_t writes) {
    if (writes * 2 > entries_.size()) rehash(writes * 2);
  }
  // Records the writer and returns `none`. If this value was already written to this key, keeps the
  // earlier writer and returns it.
  std::uint32_t add(std::uint32_t key, const Value& value, std::uint32_t writer);
  // Returns the operation that wrote this value to this key, or `none`.
  std::uint32_t find(std::uint32_t key, const Value& value) const;

 private:
  // An integer is its own `code`. Any other value has its number from `others_`.
  struct Entry {
    std::int64_t code = 0;
    std::uint32_t key = 0;
    std::uint32_t writer = none;
    bool is_integer = true;
  };
  // Returns the index of the matching entry, or of the free one where it would be inserted.
  std::size_t place_of(std::int64_t code, std::uint32_t key, bool is_integer) const;
  void rehash(std::size_t least);

  std::vector<Entry> entries_;  // open addressing; a power of two, at most half full
  std::size_t used_ = 0;
  std::unordered_map<Value, std::int64_t> others_;
};

}  // namespace faultrig
