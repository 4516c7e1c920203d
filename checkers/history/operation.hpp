// An operation: an invocation and, where one is known, its completion.
//
// Real-time order is the order of event indices, not of clock readings: `a` precedes `b` exactly
// when a.completed_at < b.invoked_at. An operation whose outcome is info never precedes another.
#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "checkers/history/event.hpp"

namespace faultrig {

enum class Outcome { ok, fail, info };

// Describes the file of an imported history, so that messages can use its line numbers, times and
// process names. All operations of the file share one object.
struct Origin {
  enum class Counts { events, lines };

  Counts counts = Counts::events;  // what Operation::invoked_in_file and completed_in_file count
  // False if the file has no timestamps. The operations' times are then just event numbers, which
  // preserve the order and must not be displayed.
  bool has_times = true;
  // The range of lines that hold the events, if the reader recorded it.
  std::int64_t first_line = std::numeric_limits<std::int64_t>::max();
  std::int64_t last_line = 0;
  Time zero{};  // the file's timestamp for time 0 of the history; some count from 1970
  // The file's names for the processes that were renumbered.
  std::unordered_map<ProcessId, std::string> process_names;
};

struct Operation {
  static constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();

  // The fields that checkers use come first and together; those only for reports come last.
  ProcessId process = 0;
  Outcome outcome = Outcome::info;
  std::int64_t invoked_at = 0;        // event index of the invocation
  std::int64_t completed_at = never;  // event index of the completion; `never` for info
  std::optional<Value> key;
  std::string f;
  Value input;   // the invocation's value
  Value output;  // the completion's value; nil unless ok
  std::string node;
  std::optional<std::string> error;
  Time invoke_time{};
  std::optional<Time> complete_time;  // known for ok, fail and recorded infos

  // The positions of the two events in the file, or -1 if absent. Without an origin, the positions
  // are invoked_at and completed_at.
  std::int64_t invoked_in_file = -1;
  std::int64_t completed_in_file = -1;
  std::shared_ptr<const Origin> origin;  // nullptr for faultrig's own runs

  // Compares what happened, and ignores the positions in the file.
  friend bool operator==(const Operation& a, const Operation& b);
};

std::string_view to_string(Outcome outcome);

// These return the event's position in its file, for messages: "event 6" or "line 12".
std::string invocation_place(const Operation& operation);
std::string completion_place(const Operation& operation);
// Returns the name that the file gives the process, or else its number.
std::string process_name(const Operation& operation);
// Returns false if the operation's file has no timestamps, so that its times must not be displayed.
bool has_times(const Operation& operation);

// Returns a one-line description: `write 3`, `read -> 7`, `cas 1 -> 2`. The key, if any, comes
// first.
std::string describe(const Operation& operation);

}  // namespace faultrig
