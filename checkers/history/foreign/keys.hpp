// Histories of several objects whose values are pairs [key, value], as Jepsen's `independent`
// writes them: whether a history is one, and its events with key and value apart.
//
// Only invocations decide: completions lose their pair when something goes wrong. A completion has
// the key of its invocation. An operation that names no key belongs to every key, as in Jepsen, and
// so becomes one for each. Cost: linear, and for those operations their number times that of keys,
// which is bounded.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/history/foreign/event.hpp"

namespace faultrig {

// Whether the values of a history are pairs [key, value].
enum class Keyed { yes, no, find_out };

struct KeyedLook {
  bool is_keyed = false;
  // Where only some invocations look so: the line of one that does not, and it in words.
  std::int64_t odd_line = 0;
  std::string odd_one;
  std::int64_t key_field_line = 0;  // of the first of a few events that have a key field as well
};

// Keyed is where every invocation names a key, or nothing at all, and some of them make sense only
// so: a read of [key nil], a cas of [key [from to]] or [key from to]. Where all of these are
// answered without a key, there are none.
KeyedLook look_for_keys(const std::vector<ForeignEvent>& events);

// The same, event by event.
class KeyEvidence {
 public:
  void add_event(const Event& event, std::int64_t line);
  // For each ok completion.
  void add_answer(const Event& invocation, const Event& completion);
  // Some invocation makes sense only with a key. Later events may still contradict that.
  bool suggests_keys() const { return look_.is_keyed && 4 * with_key_field_ < events_; }
  KeyedLook look() const;

 private:
  KeyedLook look_;
  std::size_t events_ = 0, with_key_field_ = 0;
  bool has_answer_with_key_ = false;
  bool has_answer_without_key_ = false;
};

// Moves the key out of the value. Returns false if the value is not a pair.
bool split_key(Event& invocation);
// The same for the completion of an invocation that has a key.
void give_key_of(const Event& invocation, Event& completion);

// `another_process` makes a process of the same name. Throws HistoryError with `source` when there
// would be too many operations.
void split_keys(std::vector<ForeignEvent>& events, const std::string& source,
                const std::function<ProcessId(ProcessId)>& another_process);

// Keys that are maps of several fields, {"key": 1, "table": "t"}, without the parts that are the
// same in all events; of a single part only its value stays, and no key where all are the same.
void settle_key_parts(std::vector<ForeignEvent>& events);

}  // namespace faultrig
