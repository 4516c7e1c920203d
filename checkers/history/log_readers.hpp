// Reads the line-based logs of other tools.
//
// Jepsen's console log, as Porcupine's etcd histories have it:
//   INFO  jepsen.util - 3   :invoke :cas    [2 4]
// A read that timed out constrains nothing, and a write or cas that did (`:timed-out`, :info) has
// an unknown outcome. A failed cas means that the value did not match: it becomes ok with output
// false.
//
// LiMo's logs (Lee and Mathur 2025), with `# @object atomic-queue` for the model:
//   [1] call enq(5)
//   [1] return
//   [2] call deq
//   [2] return empty
// enq and add become enqueue, deq and remove dequeue (of a stack: push and pop), `empty` becomes
// nil.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/foreign/event.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/imports/skipped_input.hpp"

namespace faultrig {

struct LogHistory {
  History history;
  std::string model;  // empty when the log does not name it
  std::vector<std::string> warnings;
  std::vector<NemesisEvent> nemesis;
  SkippedInput skipped = {};
};

// Parses the console log of an early Jepsen test. `source` names the text in errors. Throws
// HistoryError with the line, but only warns about a truncated last line.
LogHistory read_etcd_log(std::string_view text, const std::string& source);
// Parses a LiMo log, with the same error handling. `model` is used if the log names none.
LogHistory read_limo_log(std::string_view text, const std::string& source,
                         std::string_view model = {});

}  // namespace faultrig
