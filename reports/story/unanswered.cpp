#include "reports/story/unanswered.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "harness/run/service.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// How a request went unanswered; empty if it did not.
std::string_view transport_words(std::string_view error) {
  const std::optional<TransportFailure> failure = transport_failure_of(error);
  if (failure == TransportFailure::timed_out) return "timed out";
  if (failure == TransportFailure::not_sent) return "could not be sent";
  if (failure == TransportFailure::broken) return "lost their connection";
  return {};
}

std::string counts_of(const std::map<std::string_view, std::size_t>& counts) {
  std::vector<std::pair<std::size_t, std::string_view>> sorted;
  for (const auto& [words, count] : counts) sorted.emplace_back(count, words);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<std::string> parts;
  for (const auto& [count, words] : sorted) parts.push_back(fmt::format("{} {}", count, words));
  return listed(parts);
}

// The word that an error begins with: "timed-out".
std::string_view code_of(const Operation& operation) {
  return operation.error ? error_prefix(*operation.error) : std::string_view();
}

// A system that lacks an operation is not helped by more time.
std::string advice_on_missing(const std::set<std::string>& kinds) {
  std::string list;
  for (const std::string& kind : kinds) list += (list.empty() ? "\"" : ", \"") + kind + "\"";
  return fmt::format(
      "The system does not support {}. If that is intended, add unsupported = [{}] to its "
      "manifest, or set their weight in the workload to 0.",
      listed(std::vector<std::string>(kinds.begin(), kinds.end())), list);
}

struct Advice {
  std::string_view code;
  std::string_view words;
};

constexpr Advice advice_by_code[] = {
    {"timed-out",
     "Most of these requests timed out. If the system is slow, raise --timeout. If it is stuck, "
     "the node logs may show what it is waiting for."},
    {"not-sent",
     "Most of these requests could not connect to a node. Milder faults (--faults), or more time "
     "between them (--set nemesis.interval_ms=5000), leave nodes up for longer."},
    {"precondition-failed",
     "Most of these requests were declined. Check with faultrig try that they send their key, "
     "values or owner in the right fields."},
    {"malformed-request",
     "The system rejects most of these requests as malformed. Their format is described under "
     "\"Requests and answers\" in docs/workloads.md."},
};

constexpr std::string_view default_advice =
    "A longer run (--duration) or more operations (--rate, --clients) make it more likely that "
    "requests complete during a fault. Milder faults (--faults) let more of them succeed.";

}  // namespace

std::string advice_on_failures(std::span<const Operation> operations) {
  std::set<std::string> successful, unsupported;
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok) successful.insert(operation.f);
    if (code_of(operation) == "not-supported") unsupported.insert(operation.f);
  }
  std::erase_if(unsupported, [&](const std::string& f) { return successful.contains(f); });
  if (!unsupported.empty()) return advice_on_missing(unsupported);
  const bool has_hopeless = std::ranges::any_of(
      operations, [&](const Operation& each) { return !successful.contains(each.f); });
  std::map<std::string_view, std::size_t> codes;
  std::size_t all = 0;
  std::vector<const Operation*> rejected;  // with a status that more time does not cure
  std::vector<const Operation*> malformed;
  std::vector<const Operation*> unconfirmed;  // by a body with status 200
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok) continue;
    if (has_hopeless && successful.contains(operation.f)) continue;
    ++codes[code_of(operation)];
    ++all;
    const int status = http_status_in(operation.error.value_or(""));
    if (status == 500 || status == 202 || status == 404 || status == 405 || status / 100 == 3)
      rejected.push_back(&operation);
    if (status == 200 && operation.outcome == Outcome::info) unconfirmed.push_back(&operation);
    if (code_of(operation) == "malformed reply") malformed.push_back(&operation);
  }
  if (has_hopeless && malformed.size() * 2 > all) {
    return fmt::format("The responses to `{}` could not be read. One ended with {}",
                       malformed.front()->f,
                       shown(error_for_users(malformed.front()->error.value_or(""))));
  }
  if (has_hopeless && unconfirmed.size() * 3 > all) {
    return fmt::format(
        "The responses to `{0}` did not show a success; check `client.{0}_answer`. One ended with "
        "{1}",
        unconfirmed.front()->f, shown(error_for_users(unconfirmed.front()->error.value_or(""))));
  }
  if (has_hopeless && rejected.size() * 3 > all) {
    if (http_status_in(rejected.front()->error.value_or("")) == 202) {
      return "If status 202 means that the request will take effect, add it to `client.done`.";
    }
    return fmt::format(
        "Check the `{}` request with faultrig try, and see the node logs. One ended with {}",
        rejected.front()->f, shown(error_for_users(rejected.front()->error.value_or(""))));
  }
  for (const Advice& advice : advice_by_code) {
    const auto count = codes.find(advice.code);
    if (count != codes.end() && count->second * 2 > all) return std::string(advice.words);
  }
  return std::string(default_advice);
}

