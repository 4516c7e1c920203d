#include "harness/plan/manifest_services.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

TargetManifest manifest_with_services(const std::string& services) {
  TargetManifest manifest = read_manifest("name = 'a'\nworkloads = ['set']\n" + services, "a.toml");
  load_recipes(manifest, [](const std::string&) {
    return read_manifest(
        "name = 'pg'\nworkloads = ['set']\nnodes = 1\nnode.command = ['pg']\n"
        "client = { protocol = 'postgres', isolation = 'serializable' }",
        "pg.toml");
  });
  return manifest;
}

std::string refusal_of_services(const std::string& services) {
  try {
    manifest_with_services(services);
  } catch (const UsageError& error) {
    return std::to_string(error.line) + ": " + error.message;
  }
  return "accepted";
}

TEST(ManifestServices, a_finished_migration_has_no_links) {
  const TargetManifest manifest = manifest_with_services(R"(
services.db.recipe = "pg"
services.migrate = { command = ["migrate"], restart = false, depends_on = ["db"] }
services.api = { command = ["api"], port = 80, depends_on = ["migrate"] })");
  EXPECT_EQ(service_links(manifest), (std::vector<std::string>{"clients -> api", "api -> db"}));
}

TEST(ManifestServices, clients_use_the_service_that_is_no_dependency) {
  const TargetManifest manifest = manifest_with_services(R"(
services.db.recipe = "pg"
services.api = { command = ["api", "{db.url}"], port = 80, replicas = 2, depends_on = ["db"] }
services.worker = { command = ["worker"], depends_on = ["api"] }
invariants.none = "SELECT 1")");
  EXPECT_EQ(service_links(manifest),
            (std::vector<std::string>{"clients -> api", "api -> db", "worker -> api"}));
  EXPECT_TRUE(is_application(manifest));
  EXPECT_EQ(manifest.fewest_nodes, 4);
  EXPECT_EQ(manifest.port, 80);
  EXPECT_EQ(manifest.invariants.at(0).service, "db");
  EXPECT_FALSE(find_service(manifest, "worker")->node.ready_when_port_accepts);
}

TEST(ManifestServices, a_single_server_with_a_worker_is_an_application) {
  const auto with_worker = [](const std::string& server, const std::string& worker) {
    return is_application(manifest_with_services(
        "ask = ['api']\nclient = { protocol = 'http', add = 'POST /', read = 'GET /' }\n"
        "services.api = { command = ['api'], port = 80" +
        server +
        " }\n"
        "services.worker = { command = ['worker'], depends_on = ['api']" +
        worker + " }"));
  };
  EXPECT_TRUE(with_worker("", ""));
  EXPECT_TRUE(with_worker("", ", port = 81"));
  EXPECT_FALSE(with_worker("", ", restart = false"));
  EXPECT_FALSE(with_worker(", replicas = 3", ""));
}

TEST(ManifestServices, mistakes_are_refused_with_their_line) {
  const std::string api = "[services.api]\ncommand = ['api']\nport = 80\n";
  EXPECT_EQ(refusal_of_services(api + "depends_on = ['db']"), "6: unknown service `db`");
  EXPECT_EQ(refusal_of_services(api + "environment.DB = '{db.url}'"),
            "6: unknown placeholder {db.url}");
  EXPECT_EQ(refusal_of_services(
                api + "depends_on = ['db']\n[services.db]\nrecipe = 'pg'\ndepends_on = ['api']"),
            "9: the dependencies form a cycle: api -> db -> api");
  EXPECT_EQ(refusal_of_services(api + "[services.db]\nrecipe = 'pg'\nreplicas = 2"),
            "7: recipe `pg` cannot have 2 replicas");
  EXPECT_EQ(refusal_of_services(api + "[services.db-1]\nrecipe = 'pg'"),
            "6: `db-1` is not a valid service name");
  EXPECT_EQ(refusal_of_services(api + "[services.db]\nrecipe = 'pg'\nschema = '/dev/null'"),
            "7: recipe `pg` takes no `schema`");
  EXPECT_EQ(refusal_of_services(api + "[invariants]\nx = 'SELECT 1'"),
            "7: invariant `x` needs a service that is a PostgreSQL or MySQL database");
}

}  // namespace
}  // namespace faultrig
