// Fast comparison and lookup of short names, such as those of fields and operations.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/history/value.hpp"

namespace faultrig {

// Short texts as numbers: names of fields and kinds of operations are compared and hashed millions
// of times a second, and a call of memcmp or memcpy takes longer than such a text.

static_assert(std::endian::native == std::endian::little);

template <typename Word>
std::uint64_t word_at(const char* place) {
  Word word = 0;
  std::memcpy(&word, place, sizeof word);
  return word;
}

// One to eight bytes, the first one lowest: read in parts that overlap.
inline std::uint64_t few_bytes(const char* at, std::size_t size) {
  if (size == 8) return word_at<std::uint64_t>(at);
  if (size >= 4) {
    return word_at<std::uint32_t>(at) | word_at<std::uint32_t>(at + size - 4) << (8 * (size - 4));
  }
  return word_at<unsigned char>(at) | word_at<unsigned char>(at + size / 2) << (8 * (size / 2)) |
         word_at<unsigned char>(at + size - 1) << (8 * (size - 1));
}

// The first eight letters, or all with zeros behind them, so that numbers are in the order of
// their texts. Texts with equal ones may differ in what follows, or by zeros at the end.
inline std::uint64_t first_letters(std::string_view text) {
  if (text.empty()) return 0;
  return __builtin_bswap64(few_bytes(text.data(), text.size() < 8 ? text.size() : 8));
}

inline bool is_same_text(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  if (a.size() > 8) {
    return word_at<std::uint64_t>(a.data()) == word_at<std::uint64_t>(b.data()) &&  // NOLINT
           std::memcmp(a.data() + 8, b.data() + 8, a.size() - 8) == 0;
  }
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is passed too.
  return a.empty() || few_bytes(a.data(), a.size()) == few_bytes(b.data(), b.size());
}

// For hashed containers of names.
struct NameHash {
  std::size_t operator()(const std::string& name) const {
    if (name.size() > 8) return std::hash<std::string>{}(name);
    const std::uint64_t mixed = (first_letters(name) + name.size()) * 0x9e3779b97f4a7c15ULL;
    return mixed ^ mixed >> 32;
  }
};
struct SameName {
  bool operator()(const std::string& a, const std::string& b) const { return is_same_text(a, b); }
};

inline bool is_text_before(std::string_view a, std::string_view b) {
  const std::uint64_t first = first_letters(a), second = first_letters(b);
  return first != second ? first < second : a < b;
}

// Finds the entries of a map by names that come again and again, as the kinds of operations and the
// nodes of a history do: the first few are compared as numbers, and not as texts along the tree.
//
//   KnownNames kinds(tallies);
//   for (const Operation& operation : operations) ++kinds.entry(operation.f).first.ok;

template <typename T>
class KnownNames {
 public:
  // `all` is borrowed; nothing may be taken out of it meanwhile.
  explicit KnownNames(std::map<std::string, T>& all) : all_(all) {}

  // The entry of that name, and whether it has just been made.
  std::pair<T&, bool> entry(const std::string& name) {
    for (std::size_t i = 0; i < count_; ++i) {
      if (is_same_text(known_[i]->first, name)) return {known_[i]->second, false};
    }
    const auto [at, is_new] = all_.try_emplace(name);
    if (count_ < known_.size()) known_[count_++] = &*at;
    return {at->second, is_new};
  }

 private:
  std::map<std::string, T>& all_;
  std::array<std::pair<const std::string, T>*, 8> known_{};
  std::size_t count_ = 0;
};

// Fields of maps that every program names a little differently: ClientId, client_id, "client-id".

// Lower case, without _ and -.
inline std::string loosely_spelled(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c == '_' || c == '-') continue;
    plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return plain;
}

// The field with the first of these names (spelled loosely) that the map has; nullptr for none, for
// nil, and for what is no map.
inline const Value* find_loosely(const Value& map, std::initializer_list<std::string_view> names) {
  if (!map.is_map()) return nullptr;
  for (const std::string_view name : names) {
    for (const auto& [key, field] : map.as_map()) {
      if (!field.is_nil() && loosely_spelled(key) == name) return &field;
    }
  }
  return nullptr;
}

}  // namespace faultrig
