// Extracts the messages of a live run from its packet capture (capture.pcapng), for nodes and
// clients that exchange JSON lines over TCP (harness/node/message.hpp).
//
// A message counts as sent when the packet with its last byte was first sent, and as arrived when
// all bytes up to there were delivered. Connections whose start is missing are skipped, as are
// bytes that are not messages. Cost: linear in the file, which is ignored if it exceeds 512 MiB.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string_view>

#include "checkers/history/operation.hpp"
#include "harness/run/message_log.hpp"

namespace faultrig {

// Adds the messages in the bytes of a capture to `log`, up to `log.until()`. `zero` is the Unix
// time at which the run's clock was 0. Damaged captures and those of other tools are read as far as
// possible.
void read_captured_messages(std::string_view capture, Time zero, MessageLog& log);

// Estimates by how much the log's times are later than the history's. A request is sent when its
// operation is invoked, and a process has one at a time, so the smallest difference gives the
// offset. `operations` must be in order of invocation.
Time capture_time_offset(const MessageLog& log, std::span<const Operation> operations);

// Returns the messages in a run folder's capture, on the run's clock. Returns nothing if the
// capture is missing or too large, or if the run did not record its wall clock.
std::optional<MessageLog> captured_messages(const std::filesystem::path& run, Time until,
                                            std::span<const Operation> operations);

}  // namespace faultrig
