// Labs on the disk: the shipped ones, and anybody's.
#pragma once

#include <filesystem>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "campaign/grade/judge_item.hpp"
#include "campaign/grade/lab.hpp"

namespace faultrig {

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

}  // namespace faultrig
