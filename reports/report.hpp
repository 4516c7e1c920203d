// The input of every report: the record of a run (absent for `faultrig check FILE`), its operations
// and the verdicts. Reports only turn these facts into text and charts; they check nothing and
// touch no file.
#pragma once

#include <span>
#include <string>

#include "checkers/history/operation.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

class Transcript;

// A view of a run's results. Everything that it points to must outlive it.
struct Report {
  const RunRecord* record = nullptr;  // nullptr: only a history was checked
  std::span<const Operation> operations;
  std::span<const Verdict> verdicts;
  Validity validity = Validity::unknown;  // the worst of all verdicts
  int exit_code = 0;
  std::string source = {};    // the file of a history that was checked alone; may be empty
  std::string not_read = {};  // why the run could not be loaded and checked; normally empty
  bool is_running = false;    // the run is in progress, so nothing is checked yet
  const MessageLog* messages = nullptr;  // the network messages; nullptr if not recorded
  const NodeLogs* logs = nullptr;        // the nodes' logs; nullptr if not available
  // What the history's parser skipped or assumed.
  std::span<const std::string> notes = {};
  const Transcript* transcript = nullptr;  // what the clients sent, if the run has recorded it
};

}  // namespace faultrig
