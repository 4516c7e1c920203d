#include "cli/try_steps.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/run/service.hpp"

namespace faultrig {
namespace {

// The fields that lead to `wanted`, as `client.answer` has them; empty if it is in none.
std::string field_path_to(const Value& wanted, const Value& within) {
  if (!within.is_map()) return "";
  for (const auto& [name, value] : within.as_map()) {
    if (value == wanted) return name;
    const std::string rest = field_path_to(wanted, value);
    if (!rest.empty()) return fmt::format("{}.{}", name, rest);
  }
  return "";
}

std::string advice_on_value(const Value& expected, const Value& read, bool is_http) {
  if (const std::string path = field_path_to(expected, read); is_http && !path.empty()) {
    return fmt::format(
        "The value is in a field of the response, so set `answer = \"{}\"` in [client]. If "
        "`answer` is already set, add this field to it after a dot.",
        path);
  }
  if (read == Value(expected.to_string())) {
    return "The number came back as a string. Remove any quotes around the placeholder, and have "
           "the system return the JSON value that it was given.";
  }
  if (expected.is_nil()) {
    return fmt::format("Where there is no value, the response must be null or {}.",
                       is_http ? "status 404" : "error 20");
  }
  return "Check that both requests address the same data, and that the value is sent in the form "
         "that the system expects. If the system applies writes asynchronously, this is a real "
         "stale read.";
}

std::string advice_on_error(const std::string& error, const std::string& operation, bool is_http) {
  const auto says = [&](std::string_view words) { return error.find(words) != std::string::npos; };
  if (says("expected field")) {
    return "Set `client.answer` to the field that holds the value, or remove it if the whole body "
           "is the value. A key that does not exist must give null in that field, or status 404.";
  }
  if (says("redirected to")) {
    return "If a redirected request has no effect, add its status to `client.refusals`.";
  }
  if (error_word(error) == "not-supported") {
    return fmt::format("Add `unsupported = [\"{}\"]` at the top of the manifest.", operation);
  }
  if (transport_failure_of(error) == TransportFailure::timed_out) {
    return "Check `client.protocol` and the port, or allow more time with --timeout.";
  }
  if (is_http && says("status ")) {
    return fmt::format("Check the method, the path, the headers and the body of `client.{}`.",
                       operation);
  }
  return "Check `client.protocol`, the port and the node's log.";
}

}  // namespace

std::vector<TryStep> try_steps(const RunPlan& plan) {
  const auto is_on = [&](const std::string& operation) {
    return plan.workload_options.integer(operation + "_weight", 1, 0, INT64_MAX) > 0;
  };
  const Value key = 0;
  const auto read = [&](const Value& expected) { return TryStep{{"read", {}, key}, expected}; };
  const std::string& workload = plan.workload;
  if (workload == "set" && !plan.workload_options.has("bodies")) {
    return {{{"read"}}, {{"add", 17}}, {{"read"}, Value::list({17})}};
  }
  if (workload == "queue") return {{{"dequeue"}}, {{"enqueue", 17}}, {{"dequeue"}, 17}};
  if (workload == "unique_ids") return {{{"generate"}}, {{"generate"}}};
  if ((workload != "register" && workload != "delete") || !is_on("write")) return {};
  std::vector<TryStep> steps = {read({}), {{"write", 17, key}}, read(17)};
  if (workload == "delete") {
    steps.insert(steps.end(), {{{"delete", {}, key}}, read({})});
  } else if (is_on("cas")) {
    steps.insert(steps.end(), {{{"cas", Value::list({17, 18}), key}},
                               {{"cas", Value::list({17, 19}), key}, std::nullopt, true},
                               read(18)});
  }
  return steps;
}

std::string problem_with(const TryStep& step, const Event& outcome, bool is_http) {
  const std::string error = outcome.error.value_or("");
  if (step.must_fail && outcome.type == EventType::fail) return "";
  if (step.must_fail) {
    return fmt::format(
        "A compare-and-set from a value that is no longer there must fail. Check that the request "
        "carries its condition, and that the system rejects it with {}.",
        is_http ? "status 409 or 412, or one in `client.refusals`" : "error 22");
  }
  if (outcome.type != EventType::ok) {
    return fmt::format("The `{}` request did not succeed. {}", outcome.f,
                       advice_on_error(error, outcome.f, is_http));
  }
  if (!step.expected || outcome.value == *step.expected) return "";
  return fmt::format("The `{}` request returned {} instead of {}. {}", outcome.f,
                     printable(outcome.value.to_string()), step.expected->to_string(),
                     advice_on_value(*step.expected, outcome.value, is_http));
}

}  // namespace faultrig
