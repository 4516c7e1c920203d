// Files are recognized by their endings, which some systems and editors write in capitals.
#pragma once

#include <cstddef>
#include <string_view>

namespace faultrig {

// `ending` is in lower case, as in ".toml".
constexpr bool has_file_ending(std::string_view name, std::string_view ending) {
  if (name.size() < ending.size()) return false;
  name.remove_prefix(name.size() - ending.size());
  for (std::size_t i = 0; i < ending.size(); ++i) {
    const bool is_capital = name[i] >= 'A' && name[i] <= 'Z';
    if ((is_capital ? name[i] - 'A' + 'a' : name[i]) != ending[i]) return false;
  }
  return true;
}

}  // namespace faultrig
