// Selects the messages that explain a violation: about a dozen out of hundreds of thousands.
//
// A message is relevant if it shares a topic (MessageLog::topics) with the violation's text, such
// as "n2 voted for n1 and for n3 in term 3". For a violation that cites operations, the relevant
// messages are those of their clients and those that replicate the written values. Cost: linear in
// the log, including parsing each body.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/run/message_log.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The violation for which messages are selected.
struct MessageSubject {
  std::string description;  // its description; may be empty
  std::string node;         // the node most involved, whose messages are preferred
  Time until{};             // the time of the violation; later messages are ignored
  std::vector<Operation> operations = {};
  std::vector<BrokenInvariant::LoggedEvent> events = {};  // the conflicting events; always drawn
};

struct ChosenMessage {
  const LoggedMessage* message;  // points into the log
  std::string label;             // its label: "request vote, term 3"
};
// A local event of a node that the diagram shows.
struct ChosenMark {
  const LoggedNodeEvent* mark;
  std::string label;  // its label: "becomes leader, term 3"
};

struct MessageChoice {
  std::vector<ChosenMessage> messages;  // in the order in which they were sent
  std::vector<ChosenMark> marks;        // in their order
  std::uint64_t left_out = 0;           // the number of relevant messages omitted
};

// Selects the few network messages and node events that best explain a violation, for its
// space-time diagram. The result points into `log`.
MessageChoice choose_messages(const MessageLog& log, const MessageSubject& subject);

}  // namespace faultrig
