// Whether a run has shown that its program does not repeat. No search can go back to a moment of
// such a program, and no find of it could be run again.
#pragma once

#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig {

// The node, and the first two lines in which it answered the same input differently; empty when
// none did.
inline std::string difference_within(const RunRecord& record) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.end_causes.contains(EndCause::differing_answers)) continue;
    return node.name + ": " + (node.deaths.empty() ? node.down_at_end : node.deaths.front());
  }
  return "";
}

}  // namespace faultrig
