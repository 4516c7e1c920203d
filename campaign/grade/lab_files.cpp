#include "campaign/grade/lab_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <set>

#include "campaign/grade/kept_grades.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/rules/rule.hpp"
#include "checkers/strings.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/errors.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/sim/settings.hpp"
#include "harness/sim/sim_cluster.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"
#include "runner/simulation_runner.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

// All that a plan says but the program, which a lab does not have.
void understand_plan(const RunPlan& plan, const Lab& lab) {
  if (plan.workload.empty()) {
    throw place_of(plan, "run")
        .error("the lab does not specify a workload", "add workload = \"register\" to [run]");
  }
  read_workload(plan);
  const FaultScene scene = scene_before("sim", plan.nodes, sim::sim_cannot);
  // A submission's manifest declares no membership changes, operator actions or upgrades.
  TargetManifest manifest;
  manifest.leader_event = lab.leader;
  read_faults(plan, lab.tests ? scene : with_manifest(scene, manifest));
  sim::read_world(plan);
  read_rules(plan.rules, place_of(plan, "check.rules"));  // or every student would be blamed
}

void refuse_unplanted(const Lab& lab) {
  std::vector<std::string> known;
  for (const PlantedBug& bug : find_target(lab.tests->target).bugs) known.push_back(bug.name);
  for (const LabItem& item : lab.items) {
    if (strings::is_among(item.bug, known)) continue;
    throw UsageError("item `" + item.id + "`: target `" + lab.tests->target +
                         "` has no planted bug `" + item.bug + "`",
                     did_you_mean(item.bug, known), (fs::path(lab.folder) / "lab.toml").string());
  }
}

constexpr const char* keys_for_threads = R"(
[node.environment]
FAULTRIG_TRACE = "{trace}"
FAULTRIG_ADDRESSES = "{peers:NAME=ADDRESS}"
PYTHONDONTWRITEBYTECODE = "1"
)";

// In a manifest braces are placeholders.
std::string without_placeholders(const std::string& word) {
  std::string text;
  for (const char c : word) text.append(c == '{' || c == '}' ? 2 : 1, c);
  return text;
}

Value::List confined_words(const LabProgram& program, const Confinement& limits) {
  Value::List words;
  for (const std::string& word : confined_command((programs_folder() / confining_program).string(),
                                                  limits, program.command)) {
    words.emplace_back(without_placeholders(word));
  }
  return words;
}

// A live node works in the folder of its data, so files of the work are named in full.
Value::List live_words(const LabProgram& program, const fs::path& work) {
  Value::List words;
  for (const std::string& word : program.command) {
    const bool is_of_machine = words.empty() && word.find('/') == std::string::npos;
    std::error_code ignored;
    const bool is_of_work =
        !is_of_machine && fs::path(word).is_relative() && fs::exists(work / word, ignored);
    words.emplace_back((is_of_work ? "{manifest}/work/" : "") + without_placeholders(word));
  }
  return words;
}

// The lines between @EACH@ and @END@ are repeated for each request.
std::string starter_program(const std::string& form, const Lab& lab, const fs::path& file) {
  constexpr std::string_view begin_marker = "@EACH@\n", end_marker = "@END@\n";
  const std::size_t begin = form.find(begin_marker), end = form.find(end_marker);
  const std::size_t inside = begin + begin_marker.size();
  std::string text = form.substr(0, begin);
  for (const std::string& request : lab.requests) {
    text += strings::replace_all(form.substr(inside, end - inside), "@REQUEST@", request);
  }
  text += form.substr(end + end_marker.size());
  return strings::replace_all(strings::replace_all(text, "@LAB@", lab.name), "@CLASS@",
                              file.stem().string());
}

}  // namespace

Lab find_lab(const std::string& name_or_folder) {
  fs::path folder = name_or_folder;
  if (folder.filename() == "lab.toml" && fs::is_regular_file(folder)) {
    throw UsageError("`" + name_or_folder + "` is a file, but a lab is a folder",
                     "name the folder that holds it");
  }
  if (!fs::exists(folder / "lab.toml")) {
    const fs::path labs = share_folder() / "labs";
    const std::vector<std::string> names = subfolders_with(labs, "lab.toml");
    if (!strings::is_among(name_or_folder, names)) {
      throw UsageError("`" + name_or_folder + "` is not a lab: it has no lab.toml",
                       did_you_mean(name_or_folder, names));
    }
    folder = labs / name_or_folder;
  }
  const fs::path hidden = folder / "hidden.toml";
  Lab lab = read_lab(read_file(folder / "lab.toml"), folder.string(),
                     fs::exists(hidden) ? read_file(hidden) : "");
  // Where students write the plan, the lab has none.
  const bool has_plans = !lab.tests || has_file_ending(lab.tests->file, ".lua");
  for (const LabItem& item : lab.items) {
    for (std::size_t i = 0; has_plans && i < item.plan_count(); ++i)
      understand_plan(item.plan_at(i), lab);
  }
  if (lab.tests) refuse_unplanted(lab);
  for (const LabProgram& program : lab.programs) {
    if (!program.kit.empty()) files_of_kit(program.kit);
  }
  return lab;
}

