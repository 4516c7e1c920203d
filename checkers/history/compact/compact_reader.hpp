// The fast path for reading histories. It takes a text only if it is exactly what a test tool
// writes, and leaves anything unusual, and every error message, to the general readers.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/compact/compact_history.hpp"
#include "checkers/history/compact/text_pieces.hpp"

namespace faultrig {

// How much of the start of a file is needed to detect its format.
inline constexpr std::size_t bytes_for_format = 4096;

// Returns the format of a text if there is a fast path for it and the text needs no decoding.
// `start` is its first `bytes_for_format` bytes.
std::optional<HistoryFormat> compact_format_of(std::string_view start, const ReadOptions& options);

// Parses a history by the fast path. Returns nullopt if the text needs a general reader. Throws
// ReadingTooLong.
std::optional<CompactHistory> read_compact(const TextSource& source, HistoryFormat format,
                                           const std::string& name, Keyed keyed);

// Like `read_compact`, but reads a text in memory and returns an ordinary History.
std::optional<AnyHistory> read_by_fast_path(std::string_view text, HistoryFormat format,
                                            const std::string& name, Keyed keyed);

}  // namespace faultrig
