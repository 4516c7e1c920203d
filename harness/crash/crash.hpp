// What a run records about processes that failed: crashes, tracebacks and failed assertions of the
// system's own SDK. Failures with the same identity are one finding with a count.
#pragma once

#include <cstddef>
#include <cstdint>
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
  std::int64_t omitted = 0;  // occurrences whose identity came after the list was full

  void add(Crash crash);
};

// What the nodes reported through an Antithesis SDK.
struct AssertionsRecord {
  std::int64_t known = 0;  // distinct assertions that were declared or reached
  CrashList failed;
  std::vector<std::string> not_covered;  // "sometimes: a snapshot is installed"
  std::vector<std::string> unread;       // nodes whose output was too large to read in full
};

// The message with every number, address and hexadecimal id replaced by '#'.
std::string crash_identity(std::string_view message);

}  // namespace faultrig
