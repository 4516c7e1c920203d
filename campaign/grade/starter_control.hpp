// A control for a submission that does not build or start: the lab's own starter gets the same
// treatment. If it fails in the same way, the lab's commands or limits are at fault.
//
// Cost: one more build, only for such submissions.
#pragma once

#include <filesystem>
#include <string>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// Returns a note for the staff if the starter for `program` fails with the same text, and otherwise
// "". `failure` is the refusal of a build, or the hint of the error that a start threw. The starter
// is built in `folder`, which is replaced, and confined to the cgroup `group`.
std::string why_starter_fails_too(const Lab& lab, const LabProgram& program,
                                  const std::string& failure, const std::filesystem::path& folder,
                                  const std::string& group);

}  // namespace faultrig
