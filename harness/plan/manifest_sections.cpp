#include "harness/plan/manifest_sections.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "harness/errors.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_values.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/plan/unit_name.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

// How many nodes the system has: a number, or the fewest and the most.
void read_node_count(const Options& root, TargetManifest& manifest) {
  if (!root.has("nodes")) return;
  const Value& nodes = root.entries().at("nodes").value;
  const auto is_count = [](const Value& value) {
    return value.is_integer() && value.as_integer() >= 1 &&
           value.as_integer() <= declared::max_nodes;
  };
  if (is_count(nodes)) {
    manifest.fewest_nodes = manifest.most_nodes = static_cast<int>(nodes.as_integer());
    return;
  }
  const bool is_range = nodes.is_list() && nodes.as_list().size() == 2 &&
                        std::ranges::all_of(nodes.as_list(), is_count) &&
                        nodes.as_list()[0] <= nodes.as_list()[1];
  if (!is_range) {
    throw root.error("nodes", "`nodes` must be a number or a range between 1 and 99",
                     "write nodes = 3, or nodes = [3, 7] for a minimum and a maximum");
  }
  manifest.fewest_nodes = static_cast<int>(nodes.as_list()[0].as_integer());
  manifest.most_nodes = static_cast<int>(nodes.as_list()[1].as_integer());
}

// A command is a list of words, a request a table.
MemberOrder read_member_order(const Options& options, const char* name,
                              const TargetManifest& manifest) {
  if (!options.has(name)) return {};
  const Value& given = options.entries().find(name)->second.value;
  if (!given.is_map()) return {read_command(options, name, manifest), Value()};
  if (given.string_or("type", "").empty()) {
    throw options.error(name,
                        fmt::format("the request `{}.{}` has no `type`", options.table(), name),
                        "for example { type = \"add_member\", node = \"{node}\" }");
  }
  for (const auto& [field, value] : given.as_map()) {
    if (!value.is_string()) continue;
    check_placeholders(options, name, value.as_string(), known_placeholders(manifest));
  }
  return {{}, given};
}

void read_membership(const DeclaredOptions& options, TargetManifest& manifest) {
  Membership& membership = manifest.membership;
  membership.keeps_data = options.boolean("keep_data");
  membership.add = read_member_order(options, "add", manifest);
  membership.remove = read_member_order(options, "remove", manifest);
  // A command may write the configuration that the node starts with, and a request cannot.
  membership.starts_first = options.boolean("start_first", membership.add.command.empty());
  if (membership.add.is_given() == membership.remove.is_given()) return;
  const char* const missing = membership.add.is_given() ? "remove" : "add";
  throw options.error("", fmt::format("`membership.{}` is missing", missing),
                      "both `add` and `remove` are needed, because every membership change is "
                      "undone when the fault ends");
}

// `groups` are the named groups that the pattern needs. A single one may be the first group.
std::string read_status_pattern(const Options& roles, const char* name,
                                const std::vector<std::string>& groups, const char* example) {
  std::string text = read_regex_option(roles, name);
  if (text.empty() || (groups.size() == 1 && LogExpression(text).has_group())) return text;
  for (const std::string& group : groups) {
    if (text.find(fmt::format("(?<{}>", group)) != std::string::npos) continue;
    throw roles.error(name, fmt::format("`roles.{}` has no group named `{}`", name, group),
                      fmt::format("for example {} = '{}'", name, example));
  }
  return text;
}

StatusSources read_status_sources(const Options& roles, const TargetManifest& manifest) {
  return {read_status_pattern(roles, "term_log", {"term"}, R"(term is now (?<term>\d+))"),
          read_status_pattern(roles, "vote_log", {"term", "vote"},
                              R"(voted for (?<vote>\w+) in term (?<term>\d+))"),
          read_status_pattern(roles, "state_log", {"index", "hash"},
                              R"(applied index (?<index>\d+) hash (?<hash>\w+))"),
          read_member_order(roles, "status", manifest), !roles.has("term_log")};
}

// The time for the command is added to the time that the nodes have to get ready.
void read_bootstrap(const DeclaredOptions& table, TargetManifest& manifest) {
  manifest.bootstrap = read_command(table, "command", manifest);
  if (manifest.bootstrap.empty()) {
    if (table.entries().empty()) return;
    throw table.error("command", "`bootstrap.command` is missing or empty");
  }
  if (manifest.ready_within.count() == 0) manifest.ready_within = PlanValues().ready;
  manifest.ready_within += read_length(table, "within");
}

