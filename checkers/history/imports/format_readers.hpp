// Reads a text whose format is known, and that holds nothing but the history. any_history.hpp finds
// the format, and checkers/history/pasted/wrapped_history.hpp what stands among other text.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history/any_history.hpp"
#include "checkers/history/imports/map_events.hpp"

namespace faultrig {

// Fills in `result`. Throws HistoryError.
void read_as(HistoryFormat format, std::string_view text, const std::string& source,
             const ReadOptions& options, AnyHistory& result);

RecordOptions record_options(const ReadOptions& options);

// Takes what the maps tell, when all have been added.
void finish_maps(MapEvents& maps, const ReadOptions& options, AnyHistory& result);

// Whether JSON lines are as faultrig writes them, down to the spaces.
bool is_spelled_as_ours(std::string_view text);

// The warning for a text that ends inside its last event.
std::string cut_off_warning(const std::string& source, std::int64_t line);
std::string commented_out_warning(const std::string& source, std::int64_t line);

}  // namespace faultrig
