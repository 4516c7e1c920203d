// Checkers for requests that have exactly one right answer: echoes and word counts.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns a checker that `echo v` returns v, as in Maelstrom's echo workload. Any other response is
// reported as `changed`. The verdict is unknown if nothing was answered. Cost: linear.
std::unique_ptr<Checker> make_echo_checker();

// Returns a checker that MapReduce computes the same word counts as a single process. The operation
// `count` takes a text and returns a map from words to counts. Failed jobs are ignored. Cost:
// linear in the texts.
std::unique_ptr<Checker> make_word_count_checker();

}  // namespace faultrig
