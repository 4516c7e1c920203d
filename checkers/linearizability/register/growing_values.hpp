// The states of a register with appends, reduced to the prefixes of the values that were observed.
//
// No append can turn any other value into such a prefix. So all other values are one state, `lost`,
// which only a write leaves, and few states remain whatever the order of the appends. Strings are
// never concatenated: a state is a length and the range of sorted observed values with that prefix.
//
// Cost: O(n log n) to sort the observed values. A step takes a binary search, with comparisons as
// long as the suffix.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "checkers/linearizability/register/operation.hpp"

namespace faultrig {

// To set it up, call `add_seen` for every observed value, then `sort_seen`, and then `suffix_of`
// for every appended value. Only strings may be appended to strings.
class GrowingValues {
 public:
  // Returns whether the value is a string, a list or nil, which are the supported types.
  static bool can_hold(const Value& value);

  // Registers a value that an operation observed. Requires `can_hold(value)`.
  void add_seen(const Value& value) { texts_.push_back(encode(value)); }
  // Sorts and deduplicates the observed values, and creates the first states. Call it after the
  // last `add_seen` and before any state is looked up.
  void sort_seen();
  // Interns an appended value and returns its suffix number.
  std::uint32_t suffix_of(const Value& appended);
  // Returns the state for a value, which is `lost` unless it is a prefix of an observed one.
  ModelState number_of(const Value& value) { return extend(nil, encode(value)); }

  // Returns the state after appending the suffix.
  ModelState after(ModelState state, std::uint32_t suffix);
  // Returns the suffixes that the state's value ends with, any of which may be its last append.
  std::vector<std::uint32_t> last_of(ModelState state) const;
  // Returns whether the state's value ends with this suffix.
  bool ends_with(ModelState state, std::uint32_t suffix) const;
  // Returns the rank of an observed value among the sorted observed values.
  std::uint32_t place_of(ModelState state) const { return states_[state].from; }
  // Returns whether the state is a prefix of an observed value with one of these ascending ranks.
  bool is_prefix_of_any(ModelState state, const std::vector<std::uint32_t>& places) const;

 private:
  static constexpr ModelState nil = 1;
  static constexpr ModelState not_cached = ~ModelState{0};

  struct Prefix {
    std::uint32_t from;  // [from, to) is the range of texts_ with this prefix
    std::uint32_t to;
    std::uint32_t length;
    friend auto operator<=>(const Prefix&, const Prefix&) = default;
  };
  // An appended value, encoded both as the end of a string and as an item of a list.
  struct Suffix {
    std::string text;
    std::string item;
    bool is_text;
    std::vector<ModelState> after;  // the cached next state, by state, or `not_cached`
  };
  // Interns a list item, and returns its number as four raw bytes.
  std::string item_of(const Value& value);
  // Returns the value as bytes that can be compared by prefix: a letter for its type, and then the
  // string or the interned list items. Nil is empty.
  std::string encode(const Value& value);
  // Returns the encoded bytes of the value that the state stands for.
  std::string_view text_of(ModelState state) const {
    const Prefix& beginning = states_[state];
    return std::string_view(texts_[beginning.from]).substr(0, beginning.length);
  }
  // Returns the state after appending encoded bytes; `lost` if no observed value has that prefix.
  ModelState extend(ModelState state, std::string_view more);

  std::vector<std::string> texts_;  // the observed values: a letter for the type, then the content
  std::vector<Prefix> states_;
  std::map<Prefix, ModelState> numbers_;
  std::map<Value, std::uint32_t> items_;
  std::vector<Suffix> suffixes_;
  std::map<Value, std::uint32_t> suffix_numbers_;
  // Suffix numbers by their encoding, and the distinct lengths of the string suffixes.
  std::map<std::string, std::uint32_t, std::less<>> suffix_texts_, suffix_items_;
  std::vector<std::size_t> lengths_;
};

}  // namespace faultrig
