// The files of labs: where they are found, and the manifest and starter files made from them.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/lab.hpp"

namespace faultrig {

// Loads a shipped lab by name, or any lab by its folder, and validates all its plans. Throws
// UsageError with the closest name, or with the location of a mistake.
Lab find_lab(const std::string& name_or_folder);

// Returns the library files of a language's kit, relative to the kit's folder and without its
// example. Throws UsageError.
std::vector<std::filesystem::path> files_of_kit(const std::string& kit);

// Returns the Lua files that the item's plans use as workloads or rules, relative to the lab.
std::set<std::string> scripts_of(const LabItem& item);
// Replaces the path of each such file in the plan with `renamed(path)`.
void rename_scripts(RunPlan& plan, const std::function<std::string(const std::string&)>& renamed);

// Creates the simulation runners for an item's plans and the program of this manifest. Throws
// UsageError or EnvironmentError if the program does not start, which is tested once per process.
ItemRunners make_item_runners(const LabItem& item, const std::string& manifest_file);

// Returns the text of the target.toml that runs a submission; it belongs next to the folder `work`.
// A simulated program runs under faultrig_confine, within `limits`. A multithreaded one is isolated
// by a VM, where it runs as a user who cannot write the files that are used for grading.
std::string submission_manifest(const Lab& lab, const LabProgram& program,
                                const Confinement& limits);

// Returns the path of the manifest whose command includes the item's `arguments`. If the item has
// none, that is `manifest` itself.
std::string manifest_of_item(const LabItem& item, const std::string& manifest);

// The file of a kit from which the starter program is generated.
inline constexpr const char* starter_template = "starter.in";

// Returns the names and contents of the files that a student starts with: the kit, the handout, and
// a program with an empty handler for each of the lab's `requests`. Throws UsageError if the lab
// does not accept that kit.
std::map<std::string, std::string> starter_files(const Lab& lab, const std::string& kit);

}  // namespace faultrig
