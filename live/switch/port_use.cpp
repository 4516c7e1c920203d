#include "live/switch/port_use.hpp"

#include <algorithm>
#include <optional>

namespace faultrig::live {
namespace {

constexpr std::size_t max_ports_per_link = 16;

void add_port(std::set<std::uint16_t>& ports, std::uint16_t port) {
  if (ports.size() < max_ports_per_link) ports.insert(port);
}

}  // namespace

void PortUse::add_host() {
  hosts_.emplace_back();
  for (Host& host : hosts_) host.peers.resize(hosts_.size());
}

void PortUse::see(PortId from, PortId to, std::span<const std::byte> packet) {
  if (const std::optional<TcpSegment> segment = parse_tcp(packet)) {
    see_tcp(from, to, *segment);
  } else if (const std::optional<UdpPorts> ports = parse_udp(packet)) {
    hosts_[from].open_udp.set(ports->source);
    add_port(hosts_[from].peers[to].udp_targets, ports->destination);
  } else if (const std::optional<std::uint16_t> port = unreachable_udp_port(packet)) {
    add_port(hosts_[to].peers[from].refused_udp, *port);
  }
}

void PortUse::see_tcp(PortId from, PortId to, const TcpSegment& segment) {
  const auto source = static_cast<std::uint16_t>(segment.ports >> 16);
  const auto destination = static_cast<std::uint16_t>(segment.ports);
  Host &sender = hosts_[from], &receiver = hosts_[to];
  if (segment.accepts) sender.open_tcp.set(source);
  if (segment.refuses) add_port(receiver.peers[from].refused_tcp, source);
  if (!segment.has_data) return;
  if (receiver.open_tcp[destination]) sender.peers[to].has_connected = true;
  if (sender.open_tcp[source]) receiver.peers[from].has_connected = true;
}

LinkUse PortUse::use(PortId from, PortId to) const {
  const Peer& peer = hosts_.at(from).peers.at(to);
  LinkUse use{.has_connected = peer.has_connected,
              .udp_targets = {peer.udp_targets.begin(), peer.udp_targets.end()}};
  for (const bool is_udp : {false, true}) {
    for (const std::uint16_t port : is_udp ? peer.refused_udp : peer.refused_tcp) {
      const auto is_open = [&](const Host& host) {
        return (is_udp ? host.open_udp : host.open_tcp)[port];
      };
      if (is_open(hosts_.at(to))) continue;
      use.closed_ports.push_back({.number = port,
                                  .is_udp = is_udp,
                                  .is_open_elsewhere = std::ranges::any_of(hosts_, is_open)});
    }
  }
  return use;
}

}  // namespace faultrig::live
