#include "experiment/unclear_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "harness/client.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

bool is_declined_as_done(const Operation& add) {
  const std::string error = strings::lower_case(add.error.value_or(""));
  return add.outcome == Outcome::fail &&
         strings::contains_any(error, {"duplicate", "already", "exists"}) &&
         !strings::contains_any(error, {"progress", "processing", "being", "pending", "flight",
                                        "running", "outstanding", " fail", "lock", "retry"});
}

// The first run of digits in a row, whatever its sign or the text around it; nil if it has none.
Value first_number_in(const Value& row) {
  constexpr const char* digits = "0123456789";
  const std::string printed = row.is_string() ? std::string(row.as_string()) : row.to_string();
  std::string_view text = printed;
  text.remove_prefix(std::min(text.find_first_of(digits), text.size()));
  const auto number = whole<std::int64_t>(text.substr(0, text.find_first_not_of(digits)));
  return number ? Value(*number) : Value();
}

using AddsByElement = std::map<Value, std::vector<const Operation*>>;

// The status and the text of an HTTP response that was taken for neither a success nor a server
// error, without the words that have digits; otherwise "".
std::string form_of_response(const Operation& add) {
  const std::string error = add.error.value_or("");
  const int status = http_status_in(error);
  if (status == 0 || status >= 500) return "";
  std::string form = std::to_string(status);
  for (const std::string_view word : strings::words(error, " \",:{}")) {
    if (word.find_first_of("0123456789") == word.npos) form += word;
  }
  return form;
}

// The forms that most copies of accepted requests got, and that no new request got. Whatever their
// words, they say that the request has taken effect.
std::set<std::string> forms_of_replays(const AddsByElement& attempts) {
  std::map<std::string, int> of_copies;
  std::set<std::string> of_new_requests = {""};
  int copies = 0;
  for (const auto& [element, adds] : attempts) {
    const Operation& first = *adds.front();
    // An unknown outcome has no time, so any attempt soon after it may have overtaken it.
    const Time answered =
        first.complete_time.value_or(first.invoke_time + std::chrono::milliseconds(50));
    if (adds.size() > 1 && adds[1]->invoke_time < answered) continue;
    of_new_requests.insert(form_of_response(first));
    if (adds.size() == 1 || first.outcome != Outcome::ok) continue;
    ++copies;
    ++of_copies[form_of_response(*adds[1])];
  }
  std::set<std::string> forms;
  for (const auto& [form, count] : of_copies) {
    if (2 * count > copies && !of_new_requests.contains(form)) forms.insert(form);
  }
  return forms;
}

// The rows of `read` that no client sent, less those that `first_read` had already.
std::multiset<Value> new_foreign_rows_in(const Operation& read, const Operation& first_read,
                                         const AddsByElement& attempts) {
  std::multiset<Value> rows;
  for (const Value& row : read.output.as_list()) {
    if (!attempts.contains(row)) rows.insert(row);
  }
  for (const Value& old : first_read.output.as_list()) {
    if (const auto row = rows.find(old); row != rows.end()) rows.erase(row);
  }
  return rows;
}

// Rows such as null or a hash name no request. They may still come from repeated requests if no
// read has more of them than there had been repeats. Applications have rows of their own too, so
// there must be one for at least every other accepted repeat, unless all are null.
bool rows_follow_repeats(const std::vector<const Operation*>& reads, const AddsByElement& attempts,
                         const std::multiset<Value>& last_rows) {
  constexpr std::size_t min_rows = 10;
  std::vector<std::int64_t> repeats;  // when each was invoked
  std::size_t accepted = 0;
  for (const auto& [element, adds] : attempts) {
    for (const Operation* repeat : std::span(adds).subspan(1)) {
      repeats.push_back(repeat->invoked_at);
      accepted += repeat->outcome == Outcome::ok ? 1 : 0;
    }
  }
  const bool are_null = last_rows.count(Value()) == last_rows.size();
  if (!are_null && last_rows.size() < std::max(min_rows, accepted / 2)) return false;
  std::ranges::sort(repeats);
  return std::ranges::all_of(reads, [&](const Operation* read) {
    return std::ssize(new_foreign_rows_in(*read, *reads.front(), attempts)) <=
           std::ranges::lower_bound(repeats, read->completed_at) - repeats.begin();
  });
}

