#include "live/switch/port_use.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>

#include "tests/live/switch/packet_support.hpp"

namespace faultrig::live {
namespace {

// What a kernel sends back for a datagram to a closed port, with `quoted` bytes of that datagram.
Bytes port_unreachable(std::ptrdiff_t quoted) {
  const Bytes datagram = udp_packet(1, 2, "gossip");
  Bytes message(8);
  message[0] = message[1] = std::byte{3};
  message.insert(message.end(), datagram.begin(), datagram.begin() + quoted);
  return ip_packet(2, 1, IPPROTO_ICMP, message);
}

class PortUseTest : public testing::Test {
 protected:
  static constexpr std::uint8_t syn = 2, reset = 4, ack = 16;

  PortUseTest() {
    for (int host = 0; host < 3; ++host) ports.add_host();
  }
  void answer(PortId server, std::uint16_t port, PortId caller, std::uint8_t flags,
              std::uint32_t sequence = 0, std::size_t data = 0) {
    ports.see(server, caller, tcp_packet(1, 2, {port, 40000, sequence, 7, flags, data}));
  }
  std::vector<int> closed(PortId caller, PortId server) {
    std::vector<int> numbers;
    for (const ClosedPort& port : ports.use(caller, server).closed_ports)
      numbers.push_back(port.number);
    return numbers;
  }

  PortUse ports;
};

TEST_F(PortUseTest, a_port_that_only_refuses_is_closed) {
  answer(0, 8081, 1, reset | ack);
  ASSERT_EQ(closed(1, 0), std::vector{8081});
  EXPECT_FALSE(ports.use(1, 0).closed_ports[0].is_open_elsewhere);
  EXPECT_TRUE(closed(0, 1).empty());
  answer(2, 8081, 1, syn | ack, 5);
  EXPECT_TRUE(ports.use(1, 0).closed_ports.at(0).is_open_elsewhere);
}

TEST_F(PortUseTest, an_aborted_connection_is_no_refusal) {
  answer(0, 8081, 1, reset | ack, 99);
  EXPECT_TRUE(closed(1, 0).empty());
}

TEST_F(PortUseTest, a_server_that_was_down_for_a_while_is_not_misaddressed) {
  answer(0, 8081, 1, reset | ack);
  answer(0, 8081, 2, syn | ack, 5);
  EXPECT_TRUE(closed(1, 0).empty());
}

TEST_F(PortUseTest, a_connection_counts_for_its_caller_once_it_has_carried_data) {
  answer(0, 8080, 1, syn | ack, 5);
  EXPECT_FALSE(ports.use(1, 0).has_connected) << "a connectivity probe gets this far";
  answer(0, 8080, 1, ack, 6, 10);
  EXPECT_TRUE(ports.use(1, 0).has_connected);
  EXPECT_FALSE(ports.use(0, 1).has_connected);
}

TEST_F(PortUseTest, a_udp_port_is_closed_if_icmp_says_so) {
  ports.see(0, 1, udp_packet(1, 2, "gossip"));
  EXPECT_EQ(ports.use(0, 1).udp_targets, std::vector{2000});
  for (std::ptrdiff_t quoted = 0; quoted < 28; ++quoted) ports.see(1, 0, port_unreachable(quoted));
  EXPECT_TRUE(closed(0, 1).empty()) << "a truncated message says nothing";
  ports.see(1, 0, port_unreachable(28));
  ASSERT_EQ(closed(0, 1), std::vector{2000});
  EXPECT_TRUE(ports.use(0, 1).closed_ports[0].is_udp);
}

TEST_F(PortUseTest, a_scan_takes_limited_memory) {
  for (std::uint16_t port = 1; port < 1000; ++port) answer(0, port, 1, reset | ack);
  EXPECT_EQ(closed(1, 0).size(), 16U);
}

}  // namespace
}  // namespace faultrig::live
