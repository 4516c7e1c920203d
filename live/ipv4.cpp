#include "live/ipv4.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <ifaddrs.h>
#include <sys/socket.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "harness/descriptor.hpp"
#include "harness/errors.hpp"

namespace faultrig::live {

std::string to_string(Ipv4 address) {
  return fmt::format("{}.{}.{}.{}", address >> 24, (address >> 16) & 255, (address >> 8) & 255,
                     address & 255);
}

std::optional<Ipv4> parse_ipv4(const std::string& text) {
  in_addr address{};
  if (::inet_pton(AF_INET, text.c_str(), &address) != 1) return std::nullopt;
  return ntohl(address.s_addr);
}

sockaddr_in socket_address(Ipv4 address, std::uint16_t port) {
  return {AF_INET, htons(port), {htonl(address)}, {}};
}

int connect_socket(int socket, const std::string& ip, std::uint16_t port) {
  const sockaddr_in address = socket_address(parse_ipv4(ip).value_or(0), port);
  return ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

Ipv4 own_address_towards(const std::string& ip, std::uint16_t port) {
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  sockaddr_in own{};
  socklen_t size = sizeof own;
  if (!socket.is_open() || connect_socket(socket.get(), ip, port) != 0 ||
      ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own), &size) != 0) {
    throw EnvironmentError("cannot find a route to", ip, errno);
  }
  return ntohl(own.sin_addr.s_addr);
}

std::string device_with_address(Ipv4 address) {
  ifaddrs* found = nullptr;
  if (::getifaddrs(&found) != 0) throw EnvironmentError("cannot list", "network devices", errno);
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(found, ::freeifaddrs);
  for (const ifaddrs* one = found; one != nullptr; one = one->ifa_next) {
    if (one->ifa_addr == nullptr || one->ifa_addr->sa_family != AF_INET) continue;
    sockaddr_in own{};
    std::memcpy(&own, one->ifa_addr, sizeof own);
    if (ntohl(own.sin_addr.s_addr) == address) return one->ifa_name;
  }
  return "";
}

}  // namespace faultrig::live
