// How reports show operations: as sentences, and as drawings of timelines.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

// How reports describe an operation: what it did, who asked whom, when, and where the file tells of
// it. For a history without times they tell only order and places. Long values are cut; the places
// say where they stand whole.

// A sentence that knows its operations.
struct Sentence {
  Sentence(std::string words, std::vector<std::int64_t> about = {}, std::string_view shown_by = {})
      : text(std::move(words)), operations(std::move(about)), marks(shown_by) {}
  Sentence(const char* words) : text(words) {}

  std::string text;
  std::vector<std::int64_t> operations;  // event indices of their invocations
  // Where it is about more than can be listed: the marks of a drawing that stand for them.
  std::string_view marks;
};

bool only_reads(const Operation& operation);

// "write 41", "read -> 38", without the key; long values cut.
std::string operation_words(const Operation& operation);

// When and where it was asked and answered: " at 3.912 s (event 7)", " (line 12)".
std::string when_asked(const Operation& operation);
std::string when_answered(const Operation& operation);
// How long after the answer to `before` the other was asked: "0.213 s later", "after that".
std::string later_words(const Operation& before, const Operation& after);

// "Write 41 was acknowledged by n4 at 3.912 s (process 3, event 7).", or that its outcome is not
// known, or that it failed. A read: "Process 7 read 38 from n2 at 4.125 s (event 8)."
Sentence fate_of(const Operation& operation);
// "process 7 <action> on n2 at 4.125 s (event 8)", with the time of the invocation.
std::string asking(const Operation& operation, const std::string& action,
                   const std::string& preposition = "on");

// The operations in order of invocation, a line each below a line of headings: places in the file,
// times, process, node where one is known, what was done; keys where there are several. `numbered`:
// what rows are called, "T" for T1, T2 ... Ends early where there are many.
std::string table_of(std::span<const Operation> operations, std::string_view numbered = {});

// Operations that prove a violation, drawn as a case that can be pasted into a test file.

// `head`, the rows, and the expectation `invalid`. Processes that have names, or numbers that the
// file does not have, are numbered anew; comments say who they are. Empty when the values are so
// long that nobody could read the drawing: it grows with values times processes.
std::string drawn_case(const std::string& head, std::vector<Operation> operations);

}  // namespace faultrig
