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

// Operations as Jepsen and Maelstrom print them, one a line: process, type, f, value and error.
//
//   3  :invoke  :cas  [2 4]                                                          history.txt
//   INFO [2021-04-13 23:32:29,000] jepsen worker 0 - jepsen.util 3  :invoke  ...     the console
//   2021-04-13 23:32:29,000{GMT}  INFO  [jepsen worker 0] jepsen.util: 3  :invoke ... jepsen.log
//
// Since Jepsen 0.3.12 the logger is jepsen.print. Only such lines of a log count. A log gives times
// to the millisecond, and history.txt gives none. Between the fields are tabs, or the spaces that
// became of them. Cost: linear.

struct JepsenLine {
  std::string_view process;  // "3", "nemesis"
  EventType type = EventType::invoke;
  std::string_view f;
  std::string_view rest;     // value and error
  bool is_logged = false;    // there is something before the operation
  std::optional<Time> time;  // since 1970
};

// Nothing when the line tells of no operation.
std::optional<JepsenLine> jepsen_line_in(std::string_view line);

// `3 :invoked :write`, or an operation that is cut off: nothing that may be passed over.
bool looks_like_operation(std::string_view line);

// The first line of a log that tells of an operation; empty where there is none.
std::string_view first_logged_operation(std::string_view text);

// `source` names the text in errors. Throws HistoryError with the line.
LogHistory read_jepsen_log(std::string_view text, const std::string& source, Keyed keyed);

// What jepsen.log says about a test of Jepsen or Maelstrom, apart from its operations.
//
// Jepsen prints the test's map when it starts. That is not valid EDN, so single entries are picked
// out of it. Cost: linear.

struct JepsenTest {
  std::vector<std::string> names;  // of the test and its workload; nested entries are included
  std::vector<std::string> consistency_models;
  bool is_complete = false;  // the generator ran to its end, final reads included
};

JepsenTest read_jepsen_test(std::string_view log);

// A log written with --logging-json in the usual layout, line for line; empty for any other text.
// Throws HistoryError for a line that is not JSON, unless it is a truncated last one.
std::optional<std::string> plain_jepsen_log(std::string_view text, const std::string& source);

}  // namespace faultrig
