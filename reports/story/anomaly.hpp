// Classifies the anomaly in a counterexample, in the terms of a replicated register, a collection
// or a lock (X_anomaly.cpp): recognised from the core and from all operations on its key. A shape
// that has a name is certain; what may have another cause is told with both.
// A core that fits none is `unexplained`; then the sentences say what was asked and answered.
//
// Cost: quadratic in the core (a handful), linear in the operations on the key.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/evidence.hpp"
#include "reports/story/operation_text.hpp"

namespace faultrig {

enum class Shape {
  phantom_value,    // a value came back that nobody ever wrote
  failed_write,     // a write that was reported as failed took effect
  future_value,     // a value was read before its write was invoked
  double_cas,       // two compare-and-sets succeeded from one value
  stale_read,       // an old value was read after a newer one was acknowledged
  lost_write,       // an acknowledged write is gone for good
  value_went_back,  // a newer value was seen, then an older one
  lost_element,     // an acknowledged element is missing where it should be
  came_back,        // a removed element is there again
  came_out_twice,   // one element was removed by two
  said_empty,       // "empty" while an acknowledged element was inside
  overtaken,        // of a queue: what went in later came out first
  held_by_two,      // a lock was taken twice
  wrong_order,      // of a list: elements stand in an order in which they cannot have gone in
  unexplained,
};

struct Anomaly {
  Shape shape = Shape::unexplained;
  std::string title;                 // "A stale read"
  std::vector<Sentence> sentences;   // what happened, in order
  std::optional<Operation> culprit;  // whose answer was impossible
  // Fewer operations than the core that show it, in order of invocation; empty if none are known.
  std::vector<Operation> proof = {};
};

// `operations`: all of the history (any key); may be empty.
Anomaly recognise(const NotLinearizable& evidence, std::span<const Operation> operations);

// The whole core if it is short, and else the part that ends where the search got no further.
std::span<const Operation> operations_near_failure(const NotLinearizable& evidence);

// For objects of one kind; `unexplained` without sentences for others and for what fits no shape.
Anomaly recognise_in_collection(const NotLinearizable& evidence,
                                std::span<const Operation> operations);
Anomaly recognise_in_register(const NotLinearizable& evidence,
                              std::span<const Operation> operations);
Anomaly recognise_in_lock(const NotLinearizable& evidence, std::span<const Operation> operations);

Anomaly anomaly_of(Shape shape, std::string title, std::vector<Sentence> sentences,
                   const Operation& culprit);

// Where a value that nobody wrote says the same as one of `written` and only its type differs, a
// sentence that says so: the client may have changed it on the way. Else empty.
std::string difference_in_type(const Value& value, const std::vector<Value>& written);

// "key 4", or what the model is: "the register", "the list".
std::string object_words(const NotLinearizable& evidence);

// The anomaly in one line: "A stale read: key 17, answered by n2", "No order of 5 operations gives
// the answers that clients got: key 4".
std::string headline(const Anomaly& anomaly, const NotLinearizable& evidence);

}  // namespace faultrig
