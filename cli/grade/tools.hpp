// What the command line provides to grading: commands, limits, live nodes and the course's secret.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "campaign/grade/grade_class.hpp"
#include "campaign/grade/lab.hpp"
#include "cli/grade/grade_command.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

// What the command line passes to the grader: commands, limits, and what only the live shell can
// do.

// Throws UsageError for a time or seeds that are none. `signals` must outlive the result.
ClassOptions class_options(const GradeFlags& flags, const Lab& lab, const Interruption& signals);

// A class is graded on a machine that can grade all of it: points of some and none of others would
// be compared. Throws EnvironmentError with the names of what is missing.
void refuse_without_tools(const Lab& lab, const std::vector<ClassWork>& works);

// For one submission, of which so many runs go on `at_once`; made below the group `above`, and none
// where that is empty. Throws EnvironmentError.
GroupFolder control_group_for(const Lab& lab, const std::string& above, unsigned at_once);

// The hidden seeds of a shipped lab are in every copy of faultrig. A course replaces them with
// seeds that derive from a secret of its own.

// Replaces each hidden seed with one that selects the same schedule. Knowing some of the new seeds
// tells nothing about the others. Does nothing if `secret_file` is empty. Throws UsageError if the
// secret is too short, EnvironmentError if it cannot be read.
void derive_hidden_seeds(Lab& lab, const std::string& secret_file);

// Prints a warning if the lab's hidden seeds are those of a shipped lab.
void warn_of_public_seeds(const Lab& lab);

}  // namespace faultrig
