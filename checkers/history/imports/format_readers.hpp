// Reads a text whose format is known and that holds nothing but the history. any_history.hpp
// detects the format, and pasted/wrapped_history.hpp extracts histories from surrounding text.
#pragma once

#include <string>
#include <string_view>

#include "checkers/history/any_history.hpp"
#include "checkers/history/imports/map_events.hpp"

namespace faultrig {

// Parses `text` in the given format into `result`. Throws HistoryError.
void read_as(HistoryFormat format, std::string_view text, const std::string& source,
             const ReadOptions& options, AnyHistory& result);

// Derives the options for reading records of whole operations. Naming a model also turns on the
// splitting of etcd requests by key.
RecordOptions record_options(const ReadOptions& options);

// Builds the history from all maps that were added, and stores it and its metadata in `result`.
void finish_maps(MapEvents& maps, const ReadOptions& options, AnyHistory& result);

// Returns whether the first line begins exactly as faultrig's own do and has no named process.
bool is_spelled_as_ours(std::string_view text);

// Returns the warning for a text that ends inside its last event.
std::string cut_off_warning(const std::string& source, std::int64_t line);
std::string commented_out_warning(const std::string& source, std::int64_t line);

}  // namespace faultrig