void expect_option(const Options& table, const std::string& name, const TargetManifest& manifest) {
  if (manifest.options.has(name)) return;
  throw table.error(name,
                    fmt::format("`{}.{}` is not an option of the target", table.table(), name),
                    "declare it under [options], with its default");
}

VariedOption read_varied(const TomlTable& vary, const std::string& name,
                         const TargetManifest& manifest) {
  const Options& table = vary.options;
  expect_option(table, name, manifest);
  if (name == manifest.progress.unit || name == manifest.convergence.unit) {
    throw table.error(name, fmt::format("`vary.{}` is the unit of a time limit", name),
                      "the unit of [progress] or [convergence] must be the same in every run");
  }
  const Value& given = table.entries().at(name).value;
  if (given.is_list() && !given.as_list().empty()) return {name, given.as_list()};
  if (!given.is_map() || given.find("min") == nullptr || given.find("max") == nullptr) {
    throw table.error(name, fmt::format("`vary.{}` is neither a range nor a list of choices", name),
                      R"(write { min = 8, max = 8192 } or ["a", "b"])");
  }
  const DeclaredOptions range(vary.table(name).plain(), declared::varied_range());
  const std::int64_t min = range.integer("min");
  return {name, {}, min, range.integer("max", 0, min, range.key("max").max)};
}

void read_upgrade(const Options& table, TargetManifest& manifest) {
  std::map<std::string, std::string> known = {{"manifest", ""}, {"packages", ""}};
  for (const auto& option : manifest.options.entries()) known[option.first] = "";
  for (const auto& [name, entry] : table.entries()) {
    expect_option(table, name, manifest);
    const std::string text =
        entry.value.is_string() ? entry.value.as_string() : entry.value.to_string();
    table.place(name).blame([&] { substitute(text, known); });
    manifest.upgrade[name] = text;
  }
}

MemberOrder read_action_order(const Options& table, const TargetManifest& manifest) {
  std::map<std::string, std::string> known = known_placeholders(manifest);
  for (const char* name : {"other", "other_id", "other_address"}) known[name] = "";
  MemberOrder order{table.texts("command", {}), Value()};
  if (order.command.empty() != table.has("request")) {
    throw table.error("", "an operator action needs either `command` or `request`");
  }
  for (const std::string& word : order.command) check_placeholders(table, "command", word, known);
  if (!table.has("request")) return order;
  order.request = table.entries().at("request").value;
  if (!order.request.is_map() || order.request.string_or("type", "").empty()) {
    throw table.error("request", "`operator.request` has no `type`",
                      R"(for example { type = "step_down" })");
  }
  for (const auto& [field, value] : order.request.as_map()) {
    if (value.is_string()) check_placeholders(table, "request", value.as_string(), known);
  }
  return order;
}

ManifestAction read_action(const DeclaredOptions& table, const TargetManifest& manifest) {
  const std::string name = required_text(table, "name", "what plans and reports call the action");
  if (!is_run_name(name)) {
    throw table.error("name", fmt::format("`{}` is not a valid action name", name),
                      "use letters, digits, - and _");
  }
  if (std::ranges::count(manifest.actions, name, &ManifestAction::name) > 0) {
    throw table.error("name", fmt::format("operator action `{}` is declared twice", name));
  }
  const std::string on = table.text("on");
  if (on != "any" && on != "leader") {
    throw table.error("on", fmt::format("`operator.on` is \"{}\"", on), "write leader or any");
  }
  if (on == "leader" && manifest.leader_event.empty()) {
    throw table.error("on", "the manifest does not say how to identify the leader",
                      "add roles.leader_log, or write on = \"any\"");
  }
  return {name, on == "leader", read_action_order(table, manifest)};
}

// Any entry in `units` means that the cluster is running already. Those of systemd end in
// ".service", so this one cannot be mistaken for them.
constexpr const char* pods_unit = "kubernetes";

void refuse_beside_pods(const TomlTable& table, const std::string& path,
                        std::initializer_list<const char*> keys) {
  for (const char* key : keys) {
    if (!table.options.has(key) && !table.tables.contains(key) && !table.lists.contains(key)) {
      continue;
    }
    throw table.options.error(
        key, fmt::format("`{}{}` cannot be combined with [kubernetes]", path, key),
        "the pods are running already, and faultrig neither sets them up nor starts them");
  }
}

}  // namespace

