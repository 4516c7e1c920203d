// Configures a network device and its namespace through ioctl and /proc/sys/net, which both act on
// the calling thread's namespace. Failures throw an EnvironmentError that names the host
// (`machine`).
#pragma once

#include <array>
#include <string>

#include "live/switch/switch.hpp"

namespace faultrig::live {

class Device {
 public:
  // The device `name` in the calling thread's namespace; use it only there.
  Device(std::string name, std::string machine);

  void set_address(Ipv4 address, Ipv4 netmask);
  void set_mtu(int bytes);
  // Best effort: in a user namespace the kernel keeps its default (500 for TUN).
  void set_queue_length(int packets);
  // Makes the kernel complete checksums itself, and keeps the device from merging or splitting
  // packets.
  void turn_offloads_off();
  // Brings the device up. Without `resolves_neighbours` it uses no ARP, and every packet is sent to
  // the device's own hardware address.
  void bring_up(bool resolves_neighbours);
  // Sends packets for that network through this device, which must be up.
  void add_route(Ipv4 network, Ipv4 netmask);
  int index() const;
  std::array<unsigned char, 6> hardware_address() const;

 private:
  std::string name_;
  std::string machine_;
};

// Disables IPv6, since we carry only IPv4 and autoconfiguration would add traffic. Makes TCP
// retransmit at least once a second, so that connections recover soon after a partition. Neither is
// needed for correctness, so a setting that the kernel lacks or protects is skipped.
void tune_namespace();

}  // namespace faultrig::live
