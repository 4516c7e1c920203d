#include "checkers/history/foreign_outcomes.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <optional>
#include <unordered_map>

#include "checkers/history/loose_fields.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

using Words = std::initializer_list<std::string_view>;

// ":Timed out" is "timedout".
std::string plain_word(std::string_view word) {
  if (word.starts_with(':')) word.remove_prefix(1);
  std::string plain = loosely_spelled(word);
  std::erase_if(plain, [](char c) { return c == ' ' || c == '.' || c == '!' || c == '\''; });
  return plain;
}

std::unordered_map<std::string_view, Ending> all_endings() {
  std::unordered_map<std::string_view, Ending> all;
  const auto add = [&](Ending ending, Words words) {
    for (const std::string_view word : words) all.emplace(word, ending);
  };
  add(Ending::done,
      {"ok",       "okay",      "success",  "successful", "succeeded", "succeed",  "done",
       "complete", "completed", "commit",   "committed",  "ack",       "acked",    "acknowledged",
       "applied",  "stored",    "updated",  "created",    "inserted",  "deleted",  "written",
       "true",     "yes",       "y",        "pass",       "passed",    "finished", "value",
       "found",    "granted",   "returned", "good",       "normal",    "okstatus"});
  add(Ending::absent,
      {"notfound", "keynotfound", "nosuchkey", "missing", "absent", "nil", "null", "none", "empty",
       "miss", "keydoesnotexist", "doesnotexist", "nokey", "errnokey"});
  add(Ending::refused,
      {"fail",       "failed",       "failure",  "false",    "no",         "n",
       "abort",      "aborted",      "reject",   "rejected", "refused",    "denied",
       "conflict",   "rollback",     "mismatch", "nack",     "rolledback", "preconditionfailed",
       "notapplied", "unsuccessful", "notok",    "nok"});
  add(Ending::unsure, {"info",       "unknown",      "error",
                       "err",        "exception",    "timeout",
                       "timedout",   "crash",        "crashed",
                       "cancel",     "cancelled",    "canceled",
                       "lost",       "unavailable",  "pending",
                       "maybe",      "ambiguous",    "indeterminate",
                       "incomplete", "interrupted",  "noresponse",
                       "noreply",    "disconnected", "killed",
                       "inprogress", "running",      "deadlineexceeded",
                       "uncertain",  "undetermined", "hang",
                       "hung",       "open",         "noanswer",
                       "errored",    "undecided",    "dropped"});
  return all;
}

// By the classes of HTTP. 202 promises that somebody will see to it, and 3xx that another might.
Ending ending_of_code(std::int64_t code) {
  if (code == 0) return Ending::done;
  if (code == 404 || code == 410) return Ending::absent;
  if (code >= 200 && code < 300 && code != 202) return Ending::done;
  const bool may_have_begun = code == 408 || code == 499;
  return code >= 400 && code < 500 && !may_have_begun ? Ending::refused : Ending::unsure;
}

// Fields that say yes or no; the other ones hold a word or a code.
bool is_yes_or_no(std::string_view field) {
  constexpr std::array<std::string_view, 17> names = {
      "ok",    "success", "succeeded",    "successful", "succeed",   "issuccess",
      "acked", "ack",     "acknowledged", "isacked",    "committed", "commit",
      "done",  "applied", "accepted",     "completed",  "finished"};
  return std::find(names.begin(), names.end(), field) != names.end();
}

// The code in "200 OK" and "HTTP 503": the one number of the text.
std::optional<std::int64_t> code_in(const std::string& text) {
  const std::size_t begin = text.find_first_of("0123456789");
  if (begin == text.npos) return std::nullopt;
  const std::size_t end = std::min(text.find_first_not_of("0123456789", begin), text.size());
  const bool stands_alone = (begin == 0 || text[begin - 1] == ' ') &&
                            (end == text.size() || text[end] == ' ') &&
                            text.find_first_of("0123456789", end) == text.npos;
  if (!stands_alone) return std::nullopt;
  return whole<std::int64_t>(std::string_view(text).substr(begin, end - begin));
}

Ending ending_of_text(const std::string& text) {
  if (plain_word(text).empty()) return Ending::unsaid;
  const auto code = code_in(text);
  return code ? ending_of_code(*code) : ending_named(text);
}

Ending ending_of_outcome(const std::string& field, const Value& value) {
  if (value.is_integer()) {
    if (!is_yes_or_no(field)) return ending_of_code(value.as_integer());
    return value == Value(1) ? Ending::done : value == Value(0) ? Ending::unsure : Ending::unsaid;
  }
  if (value.kind() == Value::Kind::boolean) {
    return value.as_boolean() ? Ending::done : Ending::unsure;
  }
  if (!value.is_string()) return Ending::unsaid;
  // Whether "false" was certain of it, a record does not say.
  const Ending said = ending_of_text(value.as_string());
  return said == Ending::refused && is_yes_or_no(field) ? Ending::unsure : said;
}

