// The words of each protocol, as servers see them, and what their answers mean.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "harness/archives.hpp"
#include "harness/errors.hpp"
#include "harness/random.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/etcd.hpp"
#include "live/clients/http.hpp"
#ifdef FAULTRIG_HAS_HIREDIS
#include "live/clients/redis.hpp"
#endif
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

const Value read_three = Value::map({{"type", "read"}, {"key", 3}});
const Value write_three = Value::map({{"type", "write"}, {"key", 3}, {"value", 7}});
const Value cas_three = Value::map({{"type", "cas"}, {"key", 3}, {"from", 7}, {"to", 8}});

// Answers every request with the next of these, over one connection.
struct HttpScript {
  explicit HttpScript(std::vector<std::pair<int, std::string>> answers)
      : server([this, all = std::move(answers)](Peer& peer, int) {
          for (const auto& [status, body] : all) {
            seen.push_back(read_http(peer));
            peer.write(http_answer(status, body));
          }
          peer.wait_for_end();
        }) {}
  std::vector<SeenRequest> seen;
  LoopbackServer server;
};

TEST(Base64, comes_back_as_it_was) {
  EXPECT_EQ(to_base64("a"), "YQ==");
  EXPECT_EQ(to_base64("abc"), "YWJj");
  Random random(1);
  for (int i = 0; i < 200; ++i) {
    std::string bytes(random.below(40), '\0');
    for (char& byte : bytes) byte = static_cast<char>(random.below(256));
    EXPECT_EQ(from_base64(to_base64(bytes)), bytes);
  }
  EXPECT_FALSE(from_base64("!"));
}

TEST(EtcdClient, reads_writes_and_compares) {
  HttpScript script({{200, R"({"kvs":[{"value":"Nw=="}],"count":"1"})"},
                     {200, "{}"},
                     {200, R"({"succeeded":true})"},
                     {200, "{}"}});
  {
    AskingClient client(etcd_client(settings_for(script.server)), script.server);
    EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":7})");
    EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":null})");
    EXPECT_EQ(client.told(cas_three), R"({"type":"cas_ok"})");
    EXPECT_TRUE(client.told(cas_three).find(R"("code":22)") != std::string::npos);
  }
  EXPECT_EQ(script.seen[0].line, "POST /v3/kv/range HTTP/1.1");
  EXPECT_EQ(script.seen[0].body,
            R"({"key":")" + to_base64("faultrig/key/3") + R"(","serializable":false})");
}

TEST(EtcdClient, knows_what_may_still_happen) {
  HttpScript script({{503, R"({"message":"etcdserver: request timed out"})"},
                     {429, R"({"message":"etcdserver: too many requests"})"}});
  AskingClient client(etcd_client(settings_for(script.server)), script.server);
  EXPECT_TRUE(client.told(write_three).find(R"("code":13)") != std::string::npos);
  EXPECT_TRUE(client.told(write_three).find(R"("code":14)") != std::string::npos);
}

TEST(EtcdClient, tells_of_a_server_that_is_full_and_of_one_without_its_gateway) {
  HttpScript script({{500, R"({"message":"etcdserver: mvcc: database space exceeded"})"},
                     {404, "404 page not found\n"}});
  AskingClient client(etcd_client(settings_for(script.server)), script.server);
  EXPECT_EQ(parse_code(client.told(write_three)), 13) << "it may have been written";
  EXPECT_EQ(client.told(write_three),
            "strange: expected JSON from etcd's gateway (status 404): 404 page not found\\n");
}

TEST(EtcdClient, returns_revisions_and_the_branch_that_a_transaction_took) {
  const std::string key = to_base64("faultrig/kv/k1");
  HttpScript script(
      {{200, R"({"header":{"revision":"9"},"responses":[{"response_range":)"
             R"({"count":"1","kvs":[{"mod_revision":"8","version":"2","value":"Nw==",)"
             R"("key":")" +
                 key + R"("}]}}]})"}});
  {
    AskingClient client(etcd_client(settings_for(script.server)), script.server);
    EXPECT_EQ(client.told(parse_json(R"({"type":"kv_txn","if":[{"key":"k1","revision":3}],)"
                                     R"("then":[],"else":[{"range":{"key":"k1"}}]})")),
              R"({"result":{"results":[{"count":1,"kvs":[{"key":"k1","revision":8,"value":7,)"
              R"("version":2}]}],"revision":9,"succeeded":false},"type":"kv_txn_ok"})");
  }
  EXPECT_NE(script.seen[0].body.find(R"("mod_revision":3)"), std::string::npos);
}

