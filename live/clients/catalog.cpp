#include "live/clients/catalog.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <random>

#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/secret.hpp"
#include "harness/store.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/command.hpp"
#include "live/clients/etcd.hpp"
#include "live/clients/http.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/json_lines.hpp"
#include "live/clients/mysql.hpp"
#include "live/clients/nats.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/postgres.hpp"
#include "live/clients/redis.hpp"
#include "live/clients/service_requests.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

#ifdef FAULTRIG_HAS_HIREDIS
constexpr auto make_redis = redis_client;
#else
constexpr ClientMaker (*make_redis)(const ClientSettings&) = nullptr;
#endif
#ifdef FAULTRIG_HAS_PQ
constexpr auto make_postgres = postgres_client;
#else
constexpr ClientMaker (*make_postgres)(const ClientSettings&) = nullptr;
#endif
#ifdef FAULTRIG_HAS_MARIADB
constexpr auto make_mysql = mysql_client;
#else
constexpr ClientMaker (*make_mysql)(const ClientSettings&) = nullptr;
#endif

std::vector<std::string> protocol_names() {
  std::vector<std::string> names = {"json"};
  for (const ClientProtocol& protocol : client_protocols()) names.push_back(protocol.name);
  return names;
}

const ClientProtocol& protocol_named(const std::string& name, const Options& options) {
  for (const ClientProtocol& protocol : client_protocols()) {
    if (protocol.name != name) continue;
    if (protocol.make != nullptr) return protocol;
    throw options.error("protocol", fmt::format("this build of faultrig has no {} client", name),
                        fmt::format("install {} and build again", protocol.package));
  }
  throw options.error("protocol", fmt::format("unknown protocol `{}`", name),
                      did_you_mean(name, protocol_names()));
}

// If only one service gets clients, its own `client` table applies to them too.
Options manifest_client(const TargetManifest& manifest) {
  const auto asked = std::ranges::find(manifest.services, true, &Service::gets_clients);
  if (std::ranges::count(manifest.services, true, &Service::gets_clients) != 1 ||
      !asked->recipe.empty() || protocol_of(*asked) != "http" ||
      manifest.client.text("protocol", "") != "http") {
    return manifest.client;
  }
  return with_service_options(manifest.client, *asked);
}

// What the plan says of the clients takes the place of what the manifest says.
Options merged(const TargetManifest& manifest, const RunPlan& plan) {
  if (!plan.client_options.has("command") || manifest.client.has("command")) {
    return merged_client_options(manifest_client(manifest), plan.client_options);
  }
  // A client program replaces the built-in client, and so its options.
  Options addresses;
  for (const Key& key : declared::address_keys()) {
    if (!manifest.client.has(key.name)) continue;
    addresses.set(key.name, manifest.client.entries().at(key.name).value);
  }
  return merged_client_options(addresses, plan.client_options);
}

