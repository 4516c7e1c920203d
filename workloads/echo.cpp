#include "workloads/echo.hpp"

#include <fmt/format.h>

#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/expected_answers.hpp"
#include "harness/generators/basics.hpp"
#include "workloads/final_operations.hpp"
#include "workloads/parts.hpp"

namespace faultrig {
namespace {

GeneratorPtr echo_load() {
  return from_state(std::int64_t{1}, [](std::int64_t& next, const GeneratorContext&) {
    return std::optional(OperationSpec{"echo", Value(fmt::format("please echo {}", next++))});
  });
}

}  // namespace

Value EchoCodec::request(const Invocation& invocation) const {
  return Value::map({{"type", "echo"}, {"echo", invocation.value}});
}

Completion EchoCodec::reply(const Invocation& invocation, const Value& body) const {
  const auto refused = completion_unless("echo_ok", *this, invocation, body);
  if (refused) return *refused;
  const Value* echo = body.find("echo");
  if (echo == nullptr) return wrong_shape("echo_ok with the echo", body);
  return {Outcome::ok, *echo, std::nullopt};
}

WorkloadMaker read_echo_workload(const RunPlan& plan) {
  options_of_workload("echo", plan.workload_options);  // it has none of its own
  return [settings = read_workload_settings(plan, {"echo"})] {
    Workload workload;
    workload.is_hard_to_order = true;
    workload.codec = std::make_unique<EchoCodec>();
    workload.main = main_phase(settings, echo_load());
    workload.probe = probe_with({"echo", Value("still there?")});
    FinalPhase last;
    last.steps = [](std::size_t, std::size_t) {
      return std::vector<OperationSpec>{{"echo", Value("the last one")}};
    };
    last.patience = settings.settle;
    workload.final = final_operations(std::move(last));
    workload.checkers.push_back(make_echo_checker());
    workload.checkers.push_back(
        std::make_unique<ActivityChecker>(std::vector<std::string>{"echo"}));
    return workload;
  };
}

}  // namespace faultrig
