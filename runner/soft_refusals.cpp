#include "runner/soft_refusals.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/guarded_check.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_candidates = 8;

// Updates of one kind whose responses have something in common, by their place in the history.
struct Candidate {
  std::string f;
  std::vector<std::size_t> places;
};

// The words of a response, and each flag with its field. Anything with a digit may be an ID.
std::set<std::string> marks_of(const std::string& response) {
  std::set<std::string> marks;
  std::string previous, word;
  for (const char c : response + " ") {
    if (std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == '-' || c == '.') {
      word += c;
      continue;
    }
    if (word.empty()) continue;
    if (word == "true" || word == "false" || word == "null" || word == "0") {
      marks.insert(fmt::format("{}:{}", previous, word));
    } else if (word.find_first_of("0123456789") == std::string::npos) {
      marks.insert(word);
    }
    previous = std::exchange(word, {});
  }
  return marks;
}

std::string response_to(const Operation& operation, const Transcript& transcript) {
  const std::vector<SentRequest> requests = transcript.requests_of(operation.invoked_at);
  const bool is_http = !requests.empty() && requests.back().response.starts_with("HTTP/");
  return is_http ? requests.back().response : "";
}

// The largest come first, since a refusal's own words are in all refusals.
std::vector<Candidate> candidates_in(const History& history, const Transcript& transcript,
                                     bool has_retries) {
  constexpr std::string_view updates[] = {"write",  "cas",      "add",     "enqueue",
                                          "delete", "transfer", "acquire", "release"};
  std::map<std::pair<std::string, std::string>, std::vector<std::size_t>> by_mark;
  std::map<std::string, std::size_t> acknowledged;
  std::set<Value> sent;
  std::set<std::string> marks_of_first_attempts;
  const auto operations = history.operations();
  for (std::size_t place = 0; place < operations.size(); ++place) {
    const Operation& update = operations[place];
    if (!strings::is_among(update.f, updates)) continue;
    const bool is_retry = has_retries && !sent.insert(update.input).second;
    if (update.outcome != Outcome::ok) continue;
    ++acknowledged[update.f];
    for (const std::string& mark : marks_of(response_to(update, transcript))) {
      by_mark[{update.f, mark}].push_back(place);
      if (!is_retry) marks_of_first_attempts.insert(mark);
    }
  }
  std::vector<Candidate> candidates;
  std::set<std::vector<std::size_t>> known;
  for (auto& [key, places] : by_mark) {
    const auto& [f, mark] = key;
    // What only retries are told, such as "duplicate", promises that the request has taken effect.
    if (places.size() == acknowledged[f] || !marks_of_first_attempts.contains(mark)) continue;
    if (known.insert(places).second) candidates.push_back({f, std::move(places)});
  }
  std::ranges::stable_sort(candidates, std::greater(),
                           [](const Candidate& one) { return one.places.size(); });
  if (candidates.size() > max_candidates) candidates.resize(max_candidates);
  return candidates;
}

History with_failures(const History& history, const Candidate& candidate) {
  std::vector<Operation> operations(history.operations().begin(), history.operations().end());
  for (const std::size_t place : candidate.places) {
    operations[place].outcome = Outcome::fail;
    operations[place].output = {};
    operations[place].error = "precondition-failed";
  }
  return history_of(operations);
}

History with_reversed_transfers(const History& history) {
  std::vector<Operation> operations(history.operations().begin(), history.operations().end());
  for (Operation& operation : operations) {
    if (operation.f != "transfer") continue;
    const Value& sent = operation.input;
    operation.input = Value::map({{"amount", sent.field_or_nil("amount")},
                                  {"from", sent.field_or_nil("to")},
                                  {"to", sent.field_or_nil("from")}});
  }
  return history_of(operations);
}

}  // namespace

void doubt_soft_refusals(JudgedRun& run, const Transcript& transcript, const Workload& workload,
                         const Options& client) {
  std::vector<const Checker*> violated;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity != Validity::invalid) continue;
    const auto checker = std::ranges::find_if(
        workload.checkers, [&](const auto& one) { return one->name() == verdict.checker; });
    if (checker == workload.checkers.end()) return;  // it does not depend on the responses
    violated.push_back(checker->get());
  }
  const RunPlan& plan = run.record.plan;
  const bool has_retries = plan.workload == "exactly_once" || plan.workload == "delivery";
  CheckBudget budget = budget_of(plan);
  budget.steps /= max_candidates;
  const auto has_no_anomaly = [&](const History& history) {
    return std::ranges::all_of(violated, [&](const Checker* checker) {
      return guarded_check(*checker, history, budget).validity == Validity::valid;
    });
  };
  for (const Candidate& candidate : candidates_in(run.history, transcript, has_retries)) {
    if (candidate.f != "acquire" && client.has(candidate.f + "_answer")) continue;
    if (!has_no_anomaly(with_failures(run.history, candidate))) continue;
    const Operation& example = run.history.operations()[candidate.places.front()];
    doubt_anomalies(
        fmt::format("there is an anomaly only if responses to `{0}` like `{1}` acknowledge it "
                    "({2} of them), but they may be refusals; name the field that shows success in "
                    "`client.{0}_answer`",
                    candidate.f, shown(response_to(example, transcript)), candidate.places.size()),
        run.judgement, UnknownCause::undecided);
    return;
  }
  const auto has_owner = [&](const std::string& name) {
    return std::ranges::any_of(client.entries(), [&](const auto& entry) {
      return (entry.first.starts_with(name) || entry.first == "headers") &&
             strings::contains(entry.second.value.to_string(), "{owner}");
    });
  };
  if (plan.workload == "lock" && !(has_owner("acquire") && has_owner("release"))) {
    doubt_anomalies(
        "`client.acquire` and `client.release` do not both use {owner}, so the server may be "
        "unable to tell the clients apart",
        run.judgement, UnknownCause::undecided);
  }
  if (plan.workload == "bank" && has_no_anomaly(with_reversed_transfers(run.history))) {
    doubt_anomalies(
        "the bank is correct if each transfer moves money the other way; `{from}` and `{to}` seem "
        "to be swapped in `client.transfer`",
        run.judgement, UnknownCause::undecided);
  }
}

}  // namespace faultrig
