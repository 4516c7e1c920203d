#include "live/clients/json_lines.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <future>
#include <optional>
#include <tuple>

#include "tests/clients/client_support.hpp"
#include "tests/live/loopback_support.hpp"

namespace faultrig::live {
namespace {

using namespace std::chrono_literals;

// Leads to a fixed port of loopback.
struct FixedPort : ClientNetwork {
  int open_client_socket(int) override {
    return ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  }
  NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", port}; }
  std::uint16_t port = 0;
};

struct WatchedServer : ClientNetwork {
  explicit WatchedServer(std::function<void(Peer&, int)> serve) : server(std::move(serve)) {}
  int open_client_socket(int worker) override { return socket = server.open_client_socket(worker); }
  NodeAddress address_of(const std::string& node) const override { return server.address_of(node); }
  void await_at_client(short events) const {
    pollfd source{socket, events, 0};
    ::poll(&source, 1, -1);
  }
  LoopbackServer server;
  int socket = -1;  // the client's latest
};

class Caller {
 public:
  Caller(ClientNetwork& network, std::chrono::milliseconds timeout)
      : client_(json_lines_client({})({loop_, network, 0, timeout})) {}

  RpcResult call(const Value& body = Value::map({{"type", "echo"}})) {
    std::optional<RpcResult> result;
    client_->call(7, "n1", body, [&](const RpcResult& got) { result = got; });
    loop_.restart();
    while (!result) loop_.run_one();
    return *result;
  }
  boost::asio::io_context& loop() { return loop_; }
  NodeClient& client() { return *client_; }

