// Multicast and broadcast through real sockets, on both kinds of port.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "tests/live/switch/isolated_support.hpp"
#include "tests/live/switch/machines_support.hpp"

namespace faultrig::live {
namespace {

TEST(Multicast, and_broadcast_arrive_without_naming_a_device) {
  run_isolated([] {
    constexpr std::uint16_t port = 9001;
    constexpr Ipv4 group = 0xef010101;
    for (const PortKind kind : {PortKind::automatic, PortKind::packet}) {
      Machines machines(2, kind);
      const Descriptor sender = machines.udp_socket(0, port);
      Descriptor receiver;
      machines.space(1).inside(
          [&] { receiver = Descriptor(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0)); });
      sockaddr_in address{AF_INET, htons(port), {}, {}};
      const auto* const generic = reinterpret_cast<const sockaddr*>(&address);
      ASSERT_EQ(::bind(receiver.get(), generic, sizeof address), 0);
      const ip_mreq member{{htonl(group)}, {}};
      ASSERT_EQ(::setsockopt(receiver.get(), IPPROTO_IP, IP_ADD_MEMBERSHIP, &member, sizeof member),
                0);
      const int on = 1;
      ASSERT_EQ(::setsockopt(sender.get(), SOL_SOCKET, SO_BROADCAST, &on, sizeof on), 0);
      for (const Ipv4 destination :
           {group, INADDR_BROADCAST, machines.address(0) | ~switch_netmask}) {
        address.sin_addr.s_addr = htonl(destination);
        ASSERT_EQ(::sendto(sender.get(), "hi", 2, 0, generic, sizeof address), 2);
        EXPECT_EQ(receive(receiver), "hi") << to_string(destination);
      }
    }
  });
}

}  // namespace
}  // namespace faultrig::live
