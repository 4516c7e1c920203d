// NATS JetStream, as its server would see the client.
#include "live/clients/nats.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "live/clients/conversation.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

struct Published {
  std::string subject, inbox, data;
};

Published read_published(Peer& peer) {
  while (true) {
    const std::string line = peer.read_line();
    if (line.empty()) return {};
    if (line.starts_with("PING")) peer.write("PONG\r\n");
    if (!line.starts_with("PUB ")) continue;
    const std::size_t first = line.find(' ', 4), second = line.find(' ', first + 1);
    const std::string data = peer.read_bytes(std::stoul(line.substr(second + 1)));
    peer.read_line();
    return {line.substr(4, first - 4), line.substr(first + 1, second - first - 1), data};
  }
}
std::string message(const std::string& subject, const std::string& data) {
  return "MSG " + subject + " 1 " + std::to_string(data.size()) + "\r\n" + data + "\r\n";
}
std::string status(const std::string& subject, const std::string& number) {
  const std::string header = "NATS/1.0 " + number + "\r\n\r\n";
  const std::string size = std::to_string(header.size());
  return "HMSG " + subject + " 1 " + size + " " + size + "\r\n" + header + "\r\n";
}

TEST(NatsClient, adds_and_reads_elements) {
  std::vector<Published> seen;
  const auto next = [&](Peer& peer) { return seen.emplace_back(read_published(peer)).inbox; };
  LoopbackServer server([&](Peer& peer, int) {
    peer.write("INFO {}\r\n");
    peer.write(message(next(peer), R"({"did_create":true})"));
    peer.write("PING\r\n" + message(next(peer), R"({"stream":"faultrig","seq":1})"));
    peer.write(status(next(peer), "503"));
    peer.write(message(next(peer), "{}"));
    peer.write(message(next(peer), R"({"name":"x","num_pending":2})"));
    const std::string inbox = next(peer);
    peer.write(message("faultrig.set", "5") + message("faultrig.set", "6") + status(inbox, "404"));
    peer.wait_for_end();
  });
  {
    const Value add = Value::map({{"type", "add"}, {"element", 5}});
    AskingClient client(nats_client(settings_for(server, "set")), server);
    EXPECT_EQ(client.told(add), R"({"type":"add_ok"})");
    EXPECT_EQ(parse_code(client.told(add)), 11) << "nobody listened";
    EXPECT_EQ(client.told(Value::map({{"type", "read"}})), R"({"type":"read_ok","value":[5,6]})");
  }
  EXPECT_EQ(seen.at(1).subject, "faultrig.set");
  EXPECT_EQ(seen.at(1).data, "5");
}

TEST(NatsReader, refuses_what_is_no_message) {
  for (const char* text : {"\r\n", "MSG a 1\r\n", "MSG a 1 x\r\n", "HMSG a 1 9 2\r\n"}) {
    NatsReader reader;
    reader.feed(text);
    EXPECT_THROW(reader.next(), ProtocolError) << text;
  }
}

}  // namespace
}  // namespace faultrig::live
