// A node may send the switch any bytes. Only what is an IPv4 packet can count as use of a port.
#include <cstdint>
#include <cstdlib>
#include <span>

#include "live/switch/packet.hpp"
#include "live/switch/port_use.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig::live;
  const auto packet = std::as_bytes(std::span(data, size));
  PortUse ports;
  ports.add_host();
  ports.add_host();
  ports.see(0, 1, packet);
  const bool is_used =
      !ports.use(0, 1).udp_targets.empty() || !ports.use(1, 0).closed_ports.empty();
  if (is_used && !parse_ipv4(packet)) std::abort();
  return 0;
}
