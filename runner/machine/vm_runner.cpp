#include "runner/machine/vm_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <map>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "experiment/checked_run.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/run_folder.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/service.hpp"
#include "harness/sim/run_listener.hpp"
#include "harness/store.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/machine/work_folder.hpp"
#include "reports/words.hpp"
#include "runner/backend.hpp"
#include "runner/machine/machine_replay.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {

// Replays a finished run to a listener, from its folder: the events that nodes logged, and the
// errors that clients got. Log times are up to a tenth of a second late. Requires the record and
// the history of `run`. Cost: reading the logs.
void replay_logs(const std::filesystem::path& folder, const JudgedRun& run,
                 const TargetManifest& manifest, sim::RunListener& listener);

namespace {

// Without what every line has, which would hide the numbers of the event.
Value own_fields(const Value& line) {
  Value::Map fields = line.is_map() ? line.as_map() : Value::Map();
  std::erase_if(fields,
                [](const auto& field) { return field.first == "t" || field.first == "seq"; });
  return Value(std::move(fields));
}

std::vector<TraceEvent> logged_events(const std::filesystem::path& folder,
                                      const TargetManifest& manifest) {
  std::vector<TraceEvent> events;
  Time now{};
  const auto keep = [&](const TraceEvent& event) {
    events.push_back({event.node, event.event, own_fields(event.fields), now});
  };
  LogWatch patterns(manifest);
  patterns.set_event_sink(keep);
  for (const StoredLog& log : logs_of_run(folder)) {
    for_each_log_line(log, 0, [&](std::string_view line, Time at) {
      now = at;
      if (!log.is_trace) return patterns.take_line(log.node, std::string(line));
      if (const std::optional<TraceEvent> event = read_trace_line(log.node, line)) keep(*event);
    });
  }
  return events;
}

namespace fs = std::filesystem;

// Trial::backend_state of a run that is not stored.
struct UnstoredVmRun {
  std::shared_ptr<live::WorkFolder> parent_folder;
  VmOutcome outcome;
};

class VmRunner final : public Runner {
 public:
  VmRunner(Experiment experiment, OutputOptions output, live::VmConfig parts)
      : Runner(std::move(experiment), std::move(output)), parts_(std::move(parts)) {}

  unsigned default_threads() const override { return live::max_parallel_vms(parts_.memory_mb); }

  // All seeds start from one healthy cluster, unless the plan says how they are to start.
  void prepare_for_seeds(const Cancellation& cancellation) override {
    RunPlan healthy = experiment_.plan;
    Options& options = own_backend_options(healthy);
    if (options.has("start")) return;
    options.set("start", "healthy");
    try {
      snapshot_healthy_cluster(parts_, healthy, [&] { return cancellation.reason().why; });
      experiment_.plan = std::move(healthy);
      experiment_.command += " --set machine.start=healthy";
    } catch (const EnvironmentError& error) {
      if (cancellation.is_requested()) return;
      fmt::print(stderr, "every seed starts its own cluster: {}\n", error.object);
    }
  }

  Trial run(const RunRequest& request, const Cancellation& cancellation) override {
    if (request.is_stored) return run_and_store(request, cancellation);
    UnstoredVmRun state{std::make_shared<live::WorkFolder>(output_.runs_folder), {}};
    Trial trial{request};
    trial.folder = state.parent_folder->path() / "run";
    fs::create_directory(trial.folder);
    state.outcome = execute(
        trial, [](std::string_view) {}, cancellation);
    if (trial.was_cancelled) return trial;
    if (!state.outcome.end.why.empty()) {
      trial.result = unfinished_result(UnknownCause::refused, state.outcome.end.why);
    } else if (request.listener != nullptr) {
      replay_logs(trial.folder, trial.run, experiment_.manifest, *request.listener);
    }
    trial.backend_state = std::move(state);
    return trial;
  }

