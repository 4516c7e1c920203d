// The network namespace of the clients, whose packets enter the cluster from an agent pod
// (live/agent/packet_relay.hpp). The clients use pod addresses and ordinary sockets, so they can
// follow a redirect or a Sentinel, and client libraries and client programs work unchanged.
//
// Only the pods under test can be reached; a connection to any other address is refused here.
// Cost: every packet passes through kubectl, the API server and kubelet.
#pragma once

#include <atomic>
#include <exception>
#include <memory>
#include <mutex>
#include <set>
#include <thread>

#include "live/kubernetes/pod_facts.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

class ClientTunnel final : private Port {
 public:
  // Returns when the tunnel is open. Throws EnvironmentError.
  ClientTunnel(const Kubectl& kubectl, const PodFacts& agent_pod);
  ~ClientTunnel() override;

  const NetworkNamespace& space() const { return space_; }
  Ipv4 address() const { return address_; }
  // Replaces the set of addresses that clients can reach.
  void allow(std::set<Ipv4> destinations);
  // Throws EnvironmentError if the tunnel has been lost.
  void check() const;

 private:
  int descriptor() const override { return device_->descriptor(); }
  // Reads the clients' next TCP packet for an allowed address, and returns its size, or 0 if none
  // is waiting. It rejects all other packets.
  std::size_t read(std::span<std::byte> buffer) override;
  bool write(std::span<const std::byte> packet) override { return device_->write(packet); }

  const Ipv4 address_;
  NetworkNamespace space_;
  std::unique_ptr<Port> device_;
  KubectlStream stream_;
  mutable std::mutex mutex_;  // guards the next two
  std::set<Ipv4> destinations_;
  std::exception_ptr failure_;
  std::atomic<bool> is_ending_ = false;
  std::thread thread_;
};

}  // namespace faultrig::live
