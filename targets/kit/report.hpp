// Formats findings: "{} drops {} of key {}", with the parts put in. A node is said by its name,
// whatever has a to_string() by that.
#pragma once

#include <fmt/format.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "targets/kit/findings.hpp"

namespace faultrig {

template <typename T>
auto in_words(const T& part) {
  if constexpr (requires { part.name(); }) {
    return part.name();
  } else if constexpr (requires { part.to_string(); }) {
    return part.to_string();
  } else {
    return part;
  }
}

// The text with each {} in it replaced by the next part.
template <typename... Parts>
std::string tell(std::string_view text, const Parts&... parts) {
  return fmt::format(fmt::runtime(text), in_words(parts)...);
}

template <typename... Parts>
void report(Findings& findings, std::string property, std::vector<std::string> circumstances,
            std::string_view text, const Parts&... parts) {
  findings.report(std::move(property), tell(text, parts...), std::move(circumstances));
}

}  // namespace faultrig
