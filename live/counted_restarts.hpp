// Counts how often each node is stopped or started, so that a client can tell whether that happened
// during one of its requests.
#pragma once

#include <map>

#include "harness/run/forwarding_cluster.hpp"

namespace faultrig::live {

class CountedRestarts final : public ForwardingCluster {
 public:
  using ForwardingCluster::ForwardingCluster;

  int restarts_of(const NodeName& node) { return counts_[node]; }

  void start(const NodeName& node) override { ForwardingCluster::start(counted(node)); }
  int kill(const NodeName& node) override { return ForwardingCluster::kill(counted(node)); }
  bool terminate(const NodeName& node) override {
    return ForwardingCluster::terminate(counted(node));
  }
  PowerLoss power_off(const NodeName& node) override {
    return ForwardingCluster::power_off(counted(node));
  }

 private:
  NodeName counted(const NodeName& node) {
    ++counts_[node];
    return node;
  }

  std::map<NodeName, int> counts_;
};

}  // namespace faultrig::live
