#include "harness/plan/manifest_services.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <filesystem>

#include "checkers/history/whole.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {
namespace {

using ServiceNames = std::vector<std::string>;

constexpr int max_replicas_in_all = declared::max_nodes;

ServiceNames service_names(const TargetManifest& manifest) {
  ServiceNames names;
  for (const Service& service : manifest.services) names.push_back(service.name);
  return names;
}

// A name must not be mistaken for a replica, a client host or a role in the targets of a fault.
void check_service_name(const std::string& name, const Options& table) {
  const std::size_t dash = name.rfind('-');
  const bool is_numbered = (dash != std::string::npos && whole<unsigned>(name.substr(dash + 1))) ||
                           (name.starts_with('c') && whole<unsigned>(name.substr(1)));
  const ServiceNames reserved = {all_clients, "leader", "random", "minority", "majority", "all"};
  if (!name.empty() && std::isalpha(static_cast<unsigned char>(name.front())) != 0 &&
      name.size() <= 40 && is_run_name(name) && !is_numbered &&
      std::ranges::count(reserved, name) == 0) {
    return;
  }
  throw table.error("", fmt::format("`{}` is not a valid service name", name),
                    fmt::format("use a word such as `api` that does not end in -NUMBER, and is not "
                                "c1, c2 and so on or one of {}",
                                fmt::join(reserved, ", ")));
}

// The part of a table that has these keys.
TomlTable table_with_keys(const TomlTable& whole_table, const ServiceNames& keys) {
  const SourcePlace place = whole_table.options.place();
  TomlTable part;
  part.options = Options(place.file, whole_table.options.table(), place.line, place.column);
  for (const std::string& key : keys) {
    if (whole_table.tables.contains(key)) part.tables.emplace(key, whole_table.tables.at(key));
    if (whole_table.lists.contains(key)) part.lists.emplace(key, whole_table.lists.at(key));
    if (!whole_table.options.has(key)) continue;
    const Options::Entry& entry = whole_table.options.entries().at(key);
    part.options.set(key, entry.value, entry.line, entry.column);
  }
  return part;
}

void read_recipe_service(const TomlTable& table, Service& service) {
  const DeclaredOptions options(table, declared::recipe_service());
  service.recipe = required_text(options, "recipe", "the name of a bundled database");
  service.place = table.options.place("recipe");
  service.node.options = table.table("options").plain();
  service.node.client = table.table("client").plain();
  if (!table.options.has("schema")) return;
  const SourcePlace place = table.options.place("schema");
  const auto file =
      std::filesystem::absolute(place.file).parent_path() / table.options.text("schema", "");
  if (std::error_code ignored; !std::filesystem::exists(file, ignored)) {
    throw place.error(EnvironmentError("cannot open", file.string(), ENOENT).what(),
                      "`schema` names an SQL file, relative to the manifest");
  }
  service.node.options.set("schema_file", file.lexically_normal().string(), place.line,
                           place.column);
}

// A path without placeholders is relative to the manifest, and must exist.
std::string read_directory(const Options& table, const TargetManifest& node) {
  std::string directory = table.text("directory", "");
  if (directory.empty()) return directory;
  check_placeholders(table, "directory", directory, known_placeholders(node));
  constexpr std::string_view beside_manifest = "{manifest}/";
  if (!directory.starts_with('/') && !directory.starts_with('{')) {
    directory.insert(0, beside_manifest);
  }
  const std::string path =
      directory.substr(directory.starts_with(beside_manifest) ? beside_manifest.size() : 0);
  std::error_code ignored;
  if (path.find('{') == std::string::npos &&
      !std::filesystem::is_directory(std::filesystem::path(node.file).parent_path() / path,
                                     ignored)) {
    throw table.error("directory", fmt::format("`{}` is not a directory", path),
                      "a relative path starts at the manifest's folder");
  }
  return directory;
}

void read_command_service(const TomlTable& table, const NodeReader& read_node,
                          const TargetManifest& manifest, Service& service) {
  const ServiceNames of_node = {"command", "port", "environment", "user", "processes", "files"};
  const ServiceNames of_root = {"setup", "bootstrap", "ready", "client", "packages", "programs"};
  const DeclaredOptions options(table.options, declared::command_service());
  table.expect_only_tables(declared::command_service().names());
  if (table.options.texts("command", {}).empty() && !table.lists.contains("processes")) {
    throw table.options.error(
        "command", fmt::format("service `{}` needs a `command` or a `recipe`", service.name),
        R"(for example command = ["node", "{manifest}/server.js"], or recipe = "postgres")");
  }
  TargetManifest& node = service.node;
  node.file = manifest.file;
  node.name = service.name;
  node.bugs = manifest.bugs;
  node.options = manifest.options;
  for (const Service& other : manifest.services) {
    for (const char* field : {"url", "address", "port", "addresses"}) {
      node.options.set(fmt::format("{}.{}", other.name, field), "");
    }
  }
  TomlTable root = table_with_keys(table, of_root);
  root.tables.emplace("node", table_with_keys(table, of_node));
  read_node(root, node);
  node.failures.restarts = options.boolean("restart");
  node.directory = read_directory(table.options, node);
  if (!table.options.has("port")) node.ready_when_port_accepts = false;
}

// `path` leads to `service` through dependencies, and `checked` has no cycle.
void refuse_cycles(const TomlTable& tables, const TargetManifest& manifest, const Service& service,
                   ServiceNames& path, ServiceNames& checked) {
  if (std::ranges::count(checked, service.name) > 0) return;
  path.push_back(service.name);
  const SourcePlace place = tables.table(service.name).options.place("depends_on");
  for (const std::string& name : service.depends_on) {
    if (const auto start = std::ranges::find(path, name); start != path.end()) {
      throw place.error(fmt::format("the dependencies form a cycle: {} -> {}",
                                    fmt::join(start, path.end(), " -> "), name),
                        "remove one of them; a service may still use the other's address");
    }
    refuse_cycles(tables, manifest, named_service(manifest, name, place), path, checked);
  }
  path.pop_back();
  checked.push_back(service.name);
}

ServiceNames services_under_test(const TomlTable& root, const TargetManifest& manifest) {
  if (root.options.has("ask")) return root.options.texts("ask", {});
  ServiceNames names;
  for (const Service& service : manifest.services) {
    const auto needs_it = [&](const Service& other) {
      const bool listens = root.table("services").table(other.name).options.has("port");
      return listens && std::ranges::count(other.depends_on, service.name) > 0;
    };
    const bool has_port = root.table("services").table(service.name).options.has("port");
    if (has_port && std::ranges::none_of(manifest.services, needs_it)) {
      names.push_back(service.name);
    }
  }
  // A worker may depend on the API, so what it depends on is ruled out only if there is a choice.
  if (names.size() > 1) {
    std::erase_if(names, [&](const std::string& name) {
      return std::ranges::any_of(manifest.services, [&](const Service& other) {
        return std::ranges::count(other.depends_on, name) > 0;
      });
    });
  }
  return names.size() == 1 ? names : ServiceNames();
}

void choose_asked_services(const TomlTable& root, TargetManifest& manifest) {
  const ServiceNames asked = services_under_test(root, manifest);
  if (asked.empty()) {
    const SourcePlace place =
        root.options.has("ask") ? root.options.place("ask") : manifest.services.front().place;
    throw place.error(
        "the manifest does not say which service the clients should use",
        fmt::format("write ask = [\"NAME\"] above the first table, with one of {}; that service "
                    "needs a `port`",
                    fmt::join(service_names(manifest), ", ")));
  }
  for (const std::string& name : asked) {
    const Service& service = named_service(manifest, name, root.options.place("ask"));
    if (service.recipe.empty() && !root.table("services").table(name).options.has("port")) {
      throw service.place.error(fmt::format("service `{}` gets clients, but has no `port`", name));
    }
    std::ranges::find(manifest.services, name, &Service::name)->gets_clients = true;
  }
}

void read_invariants(const TomlTable& table, TargetManifest& manifest) {
  const auto add = [&](SqlInvariant invariant) {
    if (invariant.sql.empty()) {
      throw invariant.place.error(fmt::format("invariant `{}` has no query", invariant.name));
    }
    for (const auto& [option, entry] : manifest.options.entries()) {
      if (invariant.sql.find("{" + option + "}") == std::string::npos) continue;
      throw invariant.place.error(
          fmt::format("invariant `{}` has the placeholder {{{}}}", invariant.name, option),
          "an invariant is sent as it is written, so write the value");
    }
    manifest.invariants.push_back(std::move(invariant));
  };
  for (const auto& [name, entry] : table.options.entries()) {
    if (table.tables.contains(name)) continue;
    add({name, table.options.text(name, ""), "", false, table.options.place(name)});
  }
  for (const auto& [name, inner] : table.tables) {
    const DeclaredOptions options(inner.plain(), declared::sql_invariant());
    add({name, options.text("sql", ""), options.text("service", ""), options.boolean("eventually"),
         options.place("sql")});
  }
  if (!table.lists.empty()) table.plain();  // refuses them
}

void load_recipe(Service& service, TargetManifest recipe) {
  if (!recipe.services.empty() || recipe.command.empty() ||
      recipe.command.front().starts_with("{bin}/")) {
    throw service.place.error(fmt::format("`{}` is not a database recipe", service.recipe),
                              "docs/databases.md lists them");
  }
  const bool has_schema =
      service.node.options.has("schema") || service.node.options.has("schema_file");
  if (has_schema && !recipe.options.has("schema")) {
    throw service.place.error(fmt::format("recipe `{}` takes no `schema`", service.recipe),
                              "create the tables in the application's `setup.command`");
  }
  ServiceNames options;
  for (const auto& [name, entry] : recipe.options.entries()) options.push_back(name);
  service.node.options.expect_only(options);
  recipe.options.take(service.node.options);
  // How a recipe tests its database, and who leads it, does not concern the application.
  Options client(service.place.file, fmt::format("services.{}.client", service.name),
                 service.place.line, service.place.column);
  for (const char* key : {"user", "password", "database"}) {
    if (recipe.client.has(key)) client.set(key, recipe.client.entries().at(key).value);
  }
  client.set("protocol", recipe.client.text("protocol", recipe.name));
  client.take(service.node.client);
  recipe.client = std::move(client);
  recipe.leader_command.clear();
  recipe.catch_up = {};
  if (service.replicas == 0) service.replicas = recipe.fewest_nodes;
  if (service.replicas < recipe.fewest_nodes || service.replicas > recipe.most_nodes) {
    throw service.place.error(
        fmt::format("recipe `{}` cannot have {} replicas", service.recipe, service.replicas),
        fmt::format("the minimum is {}, and the maximum {}", recipe.fewest_nodes,
                    recipe.most_nodes));
  }
  service.node = std::move(recipe);
}

void choose_database(const TargetManifest& manifest, SqlInvariant& invariant) {
  ServiceNames databases;
  for (const Service& service : manifest.services) {
    const std::string protocol = protocol_of(service);
    if (protocol == "postgres" || protocol == "mysql") databases.push_back(service.name);
  }
  if (invariant.service.empty() && databases.size() == 1) invariant.service = databases.front();
  if (std::ranges::count(databases, invariant.service) > 0) return;
  if (!invariant.service.empty()) named_service(manifest, invariant.service, invariant.place);
  throw invariant.place.error(
      fmt::format("invariant `{}` needs a service that is a PostgreSQL or MySQL database",
                  invariant.name),
      databases.empty()
          ? R"(use such a recipe, or set client.protocol = "postgres" or "mysql" in the service)"
          : fmt::format(R"(write {} = {{ sql = "...", service = "{}" }})", invariant.name,
                        databases.front()));
}

}  // namespace

