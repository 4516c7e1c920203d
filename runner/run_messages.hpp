// What the page of a run shows beside its report: what was said in the run, and the logs of its
// nodes.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string_view>

#include "checkers/history/operation.hpp"
#include "harness/run/message_log.hpp"
#include "harness/transcript.hpp"
#include "reports/report.hpp"

namespace faultrig {

// Must outlive every use of the report that it is lent to.
class PageExtras {
 public:
  // `folder`: of the run; empty where there is none. A simulated run that failed is made again from
  // its seed, which gives its messages; of a live one they are in its capture, if it has one.
  PageExtras(const Report& report, const std::filesystem::path& folder);
  void lend_to(Report& report) const;

 private:
  std::optional<MessageLog> messages_;
  NodeLogs logs_;
  std::optional<Transcript> transcript_;  // only of an invalid run
};

// The messages of a live run, out of its capture (capture.pcapng): what nodes and clients that
// speak JSON lines (harness/node/message.hpp) said to each other over TCP, when it left and when it
// arrived.
//
// A message left when the packet with its last byte was sent first, and arrived when everything up
// to there had been delivered. Connections whose beginning is missing, and bytes that are no
// messages, are left out. Cost: linear in the file, of which at most 512 MiB are read.

// `zero`: the time since the Unix epoch at which the run's clock was at 0. Adds to `log`, which
// says how far to read. Damaged and foreign captures give what can be read of them.
void read_captured_messages(std::string_view capture, Time zero, MessageLog& log);

// By how much the times of a log are late. A request leaves when its operation begins, and a
// process has one at a time, so the fastest request tells. `operations` in order of invocation.
Time lateness_of(const MessageLog& log, std::span<const Operation> operations);

// The capture in the folder of a run, on the run's own clock; nothing where there is none.
std::optional<MessageLog> captured_messages(const std::filesystem::path& run, Time until,
                                            std::span<const Operation> operations);

}  // namespace faultrig
