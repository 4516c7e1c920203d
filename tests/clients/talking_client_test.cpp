// What every protocol has in common: whether an operation may have happened, and that nothing is
// ever sent twice.
#include <gtest/gtest.h>

#include <atomic>
#include <semaphore>

#include "live/clients/http.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

const Value write_one = Value::map({{"type", "write"}, {"key", 3}, {"value", 7}});

ClientMaker writing_client(const ClientNetwork& server) {
  ClientSettings settings = settings_for(server);
  settings.options.set("write", "PUT /{key} {value}");
  return http_client(settings);
}

TEST(TalkingClient, has_sent_nothing_where_nobody_listens) {
  struct Nobody : ClientNetwork {
    int open_client_socket(int) override {
      return ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    }
    NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", port}; }
    std::uint16_t port = 0;
  } nobody;
  const Descriptor held = hold_port(nobody.port, -1);
  EXPECT_EQ(AskingClient(writing_client(nobody), nobody).told(write_one), "not sent");
}

TEST(TalkingClient, does_not_know_where_a_connection_breaks_and_asks_once) {
  std::atomic<int> requests = 0;
  LoopbackServer server([&](Peer& peer, int) {
    if (!read_http(peer).line.empty()) ++requests;
    peer.close();
  });
  {
    AskingClient client(writing_client(server), server);
    EXPECT_EQ(client.told(write_one), "broken");
    EXPECT_EQ(requests, 1);
    EXPECT_EQ(client.told(write_one), "broken") << "over a new connection";
  }
  EXPECT_EQ(requests, 2);
}

TEST(TalkingClient, does_not_know_where_no_answer_comes_in_time) {
  LoopbackServer server([](Peer& peer, int number) {
    read_http(peer);
    if (number == 0) return peer.wait_for_end();
    peer.write(http_answer(200, ""));
    peer.wait_for_end();
  });
  AskingClient client(writing_client(server), server, std::chrono::milliseconds(50));
  EXPECT_EQ(client.told(write_one), "timed out");
  EXPECT_EQ(client.told(write_one), R"({"type":"write_ok"})") << "the next one works again";
}

TEST(TalkingClient, tells_of_what_is_no_answer) {
  LoopbackServer server([](Peer& peer, int) {
    read_http(peer);
    peer.write("-ERR what do you mean\r\n\r\n");
    peer.wait_for_end();
  });
  EXPECT_TRUE(AskingClient(writing_client(server), server)
                  .told(write_one)
                  .starts_with("strange: expected an HTTP response"));
}

TEST(TalkingClient, goes_on_with_a_connection_and_leaves_one_that_was_closed) {
  std::counting_semaphore<> closed(0);
  LoopbackServer server([&](Peer& peer, int) {
    for (int i = 0; i < 2; ++i) {
      read_http(peer);
      peer.write(http_answer(204, ""));
    }
    peer.close();
    closed.release();
  });
  AskingClient client(writing_client(server), server);
  for (int i = 0; i < 5; ++i) {
    if (i == 2 || i == 4) closed.acquire();
    EXPECT_EQ(client.told(write_one), R"({"type":"write_ok"})") << i;
  }
}

}  // namespace
}  // namespace faultrig::live
