// The choice of clients from given observations, and the probes against recorded kinds of response.
#include "live/compose/client_choice.hpp"

#include <gtest/gtest.h>

#include <deque>

#include "live/compose/compose_file.hpp"
#include "live/compose/logins.hpp"

namespace faultrig::live {
namespace {

using namespace std::string_literals;

testing::AssertionResult has(const std::string& text, const std::string& part) {
  if (text.find(part) != std::string::npos) return testing::AssertionSuccess();
  return testing::AssertionFailure() << "\"" << part << "\" is not in: " << text;
}

class Choice : public testing::Test {
 protected:
  // A node that has been listening for a while, if it has a port, and is connected to the first.
  ObservedNode& add(const std::string& name, const std::string& process, std::uint16_t port = 0,
                    const std::string& protocol = "") {
    ServicePlan& service = plans_.emplace_back();
    service.name = name;
    service.image = "patroni";
    ObservedNode& node = nodes.emplace_back(ObservedNode{name, &service});
    node.view.processes = {process};
    node.view.peers[nodes.front().name];
    node.unchanged_for = quiet_period;
    if (port != 0) node.view.ports = {port};
    if (protocol.empty()) return node;
    node.endpoints.emplace_back().port = port;
    node.endpoints.back().protocol = protocol;
    return node;
  }
  std::string outcome(ServiceWaitPolicy waiting = ServiceWaitPolicy::for_everything) const {
    try {
      const auto result = choose_clients(nodes, wish, waiting);
      if (const auto* const choice = std::get_if<ClientChoice>(&result)) return choice->description;
      return "waits for " + std::get<AwaitedService>(result).node;
    } catch (const UsageError& error) {
      return error.what();
    }
  }
  ClientChoice choice() const {
    return std::get<ClientChoice>(choose_clients(nodes, wish, ServiceWaitPolicy::for_everything));
  }

  std::vector<ObservedNode> nodes;
  ClientPreference wish{"compose.yaml", {}, {"etcd", "mysql", "nats", "postgres", "redis"}, {}};

