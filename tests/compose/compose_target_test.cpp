// What the services of a compose file mean for faults and checks.
#include "runner/compose_target.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

#include "experiment/promises.hpp"
#include "harness/plan/manifest_services.hpp"
#include "live/compose/compose_file.hpp"
#include "live/compose/known_systems.hpp"
#include "live/docker/service_storage.hpp"
#include "tests/live/live_support.hpp"

namespace faultrig {
namespace {

TargetManifest manifest_of_shop(const std::string& api) {
  const std::string text = R"(
x-faultrig: {ask: [api], protocol: http, port: 80, consistency: linearizable}
services:
  db: {image: postgres}
  cache: {image: redis, x-faultrig: {faults: false}}
  migrate: {image: shop, depends_on: [db]}
  api: {image: shop, )" + api +
                           R"(}
  seed: {image: shop, depends_on: {migrate: {condition: service_completed_successfully}}}
)";
  const auto no_variable = [](const std::string&) { return std::optional<std::string>(); };
  return compose_target(live::read_compose(text, "/shop/compose.yaml", no_variable), {}).manifest;
}

TEST(ComposeTarget, an_application_is_found_behind_its_migration) {
  const live::Services services = live::read_compose(
      R"(services:
  db: {image: postgres, volumes: ["/var/lib/postgresql/data/"]}
  migrate: {image: shop, depends_on: [db]}
  api: {image: shop, depends_on: {migrate: {condition: service_completed_successfully}}})",
      "/shop/compose.yaml", [](const std::string&) { return std::optional<std::string>(); });
  EXPECT_EQ(live::suggest_application_settings(services).at(0), "ask: [api]");
  EXPECT_EQ(services.find("db")->mounts.at(0).to, "/var/lib/postgresql/data");
}

TEST(ComposeTarget, a_database_does_not_share_its_folder_with_a_mount_of_the_project) {
  const auto shared_disks = [](const std::string& image) {
    const live::ScratchFolder project, run;
    const std::string text =
        "x-faultrig: {ask: [api], protocol: http, port: 80}\nservices:\n"
        "  api: {image: shop, volumes: ['.:/src']}\n"
        "  store: {volumes: ['./data:/data'], image: " +
        image + "}";
    const auto no_variable = [](const std::string&) { return std::optional<std::string>(); };
    const auto services =
        compose_target(live::read_compose(text, project.path() / "compose.yaml", no_variable), {})
            .services;
    const std::vector<live::NodePlace> places = {{"api", {}, run.path() / "api"},
                                                 {"store", {}, run.path() / "store"}};
    live::ServiceStorage storage(*services, places, true);
    live::ContainerPlan container;
    storage.add_mount(container, "store", services->find("store")->mounts.at(0), places[1]);
    return storage.shared_disks().size();
  };
  EXPECT_EQ(shared_disks("postgres"), 0u);
  EXPECT_EQ(shared_disks("uploads"), 1u);
}

TEST(ComposeTarget, a_service_depends_on_what_its_jobs_and_settings_name) {
  using Names = std::vector<std::string>;
  const auto needs = [](const std::string& api) {
    return find_service(manifest_of_shop(api), "api")->depends_on;
  };
  EXPECT_EQ(needs("depends_on: [migrate]"), Names{"db"});
  EXPECT_EQ(needs("depends_on: [db, migrate], environment: {PGHOST: db}"), Names{"db"});
  EXPECT_EQ(needs("environment: {A: 'postgres://me@db/x', REDIS_HOST: cache}"),
            (Names{"db", "cache"}));
  EXPECT_EQ(needs("command: [serve, 'redis://cache:6379']"), Names{"cache"});
  EXPECT_EQ(needs("environment: {REDIS_ADDR: 'cache:6379'}"), Names{"cache"});
  EXPECT_EQ(needs("command: [serve, --db-host, db]"), Names{"db"});
  EXPECT_EQ(needs("environment: {MODE: cache, A: 'http://cache.example.com', DB_HOST: db}"),
            Names{"db"});
  EXPECT_EQ(needs("user: shop"), (Names{"db", "cache"})) << "the names must be in its source";
}

ComposeTarget target_of(const std::string& text, const RunPlan& plan = {}) {
  const auto no_variable = [](const std::string&) { return std::optional<std::string>(); };
  return compose_target(live::read_compose(text, "/shop/compose.yaml", no_variable), plan);
}

const std::string asks_api = "x-faultrig: {ask: [api], protocol: http, port: 80}\n";

