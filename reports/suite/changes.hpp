// Groups the failures of a suite into problems, and compares the results of two runs of a suite.
#pragma once

#include <string>
#include <vector>

#include "reports/suite/results.hpp"

namespace faultrig {

// A group of cells that probably share one defect: they show the same anomaly, or did not pass for
// the same reason.
struct SuiteProblem {
  std::string name;
  CellStatus status = CellStatus::passed;  // the worst of its cells
  std::vector<const CellResult*> cells;    // the most informative first
};
// Returns the key by which a failing cell is grouped: its anomaly's fingerprint, or else its reason
// without the numbers, which vary by seed.
std::string problem_name(const CellResult& cell);
// Groups all failing cells into problems, the worst first. Cells that were not run are left out.
std::vector<SuiteProblem> problems_of(const SuiteResults& results);

struct CellChange {
  const CellResult* before = nullptr;  // nullptr: the cell is new
  const CellResult* after = nullptr;   // nullptr: it is gone
};

// The differences between two results, into both of which it points. Cells that were not run on
// either side are left out.
struct SuiteChanges {
  std::vector<CellChange> worse;             // passed before, and fail now
  std::vector<CellChange> better;            // failed before, and pass now
  std::vector<CellChange> other;             // fail both times, but differently
  std::vector<const CellResult*> new_cells;  // added cells that fail
  std::vector<std::string> new_problems;     // names
  std::vector<std::string> gone_problems;
  std::size_t same = 0;
  std::size_t added = 0;
  std::size_t removed = 0;
};
// Compares two results of a suite by cell id: what got worse or better, and which problems are new
// or gone. The result points into both arguments.
SuiteChanges changes_between(const SuiteResults& before, const SuiteResults& after);
// Returns whether a cell has an anomaly that had none before, or an anomaly appears that no cell
// had.
bool has_new_anomaly(const SuiteChanges& changes);

// Formats the changes for a terminal.
std::string describe_suite_changes(const SuiteChanges& changes);

}  // namespace faultrig
