// Short texts as numbers: names of fields and kinds of operations are compared and hashed millions
// of times a second, and a call of memcmp or memcpy takes longer than such a text.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <functional>
#include <string>
#include <string_view>

namespace faultrig {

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

}  // namespace faultrig