void read_services(const TomlTable& root, const NodeReader& read_node, TargetManifest& manifest) {
  for (const char* key :
       {"node", "nodes", "setup", "bootstrap", "ready", "packages", "programs", "docker",
        "kubernetes", "membership", "upgrade", "operator", "catch_up"}) {
    if (!root.options.has(key) && !root.tables.contains(key) && !root.lists.contains(key)) continue;
    const SourcePlace place = root.tables.contains(key)  ? root.tables.at(key).options.place()
                              : root.lists.contains(key) ? root.lists.at(key)[0].options.place()
                                                         : root.options.place(key);
    throw place.error(fmt::format("`{}` cannot be combined with [services]", key),
                      "each service has its own command, replicas, setup and readiness check");
  }
  const TomlTable& tables = root.table("services");
  for (const auto& [name, entry] : tables.options.entries()) tables.table(name);
  for (const auto& [name, list] : tables.lists) tables.table(name);
  if (tables.tables.empty()) throw tables.options.error("", "`services` is empty");
  if (std::ssize(tables.tables) > max_replicas_in_all) {  // reading them takes quadratic time
    throw tables.options.error(
        "", fmt::format("the services have more than {} replicas in all", max_replicas_in_all));
  }
  for (const auto& [name, table] : tables.tables) {
    check_service_name(name, table.options);
    Service& service = manifest.services.emplace_back();
    service.name = name;
    service.place = table.options.place();
  }
  std::ranges::stable_sort(manifest.services, {},
                           [](const Service& one) { return one.place.line; });
  for (Service& service : manifest.services) {
    const TomlTable& table = tables.table(service.name);
    const bool has_recipe = table.options.has("recipe");
    const Key& keys = declared::command_service();
    service.replicas =
        static_cast<int>(keys.at("replicas").integer(table.options, has_recipe ? 0 : 1));
    service.depends_on = table.options.texts("depends_on", {});
    service.is_spared = !keys.at("faults").boolean(table.options);
    if (has_recipe) {
      read_recipe_service(table, service);
    } else {
      read_command_service(table, read_node, manifest, service);
    }
  }
  ServiceNames path, checked;
  for (const Service& service : manifest.services) {
    refuse_cycles(tables, manifest, service, path, checked);
  }
  choose_asked_services(root, manifest);
  read_invariants(root.table("invariants"), manifest);
}

