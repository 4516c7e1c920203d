#include "targets/kit/handed_on.hpp"

#include <gtest/gtest.h>

#include "targets/kit/fields.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

Message request_of(std::string client) { return {std::move(client), "n1", Value(Value::Map())}; }

TEST(WaitingClients, are_found_once_by_their_numbers) {
  WaitingClients clients;
  Random chance(1);
  clients.begin(chance);
  const std::int64_t one = clients.add(request_of("c1"), milliseconds(5));
  const std::int64_t other = clients.add(request_of("c2"), milliseconds(9));
  EXPECT_NE(one, other);
  EXPECT_EQ(clients.take(other)->src, "c2");
  EXPECT_FALSE(clients.take(other)) << "the network repeats an answer";
  EXPECT_TRUE(clients.take_expired(milliseconds(5)).empty());
  ASSERT_EQ(clients.take_expired(milliseconds(6)).size(), 1u);
  EXPECT_FALSE(clients.has(one));
}

TEST(NumberMessage, is_told_from_others_by_its_type) {
  using Ping = NumberMessage<"ping">;
  using Pong = NumberMessage<"pong">;
  using PeerMessage = std::variant<Ping, Pong>;
  const Value body = body_of(PeerMessage(Pong{7}));
  EXPECT_EQ(body, Value::map({{"number", 7}, {"type", "pong"}}));
  const std::optional<PeerMessage> read = BodyReader<PeerMessage>::read(body);
  ASSERT_TRUE(read && std::holds_alternative<Pong>(*read));
  EXPECT_EQ(std::get<Pong>(*read).number, 7);
}

}  // namespace
}  // namespace faultrig
