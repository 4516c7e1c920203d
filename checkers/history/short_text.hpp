// Comparison and lookup of short names, such as those of fields and operations.
//
// Names are compared and hashed millions of times a second, and a call of memcmp or memcpy costs
// more than the work itself, so they are loaded as integers. The names of other tools' fields can
// also be matched regardless of their spelling.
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

static_assert(std::endian::native == std::endian::little);

// Loads an unsigned integer of type `Word` from a possibly unaligned address.
template <typename Word>
std::uint64_t word_at(const char* place) {
  Word word = 0;
  std::memcpy(&word, place, sizeof word);
  return word;
}

// Loads one to eight bytes as a little-endian integer, by overlapping reads.
inline std::uint64_t load_bytes(const char* at, std::size_t size) {
  if (size == 8) return word_at<std::uint64_t>(at);
  if (size >= 4) {
    return word_at<std::uint32_t>(at) | word_at<std::uint32_t>(at + size - 4) << (8 * (size - 4));
  }
  return word_at<unsigned char>(at) | word_at<unsigned char>(at + size / 2) << (8 * (size / 2)) |
         word_at<unsigned char>(at + size - 1) << (8 * (size - 1));
}

// Returns the first eight bytes, padded with zeros, as an integer that sorts like the text. Texts
// with equal results may still differ later on, or in trailing NUL bytes.
inline std::uint64_t first_letters(std::string_view text) {
  if (text.empty()) return 0;
  return __builtin_bswap64(load_bytes(text.data(), text.size() < 8 ? text.size() : 8));
}

inline bool is_same_text(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  if (a.size() > 8) {
    return word_at<std::uint64_t>(a.data()) == word_at<std::uint64_t>(b.data()) &&  // NOLINT
           std::memcmp(a.data() + 8, b.data() + 8, a.size() - 8) == 0;
  }
  // NOLINTNEXTLINE(bugprone-suspicious-stringview-data-usage): the size is passed too.
  return a.empty() || load_bytes(a.data(), a.size()) == load_bytes(b.data(), b.size());
}

// Hash and equality for unordered containers whose keys are short names.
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

// Returns whether `a` sorts before `b`, like `a < b` but faster for short texts.
inline bool is_text_before(std::string_view a, std::string_view b) {
  const std::uint64_t first = first_letters(a), second = first_letters(b);
  return first != second ? first < second : a < b;
}

// A cache in front of a std::map with few, frequently used keys, such as the operation names or
// nodes of a history. It finds the first eight keys without walking the tree.
//
//   KnownNames kinds(tallies);
//   for (const Operation& operation : operations) ++kinds.entry(operation.f).first.ok;
template <typename T>
class KnownNames {
 public:
  // `all` must outlive this object, and no entry may be erased meanwhile.
  explicit KnownNames(std::map<std::string, T>& all) : all_(all) {}

  // Returns the entry for `name`, inserting it if necessary, and whether it was inserted.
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

// Returns the name in lower case without `_` and `-`, so that ClientId, client_id and client-id
// match.
inline std::string loosely_spelled(std::string_view name) {
  std::string plain;
  for (const char c : name) {
    if (c == '_' || c == '-') continue;
    plain += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  }
  return plain;
}

// Returns the non-nil field that matches the earliest of `names`, which must be in the form of
// `loosely_spelled`. Returns nullptr if there is none, or `map` is not a map.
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
