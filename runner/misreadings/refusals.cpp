// Readings under which some responses with a 2xx status were taken for the wrong outcome.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/transfers.hpp"
#include "checkers/strings.hpp"
#include "harness/run/operation_errors.hpp"
#include "live/clients/error_bodies.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

using ResponseGroup = std::vector<const SuccessResponse*>;

bool is_update_kind(const std::string& f) {
  return f != "read" && f != "dequeue" && f != "generate";
}

// The manifest has then said what an acknowledgment looks like.
bool names_sign_of_success(const InvalidRun& run, const std::string& f) {
  return is_update_kind(f) && f != "acquire" && run.client().has(f + "_answer");
}

enum class Repeat {
  overtaken,  // the first attempt, but another was sent before its response came
  retry,
  copy,  // of a request that had been accepted
};
using Repeats = std::map<std::size_t, Repeat>;  // by the index of the operation

// The operations that the server may have seen as a repeated request.
Repeats retries_in(const InvalidRun& run) {
  const std::string& workload = run.record().plan.workload;
  if (workload != "exactly_once" && workload != "delivery") return {};
  const std::vector<Operation> operations = run.copy_of_operations();
  std::map<Value, std::size_t> first_attempts;
  Repeats repeats;
  for (std::size_t index = 0; index < operations.size(); ++index) {
    const Operation& add = operations[index];
    if (add.f != "add") continue;
    const auto [entry, is_first] = first_attempts.try_emplace(add.input, index);
    if (is_first) continue;
    const Operation& first = operations[entry->second];
    const bool overlaps = add.invoked_at < first.completed_at;
    if (overlaps) repeats[entry->second] = Repeat::overtaken;
    repeats[index] = first.outcome == Outcome::ok && !overlaps ? Repeat::copy : Repeat::retry;
  }
  return repeats;
}

// What only retries are told, such as "duplicate", promises that the request has taken effect.
// Simultaneous requests may also be told to wait, but a copy of an accepted one is not.
bool are_all_retries(const ResponseGroup& group, const Repeats& retries) {
  std::set<Repeat> kinds;
  for (const SuccessResponse* response : group) {
    const auto repeat = retries.find(response->index);
    if (repeat == retries.end()) return false;
    kinds.insert(repeat->second);
  }
  return kinds.contains(Repeat::copy) || !kinds.contains(Repeat::overtaken);
}

std::string body_of(const SuccessResponse& response) {
  return response.text.substr(std::min(response.text.find('{'), response.text.size()));
}

bool promises_work(const SuccessResponse& response) {
  return std::ranges::any_of(response.fields, [](const auto& field) {
    const bool has_job_number =
        field.first == "queued" && field.second.is_integer() && field.second.as_integer() > 0;
    return has_job_number || field.second == Value("queued") || field.second == Value("accepted") ||
           field.second == Value("scheduled");
  });
}

// A flag such as "saved": true, and nothing that contradicts it. A conditional update may still
// have been declined.
bool confirms_update(const SuccessResponse& response, const InvalidRun& run) {
  constexpr std::string_view flags[] = {"ok",      "success", "saved",    "stored",
                                        "created", "queued",  "accepted", "persisted"};
  const std::string& f = run.operation_of(response).f;
  const auto is_flag = [&](const auto& field) {
    return field.second == Value(true) && strings::is_among(field.first, flags);
  };
  const auto is_doubtful = [](const auto& field) {
    return field.second == Value(false) || field.second == Value(0) || field.second.is_nil();
  };
  return (f == "add" || f == "write" || f == "enqueue" ||
          (f == "transfer" && response.fields.size() == 1)) &&
         std::ranges::any_of(response.fields, is_flag) &&
         std::ranges::none_of(response.fields, is_doubtful) &&
         !strings::contains_any(strings::lower_case(response.text),
                                {"err", "fail", "not ", "reject", "declin", "refus", "ignor",
                                 "skip", "drop", "unavailable", "retry", "again", "code", "limit"});
}

// Whether the only updates before the first fault got these responses, and reads saw them work.
bool are_proven_successes(const ResponseGroup& group, const InvalidRun& run) {
  const std::string& f = run.operation_of(*group.front()).f;
  if ((f != "add" && f != "transfer") || !run.responses().contains("read")) return false;
  const auto is_early = [&](const SuccessResponse& one) { return run.precedes_faults(one); };
  std::set<Value> states;
  for (const SuccessResponse& read : run.responses().at("read")) {
    if (is_early(read)) states.insert(run.operation_of(read).output);
  }
  const auto early = std::ranges::count_if(group, [&](const auto* one) { return is_early(*one); });
  return states.size() > 1 && early == std::ranges::count_if(run.responses().at(f), is_early);
}

