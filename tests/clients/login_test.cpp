// Where secrets come from, where they must not go, and what a rejected login means.
#include <gtest/gtest.h>

#include <span>

#include "harness/plan/secret.hpp"
#include "harness/store.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/etcd.hpp"
#include "live/clients/secrets.hpp"
#include "live/switch/capture.hpp"
#include "tests/clients/client_support.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

TargetManifest manifest_with_client(const std::string& client) {
  return read_manifest("name = 'x'\nworkloads = ['set']\nnode.command = ['x']\n[client]\n" + client,
                       "t.toml");
}

TEST(ClientSecrets, leave_the_plan_and_replace_those_of_the_manifest) {
  RunPlan plan;
  plan.client_options.set("password", 424242);
  plan.client_options.set("headers", Value::map({{"X-Api-Key", "424242"}, {"Accept", "text"}}));
  conceal_secrets(plan);
  EXPECT_EQ(to_toml(plan).find("424242"), std::string::npos) << to_toml(plan);
  EXPECT_EQ(concealed_setting("client.password=424242", plan),
            "client.password_env=FAULTRIG_CLIENT_PASSWORD");
  EXPECT_EQ(
      concealed_setting(R"(client.headers={"X-Api-Key":"424242"})", plan),
      R"(client.headers={"Accept":"text","X-Api-Key":"{env:FAULTRIG_CLIENT_HEADERS_X_API_KEY}"})");
  const Options merged = merged_client_options(manifest_with_client("password_file = 'x'").client,
                                               plan.client_options);
  EXPECT_EQ(read_secret(merged, "password", {}).value().reveal(), "424242");
}

TEST(ClientSecrets, leave_options_urls_and_commands_and_come_back_unchanged) {
  const TargetManifest manifest = read_manifest(
      "name = 'x'\nworkloads = ['set']\nnode.command = ['x']\noptions = {db = '', password = ''}",
      "t.toml");
  RunPlan plan;
  plan.target = "/bin/node --db pg://a:tulip1@h --password 'tulip 2'";
  plan.target_options.set("db", "pg://a:tulip3@h,pg://b:tulip4@h");
  plan.target_options.set("password", "tulip5");
  plan.client_options.set("command", Value::list({"client", "--token", "tulip6"}));
  const RunPlan given = plan;
  conceal_secrets(plan);
  EXPECT_EQ(to_toml(plan).find("tulip"), std::string::npos) << to_toml(plan);
  EXPECT_EQ(concealed_setting("target.password=tulip5", plan),
            "target.password={secret:FAULTRIG_TARGET_PASSWORD}");
  EXPECT_EQ(concealed_setting("target.db=other", plan), "target.db=other");

  RunPlan stored = read_plan(to_toml(plan), "plan.toml");
  conceal_secrets(stored);  // as a child process does
  EXPECT_EQ(with_secrets_revealed(stored.target), given.target);
  const Options options = revealed_target_options(stored, manifest);
  EXPECT_EQ(options.text("db", ""), given.target_options.text("db", ""));
  EXPECT_EQ(options.text("password", ""), "tulip5");
  EXPECT_EQ(merged_client_options({}, stored.client_options).texts("command", {}).back(), "tulip6");
}

TEST(ClientSecrets, reach_a_vm_through_one_private_file) {
  const ScratchFolder cache;
  RunPlan first, second;
  for (RunPlan* plan : {&first, &second}) {
    plan->client_options.set("token", "word");
    plan->target_options.set("password", "other");
    conceal_secrets(*plan, {cache.path() / "secrets", true});
  }
  EXPECT_EQ(read_secret(first.client_options, "token", {}).value().reveal(), "word");
  EXPECT_FALSE(first.client_options.has("token"));
  EXPECT_EQ(to_toml(first), to_toml(second));
  EXPECT_EQ(read_file(secret_files(first).at(0)), "other");
  EXPECT_EQ(with_secrets_revealed(first.target_options).text("password", ""), "other");
  EXPECT_EQ(option_with_stored_secret(first, {}), "client.token_file");
  first.client_options = {};
  EXPECT_NE(option_with_stored_secret(first, {}), "");
}

TEST(ClientSecrets, are_masked_in_values_unless_that_could_change_a_verdict) {
  Secrets secrets;
  for (const char* secret : {"Tulip4711", "written", "ab"}) secrets.add(secret);
  secrets.note_request(Value::map({{"type", "write"}, {"value", "was written"}}));
  const auto response = [](const char* first) {
    return Value::map({{"type", "read_ok"}, {"value", Value::list({first, "was written", "abc"})}});
  };
  EXPECT_EQ(secrets.masked_response(response("is Tulip4711")), response("is ********"));
  EXPECT_EQ(secrets.masked_response(Value::map({{"type", "error"}, {"text", "not ab"}})),
            Value::map({{"type", "error"}, {"text", "not ********"}}));
}