// "none" and an empty list are no trouble. A time limit is a number, and says nothing either.
Ending ending_of_trouble(const std::string& field, const Value& value) {
  switch (value.kind()) {
    case Value::Kind::boolean:
      return value.as_boolean() ? Ending::unsure : Ending::unsaid;
    case Value::Kind::string: {
      const std::string word = plain_word(value.as_string());
      const Ending named = word.empty() ? Ending::unsaid : ending_named(word);
      const bool is_none = word.empty() || word == "none" || word == "nil" || word == "null" ||
                           word == "false" || word == "no" || word == "0" || word == "noerror" ||
                           named == Ending::done;
      if (is_none) return Ending::unsaid;
      return named == Ending::absent ? Ending::absent : Ending::unsure;
    }
    case Value::Kind::integer:
    case Value::Kind::real:
      return field.starts_with("err") && value != Value(0) ? Ending::unsure : Ending::unsaid;
    case Value::Kind::list:
      return value.as_list().empty() ? Ending::unsaid : Ending::unsure;
    case Value::Kind::map:
      return value.as_map().empty() ? Ending::unsaid : Ending::unsure;
    default:
      return Ending::unsaid;
  }
}

Refusal refusal_of(Ending ending) {
  return ending == Ending::refused  ? Refusal::said
         : ending == Ending::unsure ? Refusal::denied
                                    : Refusal::unsaid;
}

}  // namespace

Half half_named(std::string_view word) {
  constexpr std::array<std::string_view, 21> first = {
      "invoke", "invocation", "invoked",   "call",      "called", "start", "started",
      "begin",  "began",      "request",   "requested", "req",    "send",  "sent",
      "issue",  "issued",     "submitted", "submit",    "b",      "enter", "calling"};
  constexpr std::array<std::string_view, 23> second = {
      "return",   "returned",  "response",   "respond", "responded", "resp",
      "reply",    "replied",   "end",        "ended",   "finish",    "finished",
      "complete", "completed", "completion", "receive", "received",  "recv",
      "result",   "e",         "exit",       "answer",  "answered"};
  if (word == "invoke") return Half::invocation;
  if (word == "ok" || word == "info" || word == "fail") return Half::unsaid;
  const std::string plain = plain_word(word);
  if (std::find(first.begin(), first.end(), plain) != first.end()) return Half::invocation;
  if (std::find(second.begin(), second.end(), plain) != second.end()) return Half::completion;
  return Half::unsaid;
}

Ending ending_named(std::string_view word) {
  if (word == "ok") return Ending::done;
  if (word == "invoke") return Ending::odd;
  static const std::unordered_map<std::string_view, Ending> all = all_endings();
  const std::string plain = plain_word(word);
  if (const auto known = all.find(plain); known != all.end()) return known->second;
  for (const std::string_view part :
       {"timeout", "timedout", "error", "exception", "unavailable", "connection"}) {
    if (plain.find(part) != plain.npos) return Ending::unsure;
  }
  return Ending::odd;
}

Ending ending_in(const std::string& field, FieldKind kind, const Value& value) {
  const std::string name = loosely_spelled(field);
  if (kind == FieldKind::trouble) return ending_of_trouble(name, value);
  if (kind == FieldKind::presence) return value == Value(false) ? Ending::absent : Ending::unsaid;
  return ending_of_outcome(name, value);
}

Refusal refusal_in(const std::string& field, FieldKind kind, const Value& value) {
  if (ending_in(field, kind, value) == Ending::unsaid) return Refusal::unsaid;  // "error": "no"
  const std::string name = loosely_spelled(field);
  const auto is_any_of = [&](Words names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const bool is_trouble = kind == FieldKind::trouble;
  if (value.kind() == Value::Kind::boolean) {
    if (!is_trouble) {
      // A program that calls a timeout "not ok" does not call it "not committed".
      const bool is_clear = is_any_of({"committed", "commit", "applied", "accepted"});
      return is_clear && !value.as_boolean() ? Refusal::said : Refusal::unsaid;
    }
    if (!value.as_boolean() || is_any_of({"error", "err", "iserror"})) return Refusal::unsaid;
    return is_any_of({"failed", "failure", "fail", "aborted"}) ? Refusal::said : Refusal::denied;
  }
  if (value.is_integer()) {
    const bool is_code = !is_trouble && !is_yes_or_no(name);
    return is_code ? refusal_of(ending_of_code(value.as_integer())) : Refusal::unsaid;
  }
  if (!value.is_string() || (!is_trouble && is_yes_or_no(name))) return Refusal::unsaid;
  const std::string plain = plain_word(value.as_string());
  // These say that there was an error, and not which.
  if (plain == "error" || plain == "err" || plain == "exception") return Refusal::unsaid;
  return refusal_of(is_trouble ? ending_named(value.as_string())
                               : ending_of_text(value.as_string()));
}

}  // namespace faultrig
