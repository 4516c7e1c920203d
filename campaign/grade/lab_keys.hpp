// The keys of a lab's files: lab.toml, hidden.toml, solutions.toml and those that they include.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

// Returns the schema of lab.toml.
const Key& lab();
// Returns the schema of a [[program]] that names its own file and commands.
const Key& own_program();
// Returns the schema of a [[program]] that uses the kit `mit`.
const Key& mit_program();
// Returns the schema of an [[item]] that grades a student's program.
const Key& program_item();
// Returns the schema of an [[item]] that grades a student's tests.
const Key& test_item();

// Returns the schema of hidden.toml, which lists the seeds that students do not get.
const Key& hidden_seeds();
// Returns the schema of the file of named schedules that `lab.include` refers to.
const Key& included_schedules();
// Returns the schema of solutions.toml.
const Key& solutions();
// Returns the schema of a file that solutions.toml includes.
const Key& included_solutions();

// The tables of a plan that a lab, its items and its schedules may have.
const std::vector<std::string>& plan_tables_of_labs();

}  // namespace faultrig::declared