  Trial keep(const Trial& trial) override {
    Trial kept = trial;
    kept.folder = RunFolder::create(output_.runs_folder, plan_for(trial.request).name).path();
    fs::remove(kept.folder);
    fs::rename(trial.folder, kept.folder);
    publish(kept, std::any_cast<const UnstoredVmRun&>(trial.backend_state).outcome);
    return kept;
  }

  // In a VM with other ingredients the run would begin differently, so no run can share its past.
  Trial restore(const StoredRun& stored, bool must_repeat, const Cancellation&) override {
    Trial trial{{.seed = *stored.plan.seed}};
    trial.folder = stored.folder;
    read_folder(trial);
    std::string others = changed_vm_dependencies(stored, parts_);
    if (others.empty()) trial.request_log = request_log_in_vm(stored, parts_);
    if (others.empty() || !must_repeat) return trial;
    others.pop_back();
    throw EnvironmentError(fmt::format("`{}` cannot be reproduced here, so it cannot be branched:",
                                       visible_line(stored.folder.string())),
                           others, 0, same_vm_advice);
  }

 private:
  Trial run_and_store(const RunRequest& request, const Cancellation& cancellation) {
    const RunFolder folder = RunFolder::create(output_.runs_folder, plan_for(request).name);
    Trial trial{request};
    trial.folder = folder.path();
    std::string held_back;
    const auto print_errors = [&](std::string_view text) {
      if (output_.quiet) {
        held_back += text;
      } else {
        fmt::print(stderr, "{}", text);
      }
    };
    const VmOutcome outcome = execute(trial, print_errors, cancellation);
    if (outcome.end.why.empty()) {
      publish(trial, outcome);
      if (outcome.output.empty()) fmt::print(stderr, "{}", held_back);  // why it came to nothing
      return trial;
    }
    // The folder of a VM that was stopped gets the reason, and what the VM's kernel printed.
    write_file(folder.file("console.txt"), outcome.end.console);
    if (!fs::exists(folder.file("history.jsonl"))) write_file(folder.file("history.jsonl"), "");
    RunRecord record;
    record.plan = plan_for(request);
    record.folder = folder.path().string();
    record.repeat_with = repeat_command(request, record.folder);
    if (trial.was_cancelled) {
      record.interrupted = Stop(outcome.end.why, cancellation.reason().cause);
    } else {
      record.environment_error = RunError{outcome.end.why};
    }
    trial.run = judge_run(std::move(record), {}, experiment_.workload());
    trial.result = result_of(trial.run);
    trial.result.exit_code = report_run(trial.run, folder, output_);
    return trial;
  }

  // Runs the VM, which fills the trial's folder, and reads that folder if the VM came to its end.
  VmOutcome execute(Trial& trial, const std::function<void(std::string_view)>& errors,
                    const Cancellation& cancellation) const {
    const RunRequest& request = trial.request;
    const RunPlan plan = plan_for(request);
    const auto should_stop = [&] {
      Stop stop = cancellation.reason();
      if (stop) trial.was_cancelled = true;
      return stop.why;
    };
    const live::RequestLog past = restored_past(request.past, plan, should_stop);
    // No plan says that a run shares a past, so only `replay` repeats such a run.
    const std::string command = past.empty()
                                    ? repeat_command(request, own_folder_placeholder)
                                    : std::string("faultrig replay ") + own_folder_placeholder;
    VmOutcome outcome = execute_in_vm(
        {parts_, plan, command, trial.folder, request.is_stored && output_.ladder, past}, errors,
        should_stop);
    trial.request_log = outcome.request_log;
    if (!outcome.end.why.empty()) return outcome;
    read_folder(trial);
    trial.result.exit_code = static_cast<ExitCode>(outcome.end.exit_code);
    return outcome;
  }

