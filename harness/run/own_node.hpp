// The node to which a client sends its requests, unless a leader hint leads it elsewhere.
#pragma once

#include <set>
#include <string>
#include <vector>

namespace faultrig {

// Clients take the nodes in turn. One whose node is left out takes the next that is not.
inline const std::string& own_node(int worker, const std::vector<std::string>& nodes,
                                   const std::set<std::string>& left_out) {
  std::size_t index = static_cast<std::size_t>(worker) % nodes.size();
  for (std::size_t tries = 1; tries < nodes.size() && left_out.contains(nodes[index]); ++tries) {
    index = (index + 1) % nodes.size();
  }
  return nodes[index];
}

}  // namespace faultrig