std::string fault_free_timeouts_warning(const Report& report) {
  constexpr std::size_t one_in = 20;  // fewer are chance
  if (report.record == nullptr || !report.record->faults.empty()) return "";
  struct Count {
    std::size_t asked = 0, late = 0;
  };
  std::map<std::string, Count> kinds;
  for (const Operation& operation : report.operations) {
    Count& count = kinds[operation.f];
    ++count.asked;
    count.late += code_of(operation) == word_of(TransportFailure::timed_out) ? 1 : 0;
  }
  std::vector<std::string> parts;
  for (const auto& [f, count] : kinds) {
    if (count.late * one_in <= count.asked) continue;
    parts.push_back(fmt::format("{} of {} requests `{}`", count.late, count.asked, f));
  }
  return parts.empty() ? "" : listed(parts) + " timed out, although no fault was injected";
}

std::string dominant_failure(std::span<const Operation> operations) {
  constexpr std::size_t min_operations = 20, max_error_length = 200;
  if (operations.size() < min_operations) return "";
  if (std::ranges::count(operations, Outcome::ok, &Operation::outcome) == 0) return "";
  // Errors that differ only in their numbers have the same reason.
  const auto reason_of = [](const Operation& operation) -> std::string {
    const std::string_view code = code_of(operation);
    const bool is_result = code == "precondition-failed" || code == "key-does-not-exist" ||
                           code == "key-already-exists";
    if (operation.outcome == Outcome::ok || !operation.error || is_result) return "";
    if (operation.f == "acquire" && is_lock_refusal(*operation.error)) return "";
    std::string reason = operation.error->substr(0, max_error_length);
    std::erase_if(reason, [](char c) { return c >= '0' && c <= '9'; });
    return reason;
  };
  std::map<std::string, std::size_t> counts;
  for (const Operation& operation : operations) ++counts[reason_of(operation)];
  for (const auto& [reason, count] : counts) {
    if (reason.empty() || 2 * count <= operations.size()) continue;
    const Operation& example = *std::ranges::find(operations, reason, reason_of);
    const bool is_throttled = example.error->find(": status 429") != std::string::npos &&
                              !reports_concurrency_limit(*example.error);
    return fmt::format("{} of {} requests ended with an error like: {}{}", count, operations.size(),
                       shown(error_for_users(*example.error), max_error_length),
                       is_throttled ? "; lower --rate to stay within the rate limit" : "");
  }
  return "";
}

std::string describe_total_failure(std::span<const Operation> operations) {
  if (operations.empty()) return "";
  std::map<std::string_view, std::size_t> unanswered;
  std::size_t failed = 0;
  bool was_answered = false;
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok) return "";
    failed += operation.outcome == Outcome::fail ? 1 : 0;
    const std::string_view words =
        operation.error ? transport_words(*operation.error) : std::string_view();
    was_answered = was_answered || words.empty();
    ++unanswered[words];
  }
  if (!was_answered) {
    // A server may have rejected what the client sends to prepare a connection.
    const std::string error = operations.back().error.value_or("");
    if (const std::size_t at = error.find("ERROR"); at != std::string::npos) {
      return "No request could be sent, because the server responded: " +
             shown(error.substr(at, error.find('\n', at) - at));
    }
    const bool was_never_sent = std::ranges::all_of(operations, [](const Operation& operation) {
      return code_of(operation) == word_of(TransportFailure::not_sent);
    });
    const bool was_always_late =
        unanswered.size() == 1 && transport_failure_of(error) == TransportFailure::timed_out;
    return "No request was answered: " + counts_of(unanswered) +
           (was_never_sent ? "; the last error was " + shown(error)
                           : "; check the client, its protocol and the port with faultrig try") +
           (was_always_late ? ", or raise --timeout if the system is slow" : "");
  }
  std::vector<std::string> errors = frequent_errors(operations);
  constexpr std::string_view conjunction = "and ";  // `listed` adds its own
  if (!errors.empty() && errors.back().starts_with(conjunction)) {
    errors.back().erase(0, conjunction.size());
  }
  const std::string what = !errors.empty()
                               ? listed(errors)
                               : fmt::format("{} failed, and the outcome of {} is unknown", failed,
                                             operations.size() - failed);
  return fmt::format("None of {} succeeded: {}", counted(operations.size(), "operation"), what);
}

}  // namespace faultrig
