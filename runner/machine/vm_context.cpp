#include "runner/machine/vm_context.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <map>
#include <string_view>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/secret.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"
#include "live/machine/guest_wire.hpp"
#include "live/machine/image.hpp"
#include "live/machine/kernel.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/machine/sha256.hpp"
#include "live/node_commands.hpp"
#include "runner/bundled.hpp"
#include "runner/experiment.hpp"
#include "runner/packages.hpp"
#include "runner/program_target.hpp"

namespace faultrig {

// Returns the host's files that the VM's image needs, judging by the commands of the plan and the
// manifest. Fetches the kernel and packages if necessary. Throws EnvironmentError.
live::VmImageContents machine_files(const Experiment& experiment);

namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t largest_folder = std::uintmax_t{1} << 30;

live::GuestKernel machine_kernel() {
  const fs::path packages = cache_folder() / "packages";
  live::GuestKernel kernel = live::find_kernel(packages);
  if (!kernel.package.empty()) return kernel;
  const std::string metapackage = "linux-image-cloud-amd64";
  const std::string remedy =
      "--backend vm needs the package sources of Debian 12 or 13; on another distribution, run "
      "faultrig in a Debian container";
  const std::string name = resolve_metapackage(metapackage);
  if (name.empty()) throw EnvironmentError("cannot find", "the package " + metapackage, 0, remedy);
  unpacked_packages({name}, remedy);
  kernel = live::find_kernel(packages, name);
  if (kernel.package.empty())
    throw EnvironmentError("cannot find", "a kernel in " + name, 0, remedy);
  return kernel;
}

// Every command of the manifest, with the placeholders filled in that may name files of this host.
// The others stay in their braces: they stand for things inside the VM, which has the programs and
// the bundled targets in any case.
std::vector<std::vector<std::string>> all_commands(const Experiment& experiment) {
  const TargetManifest& manifest = experiment.manifest;
  std::vector<std::vector<std::string>> commands = {manifest.command,
                                                    manifest.setup,
                                                    manifest.bootstrap,
                                                    manifest.ready_command,
                                                    manifest.leader_command,
                                                    manifest.catch_up.command,
                                                    manifest.status.query.command,
                                                    manifest.membership.add.command,
                                                    manifest.membership.remove.command};
  for (const NodeCommand& process : manifest.processes) commands.push_back(process.command);
  for (const ManifestAction& action : manifest.actions) commands.push_back(action.order.command);
  for (const auto& option : manifest.upgrade) commands.push_back({option.second});
  commands.push_back(behind_stdio(manifest.command));
  for (const std::string& file : secret_files(experiment.plan)) commands.push_back({file});
  for (const Options& client : {manifest.client, experiment.plan.client_options}) {
    for (const auto& [name, entry] : client.entries()) {
      if (name.ends_with("_file")) commands.push_back({live::word_of(entry.value)});
    }
    std::vector<std::string>& words = commands.emplace_back();
    const auto command = client.entries().find("command");
    if (command == client.entries().end() || !command->second.value.is_list()) continue;
    for (const Value& word : command->second.value.as_list()) words.push_back(live::word_of(word));
  }
  std::map<std::string, std::string> values = live::option_values(experiment.plan, manifest);
  if (experiment.plan.has_own_manifest()) {
    values["manifest"] = fs::absolute(manifest.file).parent_path().string();
  }
  for (const std::string& name : placeholders()) values.try_emplace(name, "{" + name + "}");
  for (const std::string name : {"id", "run", "timeout_ms", "other", "other_id", "other_address"})
    values.try_emplace(name, "{" + name + "}");
  const FormedValue formed = [](const std::string& name, const std::string&) {
    return "{" + name + "}";
  };
  for (std::vector<std::string>& command : commands) {
    for (std::string& word : command) word = substitute(word, values, formed);
  }
  return commands;
}

// As the machine will find it; empty when it will not.
fs::path program_named(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  return find_in_path(name, live::guest_path);
}

// The words of a shell's script that may name programs or files.
std::vector<std::string> names_in(const std::string& script) {
  const auto names = strings::words(script, " \t\n;|&()<>$\"'`=:,");
  return {names.begin(), names.end()};
}

bool is_of_system(const fs::path& path) {
  const std::string text = path.string();
  return std::ranges::any_of(
      std::initializer_list<std::string_view>{"/usr/", "/bin/", "/sbin/", "/lib", "/etc/", "/opt/"},
      [&](std::string_view folder) { return text.starts_with(folder); });
}

// A script may use what lies beside it, and so may a manifest.
void take_folder_of(const fs::path& file, live::VmImageContents& parts) {
  const fs::path folder = file.parent_path();
  const auto holds_it = [&](const fs::path& taken) {
    return std::ranges::mismatch(taken, folder).in1 == taken.end();
  };
  if (std::ranges::any_of(parts.folders, holds_it)) return;
  std::uintmax_t bytes = 0;
  for (const fs::path& below : live::files_for_image(folder)) {
    std::error_code error;
    if (fs::is_regular_file(below, error)) bytes += fs::file_size(below, error);
    if (bytes <= largest_folder) continue;
    throw EnvironmentError("cannot copy into the VM",
                           folder.string() + ", which is larger than 1 GB", 0,
                           fmt::format("give {} a folder of its own", file.filename().string()));
  }
  parts.folders.push_back(folder);
}

void take_file(const fs::path& file, live::VmImageContents& parts) {
  std::error_code error;
  if (!file.is_absolute() || !fs::is_regular_file(file, error)) return;
  parts.files.push_back(file);
  const bool is_program = read_file(file).starts_with(
      "\x7f"
      "ELF");
  if (!is_program && !is_of_system(file)) take_folder_of(file, parts);
}

// The VM has the scripts of the bundled recipes, but not the programs that they call.
void take_programs_of_recipe_script(const std::string& argument, const TargetManifest& manifest,
                                    live::VmImageContents& parts) {
  constexpr std::string_view beside = "{manifest}/";
  if (!argument.starts_with(beside) || !argument.ends_with(".sh")) return;
  const std::string script =
      read_file(fs::path(manifest.file).parent_path() / argument.substr(beside.size()));
  for (const std::string_view line : strings::words(script, "\n")) {
    for (const std::string& name : names_in(std::string(line.substr(0, line.find("# "))))) {
      if (name.find('/') == std::string::npos) take_file(program_named(name), parts);
    }
  }
}

// Whether the path begins like a device of the machine, or like what bash takes for a connection.
bool is_device_of_machine(std::string_view path) {
  constexpr std::string_view all[] = {"null", "zero", "full", "random",  "urandom", "std",
                                      "fd",   "tty",  "pt",   "shm",     "fuse",    "net/tun",
                                      "log",  "tcp/", "udp/", "console", "kmsg"};
  path.remove_prefix(std::string_view("/dev/").size());
  return std::ranges::any_of(all, [&](std::string_view name) { return path.starts_with(name); });
}

// `taskset -c 2,3` and `taskset 0x4` fail where the first processor is the only one.
bool asks_for_other_processor(const std::vector<std::string>& words, std::size_t at) {
  if (fs::path(words[at]).filename() != "taskset" || at + 2 >= words.size()) return false;
  const bool is_list = words[at + 1] == "-c" || words[at + 1] == "--cpu-list";
  const std::string& processors = words[at + (is_list ? 2 : 1)];
  if (processors.empty() || std::isdigit(static_cast<unsigned char>(processors[0])) == 0) {
    return false;
  }
  if (!is_list) return std::string_view("02468aceACE").find(processors.back()) != std::string::npos;
  const std::string list = "," + processors;
  return list.find(",0") == std::string::npos;
}

// As far as its commands tell.
void reject_unsupported_in_vm(const std::vector<std::string>& command) {
  const std::string remedy = "remove that from the manifest, or use --backend local";
  std::vector<std::string> words;
  for (const std::string& word : command) {
    for (const std::string_view part : strings::words(word)) words.emplace_back(part);
  }
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (asks_for_other_processor(words, at)) {
      throw UsageError(
          "a command uses taskset to request a second processor, but the VM has only one", remedy);
    }
    for (const std::string& name : names_in(words[at])) {
      if (!name.starts_with("/dev/") || is_device_of_machine(name)) continue;
      throw UsageError(
          fmt::format("a command refers to the device `{}`, which the VM does not have",
                      visible_line(name)),
          remedy);
    }
  }
}

