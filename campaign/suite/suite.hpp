// A suite: a matrix of cells with their expected results, and the gate that combines the results
// into one verdict. The keys of its file are declared in suite_keys.cpp.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "harness/plan/toml_reader.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

struct Suite {
  std::string file;
  std::string name;     // letters, digits, - and _
  std::string profile;  // empty: the file has none, or none was chosen
  std::optional<std::chrono::milliseconds> budget;
  std::vector<Cell> cells;  // in the order of the file; ids are unique
  std::vector<std::pair<std::string, std::string>> skipped;  // id and reason
  Gate gate;
  std::vector<std::string> warnings;  // warnings about likely mistakes in the file, with locations
  // The distinct secrets among the cells' options, by key. Ids tell them apart by their position.
  std::map<std::string, std::vector<Secret>> secrets;
};

// Parses a suite. An empty `profile` selects the file's default. Throws UsageError with file, line,
// column and the closest key.
Suite read_suite(std::string_view toml, const std::string& file, const std::string& profile = "");

// Returns a digest of everything that affects results: the cells, their settings, the expectations
// and the gate. Results with different digests cannot be merged.
std::string digest_of(const Suite& suite);

// Larger suites are rejected; this many simulations take about an hour on one host.
inline constexpr std::size_t max_cells = 200'000;

// Adds a cell for every combination of the matrix's axes, subject to its exceptions. `run` and
// `floors` apply to all cells. An exception that matches no cell causes a warning, unless it names
// one of the `varied_axes`, which profiles change. Throws UsageError.
void add_cells(const TomlTable& matrix, const TomlTable& run, const MinActivity& floors,
               const std::vector<std::string>& varied_axes, Suite& suite);

// Returns `floors`, overridden by the options least_operations, least_faults and
// least_updates_under_faults.
MinActivity read_min_activity(const Options& options, MinActivity floors);

}  // namespace faultrig
