// suite.json: written, and read again by `merge`, `diff`, `--last-failed` and `--baseline`.
// JSON Schema: integrations/suite.schema.json.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "reports/suite/results.hpp"

namespace faultrig {

inline constexpr std::int64_t suite_format = 1;

std::string suite_json(const SuiteResults& results);
// Parses suite.json. Throws UsageError if it is malformed, or its format is newer than this
// release.
SuiteResults read_suite_json(std::string_view text, const std::string& file);

Value to_value(const CellResult& result);
// Parses the result of one cell. Throws UsageError, which names `file`, if it is malformed.
CellResult cell_result_from(const Value& value, const std::string& file);

}  // namespace faultrig