TEST(ClientSecrets, are_masked_in_a_capture_across_packets) {
  const ScratchFolder folder;
  const std::string secret = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKL", headers(40, 'h');
  const auto file = folder.path() / "capture.pcapng";
  {
    Capture capture(file, {"n1"});
    for (const std::string& part : {secret.substr(0, 32), secret.substr(32), std::string("kept")}) {
      const std::string packet = headers + part;
      capture.add(0, true, {}, std::as_bytes(std::span(packet)), "");
    }
  }
  Secrets secrets;
  secrets.add(secret);
  secrets.mask_capture(file);
  const std::string bytes = read_file(file);
  for (const char* part : {"0123", "stuv", "IJKL"}) EXPECT_EQ(bytes.find(part), bytes.npos) << part;
  EXPECT_NE(bytes.find(headers + "kept"), bytes.npos);
}

TEST(ClientLogins, are_refused_where_they_cannot_be_honored) {
  RunPlan plan;
  plan.workload = "set";
  for (const char* wrong :
       {"password = 'p'", "command = ['x']\ntls = true", "protocol = 'redis'\ntoken = 't'",
        "protocol = 'redis'\nsentinel_password = 'p'", "protocol = 'nats'\npassword = 'p'",
        "protocol = 'etcd'\ntoken = 't'\ntoken_env = 'PATH'", "protocol = 'etcd'\ntoken = 1",
        "protocol = 'etcd'\ntoken_env = 'NO_SUCH_VARIABLE'", "ca_file = '/dev/null'"}) {
    EXPECT_THROW(read_clients(manifest_with_client(wrong), plan), UsageError) << wrong;
  }
}

TEST(EtcdLogin, is_renewed_without_sending_a_request_again) {
  const std::string expired =
      http_answer(401, R"({"code":16,"message":"etcdserver: invalid auth token"})");
  const std::string token = http_answer(200, R"({"token":"t.1"})"), done = http_answer(200, "{}");
  const std::string last = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}";
  const std::vector<std::vector<std::string>> connections = {{token, expired, token, last},
                                                             {expired, token, done}};
  std::vector<std::string> paths;
  {
    LoopbackServer server([&](Peer& peer, int number) {
      for (const std::string& response : connections.at(static_cast<std::size_t>(number))) {
        const std::string line = read_http(peer).line;
        paths.push_back(line.substr(5, line.rfind(' ') - 5));
        peer.write(response);
      }
      peer.wait_for_end();
    });
    ClientSettings settings = settings_for(server);
    settings.options.set("user", "root");
    settings.options.set("password", "word");
    settings.run->is_setup_suspect = [] { return true; };
    AskingClient client(etcd_client(settings), server);
    const Value write = Value::map({{"type", "write"}, {"key", 3}, {"value", 7}});
    EXPECT_EQ(parse_code(client.told(write)), 14);
    EXPECT_EQ(client.told(write), R"({"type":"write_ok"})");
    EXPECT_EQ(client.told(write), R"({"type":"write_ok"})") << "a restart costs no request";
  }
  const std::string login = "/v3/auth/authenticate", put = "/v3/kv/put";
  EXPECT_EQ(paths, (std::vector<std::string>{login, put, login, put, "/v3/kv/range", login, put}));
}

TEST(EtcdLogin, stops_the_run_only_while_the_setup_is_suspect) {
  LoopbackServer server([](Peer& peer, int) {
    read_http(peer);
    peer.write(http_answer(400, R"({"message":"authentication failed for sesame"})"));
    peer.wait_for_end();
  });
  ClientSettings settings = settings_for(server);
  settings.options.set("user", "root");
  settings.options.set("password", "sesame");
  const Value read = Value::map({{"type", "read"}, {"key", 3}});
  const RpcResult result = AskingClient(etcd_client(settings), server).ask(read);
  EXPECT_EQ(std::get<RpcFailure>(result).failure, TransportFailure::not_sent);
  EXPECT_EQ(std::get<RpcFailure>(result).detail,
            "n1: cannot log in: authentication failed for ********");
  settings.run->is_setup_suspect = [] { return true; };
  EXPECT_THROW(AskingClient(etcd_client(settings), server).ask(read), EnvironmentError);
}

}  // namespace
}  // namespace faultrig::live
