#include "experiment/targets.hpp"

#include <fmt/format.h>

#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/secret.hpp"
#include "harness/plan/wrapped_commands.hpp"

namespace faultrig {

#define BUNDLED_TARGET(name)          \
  namespace name {                    \
  SimulatedTarget simulated_target(); \
  }
#include "bundled_targets.inc"
#undef BUNDLED_TARGET

namespace {

const std::vector<SimulatedTarget>& catalog() {
#define BUNDLED_TARGET(name) name::simulated_target(),
  static const std::vector<SimulatedTarget> targets = {
#include "bundled_targets.inc"
  };
#undef BUNDLED_TARGET
  return targets;
}

}  // namespace

const SimulatedTarget* find_simulated_target(const TargetManifest& manifest) {
  if (manifest.command.empty()) return nullptr;
  if (!behind_stdio(manifest.command).empty()) {
    return find_program_target == nullptr ? nullptr : find_program_target(manifest);
  }
  for (const SimulatedTarget& target : catalog()) {
    if (manifest.command.front() == "{bin}/" + target.name) return &target;
  }
  return nullptr;
}

std::vector<std::string> simulated_targets() {
  std::vector<std::string> names;
  for (const SimulatedTarget& target : catalog()) names.push_back(target.name);
  return names;
}

std::map<std::string, Value> target_options(const RunPlan& plan, const TargetManifest& manifest) {
  const Options given = revealed_target_options(plan, manifest);
  std::map<std::string, Value> options;
  for (const auto& [name, entry] : given.entries()) options[name] = entry.value;
  return options;
}

namespace {

// The target does not say which of its options is wrong: it is the one without which all is well.
SourcePlace place_to_blame(const SimulatedTarget& target, const NodeSettings& settings,
                           const Surroundings& around, const RunPlan& plan,
                           const TargetManifest& manifest) {
  for (const auto& [name, entry] : plan.target_options.entries()) {
    NodeSettings without = settings;
    without.options[name] = manifest.options.entries().at(name).value;
    try {
      target.check(without, around);
      return plan.target_options.place(name);
    } catch (const UsageError&) {
      // Another one, or several together.
    }
  }
  return place_of(plan, "target");
}

// A bundled target that relies on the speed of clocks, for leases or time intervals, has the option
// `clock_ratio`. One drifting clock may be fast and another slow.
void refuse_wild_clocks(const RunPlan& plan, const std::string& target,
                        const std::map<std::string, Value>& options) {
  const auto option = options.find("clock_ratio");
  if (option == options.end() || plan.has_own_manifest()) return;
  const std::int64_t ratio = option->second.as_integer();
  const std::int64_t most_ppm = 1'000'000 * (ratio - 1) / (ratio + 1);
  for (const auto* tables : {&plan.fault_options, &plan.fault_script}) {
    for (const Options& table : *tables) {
      const std::int64_t drift = table.integer("drift_ppm", 0, -1'000'000, 1'000'000);
      if (std::abs(drift) <= most_ppm) continue;
      throw table.error(
          "drift_ppm",
          fmt::format("target `{}` tolerates a clock drift of {} ppm, but not {}", target, most_ppm,
                      std::abs(drift)),
          "leases and time intervals are safe only while clock drift has a known bound (Gray and "
          "Cheriton, 1989; Corbett et al., 2012): reduce the drift, or raise target.clock_ratio");
    }
  }
}

Surroundings surroundings_of(const RunPlan& plan) {
  constexpr std::int64_t unlimited_rate = 10'000;
  const std::int64_t seconds = std::chrono::ceil<std::chrono::seconds>(plan.duration).count();
  Surroundings around{static_cast<std::size_t>(plan.nodes),
                      {},
                      !traits_of(plan.backend).is_simulated,
                      plan.latency,
                      seconds * (plan.rate > 0 ? plan.rate : unlimited_rate)};
  for (const auto& [name, entry] : plan.workload_options.entries()) {
    around.workload_options[name] = entry.value;
  }
  return around;
}

}  // namespace

std::chrono::milliseconds convergence_delay(const RunPlan& plan, const TargetManifest& manifest) {
  constexpr std::chrono::milliseconds max_delay = std::chrono::hours(1);
  if (traits_of(plan.backend).is_simulated || !behind_stdio(manifest.command).empty()) return {};
  const SimulatedTarget* const target = find_simulated_target(manifest);
  if (target == nullptr || !target->convergence_delay) return {};
  check_target(plan, manifest);
  const NodeSettings settings{{}, target_options(plan, manifest), plan.workload};
  return std::min(target->convergence_delay(settings, surroundings_of(plan)), max_delay);
}

std::string skipped_deadlines(const RunPlan& plan, const TargetManifest& manifest) {
  if (traits_of(plan.backend).is_simulated || !behind_stdio(manifest.command).empty()) return "";
  const SimulatedTarget* const target = find_simulated_target(manifest);
  if (target == nullptr || !target->why_no_deadlines) return "";
  check_target(plan, manifest);
  const NodeSettings settings{{}, target_options(plan, manifest), plan.workload};
  const std::string why = target->why_no_deadlines(settings, surroundings_of(plan));
  return why.empty() ? "" : "the system's own deadlines after healing were not checked: " + why;
}

void check_target(const RunPlan& plan, const TargetManifest& manifest) {
  // Whether a program can be simulated is no question of a live run.
  if (!traits_of(plan.backend).is_simulated && !behind_stdio(manifest.command).empty()) return;
  const SimulatedTarget* target = find_simulated_target(manifest);
  if (target == nullptr && !manifest.command.empty() &&
      manifest.command.front() == "{bin}/" + manifest.name) {
    throw EnvironmentError("cannot run", manifest.name + ", which is not part of this build", 0,
                           "`./dev demo` and `./dev test` build only some; `./dev build` builds "
                           "all reference systems");
  }
  if (target == nullptr || !target->check) return;
  const Surroundings around = surroundings_of(plan);
  const NodeSettings settings{{}, target_options(plan, manifest), plan.workload};
  try {
    target->check(settings, around);
  } catch (const NotSimulatableError&) {
    throw;  // no option is to blame, and the grader has its own advice
  } catch (const UsageError& error) {
    throw place_to_blame(*target, settings, around, plan, manifest)
        .error(fmt::format("target `{}`: {}", manifest.name, error.message), error.hint);
  }
  refuse_wild_clocks(plan, manifest.name, settings.options);
}

}  // namespace faultrig
