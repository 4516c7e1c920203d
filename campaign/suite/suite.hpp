// A suite: its cells with what is expected of them, and the gate that makes one answer of their
// results. The keys of its file are declared in suite_keys.cpp.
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
  std::vector<std::string> doubts;  // of what the file says and may not mean, with their places
  // The distinct secrets among the cells' options, by key. Ids tell them apart by their position.
  std::map<std::string, std::vector<Secret>> secrets;
};

// Throws UsageError with file, line, column and the nearest key. An empty `profile` means the one
// that the file names.
Suite read_suite(std::string_view toml, const std::string& file, const std::string& profile = "");

// One number for all that decides results: cells, what is run in them, expectations and the gate.
// Results of different digests cannot be put together.
std::string digest_of(const Suite& suite);

// From the tables [matrix] and [run] to cells: every combination of the axes, but for exceptions.

// A suite with more cells is refused; this many simulations take a machine an hour.
inline constexpr std::size_t max_cells = 200'000;

// Adds the cells of one matrix. `run` holds what is the same for all cells, `floors` what the gate
// asks of all. An exception that is about no cell is a doubt of the suite, unless the file has
// profiles, whose cells it may be about. Throws UsageError.
void add_cells(const TomlTable& matrix, const TomlTable& run, const Floors& floors,
               bool has_profiles, Suite& suite);

// Reads least_operations, least_faults and least_updates_under_faults.
Floors read_floors(const Options& options, Floors floors);

}  // namespace faultrig