void read_processes(const TomlTable& node, TargetManifest& manifest) {
  for (const TomlTable& process : node.list("processes")) {
    const DeclaredOptions options(process.plain(), declared::manifest().at("node").at("processes"));
    manifest.processes.push_back(
        {required_text(options, "name", "the prefix for this process's log lines"),
         read_command(options, "command", manifest)});
    if (manifest.processes.back().command.empty()) {
      throw options.error("command", "`node.processes.command` is missing");
    }
  }
  if (manifest.processes.empty()) return;
  if (!manifest.command.empty()) {
    throw node.options.error("command", "`node.command` and [[node.processes]] cannot be combined");
  }
  manifest.command = manifest.processes.front().command;
}

void read_files(const TomlTable& node, TargetManifest& manifest) {
  for (const TomlTable& file : node.list("files")) {
    const DeclaredOptions options(file.plain(), declared::manifest().at("node").at("files"));
    NodeFile made{required_text(options, "path", "where the file is written"),
                  options.text("text", "")};
    if (options.has("from")) {
      const auto beside = std::filesystem::path(manifest.file).parent_path();
      try {
        made.text = read_file(beside / options.text("from", ""));
      } catch (const EnvironmentError& error) {
        throw options.error("from", error.what(), "the path is relative to the manifest");
      }
    }
    const auto known = known_placeholders(manifest);
    check_placeholders(options, "path", made.path, known);
    check_placeholders(options, options.has("from") ? "from" : "text", made.text, known);
    manifest.files.push_back(std::move(made));
  }
}

void read_units(const Options& node, TargetManifest& manifest) {
  if (!node.has("units")) return;
  if (!manifest.command.empty()) {
    throw node.error("units", "`node.units` and a node command cannot be combined",
                     "use `units` for services that are already running, or `command` to have "
                     "faultrig start the node");
  }
  manifest.command = {"journalctl", "--follow", "--lines=0", "--quiet", "--output=cat"};
  for (const std::string& text : node.texts("units", {})) {
    const std::string name = unit_name(text);
    if (name.empty()) {
      throw node.error("units", fmt::format("`{}` is not a valid systemd service name", text),
                       "write it as `systemctl list-units --type=service` shows it");
    }
    if (std::ranges::count(manifest.units, name) > 0) continue;
    manifest.units.push_back(name);
    manifest.command.push_back("--unit=" + name);
  }
  if (manifest.units.empty()) {
    throw node.error("units", "`node.units` is empty", "for example units = [\"etcd\"]");
  }
}

void refuse_beside_units(const Options& node, const TargetManifest& manifest) {
  if (manifest.units.empty()) return;
  const std::pair<bool, const char*> changes[] = {
      {!manifest.files.empty(), "node.files"},    {!manifest.setup.empty(), "setup"},
      {manifest.user != 0, "node.user"},          {node.has("stdio"), "node.stdio"},
      {!manifest.ready_log.empty(), "ready.log"}, {manifest.membership.is_given(), "membership"},
      {!manifest.bootstrap.empty(), "bootstrap"}};
  for (const auto& [is_given, name] : changes) {
    if (!is_given) continue;
    throw node.error("units", fmt::format("`node.units` and `{}` cannot be combined", name),
                     "faultrig does not set up, start or wipe an existing cluster");
  }
}

static void read_programs(const DeclaredOptions& table, TargetManifest& manifest) {
  ProgramSources& programs = manifest.programs;
  programs = {table.texts("names", {}), table.texts("conda", {}), table.texts("version", {}), ""};
  for (const std::string& name : programs.names) {
    if (!name.empty() && name.find('/') == std::string::npos) continue;
    throw table.error("names", fmt::format("`{}` is not the name of a program", name),
                      "give names without a folder, as in names = [\"etcd\"]");
  }
  for (const std::string& name : programs.conda) {
    if (!name.starts_with('-') && name.find_first_of("/:") == std::string::npos) continue;
    throw table.error("conda", fmt::format("`{}` is not a valid conda-forge package name", name));
  }
  std::map<std::string, std::string> known = {{"manifest", ""}, {"packages", ""}};
  for (const auto& option : manifest.options.entries()) known[option.first] = "";
  for (const std::string& word : programs.version) {
    table.place("version").blame([&] { substitute(word, known); });
  }
}

