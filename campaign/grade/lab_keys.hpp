// The keys of a lab's files: lab.toml, hidden.toml, solutions.toml and those that they include.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"

namespace faultrig::declared {

const Key& lab();
// The two forms of [[program]].
const Key& own_program();
const Key& mit_program();
// The two forms of [[item]].
const Key& program_item();
const Key& test_item();

const Key& hidden_seeds();
const Key& included_schedules();
const Key& solutions();
const Key& included_solutions();

// The tables of a plan that a lab, its items and its schedules may have.
const std::vector<std::string>& plan_tables_of_labs();

}  // namespace faultrig::declared
