// The client and nemesis events of another tool's file, before conversion. They are plain data,
// shared by the steps of foreign_events.hpp.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

// An imported event, with its position in the file and what the file left unspecified.
struct ForeignEvent {
  Event event;
  std::int64_t line = 0;
  std::int64_t index = -1;  // its `index` field; -1 if it has none
  // The position of the matching invocation or completion among all events; -1 if there is none.
  std::int64_t partner = -1;
  std::int64_t number = -1;  // its position among all events, in file order
  bool has_time = true;
  bool has_plain_time = false;  // its time has no unit, which is inferred later (times.hpp)
  bool has_answer = true;       // false for a completion without a result field
  bool has_argument = true;     // false for an invocation without an argument field
  bool is_odd = false;          // its outcome was not recognized, so it counts as info
  bool is_refused = false;      // its outcome claims no effect, like "aborted", but may be wrong
  bool is_final = false;        // `:final? true`, or `:seek-to-beginning? true` of a Kafka consumer
  bool has_rebalance = false;   // a Kafka consumer's `:rebalance-log` is not empty
};

// An event of Jepsen's nemesis, or of another process that never invokes an operation.
struct NemesisEvent {
  std::string process;  // "nemesis"
  std::string f;        // "start-partition"
  Value value;          // the fault's argument or result
  Time time{};          // on the clock of the operations
  std::int64_t line = 0;
};

}  // namespace faultrig
