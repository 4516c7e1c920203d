// Reports on the grades of a whole class: a row for each submission.
#pragma once

#include <string>
#include <vector>

#include "reports/grade_results.hpp"

namespace faultrig {

// A line a submission: name, points, then the points of every item. RFC 4180; a text that a
// spreadsheet would take for a formula begins with an apostrophe. An ungraded item is blank, and
// then so is the total.
std::string grades_csv(const std::vector<Grade>& grades);
// Who shares a mistake: a line for each finding of an item, the most frequent first, with the
// submissions that lost the item by it.
std::string mistakes_csv(const std::vector<Grade>& grades);
// A suite a submission, a case an item.
std::string grades_junit(const std::vector<Grade>& grades);
// One page in the form of all pages: a row a submission, each lost point with its story.
std::string grades_html(const std::vector<Grade>& grades);

}  // namespace faultrig