void load_recipes(TargetManifest& manifest,
                  const std::function<TargetManifest(const std::string& name)>& find) {
  if (manifest.services.empty()) return;
  int nodes = 0;
  Value::Map ports;
  for (Service& service : manifest.services) {
    if (!service.recipe.empty()) {
      service.place.blame([&] { load_recipe(service, find(service.recipe)); });
    }
    nodes += service.replicas;
    if (nodes > max_replicas_in_all) {
      throw service.place.error(
          fmt::format("the services have more than {} replicas in all", max_replicas_in_all));
    }
    const std::vector<std::string>& allowed = service.node.failures.allowed_patterns;
    std::vector<std::string>& all_allowed = manifest.failures.allowed_patterns;
    all_allowed.insert(all_allowed.end(), allowed.begin(), allowed.end());
    // The first replica may start before the others.
    const int rounds = service.replicas > 1 && !service.depends_on.empty() ? 2 : 1;
    manifest.ready_within += rounds * std::max(service.node.ready_within, PlanValues().ready);
    if (!service.gets_clients) continue;
    if (ports.empty()) manifest.port = service.node.port;
    for (const std::string& node : replica_names(service)) {
      ports.emplace_back(node, service.node.port);
    }
  }
  manifest.fewest_nodes = manifest.most_nodes = nodes;
  std::erase_if(ports, [&](const Value::Field& port) { return port.second == manifest.port; });
  if (!ports.empty() && !manifest.client.has("ports")) {
    manifest.client.set("ports", Value(std::move(ports)));
  }
  for (SqlInvariant& invariant : manifest.invariants) choose_database(manifest, invariant);
}

