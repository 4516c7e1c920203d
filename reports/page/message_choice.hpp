// Which of a run's messages tell how something came about: those on its subject, up to the moment
// when it went wrong. That is a dozen among some hundred thousand.
//
// A subject is named by the words of a violation ("n2 voted for n1 and for n3 in term 3"), which
// messages share (MessageLog::topics), or by operations: then it is what their clients said, and
// how the values that they wrote went from node to node. Cost: linear in the log, and reading a
// body for each message.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

struct MessageSubject {
  std::string words;  // of a violation; may be empty
  std::string node;   // that it is about most: its messages are drawn before others
  Time until{};       // when it went wrong; what is later had no part in it
  std::vector<Operation> operations = {};
  std::vector<BrokenInvariant::LoggedEvent> events = {};  // that conflict; always drawn
};

struct ChosenMessage {
  const SeenMessage* message;  // in the log
  std::string words;           // "request vote, term 3"
};
struct ChosenMark {
  const SeenMark* mark;
  std::string words;  // "becomes leader, term 3"
};

struct MessageChoice {
  std::vector<ChosenMessage> messages;  // in the order in which they were sent
  std::vector<ChosenMark> marks;        // in their order
  std::uint64_t left_out = 0;           // on the subject as well
};

MessageChoice choose_messages(const MessageLog& log, const MessageSubject& subject);

}  // namespace faultrig
