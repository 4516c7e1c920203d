// Validates the names of systemd services, for manifests, hosts files and agents.
#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace faultrig {

// Returns the full name of a unit: "etcd" becomes "etcd.service". Returns "" for a pattern, an
// option, or anything that a shell would not read as one plain word.
inline std::string unit_name(const std::string& text) {
  constexpr std::string_view suffix = ".service", signs = "_-.@:";
  constexpr std::size_t longest = 240;  // systemd takes 255 with the suffix
  const bool is_plain = std::ranges::all_of(text, [&](unsigned char c) {
    return std::isalnum(c) != 0 || signs.find(static_cast<char>(c)) != std::string_view::npos;
  });
  if (text.empty() || text.size() > longest || text.front() == '-' || !is_plain) return "";
  return text.ends_with(suffix) ? text : text + std::string(suffix);
}

}  // namespace faultrig
