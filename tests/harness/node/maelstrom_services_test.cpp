#include "harness/node/maelstrom_services.hpp"

#include <gtest/gtest.h>

#include <set>

namespace faultrig {
namespace {

// One client's conversation with one service.
class ServiceClient {
 public:
  ServiceClient(MaelstromServices& services, std::string service, std::string name = "n1")
      : services_(services), service_(std::move(service)), name_(std::move(name)) {}

  Value ask(Value::Map body) {
    body.emplace_back("msg_id", ++last_);
    const Message answer = services_.answer({name_, service_, Value(std::move(body))});
    EXPECT_EQ(answer.src, service_);
    EXPECT_EQ(answer.dest, name_);
    EXPECT_EQ(answer.body.integer_or("in_reply_to", 0), last_);
    return answer.body;
  }
  // The value, or minus the code of the error.
  std::int64_t read(const Value& key) {
    return number_in(ask({{"type", "read"}, {"key", key}}), "value");
  }
  std::int64_t write(const Value& key, const Value& value) {
    return number_in(ask({{"type", "write"}, {"key", key}, {"value", value}}), "");
  }
  std::int64_t cas(const Value& key, const Value& from, const Value& to, bool creates = false) {
    Value::Map body{{"type", "cas"}, {"key", key}, {"from", from}, {"to", to}};
    if (creates) body.emplace_back("create_if_not_exists", true);
    return number_in(ask(std::move(body)), "");
  }

 private:
  static std::int64_t number_in(const Value& body, const char* field) {
    if (body.string_or("type", "") == "error") return -body.integer_or("code", 0);
    return body.integer_or(field, 0);
  }
  MaelstromServices& services_;
  std::string service_, name_;
  std::int64_t last_ = 0;
};

TEST(MaelstromServices, lin_kv_reads_writes_and_swaps) {
  MaelstromServices services(Random(1));
  ServiceClient one(services, "lin-kv"), two(services, "lin-kv", "n2");
  EXPECT_EQ(one.read("x"), -20);
  EXPECT_EQ(one.cas("x", 1, 2), -20);
  EXPECT_EQ(one.write("x", 1), 0);
  EXPECT_EQ(two.read("x"), 1);
  EXPECT_EQ(two.cas("x", 5, 2), -22);
  EXPECT_EQ(two.cas("x", 1, 2), 0);
  EXPECT_EQ(one.read("x"), 2);
  EXPECT_EQ(one.cas("y", 0, 7, true), 0);
  EXPECT_EQ(two.read("y"), 7);
  EXPECT_EQ(one.read(Value::list({1, "a"})), -20) << "keys are any values";
}

TEST(MaelstromServices, what_makes_no_sense_is_an_error) {
  MaelstromServices services(Random(1));
  for (const char* service : {"lin-kv", "seq-kv", "lww-kv"}) {
    ServiceClient client(services, service);
    EXPECT_EQ(client.ask({{"type", "txn"}}).integer_or("code", 0), 10) << service;
    EXPECT_EQ(client.ask({{"type", "read"}}).integer_or("code", 0), 12) << service;
    EXPECT_EQ(client.ask({{"type", "write"}, {"key", 1}}).integer_or("code", 0), 12) << service;
    EXPECT_EQ(client.ask({{"type", "cas"}, {"key", 1}, {"to", 1}}).integer_or("code", 0), 12);
    EXPECT_EQ(client.ask({}).integer_or("code", 0), 10) << service;
  }
  EXPECT_EQ(ServiceClient(services, "lin-tso").ask({{"type", "read"}}).integer_or("code", 0), 10);
}

TEST(MaelstromServices, lin_tso_counts) {
  MaelstromServices services(Random(1));
  ServiceClient one(services, "lin-tso"), two(services, "lin-tso", "n2");
  EXPECT_EQ(one.ask({{"type", "ts"}}).integer_or("ts", -1), 0);
  EXPECT_EQ(two.ask({{"type", "ts"}}).integer_or("ts", -1), 1);
  EXPECT_EQ(one.ask({{"type", "ts"}}).integer_or("ts", -1), 2);
}

// Nobody goes back, everybody sees what it wrote, and yet old values are shown.
TEST(MaelstromServices, seq_kv_shows_old_states_in_their_order) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    Random random(seed);
    MaelstromServices services(random.fork("services"));
    std::vector<ServiceClient> clients;
    for (const char* name : {"n1", "n2", "n3"}) clients.emplace_back(services, "seq-kv", name);
    std::vector<std::int64_t> seen(clients.size());
    std::int64_t written = 0;
    int stale = 0;
    clients[0].write("x", written);
    for (int i = 0; i < 500; ++i) {
      const std::size_t who = random.below(clients.size());
      if (random.chance({1, 3})) {
        EXPECT_EQ(clients[who].write("x", ++written), 0);
        seen[who] = written;
        continue;
      }
      const std::int64_t value = clients[who].read("x");
      if (value == -20) continue;  // it has not seen the first state yet
      EXPECT_GE(value, seen[who]) << "seed " << seed;
      seen[who] = value;
      stale += value < written ? 1 : 0;
    }
    EXPECT_GT(stale, 20) << "seed " << seed;
  }
}

