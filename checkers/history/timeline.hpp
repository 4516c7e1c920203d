// Draws histories as text, and parses such drawings, so that a printed violation can be pasted into
// a test file. Each process has a row, labeled p0, p1 ... or with its name. Bars are placed by the
// order of events, not by their times, so two bars overlap exactly when the operations did.
//
//   check linearizable model=register initial=0
//   p0  |------------write 1------------|
//   p1     |--read 1--|
//   p2                   |--read 0--|
//   ----
//   invalid
//
// A bar ends in `|` (ok), `?` (unknown: it runs to the right edge) or `x` (failed). A label is
// `[key] f input => output`, values as JSON with nil for null, where
//   read 3       is a read or get without input that returned 3 (`read` alone: no answer known)
//   cas 1->2     is a cas with input [1,2]
//   write 3      has input 3; an output that only repeats the input is not drawn
//   dequeue => 3 has no input and returned 3
// Columns are those of characters, as an editor shows them, not of bytes. Times, nodes and errors
// are not drawn. Cost: linear in operations times the width.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/history/operation.hpp"

namespace faultrig {

struct DrawOptions {
  // Bars are stretched up to this many columns for legibility. A drawing that needs more gets more:
  // cutting it would make it a different history.
  std::size_t width = 96;
};

// Returns the rows of the drawing, each ending in a newline. The operations must be in order of
// invocation, as in a history.
std::string draw_timeline(std::span<const Operation> operations, const DrawOptions& options = {});

// Returns the label of an operation's bar: `[7] cas 1->2`.
std::string timeline_label(const Operation& operation);

// Returns whether a line looks like the row of a named process: `alice  |--write 1--|`.
bool is_named_row(std::string_view line);

// Returns the number of code points in a UTF-8 text; even a wide character counts as one column.
std::size_t columns_of(std::string_view text);

// A parsed drawing: a history, how to check it, and the expected result.
struct Timeline {
  std::string checker;                         // "linearizable"; empty without a `check` line
  std::map<std::string, std::string> options;  // model, initial ...
  History history;
  std::string expected;  // the text after `----`, trimmed; empty when there is none
};

// Parses a drawing, skipping empty lines and lines that start with #. Events are ordered by column.
// Within a column, invocations come first, so that the operations overlap, and then rows from the
// top. Throws HistoryError with the line.
Timeline parse_timeline(std::string_view text, const std::string& source = "timeline");

}  // namespace faultrig
