// Checks that the effects of each step obey the node contract (harness/node/node.hpp). A breach is
// a bug in the target even if no client notices it, and is reported with the node and the step.
#pragma once

#include <string>

#include "harness/node/node.hpp"

namespace faultrig::sim {

class NodeContract {
 public:
  explicit NodeContract(NodeName self) : self_(std::move(self)) {}
  // Notes a restart of the node, after which write ids may start over.
  void restarted() { last_write_ = 0; }
  // Describes how the effects of one step break the contract. Returns "" if they do not.
  std::string breach(const Effects& effects);

 private:
  // The fast path: returns true if the effect is valid, and records the id of a valid write.
  bool is_usual(const Effect& effect);
  // Describes how an invalid message breaks the node contract.
  std::string breach(const SendEffect& send) const;
  // Describes how an invalid disk write breaks the node contract.
  std::string breach(const DiskWrite& write) const;

  NodeName self_;
  PersistId last_write_ = 0;
};

}  // namespace faultrig::sim
