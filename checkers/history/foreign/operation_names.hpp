// Classifies and normalizes the operations of other tools by their names:
//
//   try_lock, try_acquire ...      lock, acquire; a result of false means that it failed
//   write nil, completed with 3    a write of 3, if no write in the file is invoked with its value
//   no f, value [[:r 1 nil]]       a transaction, as in Elle
//
// Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// Returns whether the value is a list of micro-operations: [[:r 1 nil] [:w 2 3]].
bool is_transaction(const Value& value);

// Returns whether `f` names a mutation without a result, such as write, put or enqueue.
bool is_blind_write(std::string_view f);

// Returns whether `f` requires an argument, as blind writes do, and also send, store and sadd.
bool requires_argument(std::string_view f);

// Returns whether `f` takes an optional amount that defaults to one, as incr and acquire do.
bool may_need_an_amount(std::string_view f);

// Returns whether `f` takes no argument and returns a value, as read, dequeue and pop do.
bool asks_for_a_value(std::string_view f);

// Returns whether `f` is read-only, as read, size and has are.
bool is_read_only_operation(std::string_view f);

// Normalizes try-locks, and writes whose value appears only in the completion. The events must be
// paired. Throws HistoryError with the line of an operation that may have written an unknown value.
void settle_words(std::vector<ForeignEvent>& events, const std::string& source);

// Renames a try-lock to a lock, and turns its result `false` into a failure.
void normalize_try_lock(Event& event);

// Returns whether a register write completed with a value other than its argument.
bool completes_with_other_value(const Event& completion, const Value& argument);

// Replaces the arguments of writes by their completions' values, as Knossos does, and warns, if
// those extend the arguments (with a version, say) and are what reads return. Returns why a
// violation would be uncertain, or an empty string. Events must be paired and keys split off.
std::string settle_completed_writes(std::vector<ForeignEvent>& events, const std::string& source,
                                    std::vector<std::string>& warnings);

}  // namespace faultrig
