// A history of reads and writes as integer arrays: sessions, who read from whom, and which session
// wrote which key. Everything that checks causality works on these and on nothing else.
//
// Operations get numbers session by session, so a session is a range of numbers and the past of an
// operation is one bound a session. A process is a session. What is left out: failed operations,
// unknown reads, and unknown writes that nobody read (they need not have happened). An unknown
// write that somebody read happened, and it is the last of its session.
//
// Written values must be distinct per key ("differentiated" in Bouajjani, Enea, Guerraoui, Hamza,
// POPL 2017), or nobody could tell which write a read returned; otherwise the history is refused.
// Nothing but the arrays knows that an operation is a single read or write: transactions would be
// numbers with several keys and sources each. Cost: O(n) hashing.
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

// A read of a value that no write left there.
struct BaselessRead {
  std::uint32_t read;                            // its number
  std::optional<std::size_t> failed_write = {};  // who tried to write it: index in the history
};

struct CausalHistory {
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::uint32_t initial = none - 1;  // read from before the first write

  std::span<const Operation> operations;     // of the history; not owned
  std::vector<std::uint32_t> position;       // of an operation in `operations`
  std::vector<std::uint32_t> session_begin;  // one more than there are sessions
  std::vector<std::uint32_t> session_of;     // of an operation
  std::vector<std::uint32_t> key_of;         // of an operation
  // The source of each read: the write it returned, `initial`, or none for a baseless read. A write
  // is its own source.
  std::vector<std::uint32_t> source_of;
  // A slot is a pair of key and session that wrote it; the slots of a key are neighbours, in order
  // of session.
  std::vector<std::uint32_t> slot_of;      // of a write; none of a read
  std::vector<std::uint32_t> slots_begin;  // of a key; one more than there are keys
  std::vector<std::uint32_t> session_of_slot;
  std::vector<std::uint32_t> writes_begin;  // of a slot, in `writes`; one more than slots
  std::vector<std::uint32_t> writes;        // ascending within a slot
  std::vector<BaselessRead> baseless;       // in order of invocation
  std::string refusal;                      // why it cannot be checked; empty when it can

  std::uint32_t size() const { return static_cast<std::uint32_t>(session_of.size()); }
  std::uint32_t sessions() const { return static_cast<std::uint32_t>(session_begin.size()) - 1; }
  std::uint32_t slots() const { return static_cast<std::uint32_t>(session_of_slot.size()); }
  bool is_write(std::uint32_t number) const { return source_of[number] == number; }
  // Whether it is a read of the initial value or of a write.
  bool is_judged_read(std::uint32_t number) const {
    return source_of[number] != number && source_of[number] != none;
  }
  const Operation& operation(std::uint32_t number) const { return operations[position[number]]; }
};

// For files that name it often: `using causal_numbers::none`.
namespace causal_numbers {
inline constexpr std::uint32_t none = CausalHistory::none;
}

// The history must outlive the result. `initial` and nil both stand for "nothing was written yet".
CausalHistory causal_history(const History& history, const Value& initial);

// Small numbers for keys and processes, and who wrote which value of a key. Tables that are only
// looked up, never walked through, so that no verdict depends on the order of a hash.
//
// Most keys, processes and values are small integers, for which this costs a table or a probe; all
// others are numbered first.
// Implemented in written_values.cpp.

// Numbers things in order of appearance.
template <typename Thing>
class SmallNumbers {
 public:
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
  std::uint32_t number_of_small(std::size_t integer) {
    if (integer >= small_.size()) small_.resize(std::max(integer + 1, small_.size() * 2), none);
    if (small_[integer] == none) small_[integer] = count_++;
    return small_[integer];
  }

  std::vector<std::uint32_t> small_;
  std::unordered_map<Thing, std::uint32_t> others_;
  std::uint32_t count_ = 0;
};

class WrittenValues {
 public:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  void reserve(std::size_t writes) {
    if (writes * 2 > entries_.size()) rehash(writes * 2);
  }
  // Returns who wrote the value of this key before (and keeps that one), none for nobody.
  std::uint32_t add(std::uint32_t key, const Value& value, std::uint32_t writer);
  std::uint32_t find(std::uint32_t key, const Value& value) const;

 private:
  // An integer is its own code. Other values have a number as code, and another mark.
  struct Entry {
    std::int64_t code = 0;
    std::uint32_t key = 0;
    std::uint32_t writer = none;
    bool is_integer = true;
  };
  std::size_t place_of(std::int64_t code, std::uint32_t key, bool is_integer) const;
  void rehash(std::size_t least);

  std::vector<Entry> entries_;  // open addressing; a power of two, at most half full
  std::size_t used_ = 0;
  std::unordered_map<Value, std::int64_t> others_;
};

}  // namespace faultrig
