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

// Converts the flags into the options of `grade_class`. Throws UsageError for an invalid time or
// seeds. `signals` must outlive the result.
ClassOptions class_options(const GradeFlags& flags, const Lab& lab, const Interruption& signals);

// Throws EnvironmentError, naming the missing tools, unless this host can grade every submission.
// Grading only a part of a class would be unfair.
void require_grading_tools(const Lab& lab, const std::vector<StudentSubmission>& works);

// Creates a cgroup below `above` for a submission with `at_once` parallel runs. Returns nullptr if
// `above` is empty. Throws EnvironmentError.
CgroupFolder control_group_for(const Lab& lab, const std::string& above, unsigned at_once);

// Replaces each hidden seed with one that is derived from the course's secret and selects the same
// schedule, because a shipped lab's hidden seeds are in every copy of faultrig. Knowing some of the
// new seeds reveals nothing about the others. Does nothing if `secret_file` is empty. Throws
// UsageError if the secret is too short, EnvironmentError if it cannot be read.
void derive_hidden_seeds(Lab& lab, const std::string& secret_file);

// Prints a warning if the lab's hidden seeds are those of a shipped lab.
void warn_of_public_seeds(const Lab& lab);

}  // namespace faultrig
