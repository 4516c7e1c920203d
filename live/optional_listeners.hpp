// The cluster of a manifest with `ready.tcp = false`, whose nodes need not listen. A refused
// connection shows that the link works, so it does not count as broken, before or after the faults.
#pragma once

#include <cerrno>
#include <cstring>

#include "harness/run/forwarding_cluster.hpp"

namespace faultrig::live {

class OptionalListeners final : public ForwardingCluster {
 public:
  using ForwardingCluster::ForwardingCluster;

  Connectivity probe(std::chrono::milliseconds timeout) override {
    Connectivity measured = ForwardingCluster::probe(timeout);
    std::erase_if(measured.broken, [](const Connectivity::Broken& pair) {
      return pair.why == std::strerror(ECONNREFUSED);
    });
    return measured;
  }
};

}  // namespace faultrig::live
