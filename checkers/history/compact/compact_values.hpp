// Values as 32-bit cells, for histories that are too large for a tree of Value for each event.
//
// A cell is a small integer, the index of a constant, or the offset of a list of cells in one
// array. Scalars are interned, so two scalars of one table are equal exactly if their cells are.
// Everything else, such as a map or a real number, is kept as a Value and is not interned.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

// A value in 32 bits: a small integer, or a tagged reference into a table.
class ValueCell {
 public:
  // The last two refer to the steps of a transaction (compact_history.hpp). A request is a
  // transaction whose reads are nil.
  enum class Tag : std::uint8_t { constant = 0, list = 2, request = 4, transaction = 6 };
  static constexpr std::size_t max_index = (std::size_t{1} << 29) - 1;

  constexpr ValueCell() = default;  // nil
  constexpr ValueCell(Tag tag, std::size_t place)
      : bits_(static_cast<std::uint32_t>(place << 3) | static_cast<std::uint32_t>(tag)) {}
  // Returns whether the integer is small enough (31 bits) to be stored in the cell itself.
  static constexpr bool fits(std::int64_t number) {
    return number >= -(1 << 30) && number < (1 << 30);
  }
  // Returns a cell that holds the integer itself. Requires `fits(number)`.
  static constexpr ValueCell of_integer(std::int64_t number) {
    ValueCell cell;
    cell.bits_ = static_cast<std::uint32_t>(number) << 1 | 1;
    return cell;
  }

  bool is_nil() const { return bits_ == 0; }
  bool is_small_integer() const { return (bits_ & 1) != 0; }
  bool is(Tag tag) const { return (bits_ & 7) == static_cast<std::uint32_t>(tag); }
  bool is_list() const { return is(Tag::list); }
  // Returns whether the cell refers to the micro-operations of a transaction or its request.
  bool has_steps() const { return (bits_ & 5) == 4; }
  std::int32_t integer() const { return static_cast<std::int32_t>(bits_) >> 1; }
  // Returns the index of the constant, list or first step that the cell refers to.
  std::uint32_t index() const { return bits_ >> 3; }
  std::uint32_t bits() const { return bits_; }

  friend bool operator==(ValueCell, ValueCell) = default;

 private:
  std::uint32_t bits_ = 0;
};

// The constants that every table starts with.
namespace cells {
inline constexpr ValueCell no{ValueCell::Tag::constant, 1}, yes{ValueCell::Tag::constant, 2};
inline constexpr ValueCell r{ValueCell::Tag::constant, 3}, w{ValueCell::Tag::constant, 4};
inline constexpr ValueCell append{ValueCell::Tag::constant, 5}, read{ValueCell::Tag::constant, 6};
inline constexpr ValueCell write{ValueCell::Tag::constant, 7}, cas{ValueCell::Tag::constant, 8};
inline constexpr ValueCell txn{ValueCell::Tag::constant, 9};
inline constexpr std::size_t predefined = 10;
}  // namespace cells

// The table of constants and lists that cells refer to. The `add` methods throw std::length_error
// if it is full.
class CompactValues {
 public:
  CompactValues();

  ValueCell add_integer(std::int64_t number) {
    return ValueCell::fits(number) ? ValueCell::of_integer(number) : add_large_integer(number);
  }
  ValueCell add_text(std::string_view text, bool is_keyword = false);
  // Stores a list and returns its cell. `items` must not point into this table.
  [[gnu::always_inline]] ValueCell add_list(std::span<const ValueCell> items) {
    const std::size_t place = list_cells_;
    if (place + items.size() >= lists_.size()) grow_lists(items.size() + 1);
    list_cells_ = place + items.size() + 1;
    ValueCell* const head = lists_.data() + place;
    *head = ValueCell::of_integer(std::ssize(items));
    if (items.size() > 3) {
      std::ranges::copy(items, head + 1);
    } else {
      for (std::size_t i = 0; i < 3; ++i) {
        if (i < items.size()) head[i + 1] = items[i];
      }
    }
    return {ValueCell::Tag::list, place};
  }
  ValueCell add(const Value& value);

  // Returns the elements of a list. The span is valid until the next list is added.
  std::span<const ValueCell> items(ValueCell list) const {
    const ValueCell* const head = lists_.data() + list.index();
    return {head + 1, static_cast<std::size_t>(head->integer())};
  }
  std::span<const Value> constants() const { return constants_; }
  // Returns whether the cell is nil, a boolean, an integer, a keyword, or a string that no keyword
  // equals.
  bool is_scalar(ValueCell cell) const {
    return cell.is_small_integer() ||
           (cell.is(ValueCell::Tag::constant) && is_scalar_[cell.index()]);
  }
  // Converts a cell back to a Value. Requires a cell without steps.
  Value value_of(ValueCell cell) const {
    return cell.is_small_integer() ? Value(cell.integer())
           : cell.is_list()        ? list_value(items(cell))
                                   : constants_[cell.index()];
  }
  Value list_value(std::span<const ValueCell> items) const;

  // Returns how many cells the lists occupy, including one for each length.
  std::size_t list_cells() const { return list_cells_; }
  void reserve_list_cells(std::size_t count);
  // Resets the table to the predefined constants, but keeps the memory of its lists.
  void clear();

 private:
  // An entry in the cache of short strings: at most seven bytes, packed into one number with their
  // length and kind.
  struct RecentText {
    std::uint64_t packed = 0;
    ValueCell cell;
  };

  void grow_lists(std::size_t count);
  ValueCell add_constant(Value value, bool is_scalar);
  ValueCell add_large_integer(std::int64_t number);
  // Interns a string or keyword, adding it if it is new, without using `recent_texts_`.
  ValueCell look_up_text(std::string_view text, bool is_keyword);

  std::vector<ValueCell> lists_;  // for each list its length, and then its items
  std::size_t list_cells_ = 0;    // how many of them are in use
  std::vector<Value> constants_;
  std::vector<bool> is_scalar_;  // for each constant
  std::unordered_map<std::string, ValueCell> texts_, keywords_;
  std::unordered_map<std::int64_t, ValueCell> large_integers_;
  std::array<RecentText, 64> recent_texts_;
};

// Numbers cells from 0 in the order of their first appearance.
class CellNumbers {
 public:
  // Returns the cell's dense number, and assigns the next one if the cell is new.
  std::uint32_t number_of(ValueCell cell) {
    std::uint32_t& entry = cell.bits() < dense_.size() ? dense_[cell.bits()] : find(cell);
    if (entry == 0) entry = ++count_;
    return entry - 1;
  }
  std::uint32_t size() const { return count_; }

 private:
  // Returns the cell's entry, creating it if necessary.
  std::uint32_t& find(ValueCell cell);

  // Both hold one more than the number, or 0 for a new cell.
  std::vector<std::uint32_t> dense_;
  std::unordered_map<std::uint32_t, std::uint32_t> sparse_;
  std::uint32_t count_ = 0;
};

}  // namespace faultrig
