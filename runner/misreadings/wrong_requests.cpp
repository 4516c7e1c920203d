// Readings under which a request template could never have done what its workload expects.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

// As in "POST /orders id={element}".
bool sends_form_as_json(const InvalidRun& run, const std::string& f) {
  const std::string request = run.client().text(f, "");
  const auto words = strings::words(request);
  const bool names_service = !command_of_request(run, f).empty();
  if (words.size() != (names_service ? 4U : 3U) || run.client().has(f + "_headers")) return false;
  return words.back().find('=') < words.back().find_first_of("{[\"<") &&
         (names_service || !(run.client().has("content_type") || run.client().has("headers")));
}

bool is_redirect_response(const SuccessResponse& response) {
  const auto words = strings::words(response.text);
  return words.size() > 1 && words[1].starts_with('3');
}

bool has_zero_as_body(const SuccessResponse& response) {
  return strings::trim(response.text).ends_with(" OK 0");
}

bool warns_of_missing_field(const SuccessResponse& response) {
  return strings::contains_any(response.text,
                               {"Undefined array key", "Undefined index", "Undefined property"});
}

// The placeholders of a request, by the name of the JSON field or parameter that holds each.
std::map<std::string, std::string> placeholders_by_name(std::string_view request) {
  std::map<std::string, std::string> found;
  for (std::size_t end = request.find('}'); end != request.npos; end = request.find('}', end + 1)) {
    const std::size_t begin = request.rfind('{', end);
    if (begin == request.npos) continue;
    const std::string_view before = strings::trim_end(request.substr(0, begin), "\" ");
    const auto words = strings::words(before, "\" :=&?{,");
    if (words.empty() || !(before.ends_with(':') || before.ends_with('='))) continue;
    found.emplace(words.back(), request.substr(begin + 1, end - begin - 1));
  }
  return found;
}

// Returns "" if the request does not send this placeholder under a name.
std::string name_of_placeholder(const InvalidRun& run, const std::string& f,
                                const std::string& placeholder) {
  for (const auto& [name, sent] : placeholders_by_name(run.client().text(f, ""))) {
    if (sent == placeholder) return name;
  }
  return "";
}

// The fields that many responses have, but always as null, 0 or empty text.
std::vector<std::string> unset_fields(const std::vector<SuccessResponse>& responses) {
  constexpr int min_responses = 10;
  std::map<std::string, int> counts;
  std::set<std::string> with_value;
  for (const SuccessResponse& response : responses) {
    for (const auto& [path, value] : response.fields) {
      ++counts[path];
      if (!value.is_nil() && value != Value(0) && value != Value("")) with_value.insert(path);
    }
  }
  std::vector<std::string> paths;
  for (const auto& [path, count] : counts) {
    if (count >= min_responses && !with_value.contains(path)) paths.push_back(path);
  }
  return paths;
}

// The names in the path and query of a request. Those of methods, such as /get and /set, differ on
// purpose.
std::set<std::string> names_in_target(const InvalidRun& run, const std::string& f) {
  const std::string request = run.client().text(f, "");
  const auto words = strings::words(request);
  const auto target =
      std::ranges::find_if(words, [](std::string_view word) { return word.starts_with('/'); });
  std::set<std::string> names;
  if (target == words.end()) return names;
  for (const std::string_view name : strings::words(*target, "/?&=")) {
    if (name.size() >= 2 && !name.starts_with('{') && name != "get") names.emplace(name);
  }
  return names;
}

// Describes two names that differ by one slip, if only one request has each; otherwise "".
std::string typo_between(const InvalidRun& run, const std::string& update,
                         const std::string& read) {
  const std::set<std::string> of_update = names_in_target(run, update);
  const std::set<std::string> of_read = names_in_target(run, read);
  for (const std::string& written : of_update) {
    for (const std::string& asked : of_read) {
      if (of_read.contains(written) || of_update.contains(asked) ||
          edit_distance(written, asked) > 1)
        continue;
      return fmt::format(
          "its request has `{}` where `client.{}` has `{}`; unless that is a typo, the system "
          "keeps no updates",
          shown(written), read, shown(asked));
    }
  }
  return "";
}

