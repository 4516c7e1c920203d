#include "harness/plan/setting.hpp"

#include "checkers/history/json.hpp"

namespace faultrig {

Value setting_value(std::string_view text) {
  try {
    return parse_json(text);
  } catch (const JsonError&) {
    return Value(text);
  }
}

std::string replace_secrets_in_setting(const std::string& setting, const SecretReplacer& replace) {
  const std::size_t equals = setting.find('=');
  if (equals == std::string::npos) return replace_secrets(setting, replace);
  const std::string key = setting.substr(0, equals);
  const Value value = setting_value(std::string_view(setting).substr(equals + 1));
  const Value replaced = replace_secrets(key, value, replace);
  if (replaced == value) return setting;
  return key + "=" + (replaced.is_string() ? replaced.as_string() : replaced.to_string());
}

}  // namespace faultrig
