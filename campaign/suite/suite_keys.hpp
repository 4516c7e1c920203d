// The keys of a suite, and of the seeds.toml that `--keep-seeds` writes beside it.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/keys/key.hpp"
#include "harness/plan/plan_values.hpp"

namespace faultrig::declared {

// Returns the schema of a suite file.
const Key& suite();
// Returns the schema of seeds.toml, which lists the seeds that once failed.
const Key& kept_seeds();

// The tables of a plan that a suite may have, other than [run].
std::vector<std::string> plan_tables_of_suites();
// Returns whether a suite's cell may set this plan field: it has a flag, and is not an axis of the
// matrix.
bool is_cell_option(const PlanField& field);

}  // namespace faultrig::declared
