// What the command line passes to the grader: commands, limits, and what only the live shell can
// do.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "campaign/grade/grade_class.hpp"
#include "cli/grade/grade_command.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

// Throws UsageError for a time or seeds that are none. `signals` must outlive the result.
ClassOptions class_options(const GradeFlags& flags, const Lab& lab, const Interruption& signals);

// A class is graded on a machine that can grade all of it: points of some and none of others would
// be compared. Throws EnvironmentError with the names of what is missing.
void refuse_without_tools(const Lab& lab, const std::vector<ClassWork>& works);

// For one submission, of which so many runs go on `at_once`; made below the group `above`, and none
// where that is empty. Throws EnvironmentError.
GroupFolder control_group_for(const Lab& lab, const std::string& above, unsigned at_once);

}  // namespace faultrig
