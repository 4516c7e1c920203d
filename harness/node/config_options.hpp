// The integer options of a reference system, and their ranges. The build makes each system's table
// from its manifest (cmake/manifest_tables.cmake).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

// Binds an option to an integer member of `Config`, with its valid range.
template <typename Config>
struct ConfigOptionOf {
  std::string name;  // as a flag spells it: "election-min-ms"
  std::int64_t Config::*member;
  std::int64_t low;
  std::int64_t high;
};

// Converts a flag's name to the manifest's spelling, by replacing dashes with underscores.
std::string manifest_name(std::string flag);
// Returns `value` as an integer. Throws UsageError unless it is in [low, high].
std::int64_t checked_number(const std::string& name, const Value& value, std::int64_t low,
                            std::int64_t high);
// Throws UsageError for an unknown option, suggesting the closest known name.
[[noreturn]] void refuse_option(std::string_view target, const std::string& name,
                                const std::vector<std::string>& known);

// Sets the option `name`, in the manifest's spelling. `known` lists further valid names that the
// caller handles itself. Throws UsageError for an unknown name or a value out of range.
template <typename Config>
void set_option(std::type_identity_t<Config>& config,
                const std::vector<ConfigOptionOf<Config>>& options, std::string_view target,
                std::vector<std::string> known, const std::string& name, const Value& value) {
  for (const ConfigOptionOf<Config>& option : options) {
    known.push_back(manifest_name(option.name));
    if (known.back() != name) continue;
    config.*option.member = checked_number(name, value, option.low, option.high);
    return;
  }
  refuse_option(target, name, known);
}

}  // namespace faultrig
