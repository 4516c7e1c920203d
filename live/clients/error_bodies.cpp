#include "live/clients/error_bodies.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig::live {
namespace {

bool is_no_error(const std::string& text) {
  constexpr std::string_view words[] = {"",    "0",        "ok",      "none", "null",
                                        "nil", "no error", "success", "false"};
  return std::ranges::count(words, text) > 0;
}

// Some envelopes always have an error, such as {"code": 0, "message": ""}.
bool is_empty_field(const Value::Field& field) {
  const Value& value = field.second;
  return value.is_nil() || value == Value(0) || value == Value::list({}) ||
         (value.is_string() && is_no_error(value.as_string()));
}

// Whether a field of a JSON body, at any depth and in lower case, satisfies the predicate. If
// `entered` is not empty, only the nested objects with those names are searched.
template <typename Predicate>
bool has_body_field(const std::string& text, Predicate matches,
                    const std::vector<std::string_view>& entered = {}) {
  Value::List open;
  try {
    open.push_back(parse_json(strings::lower_case(text)));
  } catch (const JsonError&) {
    return false;
  }
  while (!open.empty()) {
    const Value next = std::move(open.back());
    open.pop_back();
    if (next.is_list() && next.as_list().size() == 1) open.push_back(next.as_list().front());
    if (!next.is_map()) continue;
    for (const auto& [name, value] : next.as_map()) {
      if (matches(strings::replace_all(name, "_", ""), value)) return true;
      if (entered.empty() || std::ranges::count(entered, name) > 0) open.push_back(value);
    }
  }
  return false;
}

// HTTP gateways for Redis pass on its errors as in {"GET": [false, "LOADING the dataset"]}.
bool is_redis_error(const Value& body) {
  if (!body.is_map() || body.as_map().size() != 1) return false;
  const Value& result = body.as_map().front().second;
  if (!result.is_list() || result.as_list().size() != 2) return false;
  const Value& message = result.as_list().back();
  if (result.as_list().front() != Value(false) || !message.is_string()) return false;
  const std::size_t end = message.as_string().find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ");
  return end >= 3 && end != std::string::npos && message.as_string()[end] == ' ';
}

// Whether the text begins with the rest of a JSON field such as `"is_duplicate": false`.
bool is_unset_field(std::string_view text) {
  constexpr std::size_t max_length = 64;
  text = text.substr(0, max_length);
  const std::size_t colon = text.find_first_not_of(' ', text.find('"') + 1);
  if (colon == text.npos || text[colon] != ':') return false;
  const std::string_view value = strings::trim(text.substr(colon + 1));
  return value.starts_with("false") || value.starts_with("null") || value.starts_with("0") ||
         value.starts_with("[]");
}

bool states_lack_of_funds(const std::string& name, const Value& value) {
  if (!value.is_string() ||
      strings::contains_any(name, {"warn", "note", "notice", "hint", "alert", "last", "prev"}))
    return false;
  const std::string words = strings::replace_all(value.as_string(), "_", " ");
  if (strings::contains_any(words, {"waived", " if ", " when "}) ||
      strings::contains_any(name, {"policy", "rule", "setting"})) {
    return false;
  }
  return words == "nsf" || words == "no funds" || words == "insufficient" ||
         (strings::contains_any(words, {"insufficient", "not enough"}) &&
          strings::contains_any(words, {"funds", "balance", "money"}));
}

// Whether the lack of funds is the request's own result. Another field may be about a fee or a tip.
bool has_lack_of_funds_as_result(const std::string& text) {
  const auto is_result = [](const std::string& name, const Value& value) {
    constexpr std::string_view names[] = {
        "result",    "status",       "state",      "outcome", "code",   "reason",
        "error",     "message",      "msg",        "text",    "detail", "description",
        "data",      "response",     "errors",     "err",     "cause",  "declinereason",
        "errorcode", "errormessage", "declinecode"};
    return strings::is_among(name, names) && states_lack_of_funds(name, value);
  };
  return has_body_field(text, is_result,
                        {"data", "result", "response", "error", "errors", "transfer"});
}

}  // namespace

bool has_only_key(const std::string& text) {
  const auto is_key = [](const std::string& name, const Value&) {
    return name == "key" || name == "k" || name == "id";
  };
  const auto is_other = [&](const std::string& name, const Value& value) {
    const bool is_envelope = value.is_map()
                                 ? name == "data" || name == "result"
                                 : value == Value(true) && (name == "ok" || name == "success");
    return !is_key(name, value) && name != "node" && !is_envelope;
  };
  return has_body_field(text, is_key) && !has_body_field(text, is_other);
}

