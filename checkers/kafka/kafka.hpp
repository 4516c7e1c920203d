// Checks logs of messages with offsets, as in the Kafka workloads of Jepsen and Maelstrom.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

// Logs of messages with offsets, after Jepsen's checker kafka. A log is a key; `send` has a message
// as its input, which is new each time, and [offset, message] as its output; `poll` has the offset
// that it asks from, and the pairs [offset, message] that came. `commit_offsets` has the offset up
// to which messages were processed, `list_committed_offsets` is shown one, or nil.
//
// A log only grows at its end, so who has been shown an offset will see nothing new below it:
//   lost          an acknowledged message that no poll ever shows, though one shows what is behind
//                 it, or a final one asks for it and gets nothing
//   skipped       a poll passes over a message that other polls show
//   duplicated    one message at two offsets
//   reordered     an offset that stands for two messages, or offsets of one poll, or of one
//   client's
//                 sends, that do not grow
//   unexpected    a poll shows a message that nobody had begun to send to this log, or whose send
//                 failed
//   before-asked  a poll shows what is below the offset that it asked from
//   overcommitted more counts as committed than anybody committed: consumers pass over messages
// A poll may end wherever it likes, and a committed offset may be an old one, or one more than was
// committed: messages then come again, or where they should. Cost: polls are compared with what is
// known between their first and their last offset: linear in what they show.
//
// Histories in the form of Jepsen and Maelstrom go to the checker of consumers, below.

std::unique_ptr<Checker> make_kafka_checker();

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

// Whether some operation is a list of such sends and polls.
bool has_kafka_transactions(const History& history);

Verdict check_kafka_consumers(const History& history);

}  // namespace faultrig
