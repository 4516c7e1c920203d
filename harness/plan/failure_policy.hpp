// The tables [crashes], [recovery] and [catch_up] of a manifest: which exits the system may make,
// how long it may take to recover, and how to see that a replica has caught up.
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace faultrig {

// Which exits of a node are acceptable, and what is expected of the system after a failure.
struct FailurePolicy {
  std::vector<int> allowed_statuses;          // as a shell reports them: 134 is SIGABRT
  std::vector<std::string> allowed_patterns;  // regular expressions for the last lines of the log
  bool restarts = true;                       // a node that crashed is restarted
  bool prints_backtrace = true;               // live/backtrace is preloaded where it can be
  bool checks_recovery = true;
  std::chrono::milliseconds recovery_timeout{};  // 0: the default; see harness/run/run_record.hpp
  bool needs_operator = false;  // it cannot recover by itself after losing its quorum
};

// How to read a node's position, such as its applied index. At most one source is given.
struct CatchUpSource {
  std::string log;                   // a regular expression whose first group is the position
  std::vector<std::string> command;  // prints the position
  std::string event;                 // a trace event ...
  std::string field = "index";       // ... and its field

  // Returns whether the manifest gives any way to read a replica's position.
  bool is_given() const { return !log.empty() || !command.empty() || !event.empty(); }
};

class Options;
// Reads the tables [crashes] and [recovery]. Throws UsageError.
FailurePolicy failure_policy_from(const Options& crash_table, const Options& recovery_table);

struct TargetManifest;
struct TomlTable;
// Fills in `failures` and `catch_up` of the manifest. Throws UsageError.
void read_failure_policy(const TomlTable& root, TargetManifest& manifest);

}  // namespace faultrig
