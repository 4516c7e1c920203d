// A Cluster that passes every call on to another one. A class that wants to see some of the calls
// derives from it and overrides those. To see the calls of a control, it implements that interface
// too and puts itself into controls().
#pragma once

#include "harness/cluster.hpp"

namespace faultrig {

class ForwardingCluster : public Cluster {
 public:
  explicit ForwardingCluster(Cluster& inner) : inner_(inner) {}

  std::string backend() const override { return inner_.backend(); }
  const std::vector<NodeName>& nodes() const override { return inner_.nodes(); }
  const std::vector<std::string>& client_machines() const override {
    return inner_.client_machines();
  }
  // Returns why the wrapped cluster lacks the capability, or "" if it is supported.
  std::string cannot(Capability capability) const override { return inner_.cannot(capability); }
  ClusterControls controls() override { return inner_.controls(); }

  void start(const NodeName& node) override { inner_.start(node); }
  void await_started() override { inner_.await_started(); }
  int kill(const NodeName& node) override { return inner_.kill(node); }
  int pause(const NodeName& node) override { return inner_.pause(node); }
  int resume(const NodeName& node) override { return inner_.resume(node); }
  NodeStatus status(const NodeName& node) override { return inner_.status(node); }
  // Kills the node at the end of the run, unless it was already running before the run.
  void release(const NodeName& node) override { inner_.release(node); }
  PowerLoss power_off(const NodeName& node) override { return inner_.power_off(node); }
  std::string kill_with_stacks(const NodeName& node) override {
    return inner_.kill_with_stacks(node);
  }
  // Sends SIGTERM to the node's program and does not wait. Returns false if it was not running.
  bool terminate(const NodeName& node) override { return inner_.terminate(node); }
  void upgrade(const NodeName& node) override { inner_.upgrade(node); }
  std::string version(const NodeName& node) const override { return inner_.version(node); }

  Connectivity probe(std::chrono::milliseconds timeout) override { return inner_.probe(timeout); }
  // Returns the trace events that nodes have written since the last call.
  std::vector<TraceEvent> new_trace() override { return inner_.new_trace(); }

 protected:
  Cluster& inner() { return inner_; }

 private:
  Cluster& inner_;
};

}  // namespace faultrig
