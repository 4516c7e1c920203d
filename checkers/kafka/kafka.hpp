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
// Histories in the form of Jepsen and Maelstrom go to kafka_consumers.hpp.
#pragma once

#include <memory>

#include "checkers/checker.hpp"

namespace faultrig {

std::unique_ptr<Checker> make_kafka_checker();

}  // namespace faultrig
