// HTTP templates, headers and compare-and-set through ETags.
#include "live/clients/http.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "checkers/history/json.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/seen_etags.hpp"
#include "tests/clients/client_support.hpp"

namespace faultrig::live {
namespace {

using Headers = std::vector<std::pair<std::string, std::string>>;

ClientSettings with_options(ClientSettings settings, const std::string& json) {
  const Value options = parse_json(json);
  for (const auto& [name, value] : options.as_map()) settings.options.set(name, value);
  return settings;
}

HttpRequest write_request(const ClientSettings& settings) {
  return HttpTemplate(with_login(settings), "write")
      .request(Value::map({{"key", 3}, {"value", 7}}));
}

std::string body_from(const std::string& text) {
  ClientSettings settings;
  settings.options.set("write", "PUT /{key} " + text);
  return write_request(settings).body;
}

TEST(HttpTemplates, take_plain_json_and_doubled_braces) {
  EXPECT_EQ(body_from(R"({"value": {value}})"), R"({"value": 7})");
  EXPECT_EQ(body_from(R"({"a": {"b": {value}}})"), R"({"a": {"b": 7}})");
  EXPECT_EQ(body_from(R"({"a": {"b": {}}, "v": [{value}]})"), R"({"a": {"b": {}}, "v": [7]})");
  EXPECT_EQ(body_from(R"({{"a": {{"b": {value}}}}})"), R"({"a": {"b": 7}})");
  EXPECT_THROW(body_from(R"({"key": "{0}", "v": {value}})"), UsageError);
  EXPECT_EQ(body_from("v={{value}}&w={value}"), "v={value}&w=7");
  EXPECT_THROW(body_from(R"({"value": {valeu}})"), UsageError);
  EXPECT_THROW(body_from(R"({{"value": {value}})"), UsageError);
}

TEST(HttpTemplates, have_common_headers_and_their_own) {
  ::setenv("HTTP_TEST_KEY", "{k}", 1);
  const ClientSettings settings = with_options(
      {},
      R"({"write": "PUT /{key}", "user": "a", "password": "b", "write_headers": {"x-a": "{value}"},
              "headers": {"X-A": "common", "X-Key": "key {env:HTTP_TEST_KEY}"}})");
  EXPECT_EQ(write_request(settings).headers,
            (Headers{{"Authorization", "Basic YTpi"}, {"X-A", "7"}, {"X-Key", "key {k}"}}));
  EXPECT_EQ(settings.run->secrets.masked("YTpi {k}"), "******** ********");
}

TEST(HttpTemplates, refuse_what_cannot_be_sent) {
  for (const char* wrong :
       {R"({"headers": "a"})", R"({"headers": {"a b": "c"}})", R"({"headers": {"A": "b\r\nC: d"}})",
        R"({"headers": {"content-length": "1"}})",
        R"({"headers": {"A": "{env:NO_SUCH_VARIABLE}"}})", R"({"cas_headers": {"A": "b"}})",
        R"({"token": "t", "user": "u"})", R"({"password": "p"})", R"({"write": "PUT"})",
        R"({"tls": false, "server_name": "a"})", R"({"ca_file": "none"})"}) {
    EXPECT_THROW(http_client(with_options(with_options({}, R"({"write": "PUT /"})"), wrong)),
                 UsageError)
        << wrong;
  }
}

TEST(HttpTemplates, must_fit_the_workload) {
  ClientSettings settings = with_options({}, R"({"read": "GET /{key}"})");
  settings.workload = "register";
  EXPECT_THROW(expect_http_templates(settings), UsageError);
  EXPECT_NO_THROW(expect_http_templates(with_options(settings, R"({"write": "PUT /{key}"})")));
  EXPECT_THROW(expect_http_templates(with_options(settings, R"({"cas": "PUT /{key} {value}"})")),
               UsageError);
}

std::string result_of_add(const std::string& workload, int status, const std::string& body,
                          const std::string& options = "{}") {
  LoopbackServer server([&](Peer& peer, int) {
    read_http(peer);
    peer.write(http_answer(status, body));
    peer.wait_for_end();
  });
  ClientSettings settings = with_options(
      with_options(settings_for(server), R"({"add": "POST /", "answer": "all"})"), options);
  settings.workload = workload;
  return AskingClient(http_client(settings), server)
      .told(Value::map({{"type", "add"}, {"element", 1}}));
}

TEST(HttpOutcomes, status_202_is_accepted_where_the_effect_may_come_later) {
  EXPECT_EQ(result_of_add("delivery", 202, ""), R"({"type":"add_ok"})");
  EXPECT_EQ(parse_code(result_of_add("delivery", 202, "", R"({"unknown": [202]})")), 13);
  EXPECT_EQ(parse_code(result_of_add("set", 202, "")), 13);
}

TEST(HttpOutcomes, an_error_in_the_body_is_no_success) {
  const std::string ok = R"({"type":"add_ok"})", needs_ok = R"({"add_answer": "ok"})";
  EXPECT_EQ(parse_code(result_of_add("set", 200, R"({"errors": [{}]})")), 13);
  EXPECT_EQ(parse_code(result_of_add("set", 200, R"({"jsonrpc": "2.0", "error": {}})")), 13);
  EXPECT_EQ(result_of_add("set", 200, R"({"errors": []})"), ok);
  EXPECT_EQ(result_of_add("set", 200, R"({"ok": true})", needs_ok), ok);
  for (const char* body : {R"({"ok": false})", "{}", ""}) {
    EXPECT_EQ(parse_code(result_of_add("set", 200, body, needs_ok)), 13) << body;
  }
}

ClientSettings etag_settings(const LoopbackServer& server) {
  return with_options(
      settings_for(server),
      R"({"read": "GET /{key}", "cas": "PUT /{key} {to}", "cas_headers": {"If-Match": "{etag}"},
          "answer": "v"})");
}