bool reports_deleted_row(const std::string& text, const std::string& path) {
  // Any other nested object is a related row, such as its author.
  const std::string own_objects = strings::lower_case(path) + ".meta.metadata";
  const auto marks_deletion = [](const std::string& name, const Value& value) {
    if (name == "deletedat" && value.is_number()) return value > Value(1);
    // Go prints a time that is not set as the year 1, or as an sql.NullTime that is not valid.
    if (name == "deletedat" && value.is_map()) return value.field_or_nil("valid") == Value(true);
    if (name == "deletedat" && value.is_string()) {
      const std::string& time = value.as_string();
      constexpr std::size_t year_in_http_date = std::string_view("sun, 03 jan ").size();
      return time.starts_with('2') ||
             (time.ends_with(" gmt") && time.find('2', year_in_http_date) == year_in_http_date);
    }
    if (name == "status" || name == "state") return value == Value("deleted");
    return (name == "deleted" || name == "isdeleted" || name == "tombstone") &&
           (value == Value(true) || value == Value(1));
  };
  // A unique index may need a date in place of null, so an explicit flag decides.
  const auto denies_deletion = [](const std::string& name, const Value& value) {
    return (name == "deleted" || name == "isdeleted") &&
           (value == Value(false) || value == Value(0));
  };
  const std::vector<std::string_view> entered = strings::split(own_objects, '.');
  return has_body_field(text, marks_deletion, entered) &&
         !has_body_field(text, denies_deletion, entered);
}

bool reports_lack_of_funds(const std::string& text) {
  const auto says_completed = [](const std::string& name, const Value& value) {
    constexpr std::string_view words[] = {"completed", "succeeded", "posted",   "settled",
                                          "booked",    "committed", "executed", "transferred"};
    return (name == "status" || name == "state") && value.is_string() &&
           strings::is_among(value.as_string(), words);
  };
  if (has_body_field(text, says_completed)) return false;
  return has_body_field(text, states_lack_of_funds);
}

bool may_report_transfer(const std::string& text) {
  static const LogExpression success(
      R"(\b(done|success|successful|successfully|succeeded|completed?|transferred|sent|ok)\b)");
  static const LogExpression negation(R"(\b(not|cannot|no|never|unable)\b|n't|fail|declin)");
  const auto claims_success = [](const std::string& name, const Value& value) {
    if (name == "status" || name == "result")
      return value == Value("ok") || value == Value("success");
    return (name == "ok" || name == "success") && value == Value(true);
  };
  const bool has_flag = has_body_field(text, claims_success);
  if (has_flag && !has_lack_of_funds_as_result(text)) return true;
  return has_body_field(text, [&](const std::string&, const Value& value) {
    if (!value.is_string() || !strings::contains_any(value.as_string(), {"insuffic", "enough"}))
      return false;
    const std::string& message = value.as_string();
    const std::string start = message.substr(0, message.find_first_of(".,;:!("));
    const bool has_other_clause = !strings::contains_any(start, {"insuffic", "enough"});
    return has_other_clause && !negation.matches_line(start) &&
           (has_flag || success.matches_line(start));
  });
}

bool reports_errors(const std::string& text) {
  if (!strings::contains_any(text, {"\"error", "[false,"})) return false;
  try {
    const Value body = parse_json(text);
    const auto has_message = [](const Value::Field& field) {
      const Value& said = field.second;
      return (said.is_list() && !said.as_list().empty()) || (said.is_string() && said != Value(""));
    };
    const Value* const errors = body.find("errors");
    return is_redis_error(body) ||
           (errors != nullptr && errors->is_list() && !errors->as_list().empty()) ||
           (errors != nullptr && errors->is_map() &&
            std::ranges::any_of(errors->as_map(), has_message) && !claims_duplicate(text)) ||
           (body.find("jsonrpc") != nullptr && !body.field_or_nil("error").is_nil());
  } catch (const JsonError&) {
    return false;
  }
}

bool is_error_text(const std::string& text) {
  const std::string start = strings::lower_case(text.substr(0, 7));
  if (start.starts_with("error:") || start.starts_with("error ") || start.starts_with("err ")) {
    return true;
  }
  // PHP and CGI scripts have sent their status by the time that they fail.
  return !start.starts_with('{') && !start.starts_with('[') &&
         strings::contains_any(text, {"<b>Fatal error</b>", "Fatal error: ", "Parse error",
                                      "Traceback (most recent call last)"});
}

