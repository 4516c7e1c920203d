// What answers mean: every row of every table, told by a server to the client that reads it.
#include "live/clients/outcomes.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/errors.hpp"
#include "live/clients/etcd.hpp"
#include "live/clients/http.hpp"
#ifdef FAULTRIG_HAS_HIREDIS
#include "live/clients/redis.hpp"
#endif
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

const Value write_seven = Value::map({{"type", "write"}, {"key", 1}, {"value", 7}});

TEST(Outcomes, have_a_source_and_no_row_that_is_never_read) {
  for (const OutcomeTable table : {http_outcomes(), etcd_outcomes(), redis_outcomes(),
                                   postgres_outcomes(), mysql_outcomes(), nats_outcomes()}) {
    const ResponseClassifier outcomes(table, Options());
    for (const OutcomeRow& row : table) {
      EXPECT_FALSE(row.source.empty()) << row.code;
      EXPECT_EQ(outcomes.classify({row.code}), row.meaning) << row.code;
    }
    EXPECT_EQ(outcomes.classify({"what nobody has written down"}), ResponseClass::unknown);
  }
}

TEST(Outcomes, are_what_a_manifest_knows_better) {
  Options options("target.toml", "client");
  options.set("refusals", Value::list({503, "57P01"}));
  options.set("unknown", Value::list({"4xx"}));
  options.set("done", Value::list({303}));
  const ResponseClassifier outcomes(http_outcomes(), options);
  EXPECT_EQ(outcomes.classify({"503"}), ResponseClass::refused);
  EXPECT_EQ(outcomes.classify({"502"}), ResponseClass::unknown);
  EXPECT_EQ(outcomes.classify({"57P01"}), ResponseClass::refused);
  EXPECT_EQ(outcomes.classify({"409"}), ResponseClass::unknown);
  EXPECT_EQ(outcomes.classify({"303"}), ResponseClass::done);
  options.set("done", Value::list({503}));
  EXPECT_THROW(ResponseClassifier(http_outcomes(), options), UsageError) << "one code in two lists";
  options.set("done", 303);
  EXPECT_THROW(ResponseClassifier(http_outcomes(), options), UsageError) << "no list";
}

// -1: done; else the code of the error.
std::int64_t expected_code(ResponseClass meaning) {
  return meaning == ResponseClass::done ? -1 : static_cast<std::int64_t>(error_of(meaning));
}

TEST(HttpOutcomes, are_those_of_the_table_for_every_status) {
  std::vector<int> statuses;
  for (int status = 200; status < 600; ++status) statuses.push_back(status);
  LoopbackServer server([&](Peer& peer, int) {
    for (const int status : statuses) {
      read_http(peer);
      peer.write(
          fmt::format("HTTP/1.1 {} x\r\nRetry-After: 1\r\nContent-Length: 0\r\n\r\n", status));
    }
    peer.wait_for_end();
  });
  ClientSettings settings = settings_for(server);
  settings.options.set("write", "PUT /{key} {value}");
  AskingClient client(http_client(settings), server);
  const ResponseClassifier outcomes(http_outcomes(), Options());
  // The book does not say of these that nothing happened.
  const std::set<int> open = {202, 300, 301, 302, 303, 304, 307, 308, 408,
                              429, 499, 500, 501, 502, 503, 504, 599};
  for (const int status : statuses) {
    const std::string told = client.told(write_seven);
    EXPECT_EQ(parse_code(told), expected_code(outcomes.classify({std::to_string(status)}))) << told;
    if (open.contains(status)) {
      EXPECT_EQ(parse_code(told), 13) << told;
    }
  }
}

TEST(HttpOutcomes, take_no_part_of_a_value_for_the_value) {
  LoopbackServer server([&](Peer& peer, int) {
    read_http(peer);
    peer.write(http_answer(206, "1"));
    peer.wait_for_end();
  });
  ClientSettings settings = settings_for(server);
  settings.options.set("read", "GET /{key}");
  AskingClient client(http_client(settings), server);
  EXPECT_EQ(parse_code(client.told(Value::map({{"type", "read"}, {"key", 1}}))), 13);
}

TEST(HttpOutcomes, are_those_of_the_final_answer) {
  LoopbackServer server([&](Peer& peer, int) {
    read_http(peer);
    peer.write("HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </x>\r\n\r\n");
    peer.write(http_answer(200, ""));
    read_http(peer);
    peer.write("HTTP/1.1 100 Continue\r\n\r\n" + http_answer(403, ""));
    read_http(peer);
    peer.write("HTTP/1.1 102 Processing\r\n\r\n");
    peer.close();
  });
  ClientSettings settings = settings_for(server);
  settings.options.set("write", "PUT /{key} {value}");
  AskingClient client(http_client(settings), server);
  EXPECT_EQ(client.told(write_seven), R"({"type":"write_ok"})");
  EXPECT_EQ(parse_code(client.told(write_seven)), 14);
  EXPECT_EQ(client.told(write_seven), "broken") << "the final answer never came";
}

TEST(EtcdOutcomes, are_those_of_the_table) {
  LoopbackServer server([&](Peer& peer, int) {
    for (const OutcomeRow& row : etcd_outcomes()) {
      read_http(peer);
      const bool is_code = row.code.size() < 3;
      peer.write(http_answer(400, is_code ? fmt::format(R"({{"code":{},"message":"?"}})", row.code)
                                          : fmt::format(R"({{"message":"{}"}})", row.code)));
    }
    for (const char* message : {"request timed out", "leader changed", "no leader"}) {
      read_http(peer);
      peer.write(
          http_answer(503, fmt::format(R"({{"code":14,"message":"etcdserver: {}"}})", message)));
    }
    peer.wait_for_end();
  });
  AskingClient client(etcd_client(settings_for(server)), server);
  for (const OutcomeRow& row : etcd_outcomes()) {
    EXPECT_EQ(parse_code(client.told(write_seven)), expected_code(row.meaning)) << row.code;
  }
  for (int i = 0; i < 3; ++i) EXPECT_EQ(parse_code(client.told(write_seven)), 13);
}

#ifdef FAULTRIG_HAS_HIREDIS
TEST(RedisOutcomes, are_those_of_the_table) {
  const std::vector<std::string> open = {"ERR", "UNBLOCKED", "WRONGTYPE", "TIMEOUT"};
  LoopbackServer server([&](Peer& peer, int) {
    const auto answer = [&](std::string_view code) {
      const int words = std::stoi(peer.read_line().substr(1));
      for (int i = 0; i < 2 * words; ++i) peer.read_line();
      peer.write(fmt::format("-{} some words\r\n", code));
    };
    for (const OutcomeRow& row : redis_outcomes()) answer(row.code);
    for (const std::string& code : open) answer(code);
    peer.wait_for_end();
  });
  AskingClient client(redis_client(settings_for(server)), server);
  for (const OutcomeRow& row : redis_outcomes()) {
    EXPECT_EQ(parse_code(client.told(write_seven)), expected_code(row.meaning)) << row.code;
  }
  for (const std::string& code : open) EXPECT_EQ(parse_code(client.told(write_seven)), 13) << code;
}
#endif

}  // namespace
}  // namespace faultrig::live