 private:
  std::deque<ServicePlan> plans_;
};

TEST_F(Choice, a_mysql_replica_gets_no_writes_unless_its_source_follows_it_too) {
  add("source", "mysqld", 3306, "mysql");
  add("replica", "mysqld", 3306, "mysql").view.peers["source"] = {3306};
  EXPECT_TRUE(has(outcome(), "and not to replica"));
  nodes.front().view.peers["replica"] = {3306};
  EXPECT_TRUE(has(outcome(), "to source:3306, replica:3306"));
}

TEST_F(Choice, patroni_is_awaited_and_neither_its_etcd_nor_its_proxy_is_used) {
  add("p1", "/usr/bin/python3 /patroni.py", 8008, "http");
  add("etcd1", "etcd --name a", 2379, "etcd");
  EXPECT_EQ(outcome(), "waits for p1");
  nodes.clear();
  add("p1", "postgres -D data", 5432, "postgres");
  add("p2", "postgres -D data", 5433, "postgres");
  add("etcd1", "etcd --name a", 2379, "etcd");
  add("lb", "/usr/sbin/haproxy -f x", 5000, "postgres");
  EXPECT_EQ(outcome(), "clients speak postgres to p1:5432, p2:5433, and not to etcd1, lb");
  EXPECT_EQ(choice().leader, LeaderEvidence::acknowledgments);
  wish.target_services = {"lb"};
  EXPECT_EQ(outcome(), "clients speak postgres to lb:5000, and not to p1, p2, etcd1");
  EXPECT_EQ(choice().leader, LeaderEvidence::log) << "a proxy is not the leader";
  wish.target_services = {};
  wish.protocols = {"etcd"};
  EXPECT_EQ(choice().protocol, "etcd");
  EXPECT_EQ(choice().leader, LeaderEvidence::log) << "every member acknowledges writes";
}

TEST_F(Choice, two_databases_are_left_to_the_user) {
  add("db", "mysqld", 3306, "mysql");
  add("cache", "redis-server *:6379", 6379, "redis");
  EXPECT_TRUE(has(outcome(), "x-faultrig:\n  protocol: mysql\n  # or protocol: redis"));
}

TEST_F(Choice, servers_that_are_not_one_cluster_are_never_compared) {
  add("a", "mysqld", 3306, "mysql");
  add("b", "mysqld", 3306, "mysql").view.peers.clear();
  EXPECT_EQ(outcome(), "waits for b");
  EXPECT_TRUE(
      has(outcome(ServiceWaitPolicy::for_required), "x-faultrig:\n  ask: [a]\n  # or ask: [b]"));
  wish.target_services = {"a", "b"};
  EXPECT_EQ(outcome(), "clients speak mysql to a:3306, b:3306");
}

TEST_F(Choice, a_coordinator_and_its_worker_are_not_replicas) {
  add("coordinator", "postgres: checkpointer", 5432, "postgres");
  add("worker", "postgres: checkpointer", 5432, "postgres");
  EXPECT_TRUE(has(outcome(ServiceWaitPolicy::for_required), "ask: [coordinator]"));
}

TEST_F(Choice, a_missing_password_is_asked_for_and_a_given_one_is_kept) {
  add("db", "postgres", 5432, "postgres").endpoints[0].needs_password = true;
  EXPECT_TRUE(has(outcome(), "x-faultrig:\n  password: "));
  wish.options.set("password", "mine");
  EXPECT_TRUE(choice().options.empty());
}

TEST_F(Choice, a_server_that_no_probe_identifies_is_taken_by_its_port) {
  add("db", "redis-server *:6379", 6379);
  EXPECT_EQ(outcome(), "clients speak redis to db:6379");
}

TEST_F(Choice, an_unknown_system_gets_the_lines_for_http) {
  add("api", "node server.js", 8000, "http");
  EXPECT_TRUE(has(outcome(), "x-faultrig:\n  ask: [api]\n  port: 8000\n  protocol: http"));
}

TEST(ServiceLogins, come_from_variables_flags_and_files) {
  const Services services = read_compose(
      R"(services:
  shell: {image: x, environment: {P: one}, command: [sh, -c, 'serve --requirepass "$$P"']}
  file: {image: x, configs: [acl]}
  sql:
    image: x
    environment: {POSTGRES_USER: me, POSTGRES_PASSWORD_FILE: /run/secrets/key}
    secrets: [key]
configs: {acl: {content: "# requirepass old\nuser app on >two ~*"}}
secrets: {key: {content: "three\n"}})",
      "/nowhere/compose.yaml", [](const std::string&) { return std::nullopt; });
  EXPECT_EQ(redis_logins(services, *services.find("shell")).at(0).password, "one");
  const ServiceLogin acl = redis_logins(services, *services.find("file")).at(0);
  EXPECT_EQ(acl.user + " " + acl.password + " " + acl.source, "app two /acl of file");
  const ServiceLogin sql = sql_login(*services.find("sql"), "postgres");
  EXPECT_EQ(sql.user + " " + sql.database + " " + sql.password, "me me three");
}

TEST(EndpointProbe, tells_client_ports_from_the_others) {
  const auto protocol_of = [](const std::string& response) {
    const auto endpoint = probe_endpoint([&](auto, const auto&) { return response; }, {});
    return endpoint ? endpoint->protocol : "none";
  };
  EXPECT_EQ(protocol_of("R\0\0\0\x08\0\0\0\0"s), "postgres");
  EXPECT_EQ(protocol_of("\x4a\0\0\0\x0a"s + "5.5.5-10.11.6-MariaDB"), "mysql");
  EXPECT_EQ(protocol_of("INFO {\"client_id\":5,\"jetstream\":true}\r\n"), "nats");
  EXPECT_EQ(protocol_of("INFO {\"server_id\":\"a route\"}\r\n"), "none");
  EXPECT_EQ(protocol_of("HTTP/1.1 200 OK\r\n\r\n{\"header\":{\"member_id\":\"1\"}}"), "etcd");
  EXPECT_EQ(protocol_of("HTTP/1.1 404 Not Found\r\n\r\n"), "http");
  EXPECT_EQ(protocol_of("-NOAUTH Authentication required.\r\n"), "redis");
  EXPECT_EQ(protocol_of("SSH-2.0-OpenSSH_9.2\r\n"), "none");
  EXPECT_EQ(protocol_of(""), "none");
}

}  // namespace
}  // namespace faultrig::live
