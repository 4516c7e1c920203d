#include "live/kubernetes/client_tunnel.hpp"

#include <netinet/in.h>

#include <csignal>

#include "live/agent/packet_relay.hpp"
#include "live/agent/requests.hpp"
#include "live/kubernetes/agent_pods.hpp"
#include "live/switch/device.hpp"
#include "live/switch/packet.hpp"
#include "live/switch/ports.hpp"

namespace faultrig::live {
namespace {

constexpr int tunnel_mtu = 1280;  // below that of any overlay network
constexpr std::chrono::seconds tunnel_timeout{30};

void route_everything_to_device() {
  Device device(device_name, "the clients");
  device.set_mtu(tunnel_mtu);
  device.add_route(0, 0);
}

}  // namespace

ClientTunnel::ClientTunnel(const Kubectl& kubectl, const PodFacts& agent_pod)
    : address_(ipv4_of(agent_pod.address)),
      space_(NetworkNamespace::create("the clients")),
      device_(attach_machine(space_, "the clients", address_)),
      stream_(kubectl, agent_invocation(agent_pod, {"gateway", agent_pod.address}),
              "the clients' gateway in pod " + agent_pod.name) {
  space_.inside(route_everything_to_device);
  AgentReader reader(false);
  const auto deadline = std::chrono::steady_clock::now() + tunnel_timeout;
  while (!reader.read_greeting()) {
    if (std::chrono::steady_clock::now() > deadline) throw stream_.disconnect_error();
    reader.append(stream_.read(std::chrono::seconds(1)));
  }
  thread_ = std::thread([this, reader]() mutable {
    sigset_t broken_pipe;
    sigemptyset(&broken_pipe);
    sigaddset(&broken_pipe, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &broken_pipe, nullptr);
    try {
      relay_packets(*this, reader, stream_.output(), stream_.input(),
                    [this] { return !is_ending_; });
      if (!is_ending_) throw stream_.disconnect_error();
    } catch (const EnvironmentError&) {
      const std::lock_guard lock(mutex_);
      failure_ = std::current_exception();
    }
  });
}

ClientTunnel::~ClientTunnel() {
  is_ending_ = true;
  thread_.join();
}

void ClientTunnel::allow(std::set<Ipv4> destinations) {
  const std::lock_guard lock(mutex_);
  destinations_ = std::move(destinations);
}

void ClientTunnel::check() const {
  const std::lock_guard lock(mutex_);
  if (failure_) std::rethrow_exception(failure_);
}

std::size_t ClientTunnel::read(std::span<std::byte> buffer) {
  const std::lock_guard lock(mutex_);
  while (const std::size_t size = device_->read(buffer)) {
    const std::optional<Ipv4Header> header = parse_ipv4(buffer.first(size));
    if (!header) continue;
    if (header->protocol == IPPROTO_TCP && destinations_.contains(header->destination)) return size;
    if (const auto refusal = refusal_of(buffer.first(size))) device_->write(*refusal);
  }
  return 0;
}

}  // namespace faultrig::live