// Compares and sets against these responses; an empty one closes the connection instead.
struct EtagCas {
  explicit EtagCas(const std::vector<std::string>& responses, bool is_before_faults = false) {
    LoopbackServer server([&](Peer& peer, int) {
      for (const std::string& response : responses) {
        read_http(peer);
        if (response.empty()) return;
        peer.write(response);
      }
      peer.wait_for_end();
    });
    const ClientSettings settings = etag_settings(server);
    settings.run->is_setup_suspect = [is_before_faults] { return is_before_faults; };
    settings.run->on_http = [this](bool is_request, std::string_view text) {
      if (is_request) sent.emplace_back(text);
    };
    result = AskingClient(http_client(settings), server)
                 .told(Value::map({{"type", "cas"}, {"key", 3}, {"from", 7}, {"to", 8}}));
  }
  std::vector<std::string> sent;
  std::string result;
};

std::string tagged(int value, const std::string& etag) {
  return fmt::format("HTTP/1.1 200 OK\r\nETag: {}\r\nContent-Length: 7\r\n\r\n{{\"v\":{}}}", etag,
                     value);
}

TEST(HttpEtag, makes_the_write_conditional) {
  const EtagCas cas({tagged(7, "\"a\""), http_answer(204, "")});
  EXPECT_EQ(cas.result, R"({"type":"cas_ok"})");
  EXPECT_TRUE(cas.sent.at(1).ends_with("If-Match: \"a\"\r\nContent-Length: 1\r\n\r\n8"));
}

TEST(HttpEtag, fails_definitely_before_the_write) {
  const std::vector<std::pair<std::string, std::int64_t>> cases = {
      {tagged(6, "\"a\""), 22},   {http_answer(404, ""), 20}, {http_answer(200, "{}"), 22},
      {http_answer(500, ""), 14}, {tagged(7, "W/\"a\""), 14}, {http_answer(200, "{\"v\":7}"), 14}};
  for (const auto& [response, code] : cases) {
    const EtagCas cas({response});
    EXPECT_EQ(parse_code(cas.result), code) << response;
    EXPECT_EQ(cas.sent.size(), 1u) << response;
  }
  for (const std::string& response : {std::string(), http_answer(200, "{\"other\":7}")}) {
    EXPECT_EQ(EtagCas({response}).result, "not sent") << response;
  }
}

TEST(HttpEtag, has_the_outcome_of_the_write) {
  const std::string read = tagged(7, "\"a\"");
  EXPECT_EQ(parse_code(EtagCas({read, http_answer(412, "")}).result), 30);
  EXPECT_EQ(parse_code(EtagCas({read, http_answer(500, "")}).result), 13);
  EXPECT_EQ(EtagCas({read, ""}).result, "broken");
}

// Reads 7, and then compares and sets from 7 although the value has become 6. Returns the result.
std::string outdated_cas(int status) {
  LoopbackServer server([&](Peer& peer, int) {
    for (const std::string& response :
         {tagged(7, "\"old\""), tagged(6, "\"new\""), http_answer(status, "")}) {
      read_http(peer);
      peer.write(response);
    }
    peer.wait_for_end();
  });
  const ClientSettings settings = etag_settings(server);
  std::string last_request;
  settings.run->on_http = [&](bool is_request, std::string_view text) {
    if (is_request) last_request = text;
  };
  AskingClient client(http_client(settings), server);
  client.told(Value::map({{"type", "read"}, {"key", 3}}));
  std::string result =
      client.told(Value::map({{"type", "cas"}, {"key", 3}, {"from", 7}, {"to", 8}}));
  EXPECT_NE(last_request.find("If-Match: \"old\""), std::string::npos) << last_request;
  return result;
}

TEST(HttpEtag, of_a_replaced_value_is_sent_for_the_server_to_decline) {
  EXPECT_EQ(parse_code(outdated_cas(412)), 22);
  EXPECT_EQ(parse_code(outdated_cas(500)), 13);
  EXPECT_EQ(outdated_cas(204), R"({"type":"cas_ok"})");
}

TEST(HttpEtag, is_remembered_by_key_and_value_up_to_a_limit) {
  SeenEtags etags;
  etags.remember(0, 0, "W/\"weak\"");
  EXPECT_EQ(etags.find(0, 0), "");
  const auto last = static_cast<std::int64_t>(SeenEtags::max_values);
  for (std::int64_t value = 0; value <= last; ++value) etags.remember(0, value, "\"a\"");
  EXPECT_EQ(etags.find(0, 0), "");
  EXPECT_EQ(etags.find(0, 1), "\"a\"");
  EXPECT_EQ(etags.find(1, 1), "");
}

TEST(HttpEtag, must_not_stand_for_two_values_of_a_key) {
  SeenEtags etags;
  EXPECT_EQ(etags.remember(0, 7, "\"a\""), std::nullopt);
  EXPECT_EQ(etags.remember(0, 7, "\"b\""), std::nullopt);
  EXPECT_EQ(etags.remember(1, 8, "\"a\""), std::nullopt);
  EXPECT_EQ(etags.remember(0, 7, "\"a\""), std::nullopt);
  EXPECT_EQ(etags.remember(0, 8, "\"a\""), Value(7));
}

TEST(HttpEtag, stops_the_run_before_the_first_fault_if_it_is_weak) {
  EXPECT_THROW(EtagCas({tagged(7, "W/\"a\"")}, true), EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live
