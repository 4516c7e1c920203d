// Numbers for keys, and for the values written to them: open addressing over what the history holds
// already, so that millions of versions cost no copy. Whole numbers written to one key lie side by
// side, as clients count them, so that the keys in use stay in the processor's cache.
// Cost: O(1) expected for each call.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

class KeyNumbers {
 public:
  // The number of the key; the next one for a new key.
  std::uint32_t number_of(const Value& key);
  std::uint32_t size() const { return next_; }

 private:
  static constexpr std::size_t max_small = std::size_t{1} << 22;
  std::uint32_t& place_of(const Value& name);

  std::vector<std::uint32_t> small_;  // one more than the number of a small whole key; 0 for none
  std::unordered_map<Value, std::uint32_t> others_;
  std::uint32_t next_ = 0;
};

// From (key, value) to a number that is the caller's; keeps pointers to the values.
class VersionTable {
 public:
  static constexpr std::uint32_t none = ~std::uint32_t{0};

  struct Found {
    std::uint32_t number;
    bool is_new;
  };
  // The number of the value, or the next one (0, 1, 2 ...).
  Found insert(std::uint32_t key, const Value& value);
  std::uint32_t find(std::uint32_t key, const Value& value) const;
  // So many values are to come, so that the table need not grow step by step.
  void reserve(std::size_t values);

 private:
  struct Entry {
    const Value* value;
    std::uint32_t key;
    std::uint32_t place;  // of the slot where it would like to be, in a table of any size
  };
  struct Slot {
    std::uint32_t number = none;
    std::uint32_t tag = 0;  // differs for nearly all others
  };
  struct Hash {
    std::uint32_t place, tag;
  };
  static Hash hash_of(std::uint32_t key, const Value& value);
  std::size_t slot_of(std::uint32_t key, const Value& value, Hash hash) const;
  void resize(std::size_t slots);

  std::vector<Entry> entries_;
  std::vector<Slot> slots_;  // a power of two; at most half full
};

}  // namespace faultrig
