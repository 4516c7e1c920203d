// The target.toml by which a student's program is run. It lies beside the folder `work`.
#pragma once

#include <string>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// A stepped program runs behind faultrig_confine, within `limits`. One with threads has a machine
// for walls, and runs there as a user who cannot write what its run is judged by.
std::string manifest_of_work(const Lab& lab, const LabProgram& program, const Confinement& limits);

// The file that has the item's `arguments` in its command; without any, `manifest` itself.
std::string manifest_of_item(const LabItem& item, const std::string& manifest);

}  // namespace faultrig