bool mentions_duplicate(const std::string& text) {
  std::string lower = strings::lower_case(text);
  if (strings::contains_any(lower, {"try again", "retry later", "please retry"})) return false;
  // The search for a duplicate may itself have failed.
  if (strings::contains_any(lower, {"duplicate check:", "i/o timeout", "deadline exceeded",
                                    "connection refused", "connection reset", "broken pipe"})) {
    return false;
  }
  // These phrases do not say that an earlier request has taken effect.
  for (const char* other : {"clients already", "not exists", "no longer exists"})
    lower = strings::replace_all(lower, other, "");
  const auto is_about_a_resource = [](std::string_view rest) {
    return strings::contains_any(
        rest.substr(0, rest.find_first_of("\",.;:(")),
        {"closed",  "in progress", "in use",    "locked",   "held",       "acquired", "being",
         "running", "abort",       "rolled",    "cancel",   "released",   "expired",  "timed out",
         "shut",    "connected",   "destroyed", "disposed", "terminated", "stopped",  "failed"});
  };
  for (std::size_t at = 0; (at = lower.find("already", at)) != lower.npos; ++at) {
    if (is_about_a_resource(std::string_view(lower).substr(at))) lower[at] = ' ';
  }
  for (const char* word : {"duplicate", "already", "exists"}) {
    for (std::size_t at = lower.find(word); at != lower.npos; at = lower.find(word, at + 1)) {
      if (!is_unset_field(std::string_view(lower).substr(at))) return true;
    }
  }
  return false;
}

bool claims_duplicate(const std::string& text) {
  if (!mentions_duplicate(text)) return false;
  // What has already happened must be what a request does.
  static const LogExpression claim(
      R"(duplicate|exists|already[^",.;:(]{0,30}(exist|process|charg|paid|creat|record|receiv|)"
      R"(submit|regist|taken|used|done|complet|appl|accept|sent|seen|stor|saved|added|placed|made|)"
      R"(present|queued|handled|book|captur|confirm|deliver|ship|insert|schedul|subscrib|delet|)"
      R"(remov|execut|fulfil|settl|transfer|written|known| in | ha(ve|s) an? ))");
  return claim.matches_line(strings::replace_all(strings::lower_case(text), "\n", " "));
}

bool reports_failure(const std::string& text) {
  return has_sign_of_failure(text) && !claims_duplicate(text);
}

bool has_sign_of_failure(const std::string& text) {
  const std::string lower = strings::lower_case(text);
  if (!strings::contains_any(lower, {"false", "error", "fail", "code", "reject"})) return false;
  try {
    const Value body = parse_json(lower);
    const auto names_failure = [&](const char* field) {
      const Value& word = body.field_or_nil(field);
      return word == Value("error") || (word.is_string() && word.as_string().starts_with("fail"));
    };
    const Value& error = body.field_or_nil("error");
    const bool has_error =
        error == Value(true) ||
        (error.is_map() && !std::ranges::all_of(error.as_map(), is_empty_field)) ||
        (error.is_string() && !is_no_error(error.as_string()));
    const std::int64_t code = body.integer_or("code", 0);
    const bool has_message =
        body.field_or_nil("message").is_string() || body.field_or_nil("msg").is_string();
    const bool has_error_code = has_message && (code < 0 || code / 100 == 4 || code / 100 == 5);
    const auto lists_failures = [&](const char* field) {  // as an API for batches does
      return !body.list_or_empty(field).empty();
    };
    return lists_failures("rejected") || lists_failures("failed") || lists_failures("failures") ||
           body.field_or_nil("ok") == Value(false) ||
           body.field_or_nil("success") == Value(false) || names_failure("status") ||
           names_failure("result") || has_error || has_error_code;
  } catch (const JsonError&) {
    return false;
  }
}

bool mentions_not_found(const std::string& text) {
  return strings::contains_any(strings::lower_case(text),
                               {"not found", "not_found", "notfound", "no such", "not exist",
                                "n't exist", "missing", "empty", "no rows", "no item", "no message",
                                "no job", "no value", "no key", "nokey", "unknown key", "not set"});
}

bool reports_failed_lookup(const std::string& text) {
  return reports_failure(text) && !mentions_not_found(text) &&
         strings::contains_any(strings::lower_case(text),
                               {"unavailable", "connect", "timeout", "timed out", "busy",
                                "internal", "database", "locked", "leader", "quorum", "refused",
                                "try again", "too many", "rate limit", "throttl", "overload"});
}

bool reports_startup(const std::string& text) {
  return !mentions_not_found(text) &&
         strings::contains_any(
             strings::lower_case(text),
             {"is starting", "starting up", "still starting", "warming up", "initializing"});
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
