// What changed from one suite to the next: by cell, and by what was found.
#pragma once

#include <string>
#include <vector>

#include "reports/suite/results.hpp"

namespace faultrig {

// Cells of one defect, most likely: they show the same anomaly, or did not pass for one reason.
struct SuiteProblem {
  std::string name;
  Standing standing = Standing::passed;  // the worst of its cells
  std::vector<const CellResult*> cells;  // the one with most to tell first
};
// By what a cell that is no good news is grouped: the fingerprint of an anomaly, else the reason
// without its figures, which differ from seed to seed.
std::string problem_name(const CellResult& cell);
// The problems of all cells that are no good news, the worst first. Cells that were not run are
// left out.
std::vector<SuiteProblem> problems_of(const SuiteResults& results);

struct CellChange {
  const CellResult* before = nullptr;  // nullptr: the cell is new
  const CellResult* after = nullptr;   // nullptr: it is gone
};

// Borrows from both results. Cells that were not run on either side say nothing and are left out.
struct SuiteChanges {
  std::vector<CellChange> worse;             // good news before and none now
  std::vector<CellChange> better;            // the other way round
  std::vector<CellChange> other;             // bad both times, but otherwise
  std::vector<const CellResult*> new_cells;  // that are no good news
  std::vector<std::string> new_problems;     // names
  std::vector<std::string> gone_problems;
  std::size_t same = 0;
  std::size_t added = 0;
  std::size_t removed = 0;
};
SuiteChanges changes_between(const SuiteResults& before, const SuiteResults& after);
// Whether a cell shows an anomaly that had shown none, or one that no cell had shown.
bool has_new_anomaly(const SuiteChanges& changes);

// For a terminal; the names are those of the two files.
std::string changes_in_words(const SuiteChanges& changes);

}  // namespace faultrig