TEST(EtcdClient, ends_a_watch_with_the_whole_messages_that_have_arrived) {
  const std::string stream =
      "{\"result\":{\"created\":true}}\n"
      R"({"result":{"events":[{"type":"DELETE","kv":{"mod_revision":"4","key":")" +
      to_base64("faultrig/kv/k1") + "\"}}]}}\n{\"result\":{\"ev";
  LoopbackServer server([&](Peer& peer, int) {
    read_http(peer);
    peer.write(fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}\r\n",
                           stream.size(), stream));
    peer.wait_for_end();
  });
  AskingClient client(etcd_client(settings_for(server)), server);
  EXPECT_EQ(client.told(parse_json(R"({"type":"kv_watch","key":"k1","duration_ms":1})")),
            R"({"result":[{"events":[{"key":"k1","revision":4}]}],"type":"kv_watch_ok"})");
}

TEST(HttpClient, fills_in_its_templates) {
  HttpScript script({{200, R"({"data":{"value":7}})"},
                     {204, ""},
                     {412, ""},
                     {404, "?"},
                     {302, ""},
                     {500, "oops"},
                     {503, "later"}});
  ClientSettings settings = settings_for(script.server);
  settings.options.set("read", "GET /kv/{key}");
  settings.options.set("write", R"(PUT /kv/{key} {{"v":{value}}})");
  settings.options.set("cas", "POST /kv/{key}?from={from}&to={to}");
  settings.options.set("answer", "data.value");
  settings.options.set("refusals", Value::list({503}));
  {
    AskingClient client(http_client(settings), script.server);
    EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":7})");
    EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
    const auto code_of = [&](const Value& body) { return parse_code(client.told(body)); };
    EXPECT_EQ(code_of(cas_three), 22);
    EXPECT_EQ(code_of(read_three), 20);
    EXPECT_EQ(code_of(write_three), 13) << "a redirect is not followed";
    EXPECT_EQ(code_of(write_three), 13);
    EXPECT_EQ(code_of(write_three), 11) << "it had no effect, and nobody was served";
  }
  EXPECT_EQ(script.seen[1].body, R"({"v":7})");
  EXPECT_EQ(script.seen[2].line, "POST /kv/3?from=7&to=8 HTTP/1.1");
}

TEST(HttpClient, refuses_templates_with_their_place) {
  ClientSettings settings;
  settings.options = Options("target.toml", "client");
  EXPECT_THROW(http_client(settings), UsageError) << "without any";
  settings.options.set("read", "GET /kv/{kye}", 7, 3);
  try {
    http_client(settings);
    FAIL();
  } catch (const UsageError& error) {
    EXPECT_STREQ(error.what(), "target.toml:7:3: unknown placeholder {kye}; did you mean {key}?");
  }
}

#ifdef FAULTRIG_HAS_HIREDIS
// One command in the protocol of Redis; empty when the client has closed.
std::vector<std::string> read_command(Peer& peer) {
  std::vector<std::string> words;
  const std::string head = peer.read_line();
  if (head.empty()) return words;
  for (int left = std::stoi(head.substr(1)); left > 0; --left) {
    const std::string size = peer.read_line();
    words.push_back(peer.read_bytes(std::stoul(size.substr(1))));
    peer.read_line();
  }
  return words;
}

TEST(RedisClient, asks_in_its_words_and_understands_the_answers) {
  std::vector<std::vector<std::string>> seen;
  LoopbackServer server([&](Peer& peer, int) {
    for (const char* answer :
         {"$1\r\n7\r\n", "$-1\r\n", "+OK\r\n", ":0\r\n", "-READONLY replica\r\n", "$-1\r\n"}) {
      seen.push_back(read_command(peer));
      peer.write(answer);
    }
    peer.wait_for_end();
  });
  {
    AskingClient client(redis_client(settings_for(server)), server);
    EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":7})");
    EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":null})");
    EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
    EXPECT_EQ(parse_code(client.told(cas_three)), 22);
    EXPECT_EQ(parse_code(client.told(write_three)), 14);
    EXPECT_EQ(parse_code(client.told(write_three)), 13);  // null is no acknowledgement
  }
  EXPECT_EQ(seen[0], (std::vector<std::string>{"GET", "faultrig:3"}));
  EXPECT_EQ(seen[2], (std::vector<std::string>{"SET", "faultrig:3", "7"}));
}