using Clock = std::chrono::steady_clock;

constexpr const char *plan_place = "/run/plan.toml", *runs_place = "/runs";
constexpr const char* junit_name = "asked.junit";

// What the machine's kernel and programs need beside its files, which are in memory twice while it
// boots.
int memory_for(const live::VmImage& image) {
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
live::VmRequest request_for(const VmTask& task, live::SnapshotTime moment) {
  const RunPlan& plan = task.plan;
  live::VmRequest request;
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
  if (task.prints_ladder) request.command.emplace_back("--ladder");  // comes last of all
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

live::RequestLog request_log_of(const VmTask& task,
                                live::SnapshotTime end = live::SnapshotTime::max()) {
  if (!task.request_log.empty()) return task.request_log;
  live::RequestLog course = task.past;
  const live::VmOptions options = live::machine_options(task.plan);
  if (course.empty()) {
    if (!options.starts_healthy) return {live::text_of(request_for(task, end))};
    const RunPlan common = common_plan(task.plan);
    const VmTask before{task.parts, common, "", task.folder, task.prints_ladder};
    course.push_back(live::text_of(request_for(before, live::SnapshotTime::zero())));
  }
  const std::uint64_t seed = options.branch_seed > 0 ? options.branch_seed : *task.plan.seed;
  course.push_back(
      live::text_of(live::VmBranchRequest{seed, to_toml(task.plan), task.repeat_with, end}));
  return course;
}

void note_machine(const VmTask& task, const live::RequestLog& course) {
  const live::VmConfig& parts = task.parts;
  const fs::path& folder = task.folder;
  Value::Map fields;
  const fs::path history = folder / "history.jsonl";
  if (fs::exists(history)) {
    fields.emplace_back("history", Value(live::sha256_of_file(history)));
  }
  fields.emplace_back("memory_mb", Value(parts.memory_mb));
  for (const auto& [name, text] : live::vm_input_digests(parts))
    fields.emplace_back(name, Value(text));
  fields.emplace_back("course", Value(Value::List(course.begin(), course.end())));
  if (!task.past.empty()) {
    fields.emplace_back("past", Value(Value::List(task.past.begin(), task.past.end())));
  }
  write_file(folder / "machine.json", to_json(Value(std::move(fields))) + "\n");
}

// The plan.toml of a stored run has the record of its VM beside it.
void warn_if_image_changed(const RunPlan& plan, const live::VmImage& image) {
  const fs::path file = plan.file;
  if (file.filename() != "plan.toml") return;
  const Value stored = read_optional_json(file.parent_path() / "machine.json");
  if (!stored.is_map() || stored.string_or("image", image.digest) == image.digest) return;
  fmt::print(stderr,
             "the VM image has changed since that run, so its seed may give a different run\n");
}

}  // namespace

live::VmImageContents machine_files(const Experiment& experiment) {
  const std::vector<std::vector<std::string>> commands = all_commands(experiment);
  for (const std::vector<std::string>& command : commands) reject_unsupported_in_vm(command);
  live::VmImageContents parts;
  parts.kernel = machine_kernel();
  parts.programs = programs_folder();
  parts.targets = targets_folder();
  const fs::path packages = experiment.manifest.packages_folder;
  if (fs::exists(packages)) parts.packages = packages;
  for (const fs::path& program : live::programs_on_host(packages)) take_file(program, parts);
  if (experiment.plan.has_own_manifest()) take_folder_of(experiment.plan.target, parts);
  for (const std::vector<std::string>& command : commands) {
    for (const std::string& word : command) {
      take_programs_of_recipe_script(word, experiment.manifest, parts);
      const bool is_script = word.find(' ') != std::string::npos;
      for (const std::string& name : is_script ? names_in(word) : std::vector<std::string>{word}) {
        const bool may_be_program = is_script || &word == &command.front();
        const fs::path file = may_be_program ? program_named(name) : fs::path(name);
        const bool is_packed = !packages.empty() && file.string().starts_with(packages.string());
        if (!is_packed) take_file(file.lexically_normal(), parts);
      }
    }
  }
  return parts;
}

live::VmConfig prepare_vm(const Experiment& experiment, int machines) {
  const live::VmOptions options = live::machine_options(experiment.plan);
  live::VmConfig parts;
  parts.cache = cache_folder() / "machine";
  parts.gate = live::gate_library(programs_folder());
  live::require_vm_resources(options.memory_mb > 0 ? options.memory_mb : live::default_vm_memory_mb,
                             machines, parts.cache);
  const std::string doubt = live::untested_emulator_warning();
  if (!doubt.empty()) fmt::print(stderr, "{}\n", doubt);
  const live::VmImageContents files = machine_files(experiment);
  parts.kernel = files.kernel;
  parts.image = live::make_image(files, parts.cache);
  warn_if_image_changed(experiment.plan, parts.image);
  parts.memory_mb = options.memory_mb > 0 ? options.memory_mb : memory_for(parts.image);
  const auto min_mb = static_cast<int>(2 * (parts.image.bytes >> 20) + 128);
  if (parts.memory_mb < min_mb) {
    throw UsageError(
        fmt::format("a VM with {} MB of memory cannot boot with {} MB of programs", parts.memory_mb,
                    parts.image.bytes >> 20),
        fmt::format("omit vm.memory_mb to use the default of {}", memory_for(parts.image)));
  }
  live::require_vm_resources(parts.memory_mb, machines, parts.cache);
  return parts;
}

VmOutcome execute_in_vm(const VmTask& task, const std::function<void(std::string_view)>& errors,
                        const std::function<std::string()>& should_stop) {
  write_file(task.folder / "plan.toml", to_toml(task.plan));  // where the machine gives none
  const std::chrono::seconds budget = budget_for(task.plan);
  const auto deadline = Clock::now() + budget;
  VmOutcome outcome;
  live::VmCallbacks watch;
  watch.output = [&](std::string_view text) { outcome.output += text; };
  watch.errors = errors;
  watch.should_stop = [&]() -> std::string {
    if (Clock::now() < deadline) return should_stop();
    return fmt::format(
        "the VM did not finish within {} s; use --set vm.budget_s=N to give it more time",
        budget.count());
  };
  outcome.request_log = request_log_of(task);
  outcome.end = live::run_vm(task.parts, outcome.request_log, task.folder, watch);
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
  note_machine(task, outcome.request_log);
  return outcome;
}

live::RequestLog past_until(live::SnapshotTime moment, const live::VmConfig& parts,
                            const RunPlan& plan, const std::string& repeat_with) {
  return request_log_of({parts, plan, repeat_with, {}}, moment);
}

void snapshot_healthy_cluster(const live::VmConfig& parts, const RunPlan& plan,
                              const std::function<std::string()>& should_stop) {
  live::RequestLog course = request_log_of({parts, plan, "", {}});
  course.pop_back();
  live::ensure_snapshot(parts, course, should_stop);
}

std::string folder_in_vm(const RunPlan& plan) {
  return fmt::format("runs/{}-seed-{}", plan.name, *plan.seed);
}

}  // namespace faultrig
