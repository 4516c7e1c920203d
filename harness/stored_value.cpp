#include "harness/stored_value.hpp"

#include <algorithm>
#include <system_error>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"

namespace faultrig {

Value stored_value(const std::filesystem::path& file) {
  std::error_code none;
  if (!std::filesystem::exists(file, none)) return {};
  try {
    return parse_json(read_file(file));
  } catch (const JsonError&) {
    return {};
  }
}

void for_each_json_line(std::string_view text, const std::function<void(const Value&)>& take) {
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    try {
      take(parse_json(line));
    } catch (const JsonError&) {
      continue;
    }
  }
}

}  // namespace faultrig