  // Empty if no VM can be saved at that moment: no client had been answered, the run was over, or
  // the clients follow a script.
  live::RequestLog restored_past(const SharedPast& shared, const RunPlan& plan,
                                 const std::function<std::string()>& should_stop) const {
    live::RequestLog past = live::request_log_until(shared.request_log, shared.until);
    if (past.empty() || shared.is_required) return past;
    if (!plan.workload_script.empty()) return {};
    try {
      live::ensure_snapshot(parts_, past, should_stop);
    } catch (const EnvironmentError&) {
      past.clear();
    }
    return past;
  }

  static void read_folder(Trial& trial) {
    trial.result = read_run_result(trial.folder).result;
    trial.run.record = record_of_run(trial.folder);
    trial.run.history = history_of_run(trial.folder);
  }

  void publish(const Trial& trial, const VmOutcome& outcome) const {
    if (output_.junit && !outcome.junit.empty()) write_file(*output_.junit, outcome.junit);
    const fs::path page = trial.folder / "report.html";
    if (output_.html && fs::exists(page)) write_file(*output_.html, read_file(page));
    print_vm_output(outcome, plan_for(trial.request), trial.folder, output_.quiet);
  }

  live::VmConfig parts_;
};

}  // namespace

void replay_logs(const std::filesystem::path& folder, const JudgedRun& run,
                 const TargetManifest& manifest, sim::RunListener& listener) {
  const RunPlan& plan = run.record.plan;
  std::vector<TraceEvent> events = logged_events(folder, manifest);
  for (const Operation& operation : run.history.operations()) {
    if (!operation.error || !operation.complete_time) continue;
    const std::string word(error_prefix(*operation.error));
    events.push_back({operation.node, "error " + word, Value(), operation.complete_time});
  }
  std::ranges::stable_sort(events, {}, &TraceEvent::at);
  std::map<NodeName, std::size_t> places;
  for (int i = 0; i < plan.nodes; ++i) places.emplace(node_name(plan, i), i);
  for (TraceEvent& event : events) {
    const auto place = places.find(event.node);
    if (place == places.end()) continue;
    if (event.event == life_begins) {
      listener.on_life(*event.at, place->second, true);
    } else {
      listener.on_trace(*event.at, place->second,
                        TraceEffect{std::move(event.event), std::move(event.fields)});
    }
  }
}

std::unique_ptr<Runner> make_vm_runner(Experiment experiment, OutputOptions output,
                                       int runs_at_once) {
  live::VmConfig parts = prepare_vm(experiment, std::max(1, runs_at_once));
  if (runs_at_once > 0) {
    live::ensure_snapshot(parts, {});  // it boots once, outside the time budget of any run
  } else if (!output.quiet) {
    fmt::print(stderr, "a VM with {} MB of memory and {} MB of programs\n", parts.memory_mb,
               parts.image.bytes >> 20);
  }
  return std::make_unique<VmRunner>(std::move(experiment), std::move(output), std::move(parts));
}

std::unique_ptr<Runner> make_vm_runner(const StoredRun& stored, OutputOptions output) {
  Experiment experiment;
  experiment.plan = stored.plan;
  experiment.manifest = stored.manifest;
  return std::make_unique<VmRunner>(std::move(experiment), std::move(output),
                                    stored_vm_config(stored));
}

void print_vm_output(const VmOutcome& outcome, const RunPlan& plan, const fs::path& folder,
                     bool is_quiet) {
  const std::string words = strings::replace_all(
      outcome.output, std::string(live::guest_programs) + "/faultrig ", "faultrig ");
  if (is_quiet && !words.empty()) {
    const RunResult result = read_run_result(folder).result;
    fmt::print("{}  {}  ({})\n", verdict_word(result.validity),
               visible_line(result.headline.empty() ? result.reason() : result.headline),
               folder.string());
  } else {
    const std::string named =
        strings::replace_all(words, own_folder_placeholder, folder_in_vm(plan));
    fmt::print("{}", strings::replace_all(named, folder_in_vm(plan), folder.string()));
  }
  std::fflush(stdout);
}

}  // namespace faultrig
