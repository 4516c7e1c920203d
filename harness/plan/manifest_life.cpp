#include "harness/plan/manifest_life.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <stdexcept>
#include <utility>

#include "harness/errors.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/plan_values.hpp"
#include "harness/plan/unit_name.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

// How many nodes the system has: a number, or the fewest and the most.
void read_node_count(const Options& root, TargetManifest& manifest) {
  if (!root.has("nodes")) return;
  const Value& nodes = root.entries().at("nodes").value;
  const auto is_count = [](const Value& value) {
    return value.is_integer() && value.as_integer() >= 1 && value.as_integer() <= 99;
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

void read_membership(const Options& options, TargetManifest& manifest) {
  options.expect_only({"add", "remove", "keep_data", "start_first"});
  Membership& membership = manifest.membership;
  membership.keeps_data = options.boolean("keep_data", false);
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
  std::string text = read_expression(roles, name);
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
void read_bootstrap(const Options& table, TargetManifest& manifest) {
  table.expect_only({"command", "within"});
  manifest.bootstrap = read_command(table, "command", manifest);
  if (manifest.bootstrap.empty()) {
    if (table.entries().empty()) return;
    throw table.error("command", "`bootstrap.command` is missing or empty");
  }
  if (manifest.ready_within.count() == 0) manifest.ready_within = PlanValues().ready;
  manifest.ready_within += read_length(table, "within", std::chrono::seconds(60));
}

}  // namespace

void read_processes(const TomlTable& node, TargetManifest& manifest) {
  for (const TomlTable& process : node.list("processes")) {
    const Options& options = process.plain();
    options.expect_only({"name", "command"});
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
    const Options& options = file.plain();
    options.expect_only({"path", "text", "from"});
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

static void read_programs(const Options& table, TargetManifest& manifest) {
  table.expect_only({"names", "conda", "version"});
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
  read_node_count(root.options, manifest);
  manifest.packages = root.options.texts("packages", {});
  read_programs(root.table("programs").plain(), manifest);
  manifest.keeps_data = root.options.boolean("keep_data", true);
  const Options& setup = root.table("setup").plain();
  setup.expect_only({"command", "within"});
  manifest.setup = read_command(setup, "command", manifest);
  manifest.setup_within = read_length(setup, "within", manifest.setup_within);
  const Options& ready = root.table("ready").plain();
  ready.expect_only({"tcp", "command", "log", "within"});
  manifest.ready_when_port_accepts = ready.boolean("tcp", manifest.ready_when_port_accepts);
  manifest.ready_command = read_command(ready, "command", manifest);
  manifest.ready_log = read_expression(ready, "log");
  manifest.ready_within = read_length(ready, "within", manifest.ready_within);
  read_bootstrap(root.table("bootstrap").plain(), manifest);
  const Options& roles = root.table("roles").plain();
  roles.expect_only({"leader", "leader_log", "leader_command", "one_leader_per_term", "term_log",
                     "vote_log", "state_log", "status"});
  manifest.status = read_status_sources(roles, manifest);
  manifest.has_one_leader_per_term = roles.boolean("one_leader_per_term", true);
  manifest.leader_event = roles.text("leader", "");
  manifest.leader_log = read_expression(roles, "leader_log");
  manifest.leader_command = read_command(roles, "leader_command", manifest);
  if (!manifest.leader_log.empty() || !manifest.leader_command.empty()) {
    manifest.leader_event = told_leader_event;
  }
  manifest.rules = root.options.texts("rules", {});
  manifest.rules_place = root.options.place("rules");
  const Options& events = root.table("events").plain();
  for (const auto& [name, entry] : events.entries()) {
    manifest.events[name] = read_expression(events, name.c_str());
    manifest.event_places[name] = events.place(name);
  }
  read_membership(root.table("membership").plain(), manifest);
  const Options& logs = root.table("logs").plain();
  logs.expect_only({"keep"});
  manifest.kept_logs = logs.texts("keep", {});
  manifest.client = root.table("client").plain();
}

// Here and not in manifest_words.cpp, which the static programs link without RE2.
std::string read_expression(const Options& options, const char* name) {
  std::string text = options.text(name, "");
  try {
    [[maybe_unused]] const LogExpression compiles(text);
  } catch (const std::invalid_argument& error) {
    throw options.error(name, fmt::format("`{}.{}` is not a valid regular expression: {}",
                                          options.table(), name, error.what()));
  }
  return text;
}

}  // namespace faultrig
