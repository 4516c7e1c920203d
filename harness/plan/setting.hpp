// The argument of `--set`: TABLE.KEY=VALUE. Suites keep their cells' options in the same form.
#pragma once

#include <string>
#include <string_view>

#include "harness/plan/secret.hpp"

namespace faultrig {

// JSON where it is JSON, else plain text: 5, true, ["a"], word.
Value setting_value(std::string_view text);

// Returns the setting unchanged if it has no secret.
std::string replace_secrets_in_setting(const std::string& setting, const SecretReplacer& replace);

}  // namespace faultrig
