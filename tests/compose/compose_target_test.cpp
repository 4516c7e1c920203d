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
  EXPECT_EQ(needs("environment: {MODE: cache, URL: 'http://db.example.com'}"), Names{});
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
