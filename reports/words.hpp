// Formatting that all reports share: times, counts, lists and faults, and the escaping of untrusted
// text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// Formats a time in seconds, rounded to milliseconds: "3.210 s".
std::string seconds(Time time);
// Formats the difference between the two times as `seconds` rounds them, so that the figures add
// up.
std::string seconds_between(Time from, Time to);
// Formats the end of a period: "6.000 s", or "the end" if there is no time.
std::string until(const std::optional<Time>& time);
// Formats a count with its noun in the singular or plural: "1 read", "2 reads".
std::string counted(std::uint64_t count, std::string_view noun);
// Joins items as an English list: "n1", "n1 and n2", "n1, n2 and n3"; "nothing" if there are none.
std::string listed(const std::vector<std::string>& words);
// The length in bytes beyond which reports shorten a value.
inline constexpr std::size_t longest_value = 160;
// Formats a value, such as nil, 3 or "a". A long one is shortened in the middle.
std::string value_words(const Value& value);
// Capitalizes the first letter, unless the first word is a name such as "n1" or "txn.vote".
std::string capital(std::string text);
// Removes trailing remarks in parentheses: "n1 takes write 5 (it has [3,1])" becomes "n1 takes
// write 5".
std::string without_asides(std::string text);
// Formats a statistic as its figure and name. The stored name "struck" is shown as in "4 injected".
std::string statistic_words(const std::string& name, const std::string& figure);
std::string verdict_word(Validity validity);  // "VALID", "UNKNOWN", "INVALID"
// Returns the display name of a check. It differs from the stored name for a Lua workload.
std::string check_title(const std::string& check);

// Returns the operation's completion time, or its invocation time if it has none.
Time ended_at(const Operation& operation);

// Describes a fault: "n2 was down (killed) from 3.210 s to 6.000 s".
std::string fault_clause(const FaultRecord& fault);
// Summarizes the evidence that a fault took effect: "5 nodes: 1 process ended each"; empty if there
// is none.
std::string evidence_words(const FaultRecord& fault);
// Returns whether the fault was active at any time in [from, to].
bool in_force(const FaultRecord& fault, Time from, Time to);

// Returns why links and recovery were not fully measured after healing; empty if they were.
std::string why_unmeasured(const RunRecord& record);

// Wraps `text` at spaces into lines of at most `width`, each starting with `indent`. The result
// ends in a newline.
std::string wrapped(std::string_view text, std::string_view indent, std::size_t width = 98);

// Escapes untrusted text for HTML and XML, including attributes. Markup characters and quotes
// become entities. Invisible characters, those that XML 1.0 forbids (section 2.2: most control
// characters, surrogates, U+FFFE) and invalid UTF-8 become \u001b or \xff. It builds on
// checkers/history/shown_text.hpp, which escapes for terminals and JSON. Implemented in escape.cpp.
std::string escape_markup(std::string_view text);
// Like `escape_markup`, but also renders text between backticks as code.
std::string markup_with_code(std::string_view text);

}  // namespace faultrig
