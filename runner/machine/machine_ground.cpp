#include "runner/machine/machine_ground.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <map>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/machine/sha256.hpp"
#include "runner/bundled.hpp"
#include "runner/machine/machine_files.hpp"
#include "runner/packages.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using Clock = std::chrono::steady_clock;

constexpr const char *plan_place = "/run/plan.toml", *runs_place = "/runs";
constexpr const char* junit_name = "asked.junit";

// What the machine's kernel and programs need beside its files, which are in memory twice while it
// boots.
int memory_for(const live::MachineImage& image) {
  const int image_mb = static_cast<int>(image.bytes >> 20);
  return (768 + 5 * image_mb / 2 + 255) / 256 * 256;
}

std::chrono::seconds planned_length(const RunPlan& plan) {
  return std::chrono::duration_cast<std::chrono::seconds>(plan.duration + plan.ready + plan.settle +
                                                          plan.progress + plan.convergence);
}

// The budget in this computer's time: forty times the planned length, and ten minutes to get there.
std::chrono::seconds budget_for(const RunPlan& plan) {
  const std::chrono::seconds given = live::machine_options(plan).budget;
  return given.count() > 0 ? given : std::chrono::minutes(10) + 40 * planned_length(plan);
}

// What is asked of it is the same for one run however much of it is wanted here: the first word
// that is printed or not would make another run.
live::MachineRequest request_for(const MachineTask& task, live::MachineMoment moment) {
  const RunPlan& plan = task.plan;
  live::MachineRequest request;
  request.moment = moment;
  request.preempts = live::machine_options(plan).preempts;
  request.seed = *plan.seed;
  request.limit = std::chrono::hours(1) + 4 * planned_length(plan);
  request.results = fmt::format("{}/0001-{}", runs_place, plan.name);
  request.files[plan_place] = to_toml(plan);
  request.command = {std::string(live::guest_programs) + "/faultrig",
                     "run",
                     "--plan",
                     plan_place,
                     "--runs",
                     runs_place,
                     "--junit",
                     fmt::format("{}/{}", request.results, junit_name)};
  if (task.tells_ladder) request.command.emplace_back("--ladder");  // comes last of all
  request.environment = {{"PATH", live::guest_path},
                         {"HOME", "/root"},
                         {"LANG", "C.UTF-8"},
                         {"XDG_CACHE_HOME", live::guest_cache},
                         {live::inside_variable, task.repeat_with}};
  return request;
}

// What runs that start from one healthy cluster have in common, whatever their seeds and faults.
// Nodes and links are ready for the faults that are to come.
RunPlan common_plan(RunPlan plan) {
  plan.name = "run";
  plan.label.clear();
  plan.seed = 0;
  plan.clear_expectation();
  std::map<std::string, Options> by_kind;
  for (const Options& step : plan.fault_script) {
    if (!step.has("fault")) continue;
    Options& later = by_kind.try_emplace(step.text("fault", ""), step).first->second;
    later.set("at_ms", day_in_ms);  // when no run is left
  }
  plan.fault_script.clear();
  for (auto& [kind, step] : by_kind) plan.fault_script.push_back(std::move(step));
  return plan;
}

live::MachineCourse course_of(const MachineTask& task,
                              live::MachineMoment end = live::MachineMoment::max()) {
  if (!task.course.empty()) return task.course;
  live::MachineCourse course = task.past;
  const live::MachineOptions options = live::machine_options(task.plan);
  if (course.empty()) {
    if (!options.starts_healthy) return {live::text_of(request_for(task, end))};
    const RunPlan common = common_plan(task.plan);
    const MachineTask before{task.parts, common, "", task.folder, task.tells_ladder};
    course.push_back(live::text_of(request_for(before, live::MachineMoment::zero())));
  }
  const std::uint64_t seed = options.branch_seed > 0 ? options.branch_seed : *task.plan.seed;
  course.push_back(
      live::text_of(live::MachineFuture{seed, to_toml(task.plan), task.repeat_with, end}));
  return course;
}

void note_machine(const MachineTask& task, const live::MachineCourse& course) {
  const live::MachineParts& parts = task.parts;
  const fs::path& folder = task.folder;
  Value::Map fields;
  const fs::path history = folder / "history.jsonl";
  if (fs::exists(history)) {
    fields.emplace_back("history", Value(live::sha256_of_file(history)));
  }
  fields.emplace_back("memory_mb", Value(parts.memory_mb));
  for (const auto& [name, text] : live::ingredients(parts)) fields.emplace_back(name, Value(text));
  fields.emplace_back("course", Value(Value::List(course.begin(), course.end())));
  if (!task.past.empty()) {
    fields.emplace_back("past", Value(Value::List(task.past.begin(), task.past.end())));
  }
  write_file(folder / "machine.json", to_json(Value(std::move(fields))) + "\n");
}

