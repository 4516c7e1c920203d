// Removes what copying and pasting does to a history: substituted characters, prefixes before each
// line, and marks for omitted lines.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

// Characters that web pages, mail programs and terminals put in place of plain ones, or among them:
//
//   hard and wide blanks (U+00A0 ...)       become blanks
//   typographic quotes, minus, hyphens      become ' " and -, and so do &quot; and its like
//   marks nobody sees, colours (ESC [32m)   are taken out
//
// Texts within plain quotes are values and stay as they are. Only where hard blanks stand between
// the values too, so that a page has made them, are those of values blanks again. Cost: linear; a
// text without any such character is not copied.

// `text`, or what is put into `storage`. Lines keep their numbers.
std::string_view plain_characters(std::string_view text, std::string& storage);

// What tools put before each line that they show:
//
//   > ...                                   quoted in a mail or an issue
//   run.log:12:...   12  ...                grep -n, cat -n, editors
//   tester-1  | ...   [pod/tester/app] ...  docker compose, kubectl --prefix
//   2024-05-01T10:00:00.000Z ...            docker logs -t, and loggers
//   May  1 10:00:00 host tester[12]: ...    journalctl, syslog
//   [INFO] ...   INFO tester - ...          loggers
//
// Something is such a prefix when most lines have one of its kind, and not where the history itself
// begins. Cost: linear for each kind.

// The same lines without them.
std::string without_line_prefixes(std::string_view text);

// Lines that stand for others which somebody left out when pasting a history:
//
//   ...      [...]      ;; 12 lines omitted      (snip)      | ... | ... |
//
// What stood there nobody knows, so a verdict on the events around such a line would be a guess.
// The rest of a stack trace ("... 12 more") is none. A line with NUL bytes counts too, unless it is
// the first or the last. Cost: linear.

// Counting from 1, in order.
std::vector<std::int64_t> lines_left_out(std::string_view text);

// The text with blank lines in these places.
std::string without_lines(std::string_view text, const std::vector<std::int64_t>& lines);

// Adds a reading that leaves every verdict open where one of these lines stands among the events.
void doubt_what_was_left_out(const std::vector<std::int64_t>& lines, History& history);

}  // namespace faultrig
