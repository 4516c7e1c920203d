// Classifies a linearizability violation of a register, a collection or a lock, for example as a
// stale read. It uses the core, which is the minimal counterexample, and all operations on its key.
//
// An anomaly gets a name only if that name is certain, and the text mentions any other possible
// cause. A core that fits no pattern is `unexplained`, and its operations are simply listed.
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

// The kind of a linearizability anomaly.
enum class Shape {
  phantom_value,    // a read returned a value that was never written
  failed_write,     // a write that was reported as failed took effect
  future_value,     // a value was read before its write was invoked
  double_cas,       // two compare-and-sets succeeded from one value
  stale_read,       // an old value was read after a newer one was acknowledged
  lost_write,       // an acknowledged write is gone for good
  value_went_back,  // a newer value was seen, then an older one
  lost_element,     // an acknowledged element is missing where it should be
  came_back,        // a removed element is there again
  came_out_twice,   // one element was removed twice
  said_empty,       // a response said "empty" while an acknowledged element was inside
  overtaken,        // a queue returned a later element before an earlier one
  held_by_two,      // two clients held a lock at once
  wrong_order,      // a list's elements are in an impossible order
  stale_token,      // a lock's token was not higher than an earlier one
  unexplained,
};

struct Anomaly {
  Shape shape = Shape::unexplained;
  std::string title;                 // "A stale read"
  std::vector<Sentence> sentences;   // what happened, in order
  std::optional<Operation> culprit;  // the operation whose response was impossible
  // A smaller counterexample than the core, in order of invocation; empty if none is known.
  std::vector<Operation> proof = {};
};

// Classifies and describes a violation. `operations` is the whole history, with all keys, and may
// be empty.
Anomaly recognise(const NotLinearizable& evidence, std::span<const Operation> operations);

// Returns at most 40 operations of the counterexample: all of a short one, or else those that lead
// up to where the search for a linearization got stuck.
std::span<const Operation> operations_near_failure(const NotLinearizable& evidence);

// Names and describes a linearizability violation of a collection, such as a lost element. Returns
// Shape::unexplained, without sentences, for other models or if no pattern fits.
Anomaly classify_collection_anomaly(const NotLinearizable& evidence,
                                    std::span<const Operation> operations);
// Names and describes a linearizability violation of a register, such as a stale read. Returns
// Shape::unexplained, without sentences, for other models or if no pattern fits.
Anomaly classify_register_anomaly(const NotLinearizable& evidence,
                                  std::span<const Operation> operations);
// Names and describes a linearizability violation of a lock, such as two holders at once. Returns
// Shape::unexplained, without sentences, for other models or if no pattern fits.
Anomaly classify_lock_anomaly(const NotLinearizable& evidence,
                              std::span<const Operation> operations);

// Builds an `Anomaly` from its fields; it classifies nothing.
Anomaly anomaly_of(Shape shape, std::string title, std::vector<Sentence> sentences,
                   const Operation& culprit);

// Returns a sentence that points out that `value` differs from one of `written` only in its type,
// as if the client had converted it; empty if it does not.
std::string difference_in_type(const Value& value, const std::vector<Value>& written);

// Names the object of the violation: "key 4", or without a key "the register" or "the list".
std::string describe_object(const NotLinearizable& evidence);

// Summarizes the anomaly in one line: "A stale read: key 17, answered by n2".
std::string headline(const Anomaly& anomaly, const NotLinearizable& evidence);

}  // namespace faultrig
