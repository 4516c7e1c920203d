#include "runner/misreadings/responses.hpp"

#include <algorithm>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/guarded_check.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/quoted_integer.hpp"
#include "checkers/invariants/transfers.hpp"

namespace faultrig {
namespace {

void add_response_fields(const Value& value, const std::string& path,
                         std::map<std::string, Value>& fields) {
  const std::string prefix = path.empty() ? "" : path + ".";
  if (value.is_map()) {
    for (const auto& [name, field] : value.as_map())
      add_response_fields(field, prefix + name, fields);
  } else if (!value.is_list()) {
    fields[path] = unquoted_integer(value);
  } else if (!value.as_list().empty()) {
    add_response_fields(value.as_list().front(), prefix + "0", fields);
    if (value.as_list().size() > 1) fields[prefix + "1"] = Value();
  }
}

// The status line precedes the body.
std::map<std::string, Value> fields_of_response(const std::string& text) {
  const std::size_t begin = text.find_first_of("{["), end = text.find_last_of("}]");
  if (end == std::string::npos || begin > end) return {};
  try {
    std::map<std::string, Value> fields;
    add_response_fields(parse_json(text.substr(begin, end + 1 - begin)), "", fields);
    return fields;
  } catch (const JsonError&) {
    return {};
  }
}

}  // namespace

InvalidRun::InvalidRun(const JudgedRun& run, const Transcript& transcript, const Options& client,
                       const std::vector<std::string>& last_list,
                       std::vector<const Checker*> violated)
    : run_(run), client_(client), last_list_(last_list), violated_(std::move(violated)) {
  const auto operations = run.history.operations();
  for (std::size_t index = 0; index < operations.size(); ++index) {
    if (operations[index].outcome != Outcome::ok) continue;
    const std::vector<SentRequest> requests = transcript.requests_of(operations[index].invoked_at);
    const bool is_http = !requests.empty() && requests.back().response.starts_with("HTTP/");
    const std::string text = is_http ? requests.back().response : "";
    responses_[operations[index].f].push_back(
        {index, text, fields_of_response(text),
         is_http || requests.empty() ? "" : requests.back().response});
  }
}

std::vector<Operation> InvalidRun::copy_of_operations() const {
  return {run_.history.operations().begin(), run_.history.operations().end()};
}

bool InvalidRun::is_violated(std::string_view checker) const {
  return std::ranges::count(violated_, checker, &Checker::name) > 0;
}

bool InvalidRun::shows_no_update() const {
  return std::ranges::any_of(run_.judgement.verdicts, [](const Verdict& verdict) {
    return verdict.checker == checks::activity && verdict.why.cause == UnknownCause::nothing_shown;
  });
}

Validity InvalidRun::recheck(const std::vector<Operation>& operations) const {
  // A reading under which declines no longer follow the funds must not get a more lenient check.
  std::vector<Operation> reread = operations;
  for (Operation& one : reread) {
    if (one.f == "transfer" && is_declined_transfer(one.outcome, one.error))
      one.error = "precondition-failed";
  }
  CheckBudget budget = budget_of(record().plan);
  budget.steps /= max_readings;
  const History history = history_of(reread);
  Validity validity = Validity::valid;
  for (const Checker* checker : violated_) {
    validity = worst(validity, guarded_check(*checker, history, budget).validity);
  }
  return validity;
}

}  // namespace faultrig
