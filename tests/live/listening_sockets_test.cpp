#include "live/host/listening_sockets.hpp"

#include <gtest/gtest.h>

#include "tests/live/loopback_support.hpp"

namespace faultrig::live {
namespace {

constexpr const char* table =
    "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout\n"
    "   0: 0100007F:1B58 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1\n"
    "   1: 01014D0A:C350 02014D0A:1B58 01 00000000:00000000 00:00000000 00000000     0        0 "
    "2\n";

TEST(ListeningSockets, are_read_from_the_kernels_table) {
  EXPECT_EQ(read_listening(table), (std::vector<ListeningSocket>{{"127.0.0.1", 7000}}));
  EXPECT_EQ(read_listening("   0: 00000000000000000000000000000000:1B58 0:0 0A"),
            (std::vector<ListeningSocket>{{"0.0.0.0", 7000}}));
  EXPECT_TRUE(read_listening("rubbish\n\n:::").empty());
}

TEST(ListeningSockets, of_this_machine_are_found) {
  LoopbackServer server([](Peer&, int) {});
  const NodeAddress there = server.address_of("n1");
  EXPECT_EQ(words_for_listeners(listening_sockets(), there), "");
}

TEST(ListeningSockets, tell_why_nobody_gets_through) {
  const NodeAddress wanted{"10.77.1.1", 7000};
  EXPECT_EQ(words_for_listeners({{"0.0.0.0", 7000}}, wanted), "");
  EXPECT_EQ(words_for_listeners({{"127.0.0.1", 7000}}, wanted),
            "it listens on 127.0.0.1 only; configure it to listen on 0.0.0.0");
  EXPECT_EQ(words_for_listeners({{"0.0.0.0", 80}, {"0.0.0.0", 22}}, wanted),
            "it listens on port 22, 80, not on 7000; correct its `port`, or allow more time with "
            "--ready");
  EXPECT_NE(words_for_listeners({}, wanted).find("--ready"), std::string::npos);
}

TEST(ListeningSockets, show_why_a_port_is_closed) {
  const std::vector<ListeningSocket> sockets{
      {"0.0.0.0", 7000}, {"10.77.1.1", 7001}, {"127.0.0.1", 7002}, {"0.0.0.0", 40000}};
  for (const int open : {7000, 7001}) {
    ClosedPort port{.number = open};
    EXPECT_FALSE(is_closed(sockets, "10.77.1.1", port)) << open;
  }

  ClosedPort on_loopback{.number = 7002};
  EXPECT_TRUE(is_closed(sockets, "10.77.1.1", on_loopback));
  EXPECT_EQ(on_loopback.bound_to, "127.0.0.1");
  EXPECT_EQ(on_loopback.alternatives, (std::vector{7000, 7001, 40000}));

  ClosedPort misspelled{.number = 7010, .is_udp = true};
  EXPECT_TRUE(is_closed(sockets, "10.77.1.1", misspelled));
  EXPECT_EQ(misspelled.bound_to, "");
  EXPECT_EQ(misspelled.alternatives, (std::vector{7000, 7001}));
}

}  // namespace
}  // namespace faultrig::live
