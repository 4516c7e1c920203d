// The JSON Schema (draft 7) of an input format, for editors and validators. It checks names, types
// and ranges, but not the rules that involve several keys, which only the readers know.
#pragma once

#include <string>

namespace faultrig {

// Returns the schema's text. `format` is a key of input_formats().
std::string json_schema(const std::string& format);

}  // namespace faultrig
