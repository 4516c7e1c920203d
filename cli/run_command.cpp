// `faultrig run`: resolves the flags, and hands the runner of the backend to the mode that they ask
// for.
#include <csignal>
#include <random>

#include "campaign/search/variation.hpp"
#include "campaign/seeds.hpp"
#include "cli/commands.hpp"
#include "cli/resolve/merge.hpp"
#include "cli/search/search_runs.hpp"
#include "harness/errors.hpp"
#include "runner/live_runner.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

// Live attempts vary the faults that the user has left to their default. A program without a
// manifest has none by default, and then gets none. Containers and remote hosts may refuse a
// fault only once they run, which would fail a command that names no such fault.
std::optional<PlanVariation> variation_of_attempts(const Experiment& experiment,
                                                   const RunFlags& flags) {
  const RunPlan& plan = experiment.plan;
  if (plan.expected_attempts == 1 || !flags.plan.empty() || plan.faults.empty() ||
      !traits_of(plan.backend).runs_in_namespaces) {
    return std::nullopt;
  }
  PlanVariation variation(merged_plan(flags), PlanSource::flags, experiment, plan.duration);
  if (!variation.varies_faults()) return std::nullopt;
  // Only a search finds out whether the system syncs its files at all.
  variation.leave_out(Capability::power, "");
  return variation;
}

ExitCode run_plan_attempts(Experiment experiment, const RunFlags& flags,
                           const OutputOptions& output) {
  const std::uint64_t seed = *experiment.plan.seed;
  std::optional<PlanVariation> variation = variation_of_attempts(experiment, flags);
  const BackendTraits traits = traits_of(experiment.plan.backend);
  AttemptOptions attempts{variation ? &*variation : nullptr, 1, !flags.no_controls};
  if (variation && flags.threads.value_or(1) > 1 && !output.quiet) {
    fmt::print(
        "attempts with varied faults run one at a time; --threads applies with --faults or "
        "--search\n");
  }
  const RunPlan& plan = experiment.plan;
  if (plan.expected_attempts > 1 && plan.faults.empty() && !is_scripted(plan) && !output.quiet) {
    fmt::print("these attempts inject no faults; add some with --faults\n");
  }
  if (experiment.plan.expected_attempts == 1 || flags.threads.value_or(1) == 1 || variation ||
      traits.is_deterministic || traits.uses_remote_hosts) {
    return run_attempts(*make_runner(std::move(experiment), output), seed, attempts);
  }
  attempts.threads = static_cast<unsigned>(*flags.threads);
  OutputOptions children = output;
  children.runs_folder =
      RunFolder::create(std::filesystem::path(flags.runs_folder) / "attempts", experiment.plan.name)
          .path()
          .string();
  return run_attempts(*make_subprocess_runner(std::move(experiment), children, false), seed,
                      attempts);
}

enum class StrategyKind { attempts, seeds, deterministic_search, live_search };

StrategyKind choose_strategy(const RunFlags& flags, const RunPlan& plan) {
  if (!flags.search && !flags.seeds && !flags.until_anomaly) return StrategyKind::attempts;
  if (traits_of(plan.backend).is_deterministic) {
    return flags.search ? StrategyKind::deterministic_search : StrategyKind::seeds;
  }
  if (flags.search) return StrategyKind::live_search;
  throw UsageError(
      "--seeds and --until-anomaly need a deterministic backend",
      "add --backend sim or --backend vm, or use --attempts or --search for live runs");
}

ExitCode run_campaign_with(StrategyKind strategy, Experiment experiment, const RunFlags& flags,
                           const OutputOptions& output) {
  if (strategy == StrategyKind::attempts) {
    return run_plan_attempts(std::move(experiment), flags, output);
  }
  if (strategy == StrategyKind::live_search) return run_hunt(std::move(experiment), flags);
  const auto runner = make_runner(std::move(experiment), output, flags.threads.value_or(1));
  return runner->host([&] {
    return strategy == StrategyKind::seeds ? run_seeds(*runner, flags) : run_search(*runner, flags);
  });
}

}  // namespace

ExitCode run_command(const RunFlags& flags) {
  // A file size limit is then an error of write(2), which is told like a full disk.
  std::signal(SIGXFSZ, SIG_IGN);
  if (flags.exhaustive.is_asked) return run_exhaustive(flags);
  std::random_device entropy;
  // The seed is short enough to be typed again.
  Experiment experiment = resolve_experiment(flags, entropy() % 1'000'000);
  if (experiment.machines.dry_run) {
    experiment.machines.dry_run();
    return ExitCode::valid;
  }
  const OutputOptions output = output_options(flags);
  if (const std::optional<ExitCode> code = run_inside_vm(experiment, output)) return *code;

  const StrategyKind strategy = choose_strategy(flags, experiment.plan);
  return run_campaign_with(strategy, std::move(experiment), flags, output);
}

}  // namespace faultrig
