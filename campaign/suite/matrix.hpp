// From the tables [matrix] and [run] to cells: every combination of the axes, but for exceptions.
#pragma once

#include "campaign/suite/suite.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// A suite with more cells is refused; this many simulations take a machine an hour.
inline constexpr std::size_t most_cells = 200'000;

// Adds the cells of one matrix. `run` holds what is the same for all cells, `floors` what the gate
// asks of all. An exception that is about no cell is a doubt of the suite, unless the file has
// profiles, whose cells it may be about. Throws UsageError.
void add_cells(const TomlTable& matrix, const TomlTable& run, const Floors& floors,
               bool has_profiles, Suite& suite);

// Reads least_operations, least_faults and least_updates_under_faults.
Floors read_floors(const Options& options, Floors floors);

// `names`, and the tables of a plan that a suite may have as well: [workload], [nemesis] and so on.
std::vector<std::string> with_plan_tables(std::vector<std::string> names);

}  // namespace faultrig
