// A response that the server's death cuts short is never taken for a value.
#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <thread>

#include "live/clients/http.hpp"
#include "live/clients/json_lines.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

enum class ServerFate { keeps_running, is_restarted, dies, dies_and_closes_its_port_last };

// Sends one response, whatever the request, and closes the connection.
class MortalServer final : public ClientNetwork {
 public:
  MortalServer(std::string response, ServerFate fate) : listener_(hold_port(port_, 8)) {
    thread_ = std::jthread([this, fate, response = std::move(response)] { serve(response, fate); });
  }
  ~MortalServer() override { ::shutdown(listener_.get(), SHUT_RDWR); }

  int open_client_socket(int) override {
    return ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  }
  NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", port_}; }

  std::atomic<int> restarts = 0;

 private:
  Peer accept() {
    return Peer(Descriptor(::accept4(listener_.get(), nullptr, nullptr, SOCK_CLOEXEC)));
  }

  void serve(const std::string& response, ServerFate fate) {
    Peer peer = accept();
    peer.read_line();
    peer.write(response);
    if (fate == ServerFate::is_restarted) ++restarts;
    if (fate == ServerFate::dies) ::shutdown(listener_.get(), SHUT_RDWR);
    peer.close();
    if (fate == ServerFate::dies_and_closes_its_port_last) {
      pollfd next{listener_.get(), POLLIN, 0};
      ::poll(&next, 1, -1);
      ::shutdown(listener_.get(), SHUT_RDWR);
    }
    EXPECT_EQ(accept().read_line(), "") << "no request is sent again";
  }

  std::uint16_t port_ = 0;
  Descriptor listener_;
  std::jthread thread_;
};

std::string ask_mortal(ClientMaker (*make)(const ClientSettings&), const std::string& type,
                       const std::string& response, ServerFate fate) {
  MortalServer server(response, fate);
  ClientSettings settings = settings_for(server);
  for (const char* name : {"read", "dequeue", "generate", "write"})
    settings.options.set(name, "GET /");
  settings.run->restarts_of = [&](const std::string&) { return server.restarts.load(); };
  return AskingClient(make(settings), server).told(Value::map({{"type", type}, {"key", 1}}));
}

std::string ask_without_length(const std::string& type, const std::string& body, ServerFate fate) {
  return ask_mortal(http_client, type, "HTTP/1.0 200 OK\r\n\r\n" + body, fate);
}

TEST(CutResponses, without_a_length_are_unknown_if_the_server_stopped) {
  for (const ServerFate fate :
       {ServerFate::is_restarted, ServerFate::dies, ServerFate::dies_and_closes_its_port_last}) {
    for (const char* type : {"read", "dequeue", "generate"}) {
      for (const char* body : {"", "12", "nul", "[1,", "{\"v\": 1", "some tex"}) {
        EXPECT_EQ(ask_without_length(type, body, fate), "broken") << type << " " << body;
      }
    }
  }
}

TEST(CutResponses, are_told_from_whole_ones) {
  const auto running = ServerFate::keeps_running, dead = ServerFate::dies;
  EXPECT_EQ(ask_without_length("read", "12", running), R"({"type":"read_ok","value":12})");
  EXPECT_EQ(ask_without_length("read", "", running), R"({"type":"read_ok","value":null})");
  EXPECT_EQ(ask_without_length("read", "[1]", dead), R"({"type":"read_ok","value":[1]})");
  EXPECT_EQ(ask_without_length("write", "", dead), R"({"type":"write_ok"})");
  EXPECT_EQ(ask_mortal(http_client, "read", http_answer(200, "12"), dead),
            R"({"type":"read_ok","value":12})");
}

TEST(CutResponses, with_framing_are_unknown_wherever_they_end) {
  const std::vector<std::pair<ClientMaker (*)(const ClientSettings&), std::string>> responses = {
      {http_client, http_answer(200, "12")},
      {http_client, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n12\r\n0\r\n\r\n"},
      {json_lines_client, R"({"body":{"type":"read_ok","in_reply_to":1,"value":12}})"
                          "\n"}};
  for (const auto& [make, whole] : responses) {
    for (std::size_t size = 0; size < whole.size(); ++size) {
      EXPECT_EQ(ask_mortal(make, "read", whole.substr(0, size), ServerFate::dies), "broken")
          << whole.substr(0, size);
    }
  }
}

}  // namespace
}  // namespace faultrig::live
