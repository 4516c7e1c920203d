// Histories among other text: in a Markdown fence or a mail, behind titles, in source code, behind
// what loggers and containers put before each line, several in one file. This is the one place that
// takes all of that off, for all formats.
//
//   found_maps.hpp     events and records that are maps
//   found_table.hpp    tables
//   wrapped_history.cpp    formats with an operation a line, drawings, sessions
//   history_boundaries.hpp     one history or several
//
// A text that holds nothing but its history never gets here. Cost: linear, a few times over.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/any_history.hpp"

namespace faultrig {

// `refusal`: why the text as it is could not be read, if anybody tried. Throws HistoryError: the
// refusal of whoever got furthest, or what the text is instead of a history.
std::vector<AnyHistory> read_wrapped(std::string_view text, const std::string& source,
                                     const ReadOptions& options,
                                     std::optional<HistoryError> refusal);

// Whether a text that can be read as one history may hold several: by what stands between events,
// or since times in it go back.
bool may_hold_several(std::string_view text, const AnyHistory& read);

// Reads a table as --format csv asks.
void read_table(std::string_view text, const std::string& source, const ReadOptions& options,
                AnyHistory& result);

}  // namespace faultrig
