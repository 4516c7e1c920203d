// The output of a hosted node: its trace file and its log lines.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/node/node.hpp"

namespace faultrig::host {

// The trace file: one JSON object per line,
// {"t":ns,"node":"n1","seq":17,"event":"raft.commit",...}.
//
// `t` is CLOCK_MONOTONIC in nanoseconds. Each process starts with {"seq":1,"event":"host.start"}
// and counts up, so that line marks a restart, and any other gap in `seq` means lost lines. Lines
// are buffered until flush(), which the host calls after each step, before the step's effects leave
// the process. So every visible action of a killed process has its line. A kill can leave a partial
// line about an action that never happened; the next process terminates that line before it writes.
class TraceFile {
 public:
  // Appends to the file. An empty name writes nothing. Throws EnvironmentError.
  TraceFile(std::string file, NodeName node);
  ~TraceFile();
  TraceFile(const TraceFile&) = delete;
  TraceFile& operator=(const TraceFile&) = delete;

  // Buffers one event as a JSON line with the next sequence number. `flush` writes it.
  void add(NodeTime now, const std::string& event, const Value& fields);
  // Writes the buffered lines. A failure does not stop the node: it is logged once, and the lost
  // lines show up as a gap in `seq`.
  void flush();

 private:
  // Returns whether the file on disk has a last line without a newline.
  bool ends_within_a_line() const;

  std::string file_;
  NodeName node_;
  int descriptor_ = -1;
  std::uint64_t seq_ = 0;
  bool has_failed_ = false;
  std::string lines_;
};

// Logs to standard error, as in "2026-01-31T12:00:00.123Z n1 listening on 127.0.0.1:7000". Each
// line is a single write, so lines never mix. Implemented in log_line.cpp.
void log_line(std::string_view node, std::string_view text);

}  // namespace faultrig::host
