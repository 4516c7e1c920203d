#include "harness/crash/crash.hpp"

#include <algorithm>
#include <cctype>
#include <utility>

namespace faultrig {
namespace {

bool is_decimal_digit(char c) { return c >= '0' && c <= '9'; }

// "0x7ffd1c", "8e9e05c5", and "dead" next to a dash as in a UUID, but not the word "dead".
bool is_hex_id(std::string_view word, bool is_beside_dash) {
  const bool has_prefix = word.starts_with("0x");
  const std::string_view digits = word.substr(has_prefix ? 2 : 0);
  const auto is_hex = [](unsigned char c) { return std::isxdigit(c) != 0; };
  if (!std::ranges::all_of(digits, is_hex)) return false;
  return has_prefix || std::ranges::any_of(digits, is_decimal_digit) ||
         (is_beside_dash && digits.size() >= 4);
}

}  // namespace

std::string crash_identity(std::string_view message) {
  const auto is_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string identity;
  const auto add_number = [&] {
    if (identity.ends_with(" -")) identity.pop_back();
    if (!identity.ends_with('#')) identity += '#';
  };
  for (std::size_t at = 0; at < message.size();) {
    std::size_t end = at;
    while (end < message.size() && is_word(static_cast<unsigned char>(message[end]))) ++end;
    if (end == at) {
      identity += message[at++];
      continue;
    }
    const std::string_view word = message.substr(at, end - at);
    if (is_hex_id(word, identity.ends_with("#-"))) {
      add_number();
    } else {
      for (const char c : word) is_decimal_digit(c) ? add_number() : identity.push_back(c);
    }
    at = end;
  }
  return identity;
}

void CrashList::add(Crash crash) {
  const auto known = std::ranges::find(distinct, crash.identity, &Crash::identity);
  if (known != distinct.end()) {
    ++known->count;
    if (std::ranges::count(known->nodes, crash.node) == 0) known->nodes.push_back(crash.node);
  } else if (distinct.size() == max_distinct) {
    ++omitted;
  } else {
    crash.nodes = {crash.node};
    const auto later = std::ranges::upper_bound(distinct, crash.at, {}, &Crash::at);
    distinct.insert(later, std::move(crash));
  }
}

}  // namespace faultrig
