// Appends JSON to an existing string, for output that is built in parts. See to_json in json.hpp.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

void append_json(std::string& out, const Value& value);
// Appends `text` as a quoted and escaped JSON string.
void append_json_text(std::string& out, std::string_view text);

}  // namespace faultrig
