// Checks histories of Jepsen's and Maelstrom's Kafka workload, whose operations are lists of
// [:send key [offset message]] and [:poll {key [[offset message] ...]}].
//
//   reordered    one offset has two messages, or the offsets of a producer or consumer go back
//   duplicated   one message has two offsets
//   unexpected   a poll returns a message that nobody sent, or whose send failed
//   skipped      a consumer passes over a message
//   lost         no poll returns a committed message, though one returns a later message, or a
//                consumer that started from the beginning finds the end of the log without it
//
// A transaction has committed if it was acknowledged, or if its outcome is unknown and one of its
// messages was polled. What an indeterminate transaction polled is never evidence of an anomaly.
//
// A consumer may go back after `assign`, and jump either way after `subscribe`. The verdict is
// unknown if more than a tenth of the messages were simply never polled, or if a transaction both
// sends and polls: dependency cycles are not checked. Source: jepsen.tests.kafka. Cost: O(n log n).
#pragma once

#include "checkers/checker.hpp"

namespace faultrig {

// Whether some operation is a list of such sends and polls.
bool has_kafka_transactions(const History& history);

Verdict check_kafka_consumers(const History& history);

}  // namespace faultrig
