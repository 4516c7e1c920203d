// What a run records about processes that failed: crashes, tracebacks and failed assertions of the
// system's own SDK. Failures with the same identity are one finding with a count.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"

namespace faultrig {

// All occurrences of one failure. Text is already safe to print.
struct Crash {
  std::string identity;            // equal for occurrences of the same bug; see crash_identity
  std::string message;             // of the first occurrence, as are the next five fields
  std::vector<std::string> stack;  // innermost frame first; empty if the process printed none
  std::vector<std::string> log;    // the root cause, or the last lines if there is no message
  std::string exit;                // "SIGABRT", "exit status 2"; empty if the process kept running
  std::string node;
  Time at{};
  std::int64_t count = 1;
  std::vector<std::string> nodes = {};  // every node on which it occurred
};

// Distinct failures in the order of their first occurrence.
struct CrashList {
  static constexpr std::size_t max_distinct = 20;

  std::vector<Crash> distinct;
  std::int64_t omitted = 0;  // occurrences that did not fit in the list, or were evicted from it

  // Counts a repeat, or inserts a new failure. In a full list, a likely programming error evicts
  // the latest failure that is not one.
  void add(Crash crash);
};

// What the nodes reported through an Antithesis SDK.
struct AssertionsRecord {
  std::int64_t known = 0;  // distinct assertions that were declared or reached
  CrashList failed;
  std::vector<std::string> not_covered;  // "sometimes: a snapshot is installed"
  std::vector<std::string> unread;       // nodes whose output was too large to read in full
};

// Returns the message with every number, address and hexadecimal id replaced by '#'.
std::string crash_identity(std::string_view message);

inline constexpr const char* sdk_output_variable = "ANTITHESIS_SDK_LOCAL_OUTPUT";
inline constexpr const char* sdk_output_file = "assertions.jsonl";  // in the node's folder

// Reads the assertions that programs built with an Antithesis SDK write to the file that
// ANTITHESIS_SDK_LOCAL_OUTPUT names: one JSON object a line, such as
//
//   {"antithesis_assert": {"assert_type": "always", "must_hit": true, "hit": true,
//    "condition": false, "id": "...", "message": "...", "location": {...}, "details": {...}}}
//
// A line with `hit` false declares an assertion. An SDK writes only the first pass and the first
// failure of each assertion, and truncates the file when a process starts. The format is that of
// the SDKs for Go and Python (github.com/antithesishq).
//
// Reading a line twice changes nothing. Cost: one JSON parse and one lookup for each line.
class SdkAssertions {
 public:
  // Parses one line of a node's SDK output. Truncated lines and other records are ignored.
  void scan_line(const std::string& node, std::string_view line, Time now);
  // Records that some of the node's output was skipped.
  void note_unread(const std::string& node) { unread_.insert(node); }
  bool has_failure() const { return !failed_.distinct.empty(); }
  // Returns the summary for the run's record, or nullopt if no node reported an assertion.
  std::optional<AssertionsRecord> record() const;

 private:
  struct Assertion {
    std::string label;  // "sometimes: a snapshot is installed"
    bool must_be_covered = false;
    bool is_covered = false;
    std::set<std::string> failed_on;  // nodes
  };
  std::map<std::string, Assertion> assertions_;  // by id
  CrashList failed_;
  std::set<std::string> unread_;
};

}  // namespace faultrig
