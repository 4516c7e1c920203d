// Draws a space-time diagram of the messages that led to a violation. Time runs downwards, each
// node and client has a line, and messages are arrows. Lost messages end in a cross. Periods
// without a relevant message are collapsed.
//
// After Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System", 1978,
// figure 1.
#pragma once

#include <string>

#include "reports/page/message_choice.hpp"

namespace faultrig {

// Returns the diagram as SVG; empty if there are no messages. `broken` labels the violation, at the
// end of the line of `subject.node`.
std::string message_chart(const MessageChoice& choice, const MessageSubject& subject,
                          const std::string& broken);

}  // namespace faultrig
