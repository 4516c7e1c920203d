// Recognizes reads that list a table's row IDs in place of the elements that clients added.
#pragma once

#include <span>
#include <string>

#include "experiment/checked_run.hpp"

namespace faultrig {

// Returns advice if the reads seem to list the values of a sequence, and otherwise "".
//
// Elements count up too, so the two mostly agree. But clients skip a number after their first
// elements. Wherever a sequence starts, it therefore has that number or lacks the first element.
std::string describe_row_ids(std::span<const Operation> operations);

// If they do, makes the verdict of the workload's main checker unknown, whatever it was. Row IDs
// hide duplicates as well as elements.
void doubt_row_ids(JudgedRun& run, const Workload& workload);

}  // namespace faultrig
