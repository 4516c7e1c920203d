// Guesses what an object held before its history began, which other tools do not record.
//
// A register's candidates are the values that operations found before any write of the key had
// completed. A counter, set or list is known only from a read that ended before the first update
// began. A guess proves nothing: the caller checks the history again with it. Cost: linear.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig {

// Returns whether the value is 0, "", false or an empty collection, which is what systems without
// nil hold before the first write.
bool is_zero_value(const Value& value);

// Returns whether reads return "" and never nil, as they do for a missing key in a Go program.
bool reads_empty_text_for_nil(std::span<const Operation> operations);

// Returns at most three candidates for `--initial`, a zero value first. `model` is the name of a
// built-in model, or "multi-register" for any transactions. The operations must already have the
// names that the model uses.
std::vector<Value> likely_initial_values(std::span<const Operation> operations,
                                         std::string_view model);

// Returns `initial` as the map from key to value that transactions need. A map or nil is returned
// unchanged. Any other value is assigned to every key that the transactions use.
Value initial_by_key(std::span<const Operation> transactions, const Value& initial);

}  // namespace faultrig
