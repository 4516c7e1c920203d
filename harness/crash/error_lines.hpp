// Recognizes the log lines that report an error, and compares lines across nodes and runs.
//
// Cost: linear in the length of a line.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

// Returns the line without its timestamp, its numbers and the folders of its paths, so that repeats
// of one message compare equal. The result is safe to print.
std::string line_signature(std::string_view line);

// Whether a logger gave the line the level "error" or a higher one.
bool has_error_level(std::string_view line);

// Returns the signature of the first line that looks like an error, or else of the last line, or ""
// if there is none. It skips the `routine` signatures, which a working process also logged.
std::string cause_of_exit(const std::vector<std::string>& last_lines,
                          const std::set<std::string>& routine);

// The first occurrence of each distinct error line, by its signature.
using ErrorLines = std::map<std::string, std::string>;
inline constexpr std::size_t max_error_lines = 100;
// Adds the line if it has an error level and `lines` has fewer than `max_error_lines` entries.
void note_error_line(std::string_view line, ErrorLines& lines);

}  // namespace faultrig
