// Detects histories whose values are [key value] pairs, as Jepsen's `independent` writes them, and
// splits the keys from the values.
//
// Only invocations decide, because a completion may lose its pair after an error. A completion gets
// the key of its invocation. As in Jepsen, an operation without a key applies to every key, so it
// is copied for each. Cost: linear, plus those copies, whose number is bounded.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// Whether the values of a history are [key value] pairs. `find_out` detects it from the content.
enum class Keyed { yes, no, find_out };

// The result of detecting [key value] pairs.
struct KeyedLook {
  bool is_keyed = false;
  // If only some invocations are pairs: the line of one that is not, and its description.
  std::int64_t odd_line = 0;
  std::string odd_one;
  std::int64_t key_field_line = 0;  // the first event that also has a key field; 0 if none has
};

// Detects whether values are [key value] pairs. They are if every invocation has a key or no value,
// and some make sense only with a key: a read of [key nil], or a cas of [key [from to]] or [key
// from to]. They are not if all of those complete without a key.
KeyedLook look_for_keys(const std::vector<ForeignEvent>& events);

// The incremental form of `look_for_keys`.
class KeyEvidence {
 public:
  // Records what an event shows about keys: whether it has a key field and, for an invocation,
  // whether its value is a [key value] pair.
  void add_event(const Event& event, std::int64_t line);
  // Records whether a completion repeats the key of its invocation's [key value] pair. Call it for
  // each ok completion.
  void add_answer(const Event& invocation, const Event& completion);
  // Returns whether some invocation makes sense only with a key. Later events may still contradict
  // that.
  bool suggests_keys() const { return look_.is_keyed && 4 * with_key_field_ < events_; }
  // Returns whether the events so far have [key value] pairs as values, with the first exception.
  KeyedLook look() const;

 private:
  KeyedLook look_;
  std::size_t events_ = 0, with_key_field_ = 0;
  bool has_answer_with_key_ = false;
  bool has_answer_without_key_ = false;
};

// Moves the key out of the value. Returns false if the value is not a pair.
bool split_key(Event& invocation);
// Moves the key out of a completion's value. The completion gets the key of its invocation instead
// if the value is not a pair, or if a fail or an info names another key.
void give_key_of(const Event& invocation, Event& completion);

// Splits the keys from the values of all events. `another_process` allocates a new process with the
// same name, for the copies of an operation without a key. Throws HistoryError if there would be
// too many operations.
void split_keys(std::vector<ForeignEvent>& events, const std::string& source,
                const std::function<ProcessId(ProcessId)>& another_process);

// Simplifies composite keys, like {"key": 1, "table": "t"}, by dropping the parts that never vary,
// except one named "key". A single remaining part becomes the key, and with none there is no key.
void settle_key_parts(std::vector<ForeignEvent>& events);

}  // namespace faultrig
