#include "live/clients/error_bodies.hpp"

#include <algorithm>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

bool is_no_error(const std::string& text) {
  constexpr std::string_view words[] = {"",    "0",        "ok",      "none", "null",
                                        "nil", "no error", "success", "false"};
  return std::ranges::count(words, text) > 0;
}

}  // namespace

bool reports_errors(const std::string& text) {
  if (text.find("\"error") == text.npos) return false;
  try {
    const Value body = parse_json(text);
    const Value* const errors = body.find("errors");
    return (errors != nullptr && errors->is_list() && !errors->as_list().empty()) ||
           (body.find("jsonrpc") != nullptr && !body.field_or_nil("error").is_nil());
  } catch (const JsonError&) {
    return false;
  }
}

bool is_error_text(const std::string& text) {
  const std::string start = strings::lower_case(text.substr(0, 7));
  return start.starts_with("error:") || start.starts_with("error ") || start.starts_with("err ");
}

bool speaks_of_duplicate(const std::string& text) {
  return strings::contains_any(strings::lower_case(text), {"duplicate", "already", "exists"});
}

bool reports_failure(const std::string& text) {
  const std::string lower = strings::lower_case(text);
  if (speaks_of_duplicate(text)) return false;
  if (!strings::contains_any(lower, {"false", "error", "fail", "code"})) return false;
  try {
    const Value body = parse_json(lower);
    const auto names_failure = [&](const char* field) {
      const Value& word = body.field_or_nil(field);
      return word == Value("error") || (word.is_string() && word.as_string().starts_with("fail"));
    };
    const Value& error = body.field_or_nil("error");
    const bool has_error = error == Value(true) || (error.is_map() && !error.as_map().empty()) ||
                           (error.is_string() && !is_no_error(error.as_string()));
    const std::int64_t code = body.integer_or("code", 0);
    const bool has_message =
        body.field_or_nil("message").is_string() || body.field_or_nil("msg").is_string();
    const bool has_error_code = has_message && (code < 0 || code / 100 == 4 || code / 100 == 5);
    return body.field_or_nil("ok") == Value(false) ||
           body.field_or_nil("success") == Value(false) || names_failure("status") ||
           names_failure("result") || has_error || has_error_code;
  } catch (const JsonError&) {
    return false;
  }
}

bool says_not_found(const std::string& text) {
  return strings::contains_any(strings::lower_case(text),
                               {"not found", "not_found", "notfound", "no such", "not exist",
                                "n't exist", "missing", "empty", "no rows", "no item", "no message",
                                "no job", "no value", "no key", "nokey", "unknown key", "not set"});
}

bool reports_failed_lookup(const std::string& text) {
  return reports_failure(text) && !says_not_found(text) &&
         strings::contains_any(
             strings::lower_case(text),
             {"unavailable", "connect", "timeout", "timed out", "busy", "internal", "database",
              "locked", "leader", "quorum", "refused", "try again"});
}

bool reports_no_value(const std::string& text) {
  if (!strings::contains_any(text, {"false", "empty"})) return false;
  try {
    const Value body = parse_json(strings::lower_case(text));
    const auto is_false = [&](const char* name) { return body.field_or_nil(name) == Value(false); };
    return is_false("found") || is_false("exists") || is_false("present") || is_false("ok") ||
           is_false("success") || body.field_or_nil("empty") == Value(true) ||
           body.field_or_nil("status") == Value("empty");
  } catch (const JsonError&) {
    return false;
  }
}

}  // namespace faultrig::live
