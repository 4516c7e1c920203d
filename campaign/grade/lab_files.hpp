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

// Labs on the disk: the shipped ones, and anybody's.

// By shipped name, or by the path of its folder. Every plan is understood. Throws UsageError with
// the nearest name, or with the place in a file of the lab.
Lab find_lab(const std::string& name_or_folder);

// What a program of that language needs beside it, without the example: paths below the folder of
// the kit. Throws UsageError.
std::vector<std::filesystem::path> files_of_kit(const std::string& kit);

// The files in Lua that plans name, as workload or among their rules; relative to the lab.
std::set<std::string> scripts_of(const LabItem& item);
void rename_scripts(RunPlan& plan, const std::function<std::string(const std::string&)>& renamed);

// The item's plans with this program. Throws UsageError or EnvironmentError when the program does
// not start, which is tried once in a process.
ReadyItem ready_item(const LabItem& item, const std::string& manifest_file);

// The target.toml by which a student's program is run. It lies beside the folder `work`.

// A stepped program runs behind faultrig_confine, within `limits`. One with threads has a machine
// for walls, and runs there as a user who cannot write what its run is graded by.
std::string manifest_of_work(const Lab& lab, const LabProgram& program, const Confinement& limits);

// The file that has the item's `arguments` in its command; without any, `manifest` itself.
std::string manifest_of_item(const LabItem& item, const std::string& manifest);

// The files that a student starts a lab with: the kit, the sheet, and a program that has an empty
// handler for each of the lab's `requests`. The program comes from the kit's starter.in.

inline constexpr const char* starter_template = "starter.in";

// File names and contents. Throws UsageError if the lab does not accept that kit.
std::map<std::string, std::string> starter_files(const Lab& lab, const std::string& kit);

}  // namespace faultrig
