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

// 0, "", false or an empty collection: what systems without nil hold before the first write.
bool is_zero_value(const Value& value);

// Whether reads return "" and never nil, as they do for a missing key in a program written in Go.
bool reads_empty_text_for_nil(std::span<const Operation> operations);

// At most three values for `--initial`, a zero value first. `model` is the name of a built-in
// model, and "multi-register" for any transactions. Requires the model's own names of operations.
std::vector<Value> likely_initial_values(std::span<const Operation> operations,
                                         std::string_view model);

// Transactions need a map by key. Any other value but nil is given to every key that they use.
Value initial_by_key(std::span<const Operation> transactions, const Value& initial);

}  // namespace faultrig
