// Owns a network namespace through a descriptor, and attaches it to the switch as a host.
//
// A namespace lives as long as a descriptor or a process refers to it; nothing is mounted, so
// nothing is left behind however the control process ends. Needs CAP_SYS_ADMIN and CAP_NET_ADMIN in
// the current user namespace (root, or the sandbox of live/spawn/launcher).
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>

#include "live/switch/switch.hpp"

namespace faultrig::live {

class NetworkNamespace {
 public:
  // Creates an empty namespace with its loopback device up. `machine` names the host in errors.
  // Throws EnvironmentError.
  static NetworkNamespace create(const std::string& machine);
  // Opens the namespace of a process, and leaves its loopback device alone. Throws
  // EnvironmentError.
  static NetworkNamespace of_process(pid_t process, const std::string& machine);
  ~NetworkNamespace();
  NetworkNamespace(NetworkNamespace&& other) noexcept;
  NetworkNamespace& operator=(NetworkNamespace&& other) noexcept;

  int descriptor() const { return descriptor_; }
  // Runs `body` with the calling thread inside the namespace, and switches back even if it throws.
  // Sockets created inside stay inside.
  void inside(const std::function<void()>& body) const;

 private:
  explicit NetworkNamespace(int descriptor) : descriptor_(descriptor) {}
  int descriptor_ = -1;
};

// Like NetworkNamespace::inside, for a namespace given by its descriptor.
void inside_namespace(int space, const std::function<void()>& body);

enum class PortKind { automatic, tun, packet };

// Creates the host's network device and returns the switch's end of it. That is a TUN device, or a
// veth pair with a packet socket if TUN is unavailable. Sets the address, an MTU of 1500 and a
// route to the address's /16, disables IPv6, and sets tcp_rto_max_ms=1000 if the kernel has it.
// Throws an EnvironmentError that names `machine`.
std::unique_ptr<Port> attach_machine(const NetworkNamespace& space, const std::string& machine,
                                     Ipv4 address, PortKind kind = PortKind::automatic);

}  // namespace faultrig::live
