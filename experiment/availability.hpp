// How many of the requests must succeed: --availability.
//
// Requests do not count where a fault kept them from the node, or the node from answering: a client
// that is cut off, a node that is killed or stands still. Partitions between nodes are no excuse.
//
// Source: Maelstrom's checker of availability.
#pragma once

#include <optional>
#include <string>

#include "experiment/judged_run.hpp"

namespace faultrig {

// The share that "total" or a number from 0 to 1 names. Nothing for any other text.
std::optional<double> availability_in(const std::string& text);

// Unknown where no request could reach its node.
Verdict judge_availability(const JudgedRun& run, double asked);

}  // namespace faultrig