// The plan.toml of a stored run has the record of its VM beside it.
void warn_if_image_changed(const RunPlan& plan, const live::MachineImage& image) {
  const fs::path file = plan.file;
  if (file.filename() != "plan.toml") return;
  const Value stored = stored_value(file.parent_path() / "machine.json");
  if (!stored.is_map() || stored.string_or("image", image.digest) == image.digest) return;
  fmt::print(stderr,
             "the VM image has changed since that run, so its seed may give a different run\n");
}

}  // namespace

live::MachineParts machine_for(const Experiment& experiment, int machines) {
  const live::MachineOptions options = live::machine_options(experiment.plan);
  live::MachineParts parts;
  parts.cache = cache_folder() / "machine";
  parts.gate = live::gate_library(programs_folder());
  live::expect_room_for_machine(options.memory_mb > 0 ? options.memory_mb : live::usual_machine_mb,
                                machines, parts.cache);
  const std::string doubt = live::doubt_about_emulator();
  if (!doubt.empty()) fmt::print(stderr, "{}\n", doubt);
  const live::ImageParts files = machine_files(experiment);
  parts.kernel = files.kernel;
  parts.image = live::make_image(files, parts.cache);
  warn_if_image_changed(experiment.plan, parts.image);
  parts.memory_mb = options.memory_mb > 0 ? options.memory_mb : memory_for(parts.image);
  const auto least_mb = static_cast<int>(2 * (parts.image.bytes >> 20) + 128);
  if (parts.memory_mb < least_mb) {
    throw UsageError(
        fmt::format("a VM with {} MB of memory cannot boot with {} MB of programs", parts.memory_mb,
                    parts.image.bytes >> 20),
        fmt::format("omit vm.memory_mb to use the default of {}", memory_for(parts.image)));
  }
  live::expect_room_for_machine(parts.memory_mb, machines, parts.cache);
  return parts;
}

MachineOutcome carry_out(const MachineTask& task,
                         const std::function<void(std::string_view)>& errors,
                         const std::function<std::string()>& should_stop) {
  write_file(task.folder / "plan.toml", to_toml(task.plan));  // where the machine gives none
  const std::chrono::seconds budget = budget_for(task.plan);
  const auto deadline = Clock::now() + budget;
  MachineOutcome outcome;
  live::MachineWatch watch;
  watch.output = [&](std::string_view text) { outcome.words += text; };
  watch.errors = errors;
  watch.should_stop = [&]() -> std::string {
    if (Clock::now() < deadline) return should_stop();
    return fmt::format(
        "the VM did not finish within {} s; use --set vm.budget_s=N to give it more time",
        budget.count());
  };
  outcome.course = course_of(task);
  outcome.end = live::run_machine(task.parts, outcome.course, task.folder, watch);
  // Else a node that the kernel has killed looks as if it had crashed.
  if (outcome.end.console.find("Out of memory") != std::string::npos) {
    fmt::print(stderr,
               "seed {}: the VM ran out of memory and killed a program; use --set vm.memory_mb={} "
               "to give it more\n",
               *task.plan.seed, 2 * task.parts.memory_mb);
  }
  const fs::path junit = task.folder / junit_name;
  if (fs::exists(junit)) outcome.junit = read_file(junit);
  fs::remove(junit);
  note_machine(task, outcome.course);
  return outcome;
}

live::MachineCourse past_until(live::MachineMoment moment, const live::MachineParts& parts,
                               const RunPlan& plan, const std::string& repeat_with) {
  return course_of({parts, plan, repeat_with, {}}, moment);
}

void keep_healthy_cluster(const live::MachineParts& parts, const RunPlan& plan,
                          const std::function<std::string()>& should_stop) {
  live::MachineCourse course = course_of({parts, plan, "", {}});
  course.pop_back();
  live::kept_machine(parts, course, should_stop);
}

std::string folder_in_machine(const RunPlan& plan) {
  return fmt::format("runs/{}-seed-{}", plan.name, *plan.seed);
}

}  // namespace faultrig
