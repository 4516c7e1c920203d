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
  if (!flags.search && !flags.seeds && !flags.until_anomaly) {
    const std::uint64_t seed = *experiment.plan.seed;
    std::optional<PlanVariation> variation = variation_of_attempts(experiment, flags);
    const BackendTraits traits = traits_of(experiment.plan.backend);
    AttemptOptions attempts{variation ? &*variation : nullptr, 1, !flags.no_controls};
    if (experiment.plan.expected_attempts == 1 || flags.threads.value_or(1) == 1 || variation ||
        traits.is_deterministic || traits.uses_remote_hosts) {
      return run_attempts(*make_runner(std::move(experiment), output), seed, attempts);
    }
    attempts.threads = static_cast<unsigned>(*flags.threads);
    OutputOptions children = output;
    children.runs_folder = RunFolder::create(std::filesystem::path(flags.runs_folder) / "attempts",
                                             experiment.plan.name)
                               .path()
                               .string();
    return run_attempts(*make_subprocess_runner(std::move(experiment), children, false), seed,
                        attempts);
  }
  if (!traits_of(experiment.plan.backend).is_deterministic) {
    if (flags.search) return run_hunt(std::move(experiment), flags);
    throw UsageError(
        "--seeds and --until-anomaly need a deterministic backend",
        "add --backend sim or --backend vm, or use --attempts or --search for live runs");
  }
  const auto runner = make_runner(std::move(experiment), output, flags.threads.value_or(1));
  return runner->host(
      [&] { return flags.search ? run_search(*runner, flags) : run_seeds(*runner, flags); });
}

}  // namespace faultrig
