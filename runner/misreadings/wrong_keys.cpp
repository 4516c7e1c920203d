// Readings under which the server does not find the key where the request templates put it.
#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/run/operation_errors.hpp"
#include "runner/misreadings/responses.hpp"

namespace faultrig {
namespace {

bool has_named_key(const std::string& request) {
  return strings::contains_any(request, {"={key}", "\":{key}", "\": {key}", "{key}\""});
}

}  // namespace

std::string explain_by_shared_lock(const InvalidRun& run) {
  constexpr std::size_t min_locks = 2;
  if (!has_named_key(run.client().text("acquire", ""))) return "";
  std::vector<Operation> operations = run.copy_of_operations();
  std::map<std::optional<Value>, std::int64_t> first_taken;
  for (const Operation& one : operations) {
    if (one.f == "acquire" && one.outcome != Outcome::fail)
      first_taken.try_emplace(one.key, one.invoked_at);
  }
  std::set<std::optional<Value>> refused;
  for (const Operation& one : operations) {
    const bool is_unused =
        !first_taken.contains(one.key) || one.completed_at < first_taken.at(one.key);
    if (one.f == "acquire" && is_unused && is_lock_refusal(one.error.value_or("")))
      refused.insert(one.key);
  }
  if (refused.size() < min_locks) return "";
  for (Operation& one : operations) one.key = Value(0);
  if (run.recheck(operations) == Validity::invalid) return "";
  return fmt::format(
      "all keys seem to share one lock, since {} were refused before anyone had taken them; "
      "check the name of the parameter or field that holds {{key}}",
      refused.size());
}

std::string explain_by_ignored_key(const InvalidRun& run) {
  constexpr std::size_t min_pairs = 10, min_values = 5;
  const Options& client = run.client();
  if (!run.responses().contains("read") || !has_named_key(client.text("read", ""))) {
    return "";
  }
  // The history may hide another key's value as old data, so this compares the responses.
  const std::string answer = client.text("read_answer", client.text("answer", ""));
  const auto value_of = [&](const SuccessResponse& read) {
    return read.fields.contains(answer) ? read.fields.at(answer) : Value(read.text);
  };
  const std::vector<SuccessResponse>& reads = run.responses().at("read");
  std::size_t pairs = 0, equal = 0;
  std::set<Value> shared;
  for (std::size_t i = 1; i < reads.size(); ++i) {
    const SuccessResponse &first = reads[i - 1], &second = reads[i];
    if (second.index != first.index + 1 ||
        run.operation_of(first).key == run.operation_of(second).key ||
        (run.operation_of(first).output.is_nil() && run.operation_of(second).output.is_nil())) {
      continue;
    }
    ++pairs;
    if (value_of(first) != value_of(second)) continue;
    ++equal;
    shared.insert(value_of(first));
  }
  if (pairs < min_pairs || shared.size() < min_values || 4 * equal < 3 * pairs) return "";
  return fmt::format(
      "all keys seem to share one value, as in {} of {} successive reads of different keys; check "
      "the name of the parameter or field that holds {{key}}",
      equal, pairs);
}

std::string explain_by_value_as_key(const InvalidRun& run) {
  const std::string read = run.client().text("read", "");
  const std::size_t path = read.find(" /"), key = read.find("/{key}");
  if (key == std::string::npos || path > key ||
      !strings::contains(run.client().text("write", ""),
                         read.substr(path, key - path) + "/{value}/{key}")) {
    return "";
  }
  return "the path of `client.write` has {value} where that of `client.read` has {key}; check "
         "their order";
}

}  // namespace faultrig
