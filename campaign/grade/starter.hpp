// The files that a student starts a lab with: the kit, the sheet, and a program that has an empty
// handler for each of the lab's `requests`. The program comes from the kit's starter.in.
#pragma once

#include <map>
#include <string>

#include "campaign/grade/lab.hpp"

namespace faultrig {

inline constexpr const char* starter_template = "starter.in";

// File names and contents. Throws UsageError if the lab does not accept that kit.
std::map<std::string, std::string> starter_files(const Lab& lab, const std::string& kit);

}  // namespace faultrig