ClientSettings settings_of(const TargetManifest& manifest, const RunPlan& plan) {
  ClientSettings settings;
  settings.options = merged(manifest, plan);
  settings.workload = plan.workload;
  settings.seed = plan.seed;
  settings.sends_raw_requests = has_file_ending(plan.workload, ".lua");
  if (!manifest.file.empty())
    settings.folder = std::filesystem::absolute(manifest.file).parent_path();
  for (int i = 0; i < plan.nodes; ++i) settings.nodes.push_back(node_name(plan, i));
  settings.is_existing_cluster = !manifest.units.empty();
  settings.port = static_cast<std::uint16_t>(
      declared::client().at("port").integer(settings.options, manifest.port));
  read_node_addresses(settings);
  if (plan.workload == "bank") {
    settings.accounts =
        static_cast<int>(plan.workload_options.integer("accounts", settings.accounts, 1, 10'000));
    settings.total = plan.workload_options.integer("total", settings.total, 0, INT64_MAX);
  }
  return settings;
}

// What an earlier run has left would look like writes that nobody made.
ClientSettings for_one_run(ClientSettings settings, const std::filesystem::path& log) {
  if (!settings.is_existing_cluster) return settings;
  std::random_device entropy;
  settings.prefix += fmt::format("_{:08x}", entropy());
  if (log.empty()) return settings;
  write_file(log, fmt::format("the keys, tables and streams of this run begin with {}\n",
                              settings.prefix));
  return settings;
}

// Requests that users have written keep runs apart only where they say {run}.
void expect_own_keys(const ClientSettings& settings, const std::string& protocol) {
  if (!settings.is_existing_cluster) return;
  const auto refusal = [&](const std::string& name, const std::string& hint) {
    return settings.options.error(
        name, "an existing cluster keeps the data of earlier runs, and these clients would read it",
        hint);
  };
  if (protocol == "json") {
    throw refusal("protocol",
                  "choose a `client.protocol`, or a `client.command` that is given {run}");
  }
  constexpr std::string_view requests[] = {"command",  "read",    "write",   "cas",
                                           "add",      "enqueue", "dequeue", "delete",
                                           "transfer", "acquire", "release"};
  for (const auto& [name, entry] : settings.options.entries()) {
    if (std::ranges::find(requests, name) == std::end(requests)) continue;
    if (word_of(entry.value).find("{run}") != std::string::npos) continue;
    throw refusal(
        name, fmt::format(
                  "put {{run}} into `client.{}`: it is a prefix for keys that differs in every run",
                  name));
  }
}

void expect_client_options(const Options& options, const std::string& client,
                           const declared::Keys& own) {
  const Key table =
      declared::table("client", "", declared::joined({own, declared::address_keys()}));
  for (const Key& key : declared::connection_keys()) {
    if (!options.has(key.name) || table.find(key.name) != nullptr) continue;
    throw options.error(key.name, fmt::format("{} cannot use `client.{}`", client, key.name),
                        "see \"TLS and logins\" in docs/clients.md");
  }
  options.expect_only(table.names());
}

void refuse_templates(const Options& options) {
  for (const std::string& operation : http_operations()) {
    if (!options.has(operation)) continue;
    throw options.error(
        operation,
        fmt::format(R"(`client.{}` is a request template, which needs protocol = "http")",
                    operation),
        "that holds for SQL and Redis statements too, which begin with the name of one of the "
        "[services], as in \"db: SELECT id FROM orders\"");
  }
}

void refuse_environment_in_vm(const Options& options, const RunPlan& plan) {
  const std::string name = option_from_environment(options);
  if (name.empty() || !traits_of(plan.backend).runs_in_vm) return;
  throw options.error(
      name,
      fmt::format("`client.{}` needs the environment of this host, which a VM does not have", name),
      "put the secret into a file, such as `client.password_file` or `client.token_file`");
}

ClientSetup read_program(const TargetManifest& manifest, const RunPlan& plan,
                         const ClientSettings& settings) {
  const Options& options = settings.options;
  expect_client_options(options, "a client program", declared::client_program_keys());
  TargetManifest owner = manifest;  // {packages} is that of the service under test
  const auto asked = std::ranges::find(manifest.services, true, &Service::gets_clients);
  if (asked != manifest.services.end()) owner.packages_folder = asked->node.packages_folder;
  ClientProgram program{options.texts("command", {}), {}, option_values(plan, owner), {}};
  if (program.command.empty()) throw options.error("command", "`client.command` is empty");
  program.values["manifest"] = std::filesystem::absolute(manifest.file).parent_path().string();
  program.values["workload"] = plan.workload;
  program.nodes = settings.nodes;
  std::map<std::string, std::string> known = program.values;
  for (const char* name : {"node", "nodes", "address", "port", "peers", "run", "timeout_ms"})
    known[name] = "";
  std::vector<NodePlace> nodes;
  for (const std::string& name : program.nodes) nodes.push_back({name, {}, {}});
  const FormedValue formed = [&](const std::string& name, const std::string& form) {
    return formed_value(name, form, nodes, "");
  };
  for (const std::string& word : program.command) {
    try {
      substitute(word, known, formed);
    } catch (const UsageError& error) {
      throw options.error("command", error.message, error.hint);
    }
  }
  return [settings, program](const std::filesystem::path& log) {
    ClientProgram logging = program;
    logging.log = log;
    return command_client(for_one_run(settings, log), logging);
  };
}

}  // namespace

const std::vector<ClientProtocol>& client_protocols() {
  static const std::vector<std::string> sql_workloads = {
      "register", "set",    "bank",      "counter", "delete",
      "txn",      "append", "long_fork", "session", "predicate"};
  static const std::vector<ClientProtocol> all = {
      {"etcd",
       "etcd 3, through its JSON gateway",
       {"register", "causal_register", "session", "set", "unique_ids", "long_fork", "watch",
        "append", "txn", "lock"},
       declared::etcd_keys(),
       etcd_client,
       ""},
      {"redis",
       "Redis and Valkey, alone, with Sentinel or as a cluster",
       {},
       declared::redis_keys(),
       make_redis,
       "libhiredis-dev"},
      {"postgres", "PostgreSQL", sql_workloads, declared::postgres_keys(), make_postgres,
       "libpq-dev"},
      {"mysql", "MariaDB and MySQL", sql_workloads, declared::mysql_keys(), make_mysql,
       "libmariadb-dev"},
      {"nats", "NATS JetStream", {"set", "unique_ids"}, declared::nats_keys(), nats_client, ""},
      {"http",
       "any HTTP interface, described by request templates",
       {"register", "set", "queue", "unique_ids", "delete", "counter", "bank", "lock", "fencing",
        "exactly_once", "delivery", "cache"},
       declared::http_keys(),
       http_client,
       ""},
  };
  return all;
}

ClientSetup read_clients(const TargetManifest& manifest, const RunPlan& plan,
                         std::shared_ptr<ClientRun> run) {
  ClientSettings settings = settings_of(manifest, plan);
  if (run != nullptr) settings.run = std::move(run);
  const Options& options = settings.options;
  settings.run->secrets.add_all_in(options);
  settings.run->secrets.add_all_in(revealed_target_options(plan, manifest));
  const std::string name =
      options.has("command") ? "" : declared::client().at("protocol").text(options);
  expect_own_keys(settings, name);
  for (const Service& service : manifest.services)
    service.node.client.expect_only(declared::client().names());
  if (options.has("command")) return read_program(manifest, plan, settings);
  if (name != "http") refuse_templates(options);
  if (name == "json") {
    expect_client_options(options, "a JSON-lines client",
                          declared::joined({declared::protocol_keys(), declared::tls_keys()}));
    if (options.entries().size() == (options.has("protocol") ? 1U : 0U)) return nullptr;
    return [maker = json_lines_client(settings)](const std::filesystem::path&) { return maker; };
  }
  const ClientProtocol& protocol = protocol_named(name, options);
  expect_client_options(
      options, fmt::format("the {} client", name),
      declared::joined({protocol.options, declared::protocol_keys(), declared::outcome_keys(),
                        declared::user_keys(), declared::tls_keys()}));
  const std::vector<std::string>& workloads = protocol.workloads;
  const bool takes_raw_requests = name == "http" || name == "postgres" || name == "mysql";
  constexpr std::string_view beyond_redis[] = {"lock", "fencing",   "kafka",     "watch",
                                               "echo", "predicate", "word_count"};
  if (name == "redis" && strings::is_among(plan.workload, beyond_redis)) {
    throw options.error(
        "protocol", fmt::format("the redis client does not support workload `{}`", plan.workload),
        "use a Lua workload or a client program");
  }
  if (!workloads.empty() && std::ranges::count(workloads, plan.workload) == 0 &&
      !(settings.sends_raw_requests && takes_raw_requests)) {
    throw options.error(
        "protocol",
        fmt::format("the {} client does not support workload `{}`", name, plan.workload),
        fmt::format("it supports {}", fmt::join(workloads, ", ")));
  }
  refuse_environment_in_vm(options, plan);
  // These refuse what is wrong before anything starts.
  with_service_requests(protocol.make(settings), settings, manifest);
  if (name == "http") expect_http_templates(settings);
  return [settings, manifest, make = protocol.make](const std::filesystem::path& log) {
    return with_service_requests(make(for_one_run(settings, log)), settings, manifest);
  };
}

std::vector<std::string> operations_without_template(const TargetManifest& manifest,
                                                     const RunPlan& plan) {
  const Options options = merged(manifest, plan);
  if (options.has("command") || options.text("protocol", "") != "http") return {};
  if (plan.workload != "register") return {};
  // Otherwise nothing would be left to test, which read_clients() reports.
  if (!options.has("write") && !options.has("cas")) return {};
  std::vector<std::string> missing = {"write", "cas"};
  std::erase_if(missing, [&](const std::string& operation) { return options.has(operation); });
  return missing;
}

std::string isolation_note(const TargetManifest& manifest, const RunPlan& plan,
                           const ClientRun& run) {
  struct Level {
    const char *protocol, *name, *allows, *promise;
  };
  Level innodb = {"mysql", "repeatable read", "InnoDB's repeatable read allows lost updates",
                  "read-committed"};
  if (run.has_snapshot_isolation == false) {
    innodb.allows =
        "InnoDB's repeatable read allows lost updates, since innodb_snapshot_isolation is off";
  } else if (run.has_snapshot_isolation == true) {
    innodb.allows =
        "with innodb_snapshot_isolation, InnoDB's repeatable read still allows write skew";
    innodb.promise = "snapshot-isolation";
  }
  const Level levels[] = {
      {"postgres", "repeatable read",
       "PostgreSQL's repeatable read is snapshot isolation: it allows write skew",
       "snapshot-isolation"},
      {"postgres", "read committed", "read committed allows lost updates", "read-committed"},
      {"mysql", "read committed", "read committed allows lost updates", "read-committed"},
      innodb,
  };
  // A set loses elements for other reasons.
  constexpr std::string_view touched[] = {"append",    "txn",      "predicate", "bank",
                                          "long_fork", "register", "counter"};
  if (std::ranges::find(touched, plan.workload) == std::end(touched)) return "";
  const Options options = merged(manifest, plan);
  const std::string protocol = options.text("protocol", ""), name = options.text("isolation", "");
  const auto* const level = std::ranges::find_if(
      levels, [&](const Level& each) { return protocol == each.protocol && name == each.name; });
  if (name.empty() && plan.workload == "bank" && (protocol == "postgres" || protocol == "mysql")) {
    return "transfers ran at the server's default isolation level, which usually allows lost "
           "updates; --set client.isolation=serializable forbids them";
  }
  if (level == std::end(levels)) return "";
  const bool holds_to_level =
      plan.workload == "append" || plan.workload == "txn" || plan.workload == "predicate";
  if (!holds_to_level) return level->allows;
  if (plan.promise == "none") return "";
  // The anomaly is not known yet, so the note must be true of any that the check can find.
  if (plan.promise == level->promise || plan.promise == "read-committed" ||
      plan.promise == "read-uncommitted") {
    return fmt::format("the clients ran at {}, which forbids every violation of {}", level->name,
                       plan.promise);
  }
  return fmt::format(
      "{0}, but it forbids every violation of {1} or a weaker model; --consistency {1} checks only "
      "what that level guarantees",
      level->allows, level->promise);
}

}  // namespace faultrig::live