Validity recheck_with(Outcome outcome, const ResponseGroup& group, const InvalidRun& run) {
  std::vector<Operation> operations = run.copy_of_operations();
  // A process ends with an operation whose outcome is unknown.
  ProcessId last_process = std::ranges::max_element(operations, {}, &Operation::process)->process;
  for (const SuccessResponse* response : group) {
    Operation& operation = operations[response->index];
    operation.outcome = outcome;
    operation.output = {};
    operation.error = outcome == Outcome::fail ? "precondition-failed" : "crash";
    if (outcome == Outcome::info) operation.process = ++last_process;
  }
  return run.recheck(operations);
}

std::string describe_group(const ResponseGroup& group, const InvalidRun& run) {
  return fmt::format(
      "there is an anomaly only if responses to `{}` like `{}` are successes ({} of them)",
      run.operation_of(*group.front()).f, shown(group.front()->text + group.front()->result),
      group.size());
}

// The words of a response, and each flag or code with its field. Anything else with a digit may be
// an ID.
std::set<std::string> marks_of(const std::string& response) {
  std::set<std::string> marks;
  std::string previous, word;
  for (const char c : strings::replace_all(response, "[]", "null") + " ") {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.') {
      word += c;
      continue;
    }
    if (word.empty()) continue;
    constexpr std::size_t max_code_length = 5;
    const std::string name = strings::lower_case(previous);
    const bool is_named_code =
        (name.ends_with("code") || name.ends_with("status") || name == "rc") &&
        word.size() <= max_code_length && word.find_first_of("0123456789") != std::string::npos;
    const bool is_code =
        word == "0" || (word.size() == 2 && word.starts_with('-')) || is_named_code;
    if (word == "true" || word == "false" || word == "null" || is_code) {
      marks.insert(fmt::format("{}:{}", previous, word));
    } else if (word.find_first_of("0123456789") == std::string::npos) {
      marks.insert(word);
    }
    previous = std::exchange(word, {});
  }
  return marks;
}

// Groups the responses to one kind of update by each mark that they have.
std::map<std::string, ResponseGroup> groups_by_mark(const std::string& f, const InvalidRun& run) {
  constexpr std::size_t max_result_codes = 4;
  // The client already knows how a script declines a cas or an acquire.
  const bool has_script = has_own_result(run, f) && f != "cas" && f != "acquire";
  std::map<std::string, ResponseGroup> by_mark, by_result;
  for (const SuccessResponse& response : run.responses().at(f)) {
    const bool is_result = has_script && !response.result.empty();
    for (const std::string& mark : marks_of(is_result ? response.result : response.text))
      by_mark[mark].push_back(&response);
    if (is_result) by_result[response.result].push_back(&response);
  }
  if (by_result.size() <= max_result_codes) by_mark.merge(by_result);
  // Refusals may differ from each other, and share only that they have a word which most lack.
  std::set<const SuccessResponse*> unusual;
  for (const auto& [mark, group] : by_mark) {
    if (2 * group.size() < run.responses().at(f).size()) unusual.insert(group.begin(), group.end());
  }
  if (!unusual.empty()) by_mark[""].assign(unusual.begin(), unusual.end());
  return by_mark;
}

// Groups responses by the field that shows their success, where it is 0, a word or an empty list.
std::map<std::string, ResponseGroup> groups_by_sign(const std::string& f, const InvalidRun& run) {
  const std::string path = run.client().text(f + "_answer", "");
  std::map<std::string, ResponseGroup> by_sign;
  for (const SuccessResponse& response : run.responses().at(f)) {
    const auto sign = response.fields.lower_bound(path);
    if (sign == response.fields.end() || !sign->first.starts_with(path)) {
      if (strings::contains(response.text, "[]")) by_sign["[]"].push_back(&response);
    } else if (sign->first == path && sign->second != Value(true)) {
      const std::string text = sign->second.to_string();
      if (text.find_first_of("123456789") == text.npos) by_sign[text].push_back(&response);
    }
  }
  return by_sign;
}

