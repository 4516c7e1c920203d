#include "experiment/unclear_effects.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "harness/client.hpp"

namespace faultrig {
namespace {

bool is_declined_as_done(const Operation& add) {
  const std::string error = strings::lower_case(add.error.value_or(""));
  return add.outcome == Outcome::fail &&
         strings::contains_any(error, {"duplicate", "already", "exists"}) &&
         !strings::contains_any(error, {"progress", "processing", "being", "pending", "flight",
                                        "running", "outstanding", " fail", "lock", "retry"});
}

// Nil if the text has none.
Value first_number_in(std::string_view text) {
  constexpr const char* digits = "0123456789";
  text.remove_prefix(std::min(text.find_first_of(digits), text.size()));
  const auto number = whole<std::int64_t>(text.substr(0, text.find_first_not_of(digits)));
  return number ? Value(*number) : Value();
}

}  // namespace

void doubt_unclear_effects(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  if (record.simulation || record.plan.workload != "exactly_once") return;
  std::map<Value, std::vector<const Operation*>> attempts;
  const Operation *first_read = nullptr, *last_read = nullptr;
  for (const Operation& operation : operations) {
    if (operation.f == "add") attempts[operation.input].push_back(&operation);
    if (operation.f != "read" || !operation.output.is_list()) continue;
    if (first_read == nullptr) first_read = &operation;
    last_read = &operation;
  }
  if (last_read == nullptr || !record.recovered || !record.interrupted.empty()) return;
  std::set<Value> rows(last_read->output.as_list().begin(), last_read->output.as_list().end());
  for (const auto& [element, adds] : attempts) {
    const Operation& last = *adds.back();
    if (adds.size() == 1 || rows.contains(element) || !is_declined_as_done(last) ||
        last.invoke_time + std::chrono::seconds(2) > last_read->invoke_time) {
      continue;
    }
    return add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
                     fmt::format("request {} never took effect, but its retry was declined as a "
                                 "duplicate ({}); if that status confirms a request, list it in "
                                 "`client.done`",
                                 element.to_string(), printable(last.error.value_or(""))));
  }
  for (const Value& old : first_read->output.as_list()) rows.erase(old);
  std::erase_if(rows, [](const Value& row) { return !row.is_string(); });
  const auto is_of_repeated_request = [&](const Value& row) {
    const auto adds = attempts.find(first_number_in(row.as_string()));
    return adds != attempts.end() && adds->second.size() > 1;
  };
  if (rows.empty() || !std::ranges::all_of(rows, is_of_repeated_request)) return;
  add_doubt(
      verdict, {UnknownCause::undecided, possible_anomaly},
      fmt::format("new rows such as {} appeared only for requests that were repeated, so they "
                  "may be duplicates; have `client.read` return each element as it was sent",
                  printable(rows.begin()->to_string())));
}

}  // namespace faultrig
