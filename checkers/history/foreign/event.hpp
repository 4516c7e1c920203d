// An event from another tool's file, before it is converted to one of ours, and what such a file
// tells of faults. Plain data, shared by the steps of foreign_events.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

struct ForeignEvent {
  Event event;
  std::int64_t line = 0;
  std::int64_t index = -1;  // that the file gives it; -1: none
  // Where the other half of the operation stands among all events; -1 where there is none.
  std::int64_t partner = -1;
  std::int64_t number = -1;  // among all events, as the file has them
  bool has_time = true;
  bool has_plain_time = false;  // in a unit that the whole file tells (times.hpp)
  bool has_answer = true;       // false: a completion that does not say what came back
  bool has_argument = true;     // false: an invocation that does not say what was asked for
  bool is_odd = false;          // info, since nobody knows the word for its outcome
  bool is_refused = false;      // a word says that nothing was done, and need not be sure of it
  bool is_final = false;        // `:final? true`, or `:seek-to-beginning? true` of a Kafka consumer
  bool has_rebalance = false;   // a Kafka consumer's `:rebalance-log` is not empty
};

// What no client did: Jepsen's nemesis, and whoever else never invoked an operation.
struct NemesisEvent {
  std::string process;  // "nemesis"
  std::string f;        // "start-partition"
  Value value;          // what was ordered, or what became of it
  Time time{};          // on the clock of the operations
  std::int64_t line = 0;
};

}  // namespace faultrig