// The fields in which APIs put a code or a message, unless they say that all is well.
std::string status_in(const SuccessResponse& response) {
  constexpr std::string_view names[] = {
      "code",    "status",       "statuscode", "resultcode", "errcode",   "errorcode", "errno",
      "ret",     "retcode",      "rc",         "err",        "error",     "errmsg",    "msg",
      "message", "errormessage", "reason",     "detail",     "retryafter"};
  const bool is_error_page =
      response.fields.empty() &&
      strings::contains_any(strings::lower_case(response.text),
                            {"error", "exception", "fail", "unavailable", "try again", "timed out",
                             "maintenance", "sorry", "went wrong"});
  const bool is_json = response.text.find_first_of("{[") != std::string::npos;
  std::string status = is_error_page ? "error page" : is_json ? "" : "text";
  for (const auto& [path, value] : response.fields) {
    const std::string name = strings::replace_all(strings::lower_case(path), "_", "");
    const std::string outer = name.substr(0, name.find('.'));
    if (value.is_string() && !value.as_string().empty() &&
        strings::contains_any(outer, {"error", "exception", "failure", "problem"}) &&
        !strings::is_among(name, names))
      status += outer;
    if (!strings::is_among(name, names) || value.is_nil()) continue;
    std::string text = strings::lower_case(value.to_string());
    if (value.is_string()) std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
    const bool is_success =
        (value.is_integer() && value.as_integer() / 100 == 2) ||
        strings::contains_any(text, {"\"ok", "\"success", "\"created", "\"updated", "\"accepted",
                                     "\"queued", "\"pending", "\"done", "\"stored", "\"saved"});
    if (!is_success) status += name + text;
  }
  return status;
}

// The responses whose status differs from that of most responses before the first fault.
std::vector<ResponseGroup> unusual_statuses(const std::vector<SuccessResponse>& responses,
                                            const InvalidRun& run) {
  std::map<std::string, ResponseGroup> by_status;
  std::map<std::string, std::size_t> before_faults;
  for (const SuccessResponse& response : responses) {
    const std::string status = status_in(response);
    by_status[status].push_back(&response);
    if (run.precedes_faults(response) || before_faults.empty()) ++before_faults[status];
  }
  by_status.erase("");
  by_status.erase(std::ranges::max_element(before_faults, {}, [](const auto& one) {
                    return one.second;
                  })->first);
  // A read before the first write shows how the API says that a key does not exist.
  if (run.operation_of(responses.front()).f == "read") {
    std::erase_if(by_status, [&](const auto& one) { return before_faults.contains(one.first); });
  }
  std::vector<ResponseGroup> groups;
  groups.reserve(by_status.size());
  for (auto& [status, group] : by_status) groups.push_back(std::move(group));
  return groups;
}

// An error has no result, or a constant in its place.
bool may_lack_results(const ResponseGroup& group, const InvalidRun& run) {
  const Value& first = run.operation_of(*group.front()).output;
  const bool is_result = (first.is_integer() && first.as_integer() > 0) ||
                         (first.is_list() && !first.as_list().empty());
  return !is_result && std::ranges::all_of(group, [&](const SuccessResponse* one) {
    return run.operation_of(*one).output == first && !live::mentions_not_found(one->text);
  });
}

// The responses in which this field is not what the request has sent, if it is in enough others.
ResponseGroup not_echoing(const std::string& path, const std::vector<SuccessResponse>& responses,
                          const std::function<Value(const SuccessResponse&)>& sent) {
  constexpr std::size_t min_distinct_echoes = 4, one_echo_in = 6;
  ResponseGroup others;
  std::set<Value> echoes;
  for (const SuccessResponse& response : responses) {
    const auto field = response.fields.find(path);
    if (field != response.fields.end() && field->second == sent(response)) {
      echoes.insert(field->second);
    } else {
      others.push_back(&response);
    }
  }
  const bool is_echo = echoes.size() >= min_distinct_echoes &&
                       (responses.size() - others.size()) * one_echo_in >= responses.size();
  return is_echo ? others : ResponseGroup();
}

bool is_empty_result(const Value& result) {
  return result.is_nil() || result == Value(0) || result == Value::list({});
}

