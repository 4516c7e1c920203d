// Reports on the grades of a whole class: a row for each submission.
#pragma once

#include <string>
#include <vector>

#include "reports/grade_results.hpp"

namespace faultrig {

// Returns CSV (RFC 4180) with a row for each submission: its name, its total and the points of each
// item. Text that a spreadsheet would take for a formula gets a leading apostrophe. An ungraded
// item is blank, and then so is the total.
std::string grades_csv(const std::vector<Grade>& grades);
// Returns CSV with a row for each finding of an item, the most frequent first, and the submissions
// that failed because of it.
std::string mistakes_csv(const std::vector<Grade>& grades);
// Returns JUnit XML with a suite for each submission and a case for each item.
std::string grades_junit(const std::vector<Grade>& grades);
// Returns an HTML page with a row for each submission and an explanation of each failed item.
std::string grades_html(const std::vector<Grade>& grades);

}  // namespace faultrig
