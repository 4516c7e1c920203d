#include "live/clients/declined_requests.hpp"

#include <algorithm>
#include <optional>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

constexpr std::size_t max_forms = 100;

std::optional<Value> json_in(const std::string& body) {
  try {
    return parse_json(strings::lower_case(body));
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

// A text with a digit may be an ID, a time or a node's name.
std::string form_of(const Value& value) {
  if (value.is_string()) {
    const bool is_words = value.as_string().find_first_of("0123456789") == std::string::npos;
    return is_words ? value.as_string() : "";
  }
  if (value.is_list()) return value.as_list().empty() ? "[]" : "[...]";
  if (!value.is_map()) {
    const bool is_flag = value.is_nil() || value == Value(true) || value == Value(false);
    return is_flag || value == Value(0) ? value.to_string() : "";
  }
  std::string form;
  for (const auto& [name, field] : value.as_map()) {
    const bool may_vary =
        strings::contains_any(name, {"id", "tag", "token", "rev", "hash", "time", "took", "ms",
                                     "elapsed", "duration", "node", "leader", "host", "key"});
    form += form_of(name) + ":" + (may_vary ? "" : form_of(field)) + ",";
  }
  return "{" + form + "}";
}

}  // namespace

bool reports_no_change(const std::string& text) {
  const std::optional<Value> body = json_in(text);
  if (!body || !body->is_map()) return body == Value(false);
  return std::ranges::any_of(body->as_map(), [](const Value::Field& field) {
    const auto& [name, value] = field;
    if (strings::contains_any(name, {"unchanged", "unmodified", "mismatch", "not"})) return false;
    const bool names_effect = strings::contains_any(
        name, {"swapped", "succeeded", "applied", "updated", "changed", "matched", "modified",
               "affected", "written", "stored", "committed", "released", "unlocked"});
    if (value == Value(false)) return names_effect || name == "result";
    return names_effect && value == Value(0) && !name.ends_with("at");  // as in updated_at
  });
}

bool CasResponses::is_unusual(const std::string& body) {
  const std::string form = form_of(json_in(body).value_or(Value(body)));
  const std::lock_guard lock(mutex_);
  if (counts_.size() >= max_forms) return false;  // they vary too much to compare
  if (counts_.empty()) usual_ = form;
  const int count = ++counts_[form];
  if (count > counts_[usual_]) usual_ = form;
  return form != usual_;
}

}  // namespace faultrig::live
