// Describes operations for reports, as sentences, tables and timeline drawings.
//
// A description gives the action, process, node, time and position in the file. Times are omitted
// if the history has none. Long values are shortened, and can be looked up by the position.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

// A sentence of an explanation, with links to the operations that it mentions.
struct Sentence {
  Sentence(std::string words, std::vector<std::int64_t> about = {}, std::string_view shown_by = {})
      : text(std::move(words)), operations(std::move(about)), marks(shown_by) {}
  Sentence(const char* words) : text(words) {}

  std::string text;
  std::vector<std::int64_t> operations;  // event indices of their invocations
  // If it concerns too many operations to list, the group of chart marks that shows them, such as
  // `lost_marks`. Otherwise empty.
  std::string_view marks;
};

// Returns whether `f` is "read" or "get". A read-only transaction does not count.
bool only_reads(const Operation& operation);
// Returns whether this is a cas that completed with `false`, and so changed nothing.
bool is_cas_mismatch(const Operation& operation);

// Describes an operation briefly, without its key: "write 41", "read -> 38". Long values are
// shortened.
std::string operation_words(const Operation& operation);

// Formats the invocation's time and file position: " at 3.912 s (event 7)", or " (line 12)".
std::string invocation_time_text(const Operation& operation);
// Formats the completion's time and file position: " at 3.950 s (event 8)", or " (line 13)".
std::string completion_time_text(const Operation& operation);
// Formats the gap between the completion of `before` and the invocation of `after`: "0.213 s
// later", or "after that" without times.
std::string describe_gap(const Operation& before, const Operation& after);

// Describes an operation and its outcome: "Write 41 was acknowledged by n4 at 3.912 s (process 3,
// event 7).", or "Process 7 read 38 from n2 at 4.125 s (event 8)."
Sentence outcome_sentence(const Operation& operation);
// Returns "process 7 <action> on n2 at 4.125 s (event 8)", with the time of the invocation.
std::string describe_invocation(const Operation& operation, const std::string& action,
                                const std::string& preposition = "on");

// Returns a text table of the operations in order of invocation: position in the file, times,
// process, node if known, key if there are several, and action. `numbered` is a prefix for row
// labels, such as "T" for T1, T2 ... A long table is truncated.
std::string format_operations_table(std::span<const Operation> operations,
                                    std::string_view numbered = {});

// Draws operations as a case that can be pasted into a test file: the line `head`, a timeline, and
// the expectation `invalid`. Processes with names, or with numbers that are not the file's, are
// renumbered and identified in comments. Returns an empty string if long values would make the
// drawing unreadable, as it grows with values times processes.
std::string draw_test_case(const std::string& head, std::vector<Operation> operations);

}  // namespace faultrig
