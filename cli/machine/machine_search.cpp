#include "cli/machine/machine_search.hpp"

#include <fmt/format.h>

#include <map>
#include <mutex>
#include <utility>

#include "campaign/search/plan_ground.hpp"
#include "cli/backend.hpp"
#include "cli/machine/machine_run.hpp"
#include "cli/machine/machine_trials.hpp"
#include "cli/search/search_runs.hpp"
#include "cli/search/stored_notes.hpp"
#include "cli/shell_words.hpp"
#include "harness/store.hpp"
#include "live/machine/machine_backend.hpp"

namespace faultrig {
namespace {

class SearchInMachines {
 public:
  SearchInMachines(const Experiment& experiment, const RunFlags& flags)
      : experiment_(experiment),
        flags_(flags),
        trials_(machine_for(experiment, flags.threads.value_or(1)), flags.runs_folder) {}

  ExitCode run() {
    constexpr std::uint64_t usual_runs = 40;
    const auto can = [this](Capability capability) {
      return backend_cannot(experiment_.plan.backend, capability).empty();
    };
    SearchMeans means;
    means.ground = ground_of_plan(experiment_.plan, experiment_.manifest, experiment_.faults, can);
    means.ground.run = [this](const RunPlan& plan, bool is_seed_alone, const auto& should_stop) {
      return try_plan(plan, is_seed_alone, should_stop);
    };
    means.usual_runs = usual_runs;
    means.threads = live::machines_at_once(trials_.parts().memory_mb);
    means.report = [this](const SearchFind& find) { return keep(failed_.at(to_toml(find.plan))); };
    return search_and_report(experiment_, flags_, means);
  }

 private:
  std::optional<SearchedRun> try_plan(const RunPlan& plan, bool is_seed_alone,
                                      const std::function<bool()>& should_stop) {
    const std::string repeat_with =
        is_seed_alone ? command_to_repeat(flags_, plan)
                      : fmt::format("{} run --plan {}/plan.toml", shell_word(flags_.program),
                                    folder_in_machine(plan));
    std::optional<MachineTrial> trial = trials_.run(plan, repeat_with, should_stop);
    if (!trial) return std::nullopt;
    SearchedRun run = searched_run_in(trial->folder, plan, experiment_.manifest);
    run.outcome = seed_outcome(trial->verdict, *plan.seed);
    const std::lock_guard lock(mutex_);
    // The find is of the first batch that has any.
    if (run.outcome.validity == Validity::invalid && failed_.size() < searched_at_once) {
      failed_.emplace(to_toml(plan), std::move(*trial));
    } else {
      MachineTrials::drop(*trial);
    }
    return run;
  }

  ExitCode keep(const MachineTrial& trial) const {
    const std::filesystem::path folder = MachineTrials::keep(trial, flags_.runs_folder);
    if (flags_.junit) write_file(*flags_.junit, trial.outcome.junit);
    if (flags_.html) write_file(*flags_.html, read_file(folder / "report.html"));
    say_words(trial.outcome, trial.plan, folder, flags_.quiet);
    return static_cast<ExitCode>(trial.outcome.end.exit_code);
  }

  const Experiment& experiment_;
  const RunFlags& flags_;
  MachineTrials trials_;
  std::mutex mutex_;
  std::map<std::string, MachineTrial> failed_;  // by their plans
};

}  // namespace

ExitCode run_search_in_machines(const Experiment& experiment, const RunFlags& flags) {
  return SearchInMachines(experiment, flags).run();
}

}  // namespace faultrig
