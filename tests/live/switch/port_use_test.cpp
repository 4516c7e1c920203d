#include "live/switch/closed_ports.hpp"

#include <gtest/gtest.h>

#include "tests/live/switch/packet_support.hpp"

namespace faultrig::live {
namespace {

class ClosedPortsTest : public testing::Test {
 protected:
  static constexpr std::uint8_t syn = 2, reset = 4, ack = 16;
  static constexpr std::uint16_t ephemeral = 40000;

  ClosedPortsTest() {
    for (int host = 0; host < 3; ++host) ports.add_host();
  }
  void answer(PortId server, std::uint16_t port, PortId caller, std::uint8_t flags,
              std::uint32_t sequence = 0, std::size_t data = 0) {
    ports.see(server, caller, tcp_packet(1, 2, {port, ephemeral, sequence, 7, flags, data}));
  }
  void refuse_twice(PortId server, std::uint16_t port, PortId caller) {
    answer(server, port, caller, reset | ack);
    answer(server, port, caller, reset | ack);
  }
  void serve(PortId server, std::uint16_t port, PortId caller) {
    answer(server, port, caller, syn | ack, 5);
    answer(server, port, caller, ack, 6, 10);
  }
  std::vector<int> closed(PortId caller, PortId server) {
    return ports.use(caller, server).closed_ports;
  }

  ClosedPorts ports;
};

TEST_F(ClosedPortsTest, a_port_that_only_refuses_is_closed) {
  answer(0, 8080, 1, syn | ack, 5);  // a probe, which carries no data
  refuse_twice(0, 8081, 1);
  EXPECT_EQ(closed(1, 0), std::vector{8081});
  EXPECT_TRUE(closed(0, 1).empty());
  EXPECT_FALSE(ports.use(0, 1).carried_data);
}

TEST_F(ClosedPortsTest, one_refusal_or_an_aborted_connection_is_not_enough) {
  answer(0, 8081, 1, reset | ack);
  answer(0, 8081, 1, reset | ack, 99);
  EXPECT_TRUE(closed(1, 0).empty());
}

TEST_F(ClosedPortsTest, a_server_that_was_down_for_a_while_is_not_misaddressed) {
  refuse_twice(0, 8081, 1);
  answer(0, 8081, 2, syn | ack, 5);
  EXPECT_TRUE(closed(1, 0).empty());
}

TEST_F(ClosedPortsTest, a_port_may_be_open_only_on_the_leader) {
  refuse_twice(2, 7000, 1);
  refuse_twice(2, 7000, 0);
  serve(0, 7000, 1);
  EXPECT_TRUE(closed(1, 2).empty());
  EXPECT_TRUE(closed(0, 2).empty());
}

TEST_F(ClosedPortsTest, a_caller_that_reaches_the_server_elsewhere_has_its_address) {
  refuse_twice(0, 9100, 1);
  serve(0, 8080, 1);
  EXPECT_TRUE(closed(1, 0).empty());
  EXPECT_TRUE(ports.use(0, 1).carried_data);
}

TEST_F(ClosedPortsTest, datagrams_are_data) {
  ports.see(0, 1, udp_packet(1, 2, "gossip"));
  EXPECT_TRUE(ports.use(0, 1).carried_data);
}

}  // namespace
}  // namespace faultrig::live
