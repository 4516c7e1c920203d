// Random histories of an object that the test implements. Each operation takes effect at a random
// instant of its interval; failed and unknown ones may have no effect. If the object is correct,
// the history is valid by construction.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "checkers/history/history.hpp"
#include "checkers/verdict.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig::testing {

struct ObjectHistory {
  int operations = 10;
  int clients = 3;
  int unknown_percent = 0;
  int failed_percent = 0;
};

// Drawn by RapidCheck: at most `most` operations.
ObjectHistory any_object_history(int most);

// `begin` gives f and input; `take_effect` sets the output.
using Begin = std::function<Operation(Dice&)>;
using TakeEffect = std::function<void(Operation&, Dice&)>;
std::vector<Operation> play(const ObjectHistory& options, std::uint64_t seed, const Begin& begin,
                            const TakeEffect& take_effect);

// Appends an operation by a new process, which starts after all others have ended.
void append_operation(std::vector<Operation>& operations, std::string f, Value input, Value output);

// Returns an invocation of `f`.
Operation asked(std::string f, Value input = {});
// Returns the verdict's statistic with that name. Fails the test if there is none.
std::uint64_t figure(const Verdict& verdict, const std::string& name);

}  // namespace faultrig::testing
