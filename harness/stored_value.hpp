// What a run or a suite has left as JSON, for those who can do without it.
#pragma once

#include <filesystem>
#include <functional>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// Nil where there is no such file or it is damaged. EnvironmentError when it cannot be read.
Value stored_value(const std::filesystem::path& file);

// Skips the lines that are not JSON, such as the one that a killed process was writing.
void for_each_json_line(std::string_view text, const std::function<void(const Value&)>& take);

}  // namespace faultrig
