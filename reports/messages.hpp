// Reports messages per operation and the time until additions are visible everywhere, the figures
// by which Maelstrom programs are compared.
//
// Every client request counts as an operation, including reads and failures. Server messages are
// those between nodes, and between nodes and services. Source: Maelstrom,
// src/maelstrom/net/checker.clj.
#pragma once

#include <string>
#include <vector>

#include "reports/report.hpp"

namespace faultrig {

// Returns report lines on the messages per operation, and on the time until an added element is
// visible on all nodes. Figures that were not measured are left out.
std::vector<std::string> message_words(const Report& report);
// Returns the message counts as JSON; nil if messages were not counted.
Value messages_value(const Report& report);

}  // namespace faultrig
