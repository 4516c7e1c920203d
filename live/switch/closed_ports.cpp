#include "live/switch/closed_ports.hpp"

#include <optional>

#include "live/switch/packet.hpp"

namespace faultrig::live {

constexpr std::size_t max_ports_per_link = 16;
constexpr int min_refusals = 2;

void ClosedPorts::add_host() {
  hosts_.emplace_back();
  for (Host& host : hosts_) host.peers.resize(hosts_.size());
}

void ClosedPorts::see(PortId from, PortId to, std::span<const std::byte> packet) {
  const std::optional<TcpSegment> segment = parse_tcp(packet);
  if (!segment || segment->has_data) hosts_[from].peers[to].was_sent_data = true;
  if (!segment) return;
  const auto source = static_cast<std::uint16_t>(segment->ports >> 16);
  if (segment->accepts) hosts_[from].accepted.set(source);
  if (segment->refuses) {
    auto& refusals = hosts_[to].peers[from].refusals;
    if (refusals.size() < max_ports_per_link || refusals.contains(source)) {
      int& count = refusals[source];
      count += count < min_refusals;
    }
  }
  if (!segment->has_data) return;
  note_data(from, to, static_cast<std::uint16_t>(segment->ports));
  note_data(to, from, source);
}

void ClosedPorts::note_data(PortId caller, PortId server, std::uint16_t port) {
  if (!hosts_[server].accepted[port]) return;
  hosts_[caller].called.set(port);
  hosts_[caller].peers[server].was_called = true;
}

LinkUse ClosedPorts::use(PortId from, PortId to) const {
  const Host& caller = hosts_.at(from);
  const Peer& peer = caller.peers.at(to);
  LinkUse use{.carried_data = peer.was_sent_data};
  if (peer.was_called) return use;
  for (const auto& [port, count] : peer.refusals) {
    // Some ports are open only on the leader, which the caller may have found elsewhere, or may be.
    const bool is_known = hosts_[to].accepted[port] || caller.called[port] || caller.accepted[port];
    if (count >= min_refusals && !is_known) use.closed_ports.push_back(port);
  }
  return use;
}

}  // namespace faultrig::live
