// The lab's own solutions, which test it before students see it. Correct ones must pass every item,
// and each incorrect one must lose the items that it names. The keys of solutions.toml:
//
//   include                          a file with more solutions, which several labs share
//   [[solution]] name folder loses   its files are in `folder` below solutions/, else in `name`
//                replace by          a text that occurs once in them, and its replacement
//   [[solution.change]] replace by   further replacements
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "reports/grade_results.hpp"

namespace faultrig {

struct TextChange {
  std::string replace;
  std::string by;
  int line = 0;  // in the solution's file
};

struct LabSolution {
  std::string name;
  std::string folder;
  std::vector<TextChange> changes;  // edits to apply to the folder's files; may be empty
  // ids of items that it must lose, at least; empty if it is correct
  std::vector<std::string> loses;
  std::string file;  // solutions.toml, or the one that it includes
  int line = 0;
};

// Parses solutions.toml. `items` are the lab's item ids. Throws UsageError with file, line and
// column.
std::vector<LabSolution> read_solutions(std::string_view toml, const std::string& file,
                                        const std::vector<std::string>& items);

// One source file of a solution.
struct SolutionFile {
  std::string name;
  std::string text;
};
// Returns the files with the solution's changes applied. Throws UsageError unless each text to
// replace occurs exactly once.
std::vector<SolutionFile> changed_files(const LabSolution& solution,
                                        std::vector<SolutionFile> files);

// Returns a sentence for each defect of the lab that the solutions' grades reveal, such as an item
// that a correct solution loses or an incorrect one passes.
std::vector<std::string> lab_defects(const std::vector<LabSolution>& solutions,
                                     const std::vector<Grade>& grades);
// Returns a table with a line for each item: its points, and the incorrect solutions that it
// catches.
std::string item_coverage_table(const std::vector<LabSolution>& solutions,
                                const std::vector<Grade>& grades);

}  // namespace faultrig