// Returns the marks of reads with a value, and those of most reads that preceded their key's first
// update and any fault. Without the latter, nothing shows how the server says that it has no value.
// Empty reads that began before the event `since` do not count.
std::optional<std::set<std::string>> usual_marks_of_reads(const InvalidRun& run,
                                                          std::int64_t since) {
  std::map<std::optional<Value>, std::int64_t> first_updates;
  for (const Operation& one : run.copy_of_operations()) {
    if (one.f != "read" && one.outcome == Outcome::ok)
      first_updates.try_emplace(one.key, one.completed_at);
  }
  std::set<std::string> usual;
  std::map<std::string, int> early_marks;
  int early_reads = 0;
  const std::vector<SuccessResponse>& reads = run.responses().at("read");
  const bool has_empty_read_before_faults = std::ranges::any_of(reads, [&](const auto& one) {
    const Operation& read = run.operation_of(one);
    return run.precedes_faults(one) && read.invoked_at >= since && is_empty_result(read.output);
  });
  for (const SuccessResponse& response : reads) {
    const Operation& read = run.operation_of(response);
    const auto first = first_updates.find(read.key);
    if (!is_empty_result(read.output)) {
      usual.merge(marks_of(response.text));
    } else if (!response.text.empty() && read.invoked_at >= since &&
               (run.precedes_faults(response) || !has_empty_read_before_faults) &&
               (first == first_updates.end() || read.invoked_at < first->second)) {
      ++early_reads;
      for (const std::string& mark : marks_of(response.text)) ++early_marks[mark];
    }
  }
  if (early_reads == 0) return std::nullopt;
  for (const auto& [mark, count] : early_marks) {
    if (2 * count >= early_reads) usual.insert(mark);
  }
  return usual;
}

// An API that declines one kind of update with status 200 is likely to do so for the others too.
std::string explain_by_all_refusals(const std::map<std::string, ResponseGroup>& by_kind,
                                    const InvalidRun& run) {
  ResponseGroup all;
  std::string examples;
  for (const auto& [f, group] : by_kind) {
    all.insert(all.end(), group.begin(), group.end());
    examples += fmt::format("{}to `{}` like `{}`", examples.empty() ? "" : " and ", f,
                            shown(group.front()->text + group.front()->result));
  }
  if (by_kind.size() < 2 || recheck_with(Outcome::fail, all, run) != Validity::valid) return "";
  return fmt::format(
      "there is an anomaly only if responses {} are successes, but they may be refusals; if so, "
      "have the server decline with status 409, or use a client program",
      examples);
}

}  // namespace

// Some responses to one kind of update share a word or a flag that the others lack.
std::string explain_by_refusals(const InvalidRun& run) {
  const Repeats retries = retries_in(run);
  std::vector<ResponseGroup> groups;
  std::set<ResponseGroup> known;
  std::map<std::string, ResponseGroup> negatives;  // with a flag that is false, by kind of update
  for (const auto& [f, responses] : run.responses()) {
    if (!is_update_kind(f)) continue;
    const bool has_sign = responses.front().result.empty() && names_sign_of_success(run, f);
    for (auto& [mark, group] : has_sign ? groups_by_sign(f, run) : groups_by_mark(f, run)) {
      if (group.size() == responses.size() || are_all_retries(group, retries)) continue;
      if (promises_work(*group.front()) || confirms_update(*group.front(), run)) continue;
      const auto grants_lock = [](const SuccessResponse* one) {
        return std::ranges::any_of(one->fields, [](const auto& field) {
          return (field.first == "acquired" || field.first == "granted") &&
                 field.second == Value(true);
        });
      };
      if (f == "acquire" && std::ranges::all_of(group, grants_lock)) continue;
      // A first attempt that fails with "duplicate" may have lost a race for a row's ID.
      const bool claims_earlier_effect =
          !retries.empty() && std::ranges::all_of(group, [&](const auto* one) {
            return live::mentions_duplicate(one->text + one->result) &&
                   (retries.contains(one->index) || !live::has_sign_of_failure(body_of(*one)));
          });
      if (claims_earlier_effect || are_proven_successes(group, run)) continue;
      if (mark.ends_with(":false") && group.size() > negatives[f].size()) negatives[f] = group;
      if (known.insert(group).second) groups.push_back(std::move(group));
    }
  }
  // The largest come first, since a refusal's own words are in all refusals.
  std::ranges::stable_sort(groups, std::greater(), &ResponseGroup::size);
  groups.resize(std::min(groups.size(), max_readings));
  for (const ResponseGroup& group : groups) {
    if (recheck_with(Outcome::fail, group, run) != Validity::valid) continue;
    const std::string& f = run.operation_of(*group.front()).f;
    // `acquire_answer` has to name the token.
    const std::string remedy =
        !group.front()->result.empty()
            ? fmt::format("if so, have `client.{}` raise an error when it declines", f)
        : f == "acquire" || names_sign_of_success(run, f)
            ? "if so, have the server decline with status 409, or use a client program"
            : fmt::format("name the field that shows success in `client.{}_answer`", f);
    return fmt::format("{}, but they may be refusals; {}", describe_group(group, run), remedy);
  }
  return explain_by_all_refusals(negatives, run);
}

