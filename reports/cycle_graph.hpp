// Draws a dependency cycle of transactions with Graphviz, and labels each edge with its reason.
//
// Cost: milliseconds for the handful of transactions of a contradiction. One drawing at a time,
// since Graphviz keeps global state.
#pragma once

#include <string>

#include "checkers/evidence.hpp"

namespace faultrig {

// Returns an <svg> element. It is empty if the anomaly has no cycle or Graphviz lacks its plug-ins;
// the text of the report has the same information.
std::string cycle_graph(const NotIsolated::Anomaly& anomaly);

}  // namespace faultrig
