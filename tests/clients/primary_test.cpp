// Clients that find their way in a cluster, and keep the data of their runs apart.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <boost/system/system_error.hpp>
#include <map>

#include "harness/errors.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/sql.hpp"
#include "tests/clients/client_support.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig::live {
namespace {

const Value add_five = Value::map({{"type", "add"}, {"element", 5}});

// Nodes whose addresses are their names.
struct NamedServers : ClientNetwork {
  int open_client_socket(int) override { return -1; }
  NodeAddress address_of(const std::string& node) const override { return {node, 1}; }

  std::map<std::string, std::string> roles;  // "primary", "standby" or "down"
  std::vector<std::string> writes;           // "n2: INSERT ..."
};

class RoleSession final : public SqlSession {
 public:
  explicit RoleSession(NamedServers& servers) : servers_(servers) {}
  boost::asio::awaitable<void> connect(NodeAddress address) override {
    if (node_.empty()) node_ = address.ip;  // as the real ones, it keeps a connection
    if (servers_.roles.at(node_) == "down") {
      throw boost::system::system_error(boost::asio::error::connection_refused);
    }
    co_return;
  }
  boost::asio::awaitable<SqlRows> run(std::string statement) override {
    if (statement.starts_with("INSERT")) servers_.writes.push_back(node_ + ": " + statement);
    const bool is_no = statement == standby_query() && servers_.roles.at(node_) == "primary";
    SqlRows told;
    told.rows.emplace_back(1, is_no ? "0" : "1");
    co_return told;
  }
  void close() override { node_.clear(); }
  std::string quoted(std::string_view text) override { return std::string(text); }
  std::string standby_query() override { return "STANDBY?"; }
  std::string generated_key() override { return "KEY"; }
  std::string upsert(const std::string&, const std::string&, const std::string&) override {
    return "";
  }

 private:
  NamedServers& servers_;
  std::string node_;
};

TEST(SqlPrimary, is_sought_node_by_node_and_again_after_a_failover) {
  NamedServers servers;
  servers.roles = {{"n1", "standby"}, {"n2", "down"}, {"n3", "primary"}};
  ClientSettings settings = settings_for(servers, "set");
  settings.nodes = {"n1", "n2", "n3"};
  settings.prefix = "run7";
  settings.options.set("primary", true);
  AskingClient client(
      sql_client(settings, SqlDialect::postgres,
                 [&](const ClientContext&) { return std::make_unique<RoleSession>(servers); }),
      servers);
  const auto add = [&] {
    const std::string told = client.told(add_five);
    return client.server() + " " + (parse_code(told) == 14 ? "refused" : told);
  };
  EXPECT_EQ(add(), "n1 refused");
  EXPECT_EQ(add(), "n2 not sent");
  EXPECT_EQ(add(), R"(n3 {"type":"add_ok"})");
  EXPECT_EQ(add(), R"(n3 {"type":"add_ok"})");
  servers.roles = {{"n1", "primary"}, {"n2", "down"}, {"n3", "standby"}};
  EXPECT_EQ(add(), "n3 refused");
  EXPECT_EQ(add(), R"(n1 {"type":"add_ok"})");
  const std::string insert = ": INSERT INTO run7_set (e) VALUES (5)";
  EXPECT_EQ(servers.writes,
            (std::vector<std::string>{"n3" + insert, "n3" + insert, "n1" + insert}));
}

TEST(ClientPorts, are_given_for_each_node) {
  LoopbackServer server([](Peer& peer, int) { peer.write(answer_to(peer.read_line(), "add_ok")); });
  const auto clients = [](const std::string& ports) {
    RunPlan plan;
    plan.workload = "set";
    return read_clients(
        read_manifest(
            "name = 'x'\nworkloads = ['set']\nnode.command = ['x']\nclient.ports = " + ports,
            "t.toml"),
        plan);
  };
  const ClientSetup setup = clients(fmt::format("{{ n1 = {} }}", server.address_of("n1").port));
  EXPECT_EQ(AskingClient(setup({}), server).told(add_five), R"({"in_reply_to":1,"type":"add_ok"})");
  for (const char* wrong : {"7001", "{ n1 = 0 }", "{ n1 = 'x' }", "{ db = 7001 }"}) {
    EXPECT_THROW(clients(wrong), UsageError) << wrong;
  }
}

ClientSetup clients_of_units(const std::string& client) {
  RunPlan plan;
  plan.workload = "set";
  return read_clients(
      read_manifest("name = 'x'\nworkloads = ['set']\nnode.units = ['kv']\n[client]\n" + client,
                    "t.toml"),
      plan);
}

TEST(RunningClusters, get_new_keys_in_every_run) {
  std::vector<std::string> lines;
  {
    LoopbackServer server([&](Peer& peer, int) {
      lines.push_back(read_http(peer).line);
      peer.write(http_answer(200, ""));
    });
    const ClientSetup setup = clients_of_units(
        fmt::format("protocol = 'http'\nport = {}\nadd = 'PUT /{{run}}/{{element}}'\n"
                    "read = 'GET /{{run}}'",
                    server.address_of("n1").port));
    const ScratchFolder folder;
    for (int run = 0; run < 2; ++run)
      AskingClient(setup(folder.path() / "log"), server).ask(add_five);
  }
  ASSERT_EQ(lines.size(), 2u);
  EXPECT_TRUE(lines[0].starts_with("PUT /faultrig_")) << lines[0];
  EXPECT_NE(lines[0], lines[1]);
}

TEST(RunningClusters, refuse_clients_that_would_read_an_earlier_run) {
  EXPECT_THROW(clients_of_units(""), UsageError);
  EXPECT_THROW(clients_of_units("protocol = 'http'\nadd = 'PUT /{element}'"), UsageError);
  EXPECT_THROW(clients_of_units("command = ['client', '{address}']"), UsageError);
  EXPECT_NO_THROW(clients_of_units("command = ['client', '{run}']"));
  EXPECT_NO_THROW(clients_of_units("protocol = 'etcd'"));
}

TEST(RunningClusters, have_plain_names_and_nothing_to_set_up) {
  const auto read = [](const std::string& rest) {
    return read_manifest("name = 'x'\nworkloads = ['set']\n" + rest, "t.toml");
  };
  EXPECT_EQ(read("node.units = ['a', 'pg@15-main.service', 'a.service']").units,
            (std::vector<std::string>{"a.service", "pg@15-main.service"}));
  for (const char* wrong :
       {"node.units = []", "node.units = ['*']", "node.units = ['--all']", "node.units = ['a b']",
        "node.units = ['a']\nnode.command = ['b']", "node.units = ['a']\nsetup.command = ['b']",
        "node.units = ['a']\nmembership = {add = ['b'], remove = ['c']}"}) {
    EXPECT_THROW(read(wrong), UsageError) << wrong;
  }
}

}  // namespace
}  // namespace faultrig::live
