#include "campaign/grade/lab_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "campaign/grade/work_manifest.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/rules/rule.hpp"
#include "checkers/strings.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/errors.hpp"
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
void understand_plan(const RunPlan& plan) {
  if (plan.workload.empty()) {
    throw place_of(plan, "run")
        .error("the lab does not specify a workload", "add workload = \"register\" to [run]");
  }
  read_workload(plan);
  read_faults(plan, scene_before("sim", plan.nodes, sim::sim_cannot));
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

}  // namespace

Lab find_lab(const std::string& name_or_folder) {
  fs::path folder = name_or_folder;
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
      understand_plan(item.plan_at(i));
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

ReadyItem ready_item(const LabItem& item, const std::string& manifest_file) {
  ReadyItem ready{.turns = {}, .variants = item.variants};
  for (std::size_t i = 0; i < item.plan_count(); ++i) {
    RunPlan plan = item.plan_at(i);
    plan.target = manifest_of_item(item, manifest_file);
    plan.check_threads = 1;
    ready.turns.push_back(make_simulation_runner(experiment_of(simulation_of(std::move(plan)))));
  }
  return ready;
}

}  // namespace faultrig