TEST(MaelstromServices, seq_kv_swaps_in_the_newest_state) {
  MaelstromServices services(Random(3));
  ServiceClient one(services, "seq-kv"), two(services, "seq-kv", "n2");
  one.write("x", 0);
  // Two clients count up, and each step happens once.
  std::int64_t steps = 0;
  for (int i = 0; i < 2'000; ++i) {
    ServiceClient& client = i % 2 == 0 ? one : two;
    const std::int64_t value = client.read("x");
    if (value >= 0 && client.cas("x", value, value + 1) == 0) ++steps;
  }
  EXPECT_GT(steps, 100);
  std::int64_t last = 0;
  for (int i = 0; i < 100; ++i) last = one.read("x");
  EXPECT_EQ(last, steps);
}

// A client that writes the same value may be in the past, and learns nothing of later writes by it.
TEST(MaelstromServices, seq_kv_writes_what_is_there_in_any_state) {
  int stale = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    MaelstromServices services{Random(seed)};
    ServiceClient one(services, "seq-kv"), two(services, "seq-kv", "n2");
    one.write("sync", 1);
    for (int i = 1; i <= 10; ++i) one.write("x", i);
    two.write("sync", 1);
    two.cas("sync", 1, 1);
    const std::int64_t seen = two.read("x");
    stale += seen < 10 ? 1 : 0;
    EXPECT_GE(two.read("x"), seen) << "seed " << seed;
    two.write("sync", 2);
    EXPECT_EQ(two.read("x"), 10) << "a new value is written in the newest state";
  }
  EXPECT_GT(stale, 5);
}

TEST(MaelstromServices, lww_kv_loses_writes_and_agrees_in_the_end) {
  int lost = 0;
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    MaelstromServices services{Random(seed)};
    ServiceClient one(services, "lww-kv"), two(services, "lww-kv", "n2");
    one.write("x", 9);
    two.write("x", 5);
    for (int i = 0; i < 200; ++i) one.read("x");  // replicas learn from each other meanwhile
    std::set<std::int64_t> shown;
    for (int i = 0; i < 20; ++i) shown.insert(two.read("x"));
    EXPECT_EQ(shown.size(), 1u) << "seed " << seed;
    lost += shown.contains(9) ? 1 : 0;  // the later write is gone
  }
  EXPECT_GT(lost, 5);
  EXPECT_LT(lost, 45);
}

// Against whole copies of all states.
TEST(VersionedStore, reads_every_kept_state) {
  Random random(5);
  VersionedStore store;
  std::vector<std::map<std::int64_t, std::int64_t>> states(1);
  for (int i = 1; i <= 300; ++i) {
    const std::int64_t key = random.between(std::int64_t{0}, std::int64_t{5});
    store.write(key, i);
    states.push_back(states.back());
    states.back()[key] = i;
    for (std::int64_t state = store.oldest(); state <= store.newest(); ++state) {
      for (std::int64_t other = 0; other <= 5; ++other) {
        const auto& known = states[static_cast<std::size_t>(state)];
        const auto at = known.find(other);
        const Value* found = store.read(other, state);
        ASSERT_EQ(found != nullptr, at != known.end()) << "state " << state;
        if (found != nullptr) {
          ASSERT_EQ(*found, Value(at->second)) << "state " << state;
        }
      }
    }
  }
  EXPECT_EQ(store.newest() - store.oldest() + 1, VersionedStore::kept_states);
}

}  // namespace
}  // namespace faultrig