void doubt_foreign_rows(const std::vector<const Operation*>& reads, const AddsByElement& attempts,
                        Verdict& verdict) {
  const std::multiset<Value> rows = new_foreign_rows_in(*reads.back(), *reads.front(), attempts);
  const auto is_of_repeated_request = [&](const Value& row) {
    const auto adds = attempts.find(first_number_in(row));
    return adds != attempts.end() && adds->second.size() > 1;
  };
  if (rows.empty()) return;
  std::vector<Value> renamed;  // a plain number would have been read as a request
  std::ranges::copy_if(rows, std::back_inserter(renamed), [](const Value& row) {
    return row.is_string() || (row.is_integer() && row.as_integer() < 0);
  });
  const bool name_repeats =
      !renamed.empty() && std::ranges::all_of(renamed, is_of_repeated_request);
  const Value& example = name_repeats ? renamed.front() : *rows.begin();
  if (!name_repeats && !rows_follow_repeats(reads, attempts, rows)) return;
  add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
            fmt::format("new rows such as {} appeared only {}, so they may be duplicates; have "
                        "`client.read` return each element as it was sent, and no other rows",
                        printable(example.is_nil() ? "null" : example.to_string()),
                        name_repeats ? "for requests that were repeated"
                                     : "as often as requests were repeated"));
}

// Whether the application has seen this attempt and decided on it.
bool has_final_outcome(const Operation* attempt) {
  const std::string error = attempt->error.value_or("");
  return !transport_failure_of(error) && !defers_request(error);
}

}  // namespace

bool is_declined_as_in_progress(const Operation& request) {
  const std::string error =
      strings::replace_all(strings::lower_case(request.error.value_or("")), "_", " ");
  const int status = http_status_in(error);
  return (status == 409 || status == 423 || status == 425) &&
         strings::contains_any(error, {"in progress", "in-progress", "processing", "being process",
                                       "in flight", "in-flight", "outstanding", "still running",
                                       "key in use", "key is in use", "concurrent request"});
}

std::set<Value> elements_declined_as_done(std::span<const Operation> operations,
                                          std::string_view f) {
  constexpr int conflict = 409;
  AddsByElement attempts;
  for (const Operation& add : operations) {
    if (add.f == f) attempts[add.input].push_back(&add);
  }
  std::set<std::string> conflicts_of_copies;
  for (const auto& [element, adds] : attempts) {
    if (adds.size() > 1 && adds[0]->outcome == Outcome::ok &&
        http_status_in(adds[1]->error.value_or("")) == conflict) {
      conflicts_of_copies.insert(form_of_response(*adds[1]));
    }
  }
  std::set<Value> elements;
  for (const auto& [element, adds] : attempts) {
    const auto first = std::ranges::find_if(adds, has_final_outcome);
    if (first == adds.end() || (*first)->outcome != Outcome::fail) continue;
    if (is_declined_as_done(**first) || is_declined_as_in_progress(**first) ||
        conflicts_of_copies.contains(form_of_response(**first)))
      elements.insert(element);
  }
  return elements;
}

void doubt_unclear_effects(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  if (record.simulation || record.plan.workload != "exactly_once") return;
  AddsByElement attempts;
  std::vector<const Operation*> reads;
  for (const Operation& operation : operations) {
    if (operation.f == "add") attempts[operation.input].push_back(&operation);
    if (operation.f == "read" && operation.output.is_list()) reads.push_back(&operation);
  }
  if (reads.empty() || !record.recovered || record.interrupted) return;
  const Operation& last_read = *reads.back();
  const std::set<Value> rows(last_read.output.as_list().begin(), last_read.output.as_list().end());
  const std::set<std::string> replays = forms_of_replays(attempts);
  // A list that lacks acknowledged requests too, as one page does, has its own verdict.
  const bool is_incomplete = std::ranges::any_of(attempts, [&](const auto& request) {
    const Operation& first = *request.second.front();
    return first.outcome == Outcome::ok && !rows.contains(request.first) &&
           first.invoke_time + std::chrono::seconds(2) <= last_read.invoke_time;
  });
  for (const auto& [element, adds] : attempts) {
    const Operation& last = *adds.back();
    const bool claims_effect =
        !is_incomplete && (is_declined_as_done(last) || replays.contains(form_of_response(last)));
    if (adds.size() == 1 || rows.contains(element) || !claims_effect ||
        last.invoke_time + std::chrono::seconds(2) > last_read.invoke_time) {
      continue;
    }
    const std::string error = last.error.value_or("");
    return add_doubt(
        verdict, {UnknownCause::undecided, possible_anomaly},
        fmt::format(
            "the last read lacks request {}, but its retry was declined as a duplicate ({}); {}",
            element.to_string(), printable(error_for_users(error)),
            http_status_in(error) / 100 == 2
                ? "if that response confirms a request, `client.add_answer` must accept it too"
                : "if that status confirms a request, list it in `client.done`"));
  }
  doubt_foreign_rows(reads, attempts, verdict);
}

}  // namespace faultrig
