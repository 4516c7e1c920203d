// The events of a history that are maps, wherever they stand: in a Markdown fence, behind a title
// or what a logger puts before its lines, in Clojure's `(def h [...])`, in Python, JavaScript or
// JSON with its commas, in Elle's explanation of an anomaly.
//
//   tester-1  | {"process":0,"type":"ok","f":"read","value":1}
//   T1 = {:type :ok, :f :txn, :value [[:r 1 nil]], :process 3, :index 31}
//
// What stands around them is dropped, and never an event: one that cannot be read is refused with
// its line. Events that are commented out stay out. Cost: linear.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

struct FoundMap {
  Value map;
  std::int64_t line = 0;
  bool is_edn = false;
  bool opens_list = false;       // an opening bracket stands before it
  bool is_named = false;         // T1, T2 ..., as Elle names transactions
  std::int64_t invoked_at = -1;  // the index of its invocation, if Elle's explanation gives it
};

struct FoundMaps {
  std::vector<FoundMap> events;     // or records of operations
  std::int64_t commented_line = 0;  // the first one that is commented out; 0: there is none
  std::int64_t cut_off_line = 0;    // the last one, which the text does not end; 0: none
  std::int64_t first_dropped = 0;   // line of other text between the first and the last event
  bool is_elle = false;  // Elle names them all. Where others stand beside hers, hers are left out
  bool is_bare = true;   // nothing but lists stands around them
  std::vector<std::int64_t> incomplete_lines =
      {};                                        // maps that name an operation and are not events
  std::vector<std::int64_t> damaged_lines = {};  // between events, with only a part of one
};

// Throws HistoryError.
FoundMaps find_maps(std::string_view text, const std::string& source);

// Whether this piece of text looks like an event, whole or not.
bool looks_like_event(std::string_view text);

// Whether an event begins on a line after this one (counted from 1): what breaks off there is then
// no end of a text that was cut off.
bool has_event_below(std::string_view text, std::int64_t line);

}  // namespace faultrig
