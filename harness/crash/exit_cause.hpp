// Decides why a node's process exited when no fault killed it: a crash, or one of the exits that a
// correct system makes. The inputs are the exit status, the end of the log and the faults that the
// process was exposed to. docs/crashes.md states the rules.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/crash/crash.hpp"
#include "harness/crash/crash_scanner.hpp"
#include "harness/plan/failure_policy.hpp"
#include "harness/plan/log_expression.hpp"

namespace faultrig {

struct ExitStatus {
  int signal = 0;  // 0: the process called exit
  int code = 0;    // as a shell reports it: 128 + signal for a signal

  std::string text() const;  // "SIGSEGV", "exit status 2"
};

// Reads a status as backends and wrappers spell it: "signal 6 (SIGABRT)", "exit 134", "it ended
// with exit code 1". Status 128 + N counts as signal N if that is a standard signal that ends a
// process, because that is how shells pass a signal on.
std::optional<ExitStatus> parse_exit_status(std::string_view text);

enum class ExitCause : std::uint8_t {
  crash,
  allowed,         // the manifest allows this exit
  killed,          // by a SIGKILL that was not ours, which is what the OOM killer sends
  disk_fault,      // the process gave up on a disk that failed
  host_disk_full,  // the disk was full, and no fault had filled it
  corruption,      // the process refused data in which a fault had flipped bits
  removed,         // the node was removed from the cluster
  port_in_use,     // the kernel still held the port of the previous process
  unexplained,     // no sign of a crash, and none of these reasons
};

// The faults and circumstances that may excuse a process's exit.
struct FaultExposure {
  bool disk_failed = false;
  bool data_corrupted = false;
  bool removed = false;
  // It has just been restarted, depends on another service, and has not served a client yet.
  bool is_starting = false;
  bool is_connecting = false;      // the same, and that service may have been out of reach
  bool is_restarting = false;      // it has just been restarted and has not served a client yet
  bool uses_host_disk = false;     // no fault has filled a disk, so a full one is the host's
  bool is_host_disk_full = false;  // the host's disk was measured to be full
  bool is_disk_failing = false;    // a disk fault is active, or has only just ended
  // It is a worker that gets restarted, and a fault may have cut it off from its dependencies.
  bool may_have_lost_dependency = false;
};

// The output of one process, from its start to its exit.
class ProcessLog {
 public:
  // Reports that turn out not to be crashes are added to `tracebacks`, which must outlive this.
  ProcessLog(std::string node, CrashList& tracebacks)
      : node_(std::move(node)), tracebacks_(&tracebacks) {}

  // Adds the next line of output.
  void add_line(std::string_view line, Time now);
  // Records all pending reports as tracebacks rather than crashes. Call it when the process was
  // killed or the run is over.
  void flush();
  // Returns the exception that best explains a failure at `at`, followed by its root cause. The
  // result is empty if there is none.
  std::vector<std::string> find_exception(Time at) const;
  // Returns the last `count` lines, preceded by the exception before the exit or by an earlier
  // error message.
  std::vector<std::string> last_lines(std::size_t count) const;

  struct Outcome {
    ExitCause cause = ExitCause::unexplained;
    std::string exit;            // as ExitStatus::text, or the backend's own description
    std::optional<Crash> crash;  // present if the cause is a crash
    bool may_be_bug = false;     // a service died of an exception that an outage may not explain
  };
  // Classifies the exit of the process at time `at`, and flushes the log. `how` is NodeStatus::how.
  Outcome explain_exit(std::string_view how, Time at, const FaultExposure& faults,
                       const FailurePolicy& policy, const std::vector<LogExpression>& allowed);

 private:
  struct Line {
    Time at;
    std::string text;
  };
  // Removes and returns the report that explains the exit, if there is one.
  std::optional<CrashReport> take_cause(const ExitStatus& status, Time at);
  // Converts a report from the log into this node's Crash, with its text shortened and safe to
  // print.
  Crash crash_of(const CrashReport& report) const;
  // Moves a report that was not a crash from the scanner to `tracebacks_`.
  void record_as_traceback(std::size_t index, const std::string& exit = "");

  std::string node_;
  CrashList* tracebacks_;
  CrashScanner scanner_;
  std::deque<Line> recent_;
  std::vector<std::string> exception_;  // set by explain_exit
  // A wrapper of ours exits with a status of its own, after it has logged that of the program.
  std::optional<ExitStatus> wrapped_status_;
};

}  // namespace faultrig
