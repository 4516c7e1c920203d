// What every report is made from: the record of a run (absent for `faultrig check FILE`), its
// operations and the verdicts. Reports turn facts into words and pictures; they check nothing and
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

// Borrowed; must outlive the call it is given to.
struct Report {
  const RunRecord* record = nullptr;  // nullptr: only a history was checked
  std::span<const Operation> operations;
  std::span<const Verdict> verdicts;
  Validity validity = Validity::unknown;  // the worst of all
  int exit_code = 0;
  std::string source = {};    // the file of a history that was checked alone; may be empty
  std::string not_read = {};  // why the run could not be read: what there is was not checked
  bool is_running = false;    // the run goes on: nothing is checked yet
  const MessageLog* messages = nullptr;  // what was said in the run, where somebody knows
  const NodeLogs* logs = nullptr;        // what its nodes wrote, likewise
  // What the reader of the history left out or took for granted.
  std::span<const std::string> notes = {};
  const Transcript* transcript = nullptr;  // what the clients sent, if the run has recorded it
};

}  // namespace faultrig
