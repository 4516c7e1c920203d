// Text that all reports share: times, counts and lists, and the escaping of text from outside.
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

// Small words that all reports share: times, counts, lists, outcomes.

std::string seconds(Time time);  // "3.210 s"
// The difference between the two times as `seconds` prints them, so that the figures add up.
std::string seconds_between(Time from, Time to);
std::string until(const std::optional<Time>& time);               // "6.000 s", or "the end"
std::string counted(std::uint64_t count, std::string_view noun);  // "1 read", "2 reads"
// "n1", "n1 and n2", "n1, n2 and n3".
std::string listed(const std::vector<std::string>& words);
// "nil", "3", "\"a\""; cut in the middle beyond about `longest_value` bytes.
inline constexpr std::size_t longest_value = 160;
std::string value_words(const Value& value);
std::string capital(std::string text);  // the first letter, where it is one
// "n1 takes write 5 without write 4" of "n1 takes write 5 without write 4 (it has [3,1])".
std::string without_asides(std::string text);
// "4 injected". The names of statistics are JSON keys, so an odd one is replaced only here.
std::string statistic_words(const std::string& name, const std::string& figure);
std::string verdict_word(Validity validity);  // "VALID", "UNKNOWN", "INVALID"
// The name of a check as reports show it. That of a Lua workload is stored under its old name.
std::string check_title(const std::string& check);

// The instant of its completion; of its invocation where none is known.
Time ended_at(const Operation& operation);

// A fault as a clause: "n2 was down (killed) from 3.210 s to 6.000 s".
std::string fault_clause(const FaultRecord& fault);
// All evidence in a few words: "5 nodes: 1 process ended each"; empty when there is none.
std::string evidence_words(const FaultRecord& fault);
// True when the fault was active at some instant of [from, to].
bool in_force(const FaultRecord& fault, Time from, Time to);

// Why links and recovery were not measured to the end after healing; empty when they were.
std::string why_unmeasured(const RunRecord& record);

// `text` broken at spaces into lines of at most `width`, each led by `indent`; ends in a newline.
std::string wrapped(std::string_view text, std::string_view indent, std::size_t width = 98);

// Text from outside (log lines, error texts, values) made safe for HTML and XML.
//
// What a terminal, a story or JSON may be given is made by checkers/history/shown_text.hpp, on
// which this rests.
// Implemented in escape.cpp.

// Markup characters and quotes become entities; what nobody can see, what XML 1.0 forbids (section
// 2.2: most control characters, surrogates, U+FFFE) and bytes that are not UTF-8 are written out:
// \u001b, \xff. Good inside attributes as well.
std::string escape_markup(std::string_view text);
// The same, with what stands between `backticks` as code.
std::string markup_with_code(std::string_view text);

}  // namespace faultrig