TEST(ComposeTarget, an_application_may_be_named_after_its_database_or_use_any_server) {
  const TargetManifest manifest = target_of(asks_api + R"(services:
  redis: {image: 'bitnami/redis:7'}
  replica: {image: 'bitnami/redis:7', environment: {REDIS_MASTER_HOST: redis}}
  broker: {image: rabbitmq}
  web: {image: storefront, environment: {API: 'http://api'}}
  worker: {image: flask-redis, environment: {URL: 'amqp://broker'}}
  api: {image: flask-redis, environment: {URL: 'redis://redis', CORS: 'http://web'}})")
                                      .manifest;
  using Names = std::vector<std::string>;
  EXPECT_EQ(find_service(manifest, "api")->depends_on, Names{"redis"});
  EXPECT_EQ(find_service(manifest, "worker")->depends_on, Names{"broker"});
  EXPECT_EQ(find_service(manifest, "replica")->depends_on, Names{});
  EXPECT_EQ(find_service(manifest, "web")->depends_on, Names{});
}

TEST(ComposeTarget, finds_calls_behind_a_proxy_and_to_own_services_but_not_among_peers) {
  const TargetManifest manifest = target_of(asks_api + R"(services:
  db: {image: postgres}
  api: {image: nginx, depends_on: [shop]}
  shop: {image: shop}
  worker: {image: shop, command: [work, 'http://s1:80']}
  s1: {image: shop, environment: {PEERS: 's2:80'}}
  s2: {image: shop, environment: {PEERS: 's1:80'}})")
                                      .manifest;
  using Names = std::vector<std::string>;
  EXPECT_EQ(find_service(manifest, "api")->depends_on, Names{"shop"});
  EXPECT_EQ(find_service(manifest, "shop")->depends_on, Names{"db"});
  EXPECT_EQ(find_service(manifest, "worker")->depends_on, Names{"s1"});
  EXPECT_EQ(std::ranges::count(find_service(manifest, "s1")->depends_on, "s2"), 0);
}

TEST(ComposeTarget, an_applications_database_in_a_tmpfs_is_spared) {
  const auto is_spared = [](const std::string& db, const RunPlan& plan = {}) {
    const std::string text =
        asks_api + "services:\n  api: {image: shop}\n  db: {image: postgres, " + db + "}";
    return find_service(target_of(text, plan).manifest, "db")->is_spared;
  };
  EXPECT_TRUE(is_spared("tmpfs: [/var/lib/postgresql/data]"));
  EXPECT_TRUE(is_spared("tmpfs: [/pg], environment: {PGDATA: /pg/data}"));
  EXPECT_FALSE(is_spared("tmpfs: [/run/postgresql, /tmp, /var/lib/postgresql/stats]"));
  EXPECT_FALSE(is_spared("tmpfs: [/var/lib/postgresql], volumes: [/var/lib/postgresql/data]"));
  EXPECT_FALSE(is_spared("tmpfs: [/var/lib/postgresql], x-faultrig: {faults: true}"));
  EXPECT_FALSE(is_spared("tmpfs: [/var/lib/postgresql]",
                         read_plan("run.target = 'compose.yaml'\nnemesis.faults = ['pause']\n"
                                   "nemesis.pause.targets = ['db']",
                                   "plan.toml")));
}

TEST(ComposeTarget, an_application_that_gets_no_requests_is_idle) {
  const std::string services =
      "services:\n  db: {image: postgres}\n  api: {image: shop, depends_on: [db]}";
  EXPECT_EQ(target_of(services).manifest.idle_nodes, 1);
  EXPECT_EQ(target_of(asks_api + services).manifest.idle_nodes, 0);
}

TEST(ComposeTarget, a_volume_of_one_container_may_be_read_only_or_mounted_twice) {
  const auto services = target_of(asks_api + R"(volumes: {a: , b: }
services:
  api: {image: shop, volumes: ['a:/one', 'a:/two', 'b:/three:ro']})")
                            .services;
  const live::ScratchFolder run;
  const std::vector<live::NodePlace> places = {{"api", {}, run.path() / "api"}};
  live::ServiceStorage storage(*services, places, false);
  live::ContainerPlan container;
  for (const live::ServiceMount& mount : services->find("api")->mounts)
    storage.add_mount(container, "api", mount, places[0]);
  ASSERT_EQ(container.binds.size(), 3u);
  EXPECT_EQ(container.binds[0].from, container.binds[1].from);
  EXPECT_TRUE(container.binds[2].is_read_only);
}

TEST(ComposeTarget, a_service_can_be_spared_from_faults) {
  const TargetManifest manifest = manifest_of_shop("user: shop");
  EXPECT_TRUE(find_service(manifest, "cache")->is_spared);
  EXPECT_FALSE(find_service(manifest, "db")->is_spared);
}

TEST(ComposeTarget, a_consistency_model_that_the_workload_ignores_gets_a_warning) {
  const TargetManifest manifest = manifest_of_shop("user: shop");
  RunPlan plan;
  plan.target = "./compose.yaml";
  plan.workload = "exactly_once";
  EXPECT_EQ(unchecked_consistency(plan, manifest),
            "`consistency` was not checked: workload exactly_once does not test linearizable");
  plan.workload = "register";
  EXPECT_EQ(unchecked_consistency(plan, manifest), "");
}

}  // namespace
}  // namespace faultrig