// What a server says that takes no writes, as it says it, and whether the write may have happened.
TEST(RedisClient, keeps_the_reason_of_a_refusal) {
  const std::vector<std::pair<std::string, int>> refusals = {
      {"NOAUTH Authentication required.", 14},
      {"OOM command not allowed when used memory > 'maxmemory'.", 14},
      {"MISCONF Errors writing to the AOF file: No space left on device", 14},
      {"ERR unknown command", 13}};
  LoopbackServer server([&](Peer& peer, int) {
    for (const auto& [text, code] : refusals) {
      read_command(peer);
      peer.write("-" + text + "\r\n");
    }
    read_command(peer);
    peer.write("HTTP/1.1 400 Bad Request\r\n\r\n");
    peer.wait_for_end();
  });
  AskingClient client(redis_client(settings_for(server)), server);
  for (const auto& [text, code] : refusals) {
    const std::string told = client.told(write_three);
    EXPECT_EQ(parse_code(told), code) << told;
    EXPECT_NE(told.find(text), std::string::npos) << told;
  }
  EXPECT_TRUE(client.told(write_three).starts_with("strange: expected a Redis reply"));
}

TEST(RedisClient, asks_the_sentinel_for_the_primary) {
  std::uint16_t port = 0;
  LoopbackServer server([&](Peer& peer, int number) {
    if (number == 0) {  // as Sentinel
      EXPECT_EQ(read_command(peer).at(1), "get-master-addr-by-name");
      const std::string text = std::to_string(port);
      peer.write("*2\r\n$9\r\n127.0.0.1\r\n$" + std::to_string(text.size()) + "\r\n" + text +
                 "\r\n");
      return;  // it keeps the connection until the server is gone
    }
    read_command(peer);
    peer.write("+OK\r\n");
    peer.wait_for_end();
  });
  port = server.address_of("n1").port;
  ClientSettings settings = settings_for(server);
  settings.options.set("sentinel", "primary");
  settings.options.set("sentinel_port", port);
  AskingClient client(redis_client(settings), server);
  EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
}

TEST(RedisClient, leaves_a_primary_that_was_replaced_during_a_pause) {
  const auto holding = [](const char* value) {
    return [value](Peer& peer, int) {
      while (!read_command(peer).empty()) peer.write(std::string("$1\r\n") + value + "\r\n");
    };
  };
  const LoopbackServer old_primary(holding("1")), new_primary(holding("2"));
  std::atomic<std::uint16_t> port = old_primary.address_of("n1").port;
  LoopbackServer sentinel([&](Peer& peer, int) {
    while (!read_command(peer).empty()) {
      const std::string text = std::to_string(port);
      peer.write("*2\r\n$9\r\n127.0.0.1\r\n$" + std::to_string(text.size()) + "\r\n" + text +
                 "\r\n");
    }
  });
  ClientSettings settings = settings_for(sentinel);
  settings.options.set("sentinel", "primary");
  settings.options.set("sentinel_port", sentinel.address_of("n1").port);
  AskingClient client(redis_client(settings), sentinel);
  EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":1})");
  port = new_primary.address_of("n1").port;
  std::this_thread::sleep_for(std::chrono::seconds(1));  // the pause itself
  EXPECT_EQ(client.told(read_three), R"({"type":"read_ok","value":2})");
}

TEST(RedisClient, goes_where_a_cluster_has_moved_its_keys_but_not_to_strangers) {
  std::uint16_t port = 0;
  LoopbackServer server([&](Peer& peer, int) {
    for (const std::string& answer :
         {"-MOVED 1 127.0.0.1:" + std::to_string(port), std::string("+OK"),
          "-MOVED 1 127.0.0.2:" + std::to_string(port)}) {
      EXPECT_EQ(read_command(peer).at(1), "{faultrig}:3");
      peer.write(answer + "\r\n");
    }
    peer.wait_for_end();
  });
  port = server.address_of("n1").port;
  ClientSettings settings = settings_for(server);
  settings.options.set("cluster", true);
  settings.nodes = {"n4"};
  settings.is_existing_cluster = true;
  AskingClient client(redis_client(settings), server);
  EXPECT_EQ(parse_code(client.told(write_three)), 14) << "it is not sent again";
  EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
  EXPECT_EQ(client.server(), "n4");
  EXPECT_EQ(parse_code(client.told(write_three)), 14);
  EXPECT_THROW(client.told(write_three), EnvironmentError);
}

