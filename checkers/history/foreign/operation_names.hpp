// What the words of other tools' operations mean here:
//
//   try_lock, try_acquire ...      lock, acquire; whoever was told no (false) took nothing
//   write nil, completed with 3    a write of 3, where no write of the file says it before
//   no f, value [[:r 1 nil]]       a transaction, as Elle takes them
//
// Cost: linear.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// A list of micro-operations: [[:r 1 nil] [:w 2 3]].
bool is_transaction(const Value& value);

// Whether an operation of this name changes a value and tells nothing: write, put, enqueue ...
bool is_blind_write(std::string_view f);

// Whether it needs to be told a value, whatever the program calls it: also send, store, sadd.
bool needs_a_value(std::string_view f);

// Whether it changes a number by one where it is told no amount: incr, acquire.
bool may_need_an_amount(std::string_view f);

// Whether an operation of this name answers with a value and is asked for none: read, dequeue, pop.
bool asks_for_a_value(std::string_view f);

// Whether an operation of this name leaves the object as it is, answered or not: read, size, has.
bool changes_nothing(std::string_view f);

// Needs events that know their partners. Throws HistoryError with `source` and the line of an
// operation that may have written nobody knows what.
void settle_words(std::vector<ForeignEvent>& events, const std::string& source);

// The part of settle_words that needs only one event: try-lock is lock, and `false` is a failure.
void settle_lock(Event& event);

// Whether a write of a register has completed with another value than it was invoked with.
bool completes_with_other_value(const Event& completion, const Value& argument);

// Knossos takes a write's value from its completion, which may add a version to it. If reads return
// such values, this does the same, and warns. Needs paired events, and keys apart from values.
// Returns why a violation would then be uncertain; empty if it would not.
std::string settle_completed_writes(std::vector<ForeignEvent>& events, const std::string& source,
                                    std::vector<std::string>& warnings);

}  // namespace faultrig