void read_life(const TomlTable& root, TargetManifest& manifest) {
  const Key& keys = declared::manifest();
  read_node_count(root.options, manifest);
  manifest.packages = root.options.texts("packages", {});
  read_programs(plain_table(root, keys, "programs"), manifest);
  manifest.keeps_data = keys.at("keep_data").boolean(root.options);
  const DeclaredOptions setup = plain_table(root, keys, "setup");
  manifest.setup = read_command(setup, "command", manifest);
  manifest.setup_within = read_length(setup, "within");
  const DeclaredOptions ready = plain_table(root, keys, "ready");
  manifest.ready_when_port_accepts = ready.boolean("tcp");
  manifest.ready_command = read_command(ready, "command", manifest);
  manifest.ready_log = read_regex_option(ready, "log");
  manifest.ready_within = read_length(ready, "within", manifest.ready_within);
  read_bootstrap(plain_table(root, keys, "bootstrap"), manifest);
  const DeclaredOptions roles = plain_table(root, keys, "roles");
  manifest.status = read_status_sources(roles, manifest);
  manifest.has_one_leader_per_term = roles.boolean("one_leader_per_term");
  manifest.leader_event = roles.text("leader", "");
  manifest.leader_log = read_regex_option(roles, "leader_log");
  manifest.leader_command = read_command(roles, "leader_command", manifest);
  manifest.demands_one_leader_per_term = roles.boolean("one_leader_per_term", false);
  if (manifest.demands_one_leader_per_term && manifest.leader_event.empty() &&
      manifest.leader_command.empty() &&
      (manifest.leader_log.empty() || !LogExpression(manifest.leader_log).has_group())) {
    throw roles.error("one_leader_per_term", "nothing says in which term a node leads",
                      R"(capture it in `leader_log`, as in 'became leader at term (\d+)')");
  }
  if (!manifest.leader_log.empty() || !manifest.leader_command.empty()) {
    manifest.leader_event = told_leader_event;
  }
  manifest.rules = root.options.texts("rules", {});
  manifest.rules_place = root.options.place("rules");
  manifest.live_rules = root.options.texts("live_rules", {});
  manifest.live_rules_place = root.options.place("live_rules");
  const Options& events = root.table("events").plain();
  for (const auto& [name, entry] : events.entries()) {
    manifest.events[name] = read_regex_option(events, name.c_str());
    manifest.event_places[name] = events.place(name);
  }
  read_membership(plain_table(root, keys, "membership"), manifest);
  const DeclaredOptions logs = plain_table(root, keys, "logs");
  manifest.kept_logs = logs.texts("keep", {});
  manifest.client = root.table("client").plain();
}

// Here and not in manifest_words.cpp, which the static programs link without RE2.
std::string read_regex_option(const Options& options, const char* name) {
  std::string text = options.text(name, "");
  try {
    [[maybe_unused]] const LogExpression compiles(text);
  } catch (const std::invalid_argument& error) {
    throw options.error(name, fmt::format("`{}.{}` is not a valid regular expression: {}",
                                          options.table(), name, error.what()));
  }
  return text;
}

void read_operations(const TomlTable& root, TargetManifest& manifest) {
  const TomlTable& vary = root.table("vary");
  for (const auto& option : vary.plain().entries()) {
    manifest.varied.push_back(read_varied(vary, option.first, manifest));
  }
  read_upgrade(root.table("upgrade").plain(), manifest);
  for (const TomlTable& action : root.list("operator")) {
    manifest.actions.push_back(
        read_action({action.plain(), declared::manifest().at("operator")}, manifest));
  }
}

void read_pods(const TomlTable& root, TargetManifest& manifest) {
  if (!root.tables.contains("kubernetes") && !root.options.has("kubernetes")) return;
  root.table("kubernetes").plain();
  refuse_beside_pods(root, "",
                     {"setup", "bootstrap", "membership", "upgrade", "operator", "docker",
                      "packages", "programs"});
  refuse_beside_pods(root.table("node"), "node.",
                     {"command", "processes", "files", "user", "stdio", "units", "environment"});
  refuse_beside_pods(root.table("ready"), "ready.", {"log"});
  refuse_beside_pods(root.table("roles"), "roles.", {"leader"});
  manifest.units = {pods_unit};
  // The agent runs the manifest's ready and leader commands for as long as this program runs.
  manifest.command = {"sleep", "2147483647"};
}

bool describes_pods(const TargetManifest& manifest) {
  return !manifest.units.empty() && manifest.units.front() == pods_unit;
}

}  // namespace faultrig
