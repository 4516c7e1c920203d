// Reads the log of a Jepsen or Maelstrom test: its operations and its settings.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/foreign/keys.hpp"
#include "checkers/history/log_readers.hpp"

namespace faultrig {

// An event as Jepsen and Maelstrom print it on one line: process, type, f, value and error.
//
//   3  :invoke  :cas  [2 4]                                                          history.txt
//   INFO [2021-04-13 23:32:29,000] jepsen worker 0 - jepsen.util 3  :invoke  ...     the console
//   2021-04-13 23:32:29,000{GMT}  INFO  [jepsen worker 0] jepsen.util: 3  :invoke ... jepsen.log
//
// Since Jepsen 0.3.12 the logger is jepsen.print. Other lines of a log are ignored. A log gives
// times to the millisecond, and history.txt gives none. Fields are separated by tabs or spaces.
struct JepsenLine {
  std::string_view process;  // "3", "nemesis"
  EventType type = EventType::invoke;
  std::string_view f;
  std::string_view rest;     // value and error
  bool is_logged = false;    // the line has a logger's prefix
  std::optional<Time> time;  // since 1970
};

// Parses one line. Returns nullopt if it is not an event.
std::optional<JepsenLine> jepsen_line_in(std::string_view line);

// Returns whether a line resembles an event and so must not be skipped silently, like the
// misspelled `3 :invoked :write` or a truncated line.
bool looks_like_operation(std::string_view line);

// Returns the first line that is an event with a logger's prefix; empty if there is none.
std::string_view first_logged_operation(std::string_view text);

// Parses the history in a log. `source` names the text in errors. Throws HistoryError with the
// line. Cost: linear.
LogHistory read_jepsen_log(std::string_view text, const std::string& source, Keyed keyed);

// The settings of a Jepsen or Maelstrom test, as jepsen.log records them.
struct JepsenTest {
  std::vector<std::string> names;  // of the test and its workload; nested entries are included
  std::vector<std::string> consistency_models;
  bool is_complete = false;  // the generator ran to its end, final reads included
};

// Extracts the settings from the test map that Jepsen prints at the start. That map is not valid
// EDN, so single entries are picked out of it. Cost: linear.
JepsenTest read_jepsen_test(std::string_view log);

// Converts a log written with --logging-json to the usual layout, line for line. Returns nullopt
// for any other text. Throws HistoryError for a line that is not JSON, unless it is a truncated
// last one.
std::optional<std::string> plain_jepsen_log(std::string_view text, const std::string& source);

}  // namespace faultrig