const Service* find_service(const TargetManifest& manifest, const std::string& name) {
  const auto found = std::ranges::find(manifest.services, name, &Service::name);
  return found == manifest.services.end() ? nullptr : &*found;
}

const Service& named_service(const TargetManifest& manifest, const std::string& name,
                             const SourcePlace& place) {
  if (const Service* service = find_service(manifest, name)) return *service;
  throw place.error(fmt::format("unknown service `{}`", name),
                    manifest.services.empty() ? "the manifest has no [services]"
                                              : did_you_mean(name, service_names(manifest)));
}

std::vector<std::string> replica_names(const Service& service) {
  if (service.replicas == 1) return {service.name};
  ServiceNames names;
  for (int i = 1; i <= service.replicas; ++i)
    names.push_back(fmt::format("{}-{}", service.name, i));
  return names;
}

std::vector<std::string> replicas_among(const std::vector<std::string>& nodes,
                                        const std::string& service) {
  if (std::ranges::count(nodes, service) > 0) return {service};
  ServiceNames replicas = nodes;
  const std::string prefix = service + "-";
  std::erase_if(replicas, [&](const std::string& node) {
    return !node.starts_with(prefix) || !whole<unsigned>(node.substr(prefix.size()));
  });
  return replicas;
}

std::string protocol_of(const Service& service) {
  return service.node.client.text("protocol", "http");
}