TEST(RedisClient, fails_one_request_that_is_sent_to_the_old_address_of_a_replaced_pod) {
  struct Pods : LoopbackServer {
    using LoopbackServer::LoopbackServer;
    bool has_replaced_nodes() const override { return true; }
  } server([](Peer& peer, int number) {
    read_command(peer);
    peer.write(number == 0 ? "-MOVED 1 127.0.0.2:6379\r\n" : "+OK\r\n");
    peer.wait_for_end();
  });
  ClientSettings settings = settings_for(server);
  settings.options.set("cluster", true);
  settings.nodes = {"n1"};
  settings.is_existing_cluster = true;
  AskingClient client(redis_client(settings), server);
  EXPECT_EQ(parse_code(client.told(write_three)), 14);
  EXPECT_NE(client.told(write_three).find("no node is at 127.0.0.2"), std::string::npos);
  EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
}

// Responds to each command with the next of these, and records the commands.
struct RedisScript {
  explicit RedisScript(std::vector<std::string> responses)
      : server([this, all = std::move(responses)](Peer& peer, int) {
          for (const std::string& response : all) {
            seen.push_back(fmt::format("{}", fmt::join(read_command(peer), " ")));
            peer.write(response + "\r\n");
          }
          peer.wait_for_end();
        }) {}
  std::uint16_t port() const { return server.address_of("n1").port; }
  std::vector<std::string> seen;
  LoopbackServer server;
};

TEST(RedisClient, resolves_host_names_within_the_run) {
  for (const char* host : {"b", "B.cluster.local", "alias", "127.0.0.1", "published", ""}) {
    RedisScript second({"+OK"});
    RedisScript first({fmt::format("-MOVED 1 {}:{}", host, second.port())});
    ClientSettings settings = settings_for(first.server);
    settings.options.set("cluster", true);
    settings.nodes = {"n1", "b"};
    settings.ports = {{"b", second.port()}};
    settings.hosts = {{"alias", "b"}};
    AskingClient client(redis_client(settings), first.server);
    EXPECT_EQ(parse_code(client.told(write_three)), 14) << host;
    EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})") << host;
    EXPECT_EQ(client.server(), "b") << host;
  }
}

TEST(RedisClient, does_not_look_up_unknown_names) {
  RedisScript script({"-MOVED 1 localhost:1"});
  ClientSettings settings = settings_for(script.server);
  settings.options.set("cluster", true);
  settings.nodes = {"n1"};
  AskingClient client(redis_client(settings), script.server);
  EXPECT_EQ(parse_code(client.told(write_three)), 14);
  EXPECT_THROW(client.told(write_three), EnvironmentError);
}

TEST(RedisClient, follows_ask_only_for_the_key_that_has_moved) {
  RedisScript importer({"+OK", "+OK"});
  const std::string ask = fmt::format("-ASK 1 n1:{}", importer.port());
  RedisScript owner({ask, "$-1", ask});
  ClientSettings settings = settings_for(owner.server);
  settings.options.set("cluster", true);
  settings.nodes = {"n1"};
  {
    AskingClient client(redis_client(settings), owner.server);
    EXPECT_EQ(parse_code(client.told(write_three)), 14);
    client.told(Value::map({{"type", "read"}, {"key", 4}}));
    EXPECT_EQ(parse_code(client.told(write_three)), 14);
    EXPECT_EQ(client.told(write_three), R"({"type":"write_ok"})");
  }
  EXPECT_EQ(owner.seen.at(1), "GET {faultrig}:4");
  EXPECT_EQ(importer.seen, (std::vector<std::string>{"ASKING", "SET {faultrig}:3 7"}));
}

TEST(RedisClient, logs_in_to_a_sentinel_that_asks_for_it) {
  RedisScript primary({"+OK", "+OK"});
  RedisScript sentinel(
      {"-NOAUTH Authentication required.", "+OK", fmt::format("*2\r\n+n1\r\n+{}", primary.port())});
  ClientSettings settings = settings_for(primary.server);
  settings.nodes = {"n1"};
  settings.options.set("sentinel", "primary");
  settings.options.set("sentinel_port", sentinel.port());
  settings.options.set("sentinel_password", "other");
  settings.options.set("user", "app");
  settings.options.set("password", "word");
  EXPECT_EQ(AskingClient(redis_client(settings), primary.server).told(write_three),
            R"({"type":"write_ok"})");
  EXPECT_EQ(sentinel.seen.at(1), "AUTH other");
  EXPECT_EQ(primary.seen.at(0), "AUTH app word");
}
#endif

}  // namespace
}  // namespace faultrig::live
