// Checks logs of messages with offsets, as in the Kafka workloads of Jepsen and Maelstrom.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns a checker of append-only logs, based on Jepsen's Kafka checker. Each key is a log. `send`
// takes a unique message and returns [offset, message]. `poll` takes a starting offset and returns
// such pairs. `commit_offsets` takes the offset up to which messages were processed, and
// `list_committed_offsets` returns one, or nil.
//
// A log grows only at its end, so nothing new may appear below an offset that was polled:
//   lost           no poll returns an acknowledged message, though one returns a later message,
//                  or a final poll asks for it and gets nothing
//   skipped        a poll passes over a message that other polls return
//   duplicated     one message has two offsets
//   reordered      one offset has two messages, or the offsets of one poll or of one client's
//                  sends do not increase
//   unexpected     a poll returns a message whose send to this log had not begun, or failed
//   before-asked   a poll returns a message below its starting offset
//   overcommitted  the committed offset is higher than any commit, so consumers skip messages
// A poll may stop anywhere. A committed offset may be stale, which only causes redelivery, or one
// more than was committed. Cost: linear in the polled messages, since a poll is compared only with
// what is known between its first and last offsets.
//
// Histories in the format of Jepsen and Maelstrom are passed to `check_kafka_consumers`.
std::unique_ptr<Checker> make_kafka_checker();

// Returns whether some operation is a list of sends and polls, as in Jepsen's Kafka workload.
bool has_kafka_transactions(const History& history);

// Checks histories of Jepsen's and Maelstrom's Kafka workload, whose operations are lists of
// [:send key [offset message]] and [:poll {key [[offset message] ...]}].
//
//   reordered    one offset has two messages, or the offsets of a producer or consumer go back
//   duplicated   one message has two offsets
//   unexpected   a poll returns a message that nobody sent, or whose send failed
//   skipped      a consumer passes over a message
//   lost         no poll returns a committed message, though one returns a later message, or a
//                consumer that started from the beginning finds the end of the log without it
//   precommitted-read  a transaction polls a message that it sent itself
//   G1c          transactions poll each other's messages (poll_cycles.hpp)
//
// A transaction has committed if it was acknowledged, or if its outcome is unknown and one of its
// messages was polled. What an indeterminate transaction polled is never evidence of an anomaly.
//
// A consumer may go back after `assign`. After `subscribe` it may jump either way between two
// operations, and between two polls of one that records a rebalance. The verdict is unknown if a
// committed message was simply never polled; if the results of some polls are not recorded, a tenth
// of the messages may be. Source: jepsen.tests.kafka. Cost: O(n log n).
Verdict check_kafka_consumers(const History& history);

}  // namespace faultrig