bool signals_readiness_by_exit(const Service& service) {
  const TargetManifest& node = service.node;
  return !node.ready_when_port_accepts && !node.failures.restarts && node.ready_log.empty() &&
         node.ready_command.empty();
}

namespace {

// Such a job has finished before the run begins.
bool is_awaited_job(const TargetManifest& manifest, const Service& service) {
  return signals_readiness_by_exit(service) &&
         std::ranges::any_of(manifest.services, [&](const Service& other) {
           return std::ranges::count(other.depends_on, service.name) > 0;
         });
}

// A service that waits for a migration probably uses the database that it has migrated.
void add_callees(const TargetManifest& manifest, const Service& service,
                 std::vector<std::string>& callees) {
  for (const std::string& name : service.depends_on) {
    const Service& needed = *find_service(manifest, name);
    if (is_awaited_job(manifest, needed)) {
      add_callees(manifest, needed, callees);
    } else if (std::ranges::count(callees, name) == 0) {
      callees.push_back(name);
    }
  }
}

}  // namespace

std::vector<std::string> service_links(const TargetManifest& manifest) {
  if (std::ranges::none_of(manifest.services, &Service::gets_clients)) return {};
  std::vector<std::string> links;
  for (const Service& service : manifest.services) {
    if (service.gets_clients) links.push_back(fmt::format("{} -> {}", all_clients, service.name));
    std::vector<std::string> callees;
    if (!is_awaited_job(manifest, service)) add_callees(manifest, service, callees);
    for (const std::string& callee : callees)
      links.push_back(fmt::format("{} -> {}", service.name, callee));
  }
  return links;
}

const Service* service_of_node(const TargetManifest& manifest, const std::string& node) {
  const auto found = std::ranges::find_if(manifest.services, [&](const Service& service) {
    return std::ranges::count(replica_names(service), node) > 0;
  });
  return found == manifest.services.end() ? nullptr : &*found;
}

bool is_background_worker(const TargetManifest& manifest, const Service& service) {
  const auto uses_it = [&](const Service& other) {
    return std::ranges::count(other.depends_on, service.name) > 0;
  };
  const bool calls_others = !service.depends_on.empty() || !service.node.ready_when_port_accepts;
  return !service.gets_clients && service.recipe.empty() && calls_others &&
         service.node.failures.restarts && std::ranges::none_of(manifest.services, uses_it);
}

bool is_application(const TargetManifest& manifest) {
  const bool has_templates = manifest.client.text("protocol", "") == "http";
  return std::ranges::any_of(manifest.services, [&](const Service& service) {
    return std::ranges::any_of(service.depends_on, [&](const std::string& name) {
      const Service& needed = *find_service(manifest, name);
      if (service.gets_clients) return !needed.gets_clients;
      if (!has_templates || !needed.gets_clients) return false;
      // Several replicas of an HTTP server may be a quorum system with a helper beside it.
      return protocol_of(needed) != "http" ||
             (needed.replicas == 1 && is_background_worker(manifest, service));
    });
  });
}

}  // namespace faultrig