// Whether a body only confirms the request, as "Created" and {"code": 201} do.
bool is_confirmation(const Value& body, const SuccessResponse& response) {
  const auto words = strings::words(response.text);
  std::string text = body.to_string();
  if (words.size() > 1 && body.is_map()) text = strings::replace_all(text, words[1], "");
  if (text.find_first_of("0123456789") != std::string::npos) return false;
  return body.is_map() ||
         strings::contains_any(strings::lower_case(text), {"ok", "created", "accepted", "success"});
}

}  // namespace

std::string explain_by_unseen_updates(const InvalidRun& run) {
  if (!run.shows_no_update()) return "";
  const std::string read = run.record().plan.workload == "queue" ? "dequeue" : "read";
  for (const auto& [f, responses] : run.responses()) {
    if (f == read) continue;
    const bool is_http = !responses.front().text.empty();
    std::string cause;
    if (is_http && sends_form_as_json(run, f)) {
      cause = fmt::format("its form is sent as JSON; set `Content-Type` in `client.{}_headers`", f);
    } else if (is_http && std::ranges::all_of(responses, is_redirect_response)) {
      cause = "each was redirected; check with faultrig try that this is not to a login page";
    } else if (!responses.front().result.empty() && !has_own_result(run, f) &&
               run.record().nodes.size() == 1) {
      cause = fmt::format(
          "it goes straight to the database; check that `client.{}` has the same key or table",
          read);
    } else if (is_http && std::ranges::all_of(responses, warns_of_missing_field)) {
      cause = fmt::format("each got a response such as `{}`; check the names in `client.{}`",
                          shown(responses.front().text), f);
    } else if (is_http && std::ranges::all_of(responses, has_zero_as_body)) {
      cause = fmt::format("each got the response 0; check the names in `client.{}`", f);
    } else if (is_http) {
      cause = typo_between(run, f, read);
    }
    if (!cause.empty()) return fmt::format("no `{}` had a visible effect, and {}", f, cause);
  }
  return "";
}

// A server that does not find the new value in a request stores a default.
std::string explain_by_ignored_new_value(const InvalidRun& run) {
  constexpr std::size_t min_updates = 3;
  const std::string name = name_of_placeholder(run, "cas", "to");
  if (name.empty() || name == name_of_placeholder(run, "write", "value") ||
      !run.responses().contains("cas") || run.responses().at("cas").size() < min_updates) {
    return "";
  }
  std::vector<Operation> operations = run.copy_of_operations();
  for (const Value& stored : {Value(0), Value(""), Value()}) {
    for (Operation& cas : operations) {
      if (cas.f != "cas" || !cas.input.is_list() || cas.input.as_list().empty()) continue;
      cas.input = Value::list({cas.input.as_list().front(), stored});
    }
    if (run.recheck(operations) != Validity::valid) continue;
    return fmt::format(
        "there is no anomaly if every `cas` stores {} instead of its new value; check that the "
        "server expects {{to}} in `{}`",
        stored.to_string(), shown(name));
  }
  return "";
}

std::string explain_by_swapped_placeholders(const InvalidRun& run) {
  const auto has_in = [&](const char* f, const char* order) {
    return strings::contains(run.client().text(f, ""), order);
  };
  if (run.record().plan.workload == "lock" &&
      ((has_in("acquire", "/{key}/{owner}") && has_in("release", "/{owner}/{key}")) ||
       (has_in("acquire", "/{owner}/{key}") && has_in("release", "/{key}/{owner}")))) {
    return "the paths of `client.acquire` and `client.release` have {key} and {owner} in opposite "
           "orders; check both";
  }
  for (const auto& [f, responses] : run.responses()) {
    const auto placeholders = placeholders_by_name(run.client().text(f, ""));
    for (const auto& [name, placeholder] : placeholders) {
      const auto other = placeholders.find(placeholder);
      if (name == placeholder || other == placeholders.end() || other->second != name) continue;
      return fmt::format("`client.{0}` sends {{{2}}} as `{1}`, and {{{1}}} as `{2}`; swap them", f,
                         shown(name), shown(placeholder));
    }
  }
  return "";
}

