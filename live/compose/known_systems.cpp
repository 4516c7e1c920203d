#include "live/compose/known_systems.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace faultrig::live {
namespace {

constexpr std::string_view web_proxies[] = {"caddy", "envoy", "haproxy", "nginx", "traefik"};

// "postgres" for "postgres: walsender", "patroni" for "/usr/bin/python3 /patroni.py".
std::string program_of_process(const std::string& process) {
  std::istringstream words(process);
  std::string word;
  words >> word;
  if (std::filesystem::path(word).filename().string().starts_with("python")) words >> word;
  if (word.ends_with(':')) word.pop_back();
  return std::filesystem::path(word).stem().string();
}

}  // namespace

const std::vector<KnownSystem>& known_systems() {
  static const std::vector<KnownSystem> all = {
      {"postgres",
       5432,
       {"postgres", "timescale", "spilo", "patroni"},
       {"postgres", "postmaster", "patroni", "initdb", "pg_basebackup", "cockroach"},
       "set",
       "database system is ready to accept connections"},
      {"mysql",
       3306,
       {"mysql", "mariadb", "percona"},
       {"mysqld", "mariadbd", "tidb-server"},
       "set",
       ""},
      {"redis",
       6379,
       {"redis", "valkey", "keydb"},
       {"redis-server", "redis-sentinel", "valkey-server", "valkey-sentinel", "keydb-server"},
       "set",
       "Synchronization with replica .* succeeded|(?:MASTER|PRIMARY) MODE enabled"},
      {"nats", 4222, {"nats"}, {"nats-server"}, "set", ""},
      {"etcd", 2379, {"etcd"}, {"etcd"}, "register", "became leader at term (\\d+)"}};
  return all;
}

const KnownSystem* system_of_protocol(std::string_view protocol) {
  const auto found = std::ranges::find(known_systems(), protocol, &KnownSystem::protocol);
  return found == known_systems().end() ? nullptr : &*found;
}

const KnownSystem* system_of_image(const std::string& image) {
  std::string name = image.substr(0, image.find('@'));
  name = name.substr(name.rfind('/') + 1);
  name = name.substr(0, name.find(':'));
  const auto has = [&](std::string_view word) { return name.find(word) != std::string::npos; };
  // Tools are often named after the database that they work with.
  constexpr std::string_view tools[] = {"exporter", "insight", "commander", "admin",
                                        "backup",   "pool",    "proxy",     "bouncer",
                                        "-ui",      "-box",    "postgrest"};
  if (std::ranges::any_of(tools, has)) return nullptr;
  for (const KnownSystem& system : known_systems()) {
    if (std::ranges::any_of(system.images, has)) return &system;
  }
  return nullptr;
}

bool runs_program(const std::vector<std::string>& processes, std::string_view program) {
  return std::ranges::count(processes, program, program_of_process) > 0;
}

std::set<std::string> server_protocols(const std::vector<std::string>& processes) {
  std::set<std::string> protocols;
  for (const std::string& process : processes) {
    const std::string program = program_of_process(process);
    for (const KnownSystem& system : known_systems()) {
      if (std::ranges::count(system.programs, program) > 0) protocols.insert(system.protocol);
    }
  }
  return protocols;
}

bool is_proxy(const std::vector<std::string>& processes) {
  constexpr std::string_view other_proxies[] = {
      "socat",    "pgbouncer",   "pgpool",  "pgcat",      "odyssey",     "proxysql",
      "maxscale", "mysqlrouter", "predixy", "nutcracker", "stolon-proxy"};
  const auto runs = [&](std::string_view proxy) { return runs_program(processes, proxy); };
  return server_protocols(processes).empty() &&
         (std::ranges::any_of(web_proxies, runs) || std::ranges::any_of(other_proxies, runs));
}

bool is_web_proxy_image(const std::string& image) {
  return std::ranges::any_of(
      web_proxies, [&](std::string_view proxy) { return image.find(proxy) != image.npos; });
}

bool is_idle(const std::vector<std::string>& processes) {
  return std::ranges::any_of(processes, [](const std::string& process) {
    const std::string program = program_of_process(process);
    return (program == "sleep" && process.ends_with(" infinity")) ||
           (program == "tail" && process.ends_with(" /dev/null"));
  });
}

std::vector<std::string> suggest_application_settings(
    const std::vector<const ServicePlan*>& services) {
  std::vector<const ServicePlan*> users;
  for (const ServicePlan* service : services) {
    if (service->is_job || system_of_image(service->image) != nullptr) continue;
    if (service->needs_database) users.push_back(service);
  }
  if (users.empty()) return {};
  // A worker declares no port. Copies of one server, such as api01 and api02, declare the same.
  std::ranges::stable_partition(users, [](const ServicePlan* one) { return !one->ports.empty(); });
  const std::vector<int>& ports = users.front()->ports;
  std::vector<std::string> names;
  for (const ServicePlan* user : users) {
    if (user->ports == ports && std::ranges::count(names, user->name) == 0) {
      names.push_back(user->name);
    }
  }
  return {fmt::format("ask: [{}]", fmt::join(names, ", ")),
          ports.empty() ? "port: 8080   # on which it listens" : fmt::format("port: {}", ports[0]),
          "protocol: http",
          "workload: exactly_once",
          R"(add: 'POST /orders {"id": {element}}'   # the requests of your API)",
          "read: GET /orders",
          "answer: '*.id'"};
}

std::vector<std::string> suggest_application_settings(const Services& services) {
  std::vector<const ServicePlan*> all;
  all.reserve(services.plans.size());
  for (const ServicePlan& service : services.plans) all.push_back(&service);
  return suggest_application_settings(all);
}

}  // namespace faultrig::live