std::vector<fs::path> files_of_kit(const std::string& kit) {
  const fs::path kits = share_folder() / "kits";
  if (!fs::exists(kits / kit)) {
    throw UsageError("there is no kit for `" + kit + "`",
                     did_you_mean(kit, subfolders_with(kits, ".")));
  }
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(kits / kit)) {
    const std::string name = entry.path().filename().string();
    const fs::path file = entry.path().lexically_relative(kits / kit);
    const bool is_kit = file.string().starts_with("faultrig") || name.starts_with("Faultrig.");
    // A program has turns.go only if it uses it.
    if (entry.is_regular_file() && (is_kit || name == "turns.go")) files.push_back(file);
  }
  return files;
}

void rename_scripts(RunPlan& plan, const std::function<std::string(const std::string&)>& renamed) {
  if (is_script_name(plan.workload)) plan.workload = renamed(plan.workload);
  std::vector<std::string> rules = split_rules(plan.rules);
  for (std::string& rule : rules) {
    if (is_script_name(rule)) rule = renamed(rule);
  }
  plan.rules = fmt::format("{}", fmt::join(rules, "; "));
}

std::set<std::string> scripts_of(const LabItem& item) {
  std::set<std::string> scripts;
  for (std::size_t i = 0; i < item.plan_count(); ++i) {
    RunPlan plan = item.plan_at(i);
    rename_scripts(plan, [&](const std::string& name) { return *scripts.insert(name).first; });
  }
  return scripts;
}

ItemRunners make_item_runners(const LabItem& item, const std::string& manifest_file) {
  ItemRunners ready{.runners = {}, .variants = item.variants};
  for (std::size_t i = 0; i < item.plan_count(); ++i) {
    RunPlan plan = item.plan_at(i);
    plan.target = manifest_of_item(item, manifest_file);
    plan.check_threads = 1;
    ready.runners.push_back(make_simulation_runner(experiment_of(simulation_of(std::move(plan)))));
  }
  return ready;
}

std::string submission_manifest(const Lab& lab, const LabProgram& program,
                                const Confinement& limits) {
  std::set<std::string> workloads;
  for (const LabItem& item : lab.items) {
    for (std::size_t i = 0; i < item.plan_count(); ++i) workloads.insert(item.plan_at(i).workload);
  }
  const Value command(program.has_threads ? live_words(program, limits.folder)
                                          : confined_words(program, limits));
  std::string text = fmt::format(
      "name = {}\nworkloads = {}\n\n[node]\ncommand = {}\nstdio = true\n",
      toml_value(Value(lab.name)),
      toml_value(Value(Value::List(workloads.begin(), workloads.end()))), toml_value(command));
  if (program.has_threads && !lab.is_live) text += "user = 1000\n";
  if (program.has_threads) text += keys_for_threads;
  if (!lab.leader.empty()) {
    text += fmt::format("\n[roles]\nleader = {}\none_leader_per_term = false\n",
                        toml_value(Value(lab.leader)));
  }
  // The items of a lab say what is checked, and have their own tests of recovery.
  return text + "\n[crashes]\nrestart = false\nbacktrace = false\n\n[recovery]\ncheck = false\n";
}

// Items with the same arguments share a manifest, and so a pool of processes.
std::string manifest_of_item(const LabItem& item, const std::string& manifest) {
  if (item.arguments.empty()) return manifest;
  const std::uint64_t digest = digest_of(fmt::format("{}", fmt::join(item.arguments, "\n")));
  return fs::path(manifest).replace_filename(fmt::format("target-{:016x}.toml", digest)).string();
}

std::map<std::string, std::string> starter_files(const Lab& lab, const std::string& kit) {
  const auto program = std::ranges::find(lab.programs, kit, &LabProgram::kit);
  const fs::path folder = share_folder() / "kits" / kit;
  if (program == lab.programs.end()) {
    std::set<std::string> kits;
    for (const LabProgram& each : lab.programs) {
      if (fs::exists(share_folder() / "kits" / each.kit / "target.toml")) kits.insert(each.kit);
    }
    throw UsageError(fmt::format("the lab `{}` has no starter for `{}`", lab.name, kit),
                     kits.empty() ? "its task.md says what to submit"
                                  : fmt::format("it has one for {}", fmt::join(kits, ", ")));
  }
  std::map<std::string, std::string> files;
  for (const fs::path& file : files_of_kit(kit)) files[file] = read_file(folder / file);
  // A Go module is known by its go.mod, and its code is in another file.
  const bool is_module = program->file == "go.mod";
  if (is_module) files[program->file] = read_file(folder / program->file);
  const std::string code = is_module ? "main.go" : program->file;
  files[code] = starter_program(read_file(folder / starter_template), lab, code);
  const fs::path sheet = fs::path(lab.folder) / "task.md";
  if (fs::exists(sheet)) files["task.md"] = read_file(sheet);
  return files;
}

}  // namespace faultrig
