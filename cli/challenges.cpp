#include "cli/challenges.hpp"

#include <fmt/format.h>

#include "experiment/challenges.hpp"
#include "experiment/service_limits.hpp"
#include "harness/errors.hpp"

namespace faultrig {

void apply_challenge(RunFlags& flags) {
  const auto named = flags.fields.find("--challenge");
  if (named == flags.fields.end()) return;
  const Challenge& challenge = challenge_called(named->second, {});
  const auto set = [&](const char* flag, const std::string& value) {
    flags.fields.try_emplace(flag, value);
  };
  set("--workload", std::string(challenge.workload));
  set("--nodes", fmt::format("{}", challenge.nodes));
  set("--clients", fmt::format("{}", challenge.clients));
  set("--duration", fmt::format("{}s", challenge.seconds));
  set("--rate", fmt::format("{}", challenge.rate));
  set("--timeout", "5s");
  if (challenge.latency_ms > 0) set("--latency", fmt::format("{}ms", challenge.latency_ms));
  if (!challenge.availability.empty()) {
    set("--availability", std::string(challenge.availability));
  }
  if (!challenge.promise.empty()) set("--consistency", std::string(challenge.promise));
  if (!flags.faults) flags.faults = std::string(challenge.faults);
}

void check_goals(const RunPlan& plan) {
  if (!plan.challenge.empty()) challenge_called(plan.challenge, place_of(plan, "check.challenge"));
  place_of(plan, "check.limits").blame([&] { read_service_limits(plan.limits); });
  if (plan.availability.empty() || availability_in(plan.availability)) return;
  throw place_of(plan, "check.availability")
      .error(fmt::format("availability `{}`", plan.availability),
             "write total, or a number from 0 to 1");
}

}  // namespace faultrig
