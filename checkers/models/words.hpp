// Infers a history's model from the names and values of its operations, and translates those names
// into the model's own.
//
//   SET and GET                       put and get of a kv-map
//   offer and poll                    enqueue and dequeue
//   writes of 1 and 2, reads of [1 2] rows: a set to which each write adds
//
// A name that the model already supports is kept. Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/history.hpp"

namespace faultrig {

// Returns the models that support all of the history's operations and values. It prefers a register
// to a map, and exact operation names to synonyms. A single result is unambiguous.
std::vector<std::string> models_for(const History& history);

// Returns whether reads return lists of values that were written one by one, like rows of a table.
bool reads_return_rows(const History& history);

// Renames the operations to the model's names. Changes nothing if any of them has no equivalent.
History rename_for_model(std::string_view model, History history);

// Renames each operation that has an equivalent in an invariant checker
// (checkers/invariants/catalog.hpp). If an unsupported operation may have changed the object, marks
// the history so that any verdict becomes unknown.
History rename_for_checker(std::string_view checker, History history);

// Returns whether the operation returned something about the object that this checker ignores. The
// history must have passed through `rename_for_checker`.
bool is_ignored_by_checker(std::string_view checker, const Operation& operation);

// Returns a hint about which flag to use when the default `model` does not support the history's
// operations. It is empty if the model supports them, or if no other model does.
std::string advice_on_model(const History& history, std::string_view model);

}  // namespace faultrig
