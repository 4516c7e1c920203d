// Extracts the event maps of a history from surrounding text: a Markdown fence, a title, logger
// prefixes, Clojure's `(def h [...])`, Python, JavaScript or JSON source, or Elle's explanation of
// an anomaly.
//
//   tester-1  | {"process":0,"type":"ok","f":"read","value":1}
//   T1 = {:type :ok, :f :txn, :value [[:r 1 nil]], :process 3, :index 31}
//
// The surrounding text is dropped, but an event never is: a malformed one is an error with its
// line. Events that are commented out are ignored. Cost: linear.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

// An event or operation record that was extracted from a text.
struct FoundMap {
  Value map;
  std::int64_t line = 0;
  bool is_edn = false;
  bool opens_list = false;       // an opening bracket precedes it
  bool is_named = false;         // it is labeled T1, T2 ..., as in Elle's explanations
  std::int64_t invoked_at = -1;  // the index of its invocation, if Elle's explanation gives it
};

struct FoundMaps {
  std::vector<FoundMap> events;     // or records of operations
  std::int64_t commented_line = 0;  // the line of the first commented-out event, or 0
  std::int64_t cut_off_line = 0;    // the line of a truncated last event, or 0
  std::int64_t first_dropped = 0;   // the first line of other text between the events, or 0
  // All events come from an Elle explanation. If the text has others too, Elle's are dropped.
  bool is_elle = false;
  bool is_bare = true;  // only list brackets surround the events
  // The lines of maps that name an operation but are not events.
  std::vector<std::int64_t> incomplete_lines = {};
  std::vector<std::int64_t> damaged_lines = {};  // lines between events with a fragment of one
};

// Extracts all event maps from the text. Throws HistoryError for a malformed one.
FoundMaps find_maps(std::string_view text, const std::string& source);

// Returns whether the text looks like an event, or a part of one.
bool looks_like_event(std::string_view text);

// Returns whether an event begins after `line`, which counts from 1. If so, a broken event on that
// line is not due to truncation.
bool has_event_below(std::string_view text, std::int64_t line);

}  // namespace faultrig
