// Removes what copying and pasting does to a history: substituted characters, prefixes before each
// line, and marks for omitted lines.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

// Undoes the character substitutions of web pages, mail programs and terminals:
//
//   nonbreaking and wide spaces (U+00A0 ...)    become spaces
//   typographic quotes, minus signs, hyphens    become ' " and -, as do entities like &quot;
//   invisible marks, colors (ESC [32m)          are removed
//
// Quoted strings are values and stay unchanged, except that their nonbreaking spaces are replaced
// if such spaces also occur between values. Line numbers are preserved. Returns `text` itself if
// nothing changes, and otherwise a view of `storage`. Cost: linear.
std::string_view plain_characters(std::string_view text, std::string& storage);

// Returns the text without the prefixes that tools put before each line:
//
//   > ...                                   quoted in a mail or an issue
//   run.log:12:...   12  ...                grep -n, cat -n, editors
//   tester-1  | ...   [pod/tester/app] ...  docker compose, kubectl --prefix
//   2024-05-01T10:00:00.000Z ...            docker logs -t, and loggers
//   May  1 10:00:00 host tester[12]: ...    journalctl, syslog
//   [INFO] ...   INFO tester - ...          loggers
//
// A prefix is removed only if most lines have one of its kind, and it is not part of the history
// itself. Cost: linear for each kind.
std::string without_line_prefixes(std::string_view text);

// Returns the ascending numbers, from 1, of the lines that mark an omission in a pasted history:
//
//   ...      [...]      ;; 12 lines omitted      (snip)      | ... | ... |
//
// A verdict on the events around such a line would be a guess. The end of a stack trace ("... 12
// more") does not count. A line with NUL bytes does, unless it is the first or the last. Cost:
// linear.
std::vector<std::int64_t> lines_left_out(std::string_view text);

// Returns the text with the given lines blanked.
std::string without_lines(std::string_view text, const std::vector<std::int64_t>& lines);

// Marks the history so that any verdict is unknown, if one of these omission lines lies between its
// events. In a grow-only set, a violation stands unless omitted adds explain it.
void doubt_what_was_left_out(const std::vector<std::int64_t>& lines, History& history);

}  // namespace faultrig