 private:
  boost::asio::io_context loop_;
  std::unique_ptr<NodeClient> client_;
};

std::string type_of(const RpcResult& result) {
  const auto* body = std::get_if<Value>(&result);
  return body == nullptr ? "no answer" : body->string_or("type", "");
}

std::optional<TransportFailure> failure_of(const RpcResult& result) {
  const auto* failure = std::get_if<RpcFailure>(&result);
  return failure == nullptr ? std::nullopt : std::optional(failure->failure);
}

std::string malformed_in(const RpcResult& result) {
  const auto* malformed = std::get_if<RpcMalformed>(&result);
  return malformed == nullptr ? "" : malformed->what;
}

TEST(JsonLines, sends_one_line_and_takes_the_answer) {
  std::string seen;
  LoopbackServer server([&](Peer& peer, int) {
    seen = peer.read_line();
    peer.write(answer_to(seen));
    peer.wait_for_end();
  });
  {
    Caller caller(server, patient);
    EXPECT_EQ(type_of(caller.call()), "echo_ok");
  }
  EXPECT_EQ(seen, R"({"body":{"msg_id":1,"type":"echo"},"dest":"n1","src":"c7"})");
}

TEST(JsonLines, keeps_one_connection_for_many_requests) {
  LoopbackServer server([](Peer& peer, int number) {
    EXPECT_EQ(number, 0);
    for (std::string line; !(line = peer.read_line()).empty();) peer.write(answer_to(line));
  });
  Caller caller(server, patient);
  for (int i = 0; i < 100; ++i) ASSERT_EQ(type_of(caller.call()), "echo_ok");
}

TEST(JsonLines, refused_is_not_sent) {
  FixedPort network;
  const Descriptor held = hold_port(network.port, -1);
  Caller caller(network, patient);
  const RpcResult result = caller.call();
  EXPECT_EQ(failure_of(result), TransportFailure::not_sent);
  EXPECT_EQ(std::get<RpcFailure>(result).detail, "n1: cannot connect: Connection refused");
}

TEST(JsonLines, a_connection_that_hangs_is_not_sent) {
  FixedPort network;
  const Descriptor held = hold_port(network.port, 0);
  // Fills the queue of connections that nobody accepts: further ones are not answered.
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(network.port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  std::vector<Descriptor> fillers;
  for (int i = 0; i < 4; ++i) {
    fillers.emplace_back(network.open_client_socket(0));
    std::ignore =
        ::connect(fillers.back().get(), reinterpret_cast<sockaddr*>(&address), sizeof address);
  }
  Caller caller(network, 50ms);
  const RpcResult result = caller.call();
  EXPECT_EQ(failure_of(result), TransportFailure::not_sent);
  EXPECT_EQ(std::get<RpcFailure>(result).detail, "n1: not connected within 50 ms");
}

TEST(JsonLines, silence_is_timed_out) {
  LoopbackServer server([](Peer& peer, int) { peer.wait_for_end(); });
  Caller caller(server, 50ms);
  const RpcResult result = caller.call();
  EXPECT_EQ(failure_of(result), TransportFailure::timed_out);
  EXPECT_EQ(std::get<RpcFailure>(result).detail, "n1: no answer within 50 ms");
}

TEST(JsonLines, an_end_after_the_request_is_broken_and_the_next_request_opens_anew) {
  LoopbackServer server([](Peer& peer, int number) {
    const std::string line = peer.read_line();
    if (number == 0) return;
    peer.write(answer_to(line));
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_EQ(failure_of(caller.call()), TransportFailure::broken);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
}

TEST(JsonLines, a_connection_that_ended_between_requests_costs_none) {
  WatchedServer server([](Peer& peer, int) { peer.write(answer_to(peer.read_line())); });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
  server.await_at_client(POLLRDHUP);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
}

TEST(JsonLines, what_comes_between_requests_is_skipped_on_the_same_connection) {
  std::promise<void> has_answer;
  WatchedServer server([&](Peer& peer, int number) {
    ASSERT_EQ(number, 0);
    peer.write(answer_to(peer.read_line()));
    has_answer.get_future().wait();
    peer.write("rubbish\n{\"dest\":");
    const std::string line = peer.read_line();
    peer.write("\"n2\"}\n" + answer_to(line));
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
  has_answer.set_value();
  server.await_at_client(POLLIN);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
}

TEST(JsonLines, garbage_is_shown) {
  LoopbackServer server([](Peer& peer, int number) {
    peer.read_line();
    peer.write(number == 0 ? "HTTP/1.0 400 Bad Request\n"
                           : R"({"src":"n1","dest":"c7","body":{"type":"echo_ok"}})"
                             "\n");
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_NE(malformed_in(caller.call()).find("HTTP/1.0 400 Bad Request"), std::string::npos);
  EXPECT_NE(malformed_in(caller.call()).find("without in_reply_to"), std::string::npos);
}

TEST(JsonLines, garbage_is_shown_without_its_control_characters) {
  LoopbackServer server([](Peer& peer, int) {
    peer.read_line();
    peer.write("\x1b[2J\x07rubbish\n");
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  const std::string shown = malformed_in(caller.call());
  EXPECT_NE(shown.find("\\u001b[2J\\u0007rubbish"), std::string::npos) << shown;
  EXPECT_EQ(shown.find('\x1b'), std::string::npos);
}

TEST(JsonLines, answers_to_other_requests_are_ignored) {
  LoopbackServer server([](Peer& peer, int) {
    const std::string line = peer.read_line();
    peer.write(R"({"src":"n1","dest":"c7","body":{"type":"old","in_reply_to":0}})"
               "\n\n");
    peer.write(answer_to(line));
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
}

// What a node writes that has one list of connections and no idea who is on which.
TEST(JsonLines, answers_to_others_and_talk_between_nodes_are_ignored) {
  LoopbackServer server([](Peer& peer, int) {
    const std::string line = peer.read_line();
    peer.write(R"({"src":"n1","dest":"c8","body":{"type":"for_another","in_reply_to":1}})"
               "\n"
               R"({"src":"n1","dest":"n2","body":{"type":"gossip"}})"
               "\r\n \r\n");
    peer.write(answer_to(line));
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call()), "echo_ok");
}

TEST(JsonLines, an_answer_needs_neither_src_nor_dest) {
  LoopbackServer server([](Peer& peer, int number) {
    peer.read_line();
    peer.write(number == 0 ? R"({"body":{"type":"bare","in_reply_to":1}})"
                             "\n"
                           : R"({"dest":"client","body":{"type":"own_words","in_reply_to":2}})"
                             "\n");
  });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call()), "bare");
  caller.client().disconnect();
  EXPECT_EQ(type_of(caller.call()), "own_words");
}

TEST(JsonLines, an_answer_that_names_the_wrong_client_is_told) {
  LoopbackServer server([](Peer& peer, int) {
    peer.read_line();
    peer.write(R"({"src":"n1","dest":"c0","body":{"type":"echo_ok","in_reply_to":1}})"
               "\n");
    peer.wait_for_end();
  });
  Caller caller(server, 200ms);
  const RpcResult result = caller.call();
  EXPECT_EQ(failure_of(result), TransportFailure::timed_out);
  EXPECT_EQ(std::get<RpcFailure>(result).detail,
            "n1: no answer within 200 ms (one came with `dest` c0 instead of c7)");
}

TEST(JsonLines, an_answer_without_its_line_break_is_told) {
  LoopbackServer server([](Peer& peer, int) {
    peer.read_line();
    peer.write(R"({"src":"n1","dest":"c7","body":{"type":"echo_ok","in_reply_to":1}})");
    peer.wait_for_end();
  });
  Caller caller(server, 200ms);
  const RpcResult result = caller.call();
  EXPECT_EQ(failure_of(result), TransportFailure::timed_out);
  EXPECT_EQ(std::get<RpcFailure>(result).detail,
            "n1: no answer within 200 ms (one came without a line break at its end)");
}

TEST(JsonLines, a_late_answer_is_not_taken_for_the_next) {
  LoopbackServer server(
      [](Peer& peer, int number) {
        const std::string line = peer.read_line();
        if (number == 0) peer.wait_for_end();  // the client has given up
        peer.write(answer_to(line, number == 0 ? "late" : "in_time"));
        peer.wait_for_end();
      },
      true);
  Caller caller(server, 1s);
  EXPECT_EQ(failure_of(caller.call()), TransportFailure::timed_out);
  EXPECT_EQ(type_of(caller.call()), "in_time");
}

TEST(JsonLines, an_answer_may_come_in_pieces_and_a_request_be_large) {
  const std::string large(8 << 20, 'x');
  LoopbackServer server([&](Peer& peer, int) {
    const std::string line = peer.read_line();
    EXPECT_GT(line.size(), large.size());
    for (const char c : answer_to(line)) peer.write(std::string(1, c));
    peer.wait_for_end();
  });
  Caller caller(server, patient);
  EXPECT_EQ(type_of(caller.call(Value::map({{"type", "echo"}, {"text", large}}))), "echo_ok");
}

TEST(JsonLines, disconnect_forgets_the_request) {
  LoopbackServer server([](Peer& peer, int) { peer.wait_for_end(); });
  Caller caller(server, patient);
  caller.client().call(7, "n1", Value::map({{"type", "echo"}}),
                       [](const RpcResult&) { ADD_FAILURE() << "was forgotten"; });
  caller.loop().poll();
  caller.client().disconnect();
  caller.loop().restart();
  caller.loop().run();  // returns because nothing is left to wait for
}

}  // namespace
}  // namespace faultrig::live
