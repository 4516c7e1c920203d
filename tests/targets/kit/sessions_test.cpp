// The sessions against a twin that keeps one list by age and looks through all of it.
#include "targets/kit/sessions.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "harness/random.hpp"

namespace faultrig {
namespace {

class SessionsTwin {
 public:
  explicit SessionsTwin(SessionLimits limits) : limits_(limits) {}

  void remember(const std::string& client, std::int64_t id, std::uint64_t fingerprint, int reply) {
    std::erase_if(replies_, [&](const Reply& old) { return old.client == client && old.id == id; });
    replies_.push_back({client, id, fingerprint, reply});
    std::erase(clients_, client);
    clients_.push_back(client);
    if (replies_.size() > limits_.max_replies) {
      const Reply& oldest = replies_.front();
      const auto floor = floors_.try_emplace(oldest.client, -1).first;
      floor->second = std::max(floor->second, oldest.id);
      replies_.erase(replies_.begin());
    }
    if (clients_.size() > limits_.max_clients) {
      const std::string gone = clients_.front();
      std::erase_if(replies_, [&](const Reply& old) { return old.client == gone; });
      floors_.erase(gone);
      clients_.erase(clients_.begin());
    }
  }

  std::string find(const std::string& client, std::int64_t id, std::uint64_t fingerprint) const {
    for (const Reply& old : replies_) {
      if (old.client != client || old.id != id) continue;
      return old.fingerprint == fingerprint ? std::to_string(old.reply) : "unknown";
    }
    const auto floor = floors_.find(client);
    return floor != floors_.end() && id <= floor->second ? "forgotten" : "unknown";
  }
  std::size_t replies() const { return replies_.size(); }
  std::size_t clients() const { return clients_.size(); }

 private:
  struct Reply {
    std::string client;
    std::int64_t id;
    std::uint64_t fingerprint;
    int reply;
  };
  SessionLimits limits_;
  std::vector<Reply> replies_;        // the oldest first
  std::vector<std::string> clients_;  // the one that was used longest ago first
  std::map<std::string, std::int64_t> floors_;
};

std::string words_for(const std::optional<Value>& reply) {
  if (!reply) return "unknown";
  return reply->is_map() ? "forgotten" : reply->to_string();
}

TEST(Sessions, RememberAndForgetAsTheirTwin) {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    Random random(seed);
    const SessionLimits limits{2 + random.below(12), 1 + random.below(5)};
    Sessions sessions(limits);
    SessionsTwin twin(limits);
    const auto any_client = [&] { return "c" + std::to_string(random.below(6)); };
    const auto any_id = [&] { return static_cast<std::int64_t>(random.below(20)); };
    for (int step = 0; step < 1000; ++step) {
      const std::string client = any_client();
      const std::int64_t id = any_id();
      const std::uint64_t fingerprint = random.below(2);
      const std::optional<Value> known = sessions.reply_to(client, id, fingerprint);
      if (random.chance({1, 2})) {
        sessions.remember(client, id, fingerprint, Value(step));
        twin.remember(client, id, fingerprint, step);
      } else {
        const Value reply =
            sessions.reply_once(client, id, fingerprint, [&] { return Value(step); });
        ASSERT_EQ(reply, known.value_or(Value(step))) << seed << " " << step;
        if (!known) twin.remember(client, id, fingerprint, step);
      }
      ASSERT_EQ(sessions.replies(), twin.replies()) << seed << " " << step;
      ASSERT_EQ(sessions.clients(), twin.clients()) << seed << " " << step;
      for (int i = 0; i < 10; ++i) {
        const std::string asked = any_client();
        const std::int64_t number = any_id();
        ASSERT_EQ(words_for(sessions.reply_to(asked, number, 1)), twin.find(asked, number, 1))
            << "request " << number << " of " << asked << ", seed " << seed << ", step " << step;
      }
    }
  }
}

TEST(Sessions, ACopyThroughItsValueIsTheSame) {
  const SessionLimits limits{3, 2};
  Sessions sessions(limits);
  for (int id = 1; id <= 9; ++id) {
    sessions.remember(id % 4 == 0 ? "a" : "b", id, 7, Value::map({{"id", id}}));
  }
  const std::optional<Sessions> copy = Sessions::from_value(sessions.to_value(), limits);
  ASSERT_TRUE(copy.has_value());
  EXPECT_EQ(copy->to_value(), sessions.to_value());
  EXPECT_EQ(copy->digest(), sessions.digest());
  EXPECT_FALSE(Sessions::from_value(Value::map({{"next", 1}, {"clients", 2}}), limits));
}

// [id, fingerprint, order, body] as a snapshot has it.
Value stored_reply(int id, int order) {
  return Value::list({id, 7, order, Value::map({{"id", id}})});
}
Value stored_client(const char* name, Value::List replies) {
  return Value::list({name, -1, 50, Value(std::move(replies))});
}
std::optional<Sessions> restored(Value::List clients, SessionLimits limits = {}) {
  return Sessions::from_value(
      Value::map({{"next", 100'000'000}, {"clients", Value(std::move(clients))}}), limits);
}

TEST(Sessions, AValueThatNoneOfThemGivesIsRefused) {
  EXPECT_TRUE(restored({stored_client("a", {stored_reply(1, 2), stored_reply(2, 1)})}));
  EXPECT_FALSE(restored({stored_client("a", {stored_reply(2, 1), stored_reply(1, 2)})}))
      << "ids that fall";
  EXPECT_FALSE(restored({stored_client("a", {stored_reply(1, 1), stored_reply(1, 2)})}))
      << "one id twice";
  EXPECT_FALSE(restored({stored_client("a", {stored_reply(1, 1), stored_reply(2, 1)})}))
      << "one order twice";
  EXPECT_FALSE(restored(
      {stored_client("a", {stored_reply(2, 1)}), stored_client("a", {stored_reply(1, 2)})}))
      << "one client twice";
  EXPECT_FALSE(restored({stored_client("a", {Value::list({1, 7, 1, "no body"})})}));
}

// What was remembered under wider limits is cut to the newest, as one by one.
TEST(Sessions, AValueBeyondTheLimitsIsCutToTheNewest) {
  Sessions wide({100, 100});
  Sessions narrow({5, 3});
  Random random(3);
  for (int step = 0; step < 60; ++step) {
    const std::string client = "c" + std::to_string(step % 3);
    const auto id = static_cast<std::int64_t>(random.below(1'000'000));
    wide.remember(client, id, 7, Value::map({{"step", step}}));
    narrow.remember(client, id, 7, Value::map({{"step", step}}));
  }
  const std::optional<Sessions> cut = Sessions::from_value(wide.to_value(), {5, 3});
  ASSERT_TRUE(cut.has_value());
  EXPECT_EQ(cut->to_value(), narrow.to_value());
  EXPECT_EQ(cut->digest(), narrow.digest());
  const std::optional<Sessions> one_client = Sessions::from_value(wide.to_value(), {100, 1});
  ASSERT_TRUE(one_client.has_value());
  EXPECT_EQ(one_client->clients(), 1u);
  EXPECT_EQ(one_client->replies(), 20u);
  EXPECT_EQ(one_client->to_value().find("clients")->as_list()[0].as_list()[0], Value("c2"));
}

TEST(Sessions, WithoutAnswersToRepeatsEveryRequestIsNew) {
  Sessions sessions({3, 2, false});
  sessions.remember("a", 1, 7, Value(1));
  EXPECT_FALSE(sessions.reply_to("a", 1, 7).has_value());
}

}  // namespace
}  // namespace faultrig
