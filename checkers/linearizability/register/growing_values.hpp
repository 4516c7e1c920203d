// What a register can hold that is appended to, as far as it matters: beginnings of what somebody
// saw.
//
// A value that is no beginning of one that was seen never becomes one by appending. So all such
// are one state, `lost`, which only a write ends; and the others are few, whatever is appended in
// whatever order. No text is ever joined: a state is a length and the part of the sorted texts that
// begin alike.
//
// Cost: O(n log n) to sort what was seen; a logarithm and the length of what is appended for a
// step.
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

class GrowingValues {
 public:
  // Whether it is text, a list or nil, which are those that grow here.
  static bool can_hold(const Value& value);

  // All that is seen first, then all that is appended, then the rest. For values that can be held;
  // what is appended to text is text.
  void add_seen(const Value& value) { texts_.push_back(spelled(value)); }
  void sort_seen();
  std::uint32_t suffix_of(const Value& appended);
  ModelState number_of(const Value& value) { return longer(nil, spelled(value)); }

  ModelState after(ModelState state, std::uint32_t suffix);
  // The suffixes with which the value of a state may have come to be.
  std::vector<std::uint32_t> last_of(ModelState state) const;
  bool may_end(ModelState state, std::uint32_t suffix) const;
  // The place of a value that was seen, among those that were.
  std::uint32_t place_of(ModelState state) const { return states_[state].from; }
  // Whether one of these places, ascending, is that of a value which grows out of the state.
  bool leads_to(ModelState state, const std::vector<std::uint32_t>& places) const;

 private:
  static constexpr ModelState nil = 1;
  static constexpr ModelState unasked = ~ModelState{0};

  struct Beginning {
    std::uint32_t from;  // of the texts that begin so
    std::uint32_t to;
    std::uint32_t length;
    friend auto operator<=>(const Beginning&, const Beginning&) = default;
  };
  // Appended to text, and as an item of a list.
  struct Suffix {
    std::string text;
    std::string item;
    bool is_text;
    std::vector<ModelState> after;  // by state; `unasked` where nobody asked
  };
  std::string item_of(const Value& value);
  std::string spelled(const Value& value);
  std::string_view text_of(ModelState state) const {
    const Beginning& beginning = states_[state];
    return std::string_view(texts_[beginning.from]).substr(0, beginning.length);
  }
  ModelState longer(ModelState state, std::string_view more);

  std::vector<std::string> texts_;  // of what was seen: one letter for the kind, then what it holds
  std::vector<Beginning> states_;
  std::map<Beginning, ModelState> numbers_;
  std::map<Value, std::uint32_t> items_;
  std::vector<Suffix> suffixes_;
  std::map<Value, std::uint32_t> suffix_numbers_;
  // By what they add, and how long that is.
  std::map<std::string, std::uint32_t, std::less<>> suffix_texts_, suffix_items_;
  std::vector<std::size_t> lengths_;
};

}  // namespace faultrig
