#include "checkers/history/compact/compact_values.hpp"

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checkers/history/compact/large_pages.hpp"
#include "checkers/history/short_text.hpp"

namespace faultrig {

CompactValues::CompactValues() { clear(); }

void CompactValues::clear() {
  list_cells_ = 0;
  constants_.clear();
  is_scalar_.clear();
  texts_.clear();
  keywords_.clear();
  large_integers_.clear();
  recent_texts_ = {};
  for (const Value& value : {Value(), Value(false), Value(true)}) add_constant(value, true);
  for (const char* text : {"r", "w", "append", "read", "write", "cas", "txn"}) add_text(text);
}

ValueCell CompactValues::add_constant(Value value, bool is_scalar) {
  if (constants_.size() > ValueCell::max_index) throw std::length_error("too many values");
  constants_.push_back(std::move(value));
  is_scalar_.push_back(is_scalar);
  return {ValueCell::Tag::constant, constants_.size() - 1};
}

ValueCell CompactValues::add_large_integer(std::int64_t number) {
  ValueCell& cell = large_integers_[number];
  if (cell.is_nil()) cell = add_constant(number, true);
  return cell;
}

ValueCell CompactValues::add_text(std::string_view text, bool is_keyword) {
  if (text.empty() || text.size() > 7) return look_up_text(text, is_keyword);
  const std::uint64_t packed =
      load_bytes(text.data(), text.size()) << 8 | text.size() << 1 | (is_keyword ? 1 : 0);
  RecentText& recent = recent_texts_[(packed * 0x9e3779b97f4a7c15ULL) >> 58];
  if (recent.packed != packed) recent = {packed, look_up_text(text, is_keyword)};
  return recent.cell;
}

ValueCell CompactValues::look_up_text(std::string_view text, bool is_keyword) {
  ValueCell& cell = (is_keyword ? keywords_ : texts_)[std::string(text)];
  if (!cell.is_nil()) return cell;
  // The text ":a" equals the keyword :a, although their cells differ.
  return cell = is_keyword ? add_constant(Value::keyword(std::string(text)), true)
                           : add_constant(text, !text.starts_with(':'));
}

void CompactValues::grow_lists(std::size_t count) {
  constexpr std::size_t spare = 1024;
  if (list_cells_ + count + spare > ValueCell::max_index) throw std::length_error("too many lists");
  lists_.resize(list_cells_ + count + spare);
}

ValueCell CompactValues::add(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::nil:
      return {};
    case Value::Kind::boolean:
      return value.as_boolean() ? cells::yes : cells::no;
    case Value::Kind::integer:
      return add_integer(value.as_integer());
    case Value::Kind::string:
      return add_text(value.as_string(), value.is_keyword());
    case Value::Kind::list: {
      std::vector<ValueCell> added;
      added.reserve(value.as_list().size());
      for (const Value& item : value.as_list()) added.push_back(add(item));
      return add_list(added);
    }
    default:
      return add_constant(value, false);
  }
}

Value CompactValues::list_value(std::span<const ValueCell> items) const {
  Value::List list;
  list.reserve(items.size());
  for (const ValueCell item : items) list.push_back(value_of(item));
  return {std::move(list)};
}

void CompactValues::reserve_list_cells(std::size_t count) { reserve_large(lists_, count); }

std::uint32_t& CellNumbers::find(ValueCell cell) {
  constexpr std::size_t max_dense = std::size_t{1} << 22;
  const std::size_t at = cell.bits();
  if (at >= max_dense) return sparse_[cell.bits()];
  dense_.resize(std::min(max_dense, std::max(at + 1, 2 * dense_.size())));
  return dense_[at];
}

}  // namespace faultrig
