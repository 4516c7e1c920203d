#include "runner/runner.hpp"

#include <fmt/format.h>

#include <cstdio>

#include "checkers/history/shown_text.hpp"
#include "experiment/varied_options.hpp"
#include "harness/errors.hpp"
#include "runner/live_runner.hpp"
#include "runner/machine/machine_replay.hpp"
#include "runner/machine/vm_runner.hpp"
#include "runner/output.hpp"
#include "runner/simulation_runner.hpp"

namespace faultrig {

Trial Runner::keep(const Trial& trial) {
  const RunRequest& original = trial.request;
  return run(
      {.seed = original.seed, .plan = original.plan, .past = original.past, .is_stored = true}, {});
}

Trial Runner::present(const Trial& trial) {
  if (trial.request.control_of.empty()) return keep(trial);
  // A control run is already stored, but has not been printed.
  present_folder(trial, read_file(trial.folder / "story.txt"),
                 std::filesystem::path(output_.runs_folder) / "latest");
  fmt::print("\nreport  {} show {}\n", shell_word(output_.program),
             shell_word(trial.folder.string()));
  std::fflush(stdout);
  return trial;
}

void Runner::present_folder(const Trial& trial, const std::string& text,
                            const std::filesystem::path& latest) const {
  fmt::print("{}", text);
  std::fflush(stdout);
  if (trial.folder.empty()) return;
  std::error_code ignored;  // the link is optional, since the text names the run's folder
  std::filesystem::remove(latest, ignored);
  std::filesystem::create_symlink(trial.folder.lexically_relative(latest.parent_path()), latest,
                                  ignored);
  const RunResult& result = trial.result;
  const RunPlan& plan = experiment_.plan;
  const std::string title = fmt::format("{} {}", portable_target_name(plan), plan.workload);
  write_named_files(
      {nullptr, {}, result.verdicts, result.validity, static_cast<int>(result.exit_code), title},
      {.junit = output_.junit});
  const std::filesystem::path page = trial.folder / "report.html";
  if (output_.html && std::filesystem::exists(page)) write_file(*output_.html, read_file(page));
}

Trial Runner::restore(const StoredRun& stored, bool must_repeat, const Cancellation& cancellation) {
  Trial trial = run({.seed = *stored.plan.seed}, cancellation);
  if (must_repeat && !trial.was_cancelled && trial.result.digest != stored.digest) {
    throw UsageError(fmt::format("`{}` is not reproducible, so it cannot be branched",
                                 visible_line(stored.folder.string())),
                     "`faultrig replay` shows what differs");
  }
  return trial;
}

RunPlan Runner::plan_for(const RunRequest& request) const {
  RunPlan plan = request.plan ? *request.plan : experiment_.plan;
  plan.seed = request.seed;
  draw_options(experiment_.manifest, plan);
  return plan;
}

std::string Runner::repeat_command(const RunRequest& request, const std::string& folder) const {
  if (!request.plan && !experiment_.command.empty()) {
    return fmt::format("{} --seed {}", experiment_.command, request.seed);
  }
  if (folder.empty()) return "";
  return fmt::format("{} run --plan {}", shell_word(output_.program),
                     shell_word(folder + "/plan.toml"));
}

Trial InProcessRunner::run(const RunRequest& request, const Cancellation& cancellation) {
  Trial trial{request};
  std::optional<RunFolder> folder;
  if (request.is_stored) {
    const std::filesystem::path runs = request.control_of.empty()
                                           ? std::filesystem::path(output_.runs_folder)
                                           : request.control_of / "controls";
    folder = RunFolder::create(runs, plan_for(request).name);
    trial.folder = folder->path();
  }
  // The trial counts as cancelled only if the run has seen the request.
  const Cancellation tracked([&] {
    Stop stop = cancellation.reason();
    if (stop) trial.was_cancelled = true;
    return stop;
  });
  trial.run = execute(request, folder ? &*folder : nullptr, tracked);
  RunRecord& record = trial.run.record;
  if (record.repeat_with.empty()) record.repeat_with = repeat_command(request, trial.folder);
  trial.result = result_of(trial.run);
  if (!folder) return trial;
  if (!request.control_of.empty()) {
    trial.result.exit_code = report_run(trial.run, *folder, {.is_silent = true});
    return trial;
  }
  if (request.before_report) request.before_report(trial);
  if (!trial.proved_by_control.empty()) {
    trial.result.exit_code = report_run(trial.run, *folder, {.is_silent = true});
    fmt::print("{}: {}\n", visible_line(trial.folder.string()), trial.proved_by_control);
    std::fflush(stdout);
    return trial;
  }
  trial.result.exit_code = report_run(trial.run, *folder, output_);
  if (output_.ladder) say_ladder(trial.run.history, experiment_.workload().model, record.plan);
  return trial;
}

std::unique_ptr<Runner> make_runner(Experiment experiment, OutputOptions output, int runs_at_once) {
  const BackendTraits traits = traits_of(experiment.plan.backend);
  if (traits.is_simulated) return make_simulation_runner(std::move(experiment), std::move(output));
  if (!traits.runs_in_vm) return make_live_runner(std::move(experiment), std::move(output));
  return make_vm_runner(std::move(experiment), std::move(output), runs_at_once);
}

std::unique_ptr<Runner> make_runner(const StoredRun& stored, OutputOptions output) {
  if (was_in_machine(stored)) return make_vm_runner(stored, std::move(output));
  expect_simulated(stored);
  return make_simulation_runner(experiment_of(read_simulation(stored.plan, stored.manifest)),
                                std::move(output));
}

}  // namespace faultrig
