// Checkers for requests that have exactly one right answer: echoes and word counts.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Echoes: `echo v` is answered with v. After the checker of Maelstrom's workload echo.
//   changed   an answer says something else     => invalid
// Unknown when nothing was answered. Cost: linear.

std::unique_ptr<Checker> make_echo_checker();

// MapReduce must return the counts that a single process would compute. Operations: count, with a
// text as input and a map of its words to their numbers as output. Nothing else is checked: a job
// that failed has counted nothing. Cost: linear in the texts.

std::unique_ptr<Checker> make_word_count_checker();

}  // namespace faultrig
