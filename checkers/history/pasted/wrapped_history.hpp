// Extracts histories of any format from surrounding text: a Markdown fence, a mail, titles, source
// code, or the line prefixes of loggers and containers. One file may hold several.
//
//   found_maps.hpp           events and records that are maps
//   found_table.hpp          tables
//   wrapped_history.cpp      line-based formats, drawings and sessions
//   history_boundaries.hpp   where each history begins
//
// A text that holds nothing but its history never gets here. Cost: a few linear passes.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/any_history.hpp"

namespace faultrig {

// Returns the histories embedded in the text. `refusal` is the error from parsing the text as it
// is, if that was tried. Throws HistoryError with the error of the parser that got furthest, or
// with what the text seems to be instead.
std::vector<AnyHistory> read_wrapped(std::string_view text, const std::string& source,
                                     const ReadOptions& options,
                                     std::optional<HistoryError> refusal);

// Returns whether a text that parsed as one history may really hold several, given the text between
// its events or times that go back.
bool may_hold_several(std::string_view text, const AnyHistory& read);

// Parses the text as a table, for `--format csv`.
void read_table(std::string_view text, const std::string& source, const ReadOptions& options,
                AnyHistory& result);

}  // namespace faultrig