std::string explain_by_queued_transfers(const InvalidRun& run) {
  const RunPlan& plan = run.record().plan;
  if (plan.workload != "bank" || !run.responses().contains("transfer") || run.is_violated("bank") ||
      plan.workload_options.boolean("may_overdraw", false)) {
    return "";
  }
  const auto is_queued = [](const SuccessResponse& response) {
    const auto says_so = [](const auto& field) {
      return field.second == Value("pending") || field.second == Value("processing") ||
             (field.second == Value(true) &&
              strings::contains_any(field.first, {"queued", "pending", "scheduled"}));
    };
    return promises_work(response) || std::ranges::any_of(response.fields, says_so) ||
           strings::contains(response.text.substr(0, std::size("HTTP/1.1 202")), " 202");
  };
  const std::vector<SuccessResponse>& responses = run.responses().at("transfer");
  if (!std::ranges::all_of(responses, is_queued)) return "";
  // Without declines, the check allows for transfers that were skipped.
  std::vector<Operation> operations = run.copy_of_operations();
  for (Operation& one : operations) {
    if (is_declined_transfer(one.outcome, one.error)) one.error = "abort";
  }
  if (run.recheck(operations) == Validity::invalid) return "";
  return fmt::format(
      "some transfers seem to be lost, but responses like `{}` only queue them, and a worker may "
      "skip one whose funds are gone by then; to tell these apart, set `workload.funded = true`, "
      "and use faults that leave few outcomes unknown",
      shown(responses.front().text));
}

std::string explain_by_supposed_declines(const InvalidRun& run) {
  if (run.record().plan.workload != "bank") return "";
  const std::vector<Operation> operations = run.copy_of_operations();
  std::map<std::string, std::vector<std::size_t>> by_words;
  std::size_t declines = 0;
  for (std::size_t index = 0; index < operations.size(); ++index) {
    const Operation& one = operations[index];
    if (!is_declined_transfer(one.outcome, one.error)) continue;
    ++declines;
    std::string words = one.error.value_or("");
    if (http_status_in(words) / 100 != 2) continue;
    std::vector<std::string_view> parts = strings::words(words, " \",:{}");
    std::erase_if(parts, [](auto word) { return word.find_first_of("0123456789") != word.npos; });
    by_words[fmt::format("{}", fmt::join(parts, " "))].push_back(index);
  }
  for (const auto& [words, group] : by_words | std::views::take(max_readings)) {
    // A bank that declines nothing is hardly checked, so the reading would prove little.
    if (group.size() == declines) continue;
    std::vector<Operation> accepted = operations;
    for (const std::size_t index : group) {
      accepted[index].outcome = Outcome::ok;
      accepted[index].output = accepted[index].input;
      accepted[index].error.reset();
    }
    if (run.recheck(accepted) != Validity::valid) continue;
    const std::string error = operations[group.front()].error.value_or("");
    return fmt::format(
        "there is an anomaly only if responses to `transfer` like `{}` are refusals ({} of them), "
        "but they may be successes; have the server leave that text out, or use a client program",
        printable(error.substr(error.find("status ")), 200), group.size());
  }
  return "";
}

// Unlike a refusal, an error can hit any kind of request, and leaves its outcome unknown.
std::string explain_by_error_codes(const InvalidRun& run) {
  const Repeats retries = retries_in(run);
  ResponseGroup errors;
  for (const auto& [f, responses] : run.responses()) {
    for (const ResponseGroup& group : unusual_statuses(responses, run)) {
      const bool may_be_error = is_update_kind(f)
                                    ? !are_all_retries(group, retries) &&
                                          !live::mentions_duplicate(group.front()->text) &&
                                          !confirms_update(*group.front(), run)
                                    : may_lack_results(group, run);
      if (may_be_error) errors.insert(errors.end(), group.begin(), group.end());
    }
  }
  if (errors.empty() || recheck_with(Outcome::info, errors, run) != Validity::valid) return "";
  if (run.shows_no_update() && run.responses().contains("enqueue")) {
    return fmt::format("{}, and no dequeue returned an item; check the names in `client.enqueue`",
                       describe_group(errors, run));
  }
  return fmt::format(
      "{}, but they may be errors; name a field that only successes have in `client.{}_answer`, or "
      "have the server send an error status",
      describe_group(errors, run), run.operation_of(*errors.front()).f);
}