std::string explain_by_unset_field(const InvalidRun& run) {
  const std::string& workload = run.record().plan.workload;
  if (workload != "lock" && workload != "fencing") return "";
  const std::string f = workload == "lock" ? "acquire" : "write";
  const std::string placeholder = workload == "lock" ? "owner" : "token";
  const std::string sent_as = name_of_placeholder(run, f, placeholder);
  if (sent_as.empty()) return "";
  const std::string released_as = name_of_placeholder(run, "release", placeholder);
  for (const std::string& kind : {f, std::string("read")}) {
    if (!run.responses().contains(kind)) continue;
    for (const std::string& path : unset_fields(run.responses().at(kind))) {
      const std::string name = path.substr(path.rfind('.') + 1);
      if (name == sent_as ||
          (name != released_as && !strings::contains(strings::lower_case(name), placeholder))) {
        continue;
      }
      return fmt::format(
          "`client.{}` sends {{{}}} as `{}`, but `{}` in the responses to `{}` was never set; "
          "check "
          "the name of that field",
          f, placeholder, shown(sent_as), shown(path), kind);
    }
  }
  return "";
}

std::string explain_by_open_transaction(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    const std::string command = command_of_request(run, f);
    const std::string request =
        strings::lower_case(strings::trim(run.client().text(f, ""), " \t\r\n;"));
    const bool ends = strings::contains_any(request + ";",
                                            {"commit;", "commit ", "commit\n", "rollback", "end;"});
    if ((command.starts_with("begin") || command == "start") && !ends)
      return fmt::format("`client.{}` begins a transaction and leaves it open; add COMMIT", f);
  }
  return "";
}

std::string explain_by_shared_idempotency_key(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    const auto headers = run.client().entries().find(f + "_headers");
    if (headers == run.client().entries().end() || !headers->second.value.is_map() ||
        !run.operation_of(responses.front()).key)
      continue;
    for (const auto& [name, value] : headers->second.value.as_map()) {
      if (strings::contains(strings::lower_case(name), "idempoten") &&
          !strings::contains(value.to_string(), "{key}")) {
        return fmt::format(
            "`{}` requests for different keys share their `{}`; put {{key}} into that header", f,
            shown(name));
      }
    }
  }
  return "";
}

std::string explain_by_missing_id(const InvalidRun& run) {
  const std::string acquire = command_of_request(run, "acquire");
  if (run.responses().contains("acquire") && acquire.ends_with("setnx"))
    return "`client.acquire` returns no fencing token; use a script that returns a growing number";
  if (!run.responses().contains("generate")) return "";
  const std::vector<SuccessResponse>& responses = run.responses().at("generate");
  const Value& first = run.operation_of(responses.front()).output;
  const auto is_same = [&](const SuccessResponse& one) {
    return run.operation_of(one).output == first;
  };
  const auto is_flag = [&](const SuccessResponse& one) {
    return run.operation_of(one).output.kind() == Value::Kind::boolean;
  };
  if (std::ranges::all_of(responses, is_flag))
    return "every ID was true or false; have `client.answer` name the field that holds the ID";
  if (!is_confirmation(first, responses.front()) || !std::ranges::all_of(responses, is_same))
    return "";
  return fmt::format(
      "every response was {}, which holds no ID; if the ID is in a header, use a client program",
      shown(first.to_string()));
}

}  // namespace faultrig
