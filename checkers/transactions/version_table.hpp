// Assigns dense numbers to keys, and to the values written to them. The hash table uses open
// addressing and points into the history, so millions of versions need no copy. Consecutive
// integers written to one key get adjacent slots, which keeps the active keys in the processor's
// cache. Cost: O(1) expected for each call.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

class KeyNumbers {
 public:
  // Returns the number of the key, assigning the next one if the key is new.
  std::uint32_t number_of(const Value& key);
  std::uint32_t size() const { return next_; }

 private:
  static constexpr std::size_t max_small = std::size_t{1} << 22;
  // Returns the entry that holds the key's number plus 1, creating it as 0 if the key is new.
  std::uint32_t& slot_for(const Value& name);

  std::vector<std::uint32_t> small_;  // for each small integer key, its number plus 1, or 0
  std::unordered_map<Value, std::uint32_t> others_;
  std::uint32_t next_ = 0;
};

// Maps (key, value) to a version number. The values must outlive the table.
class VersionTable {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  struct Found {
    std::uint32_t number;
    bool is_new;
  };
  // Returns the number of the version, assigning the next one (0, 1, 2 ...) if it is new.
  Found insert(std::uint32_t key, const Value& value);
  // Returns the number of the version, or `none`.
  std::uint32_t find(std::uint32_t key, const Value& value) const;
  // Reserves space for this many values.
  void reserve(std::size_t values);

 private:
  struct Entry {
    const Value* value;
    std::uint32_t key;
    std::uint32_t place;  // the hash that selects its preferred slot
  };
  struct Slot {
    std::uint32_t number = none;
    std::uint32_t tag = 0;  // more bits of the hash, which rule out most other values
  };
  struct Hash {
    std::uint32_t place, tag;
  };
  static Hash hash_of(std::uint32_t key, const Value& value);
  // Returns the slot that holds the version, or the free one where it would be inserted.
  std::size_t slot_of(std::uint32_t key, const Value& value, Hash hash) const;
  void resize(std::size_t slots);

  std::vector<Entry> entries_;
  std::vector<Slot> slots_;  // a power of two; at most half full
};

}  // namespace faultrig
