#include "campaign/grade/threaded_work.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>

#include <algorithm>
#include <sstream>

#include "campaign/grade/kept_grades.hpp"
#include "campaign/grade/lab_files.hpp"
#include "checkers/history/shown_text.hpp"
#include "experiment/run_folder.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/sim/settings.hpp"
#include "runner/machine/graded_work.hpp"
#include "runner/subprocess_runner.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::seconds time_to_get_ready{30};
constexpr std::size_t lines_of_refusal = 3, lines_of_output = 20;

// The limit on the memory of a grader is not meant for the machines that it starts.
class AllMemory {
 public:
  AllMemory() {
    ::getrlimit(RLIMIT_DATA, &before_);
    const rlimit all{before_.rlim_max, before_.rlim_max};
    ::setrlimit(RLIMIT_DATA, &all);
  }
  ~AllMemory() { ::setrlimit(RLIMIT_DATA, &before_); }
  AllMemory(const AllMemory&) = delete;
  AllMemory& operator=(const AllMemory&) = delete;

 private:
  rlimit before_{};
};

// Nodes that end or stay silent before the first request are the work's doing. All else that ends a
// run early is the computer's.
bool is_cut_short_by_computer(const RunRecord& record) {
  if (record.interrupted) return true;
  return record.environment_error && record.environment_error->unready.empty();
}

// A node may have put anything in the place of its trace.
void replay_traces(const Trial& trial) {
  for (const NodeRecord& node : trial.run.record.nodes) {
    const fs::path trace = trial.folder / "nodes" / node.name / "trace.jsonl";
    if (!fs::is_regular_file(fs::symlink_status(trace))) continue;
    std::istringstream lines(read_file(trace));
    for (std::string line; std::getline(lines, line);) {
      if (const auto event = read_trace_line(node.name, line)) trial.request.on_trace(*event);
    }
  }
}

// A stored record does not have them. As with the trace, only a regular file is read.
void add_last_lines(const fs::path& folder, RunRecord& record) {
  std::optional<RunError>& error = record.environment_error;
  if (!error || error->unready.empty()) return;
  const std::string file = fmt::format("nodes/{}/log.txt", error->unready);
  if (!fs::is_regular_file(fs::symlink_status(folder / file))) return;
  error->last_lines = LastLines{error->unready, file, last_lines(folder / file, lines_of_output)};
}

// Makes each run of an item by a `faultrig run` of its own, one at a time. The folder of a run
// lasts until the next one begins.
class ThreadedRunner final : public Runner {
 public:
  ThreadedRunner(Experiment experiment, const fs::path& scratch, const ThreadedSubmission& work,
                 const LabItem& item)
      : Runner(std::move(experiment), {.runs_folder = scratch.string()}),
        work_(work),
        item_(item) {}

  Trial run(const RunRequest& request, const Cancellation&) override {
    const fs::path scratch = output_.runs_folder, output = scratch / child_output_name;
    fs::remove_all(scratch);
    fs::create_directories(scratch);
    work_.run(item_, request.seed, scratch, output);
    const auto refused = [&](const std::string& why) {
      return HostCannotRun(
          fmt::format("item `{}`, seed {}: {}", item_.id, request.seed, visible_line(why)));
    };
    Trial trial{request};
    trial.folder = scratch / "latest";
    if (read_run_result(trial.folder).state != StoredResult::State::judged) {
      throw refused(fmt::format("{}", fmt::join(last_lines(output, lines_of_refusal), " ")));
    }
    trial.run = check_run_folder(trial.folder);
    RunRecord& record = trial.run.record;
    const bool was_stopped = fs::exists(trial.folder / "console.txt");
    if (was_stopped || is_cut_short_by_computer(record)) {
      throw refused(why_cut_short(record));
    }
    if (request.on_trace) replay_traces(trial);
    add_last_lines(trial.folder, record);
    record.folder.clear();  // both are gone when anybody reads the story
    record.repeat_with.clear();
    trial.result = result_of(trial.run);
    return trial;
  }

 private:
  const ThreadedSubmission& work_;
  const LabItem& item_;
};

}  // namespace

std::vector<std::uint64_t> seeds_for_threads(const Lab& lab) {
  std::vector<std::uint64_t> seeds = lab.seeds;
  if (seeds.size() <= lab.vm_seeds) return seeds;
  const auto last = static_cast<std::ptrdiff_t>(lab.vm_seeds / 2);
  const auto first = static_cast<std::ptrdiff_t>(lab.vm_seeds) - last;
  seeds.erase(seeds.begin() + first, seeds.end() - last);
  return seeds;
}

RunPlan plan_for_threads(RunPlan plan, bool is_live) {
  const sim::SimEnvironmentOptions world = sim::read_world(plan);
  if (world.longest_latency) {
    const Duration mean =
        (world.shortest_latency.value_or(Duration{}) + *world.longest_latency) / 2;
    plan.latency = std::chrono::duration_cast<std::chrono::milliseconds>(mean);
  }
  plan.backend_options.erase("sim");
  plan.backend = is_live ? "local" : "machine";
  plan.ready = std::max<std::chrono::milliseconds>(plan.ready, time_to_get_ready);
  plan.check_threads = 1;
  return plan;
}

ThreadedSubmission::ThreadedSubmission(const Lab& lab, const fs::path& folder)
    : lab_(lab), scratch_(folder / "runs"), node_(folder / "node") {
  fs::create_directories(node_ / "scripts");
  fs::rename(folder / "work", node_ / "work");
  fs::rename(folder / "target.toml", node_ / "target.toml");
  for (const LabItem& item : lab.items) {
    for (const std::string& script : scripts_of(item)) {
      write_file(node_ / "scripts" / fs::path(script).filename(),
                 read_file(fs::path(lab.folder) / script));
    }
  }
  if (!lab.is_live) {
    node_ = cache_submission_for_vm(node_, fmt::format("{:016x}", submission_digest(node_)));
  }
}

// Beside what nodes see, so that no plan changes the machine of another one.
fs::path ThreadedSubmission::plan_file(const LabItem& item, std::uint64_t seed) const {
  RunPlan plan = plan_for_threads(item.plan_at(item.plan_index(seed)), lab_.is_live);
  plan.name = lab_.name;
  plan.target = (node_ / "target.toml").string();
  rename_scripts(plan, [this](const std::string& script) {
    return (node_ / "scripts" / fs::path(script).filename()).string();
  });
  const std::string text = to_toml(plan);
  const fs::path file = node_.parent_path() / fmt::format("{:016x}.toml", digest_of(text));
  if (!fs::exists(file)) write_file(file, text);
  return file;
}

int ThreadedSubmission::run(const LabItem& item, std::uint64_t seed, const fs::path& runs,
                            const fs::path& output) const {
  const std::vector<std::string> command = command_for_plan(plan_file(item, seed));
  ChildProcesses processes;
  {
    const AllMemory all;
    start_run(processes, 0, command, seed, runs, output);
  }
  return processes.wait().exit_code;  // a VM has a budget, and a live run ends by its plan
}

ItemRunners ThreadedSubmission::runners_for(const LabItem& item) const {
  Experiment experiment;
  experiment.plan = plan_for_threads(item.plan_at(0), lab_.is_live);
  return {{std::make_shared<ThreadedRunner>(std::move(experiment), scratch_, *this, item)}};
}

}  // namespace faultrig
