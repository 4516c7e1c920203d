// Clusters that wrap another one: to count restarts, and to allow nodes that do not listen.
#pragma once

#include <cerrno>
#include <cstring>
#include <map>

#include "harness/run/forwarding_cluster.hpp"

namespace faultrig::live {

// Counts how often each node is stopped or started, so that a client can tell whether that happened
// during one of its requests.
class CountedRestarts final : public ForwardingCluster {
 public:
  using ForwardingCluster::ForwardingCluster;

  // Returns how often the node has been started or stopped, so a kill and restart count as two.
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
  // Counts one start or stop of the node, and returns its name.
  NodeName counted(const NodeName& node) {
    ++counts_[node];
    return node;
  }

  std::map<NodeName, int> counts_;
};

// The cluster of a manifest with `ready.tcp = false`, whose nodes need not listen. A refused
// connection shows that the link works, so it does not count as broken, before or after the faults.
class OptionalListeners final : public ForwardingCluster {
 public:
  using ForwardingCluster::ForwardingCluster;

  // Measures connectivity, and treats a refused connection as a working link.
  Connectivity probe(std::chrono::milliseconds timeout) override {
    Connectivity measured = ForwardingCluster::probe(timeout);
    std::erase_if(measured.broken, [](const Connectivity::Broken& pair) {
      return pair.why == std::strerror(ECONNREFUSED);
    });
    return measured;
  }
};

}  // namespace faultrig::live
