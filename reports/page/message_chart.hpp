// A space-time diagram: who said what to whom, from the first message that mattered to the moment
// when something broke. Time runs down, each node and client has a line, messages are arrows
// between them. Lost ones end in a cross. What happened while nothing on the subject was said is
// folded.
//
// After Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978,
// figure 1.
#pragma once

#include <string>

#include "reports/page/message_choice.hpp"

namespace faultrig {

// `broken` names what broke on the line of `subject.node` at the end. Empty where nothing was said.
std::string message_chart(const MessageChoice& choice, const MessageSubject& subject,
                          const std::string& broken);

}  // namespace faultrig