// A proxy sends a 404 of its own while the application is down, and an error may have a null value.
std::string explain_by_unusual_empty_reads(const InvalidRun& run) {
  if (!run.responses().contains("read")) return "";
  // Until an update succeeds, a proxy may still be loading its routes.
  std::int64_t first_update = INT64_MAX;
  for (const Operation& one : run.copy_of_operations()) {
    if (one.f != "read" && one.outcome == Outcome::ok)
      first_update = std::min(first_update, one.completed_at);
  }
  std::optional<std::set<std::string>> usual = usual_marks_of_reads(run, first_update);
  if (!usual) usual = usual_marks_of_reads(run, 0);
  if (!usual) return "";
  ResponseGroup unusual;
  for (const SuccessResponse& read : run.responses().at("read")) {
    if (!is_empty_result(run.operation_of(read).output)) continue;
    std::string new_words;
    for (const std::string& mark : marks_of(read.text)) {
      if (!usual->contains(mark) && !strings::contains(mark, ":")) new_words += mark + " ";
    }
    const bool admits_loss = strings::contains_any(
        strings::lower_case(new_words),
        {"expire", "evict", "delet", "gone", "cache", "stale", "replica", "fallback"});
    if (!new_words.empty() && !admits_loss) unusual.push_back(&read);
  }
  if (unusual.empty()) return "";
  std::set<std::set<std::string>> forms;  // updates may get the same error
  for (const SuccessResponse* read : unusual) forms.insert(marks_of(read->text));
  for (const auto& [f, responses] : run.responses()) {
    for (const SuccessResponse& update : responses) {
      if (f != "read" && forms.contains(marks_of(update.text))) unusual.push_back(&update);
    }
  }
  if (recheck_with(Outcome::info, unusual, run) != Validity::valid) return "";
  const auto is_empty = [&](const SuccessResponse& read) {
    return is_empty_result(run.operation_of(read).output);
  };
  if (std::ranges::all_of(run.responses().at("read"), is_empty)) {
    return describe_group(unusual, run) +
           ", but no read has shown a value; check how the update sends it, with faultrig try";
  }
  return describe_group(unusual, run) +
         ", but reads before the first update got another response; if these are errors, have the "
         "server send status 503";
}

// A lock may respond with its holder, a compare-and-set with the value that it has found, and a
// fenced write with the current token or value.
std::string explain_by_current_state(const InvalidRun& run) {
  std::size_t tried = 0;
  for (const auto& [f, responses] : run.responses()) {
    const bool is_fenced = f == "write" && run.record().plan.workload == "fencing";
    if (f != "acquire" && f != "cas" && !is_fenced) continue;
    for (const auto& [path, example] : responses.back().fields) {
      if (f == "acquire" && path == run.client().text("acquire_answer", "")) continue;
      for (std::size_t part = 0; part < (f == "acquire" ? 1U : 2U); ++part) {
        const ResponseGroup group = not_echoing(path, responses, [&](const SuccessResponse& one) {
          const Value& input = run.operation_of(one).input;
          if (is_fenced && part == 1) return run.operation_of(one).output;  // the token
          return input.is_list() ? input.as_list().at(part) : input;
        });
        if (group.empty() || tried++ >= max_readings ||
            recheck_with(Outcome::fail, group, run) != Validity::valid) {
          continue;
        }
        return fmt::format(
            "{}, but their field `{}` differs from the request, so they may be refusals; have the "
            "server decline with status 409, or use a client program",
            describe_group(group, run), shown(path));
      }
    }
  }
  return "";
}

// Many servers respond to any unknown path with their front page.
std::string explain_by_fallback_page(const InvalidRun& run) {
  for (const auto& [f, responses] : run.responses()) {
    ResponseGroup pages;
    for (const SuccessResponse& response : responses) {
      if (strings::contains_any(strings::lower_case(response.text), {"<!doctype html", "<html"})) {
        pages.push_back(&response);
      }
    }
    if (pages.size() < responses.size() ||
        recheck_with(Outcome::fail, pages, run) == Validity::invalid) {
      continue;
    }
    return fmt::format(
        "every `{0}` got a web page, and none is known to have worked; check the method and the "
        "path "
        "of `client.{0}`. The first response was `{1}`",
        f, shown(pages.front()->text, 200));
  }
  return "";
}

}  // namespace faultrig
