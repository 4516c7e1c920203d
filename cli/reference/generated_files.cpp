#include "cli/reference/generated_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>

#include "campaign/grade/lab_keys.hpp"
#include "campaign/suite/suite_keys.hpp"
#include "checkers/strings.hpp"
#include "cli/help_formatter.hpp"
#include "cli/reference/input_formats.hpp"
#include "cli/reference/json_schema.hpp"
#include "cli/reference/markdown.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/spellings.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/client_keys.hpp"
#include "nemesis/fault_keys.hpp"
#include "workloads/workload.hpp"
#include "workloads/workload_keys.hpp"

namespace faultrig {
namespace {

using ReferenceRows = std::vector<std::vector<std::string>>;

constexpr const char* about_types =
    R"( A duration is a string such as `"1500ms"`, `"30s"` or `"2m"`.)";

std::string code_list(const std::vector<std::string>& words) {
  return words.empty() ? "" : fmt::format("`{}`", fmt::join(words, "`, `"));
}

std::string manifest_reference(const CLI::App& /*app*/) {
  const Key& root = input_formats().at("manifest");
  ReferencePage page(
      "Manifest keys",
      root.summary + " [Manifests](../manifest.md) explains how to write one." + about_types);
  page.keys(root.parts, "");
  return page.text();
}

std::string plan_reference(const CLI::App& /*app*/) {
  const Key& root = input_formats().at("plan");
  ReferencePage page("Plan keys",
                     root.summary +
                         " [Running tests](../running.md#plans) explains plans. `--set "
                         "TABLE.KEY=VALUE` sets a key of the target, the clients, the workload, "
                         "the faults or a backend. The last part of a key's name gives its unit.");
  page.keys(root.parts, "");
  page.section(declared::operation_script(), "workload.script");
  for (const std::string& backend : shown_backend_names()) {
    page.section(shared_definition(backend), backend);
  }
  const Key& hosts = input_formats().at("hosts");
  page.heading(2, "The hosts file");
  page.paragraph(hosts.summary);
  page.keys(hosts.parts, "", 3);
  return page.text();
}

std::string suite_reference(const CLI::App& /*app*/) {
  const Key& root = input_formats().at("suite");
  ReferencePage page("Suite keys",
                     root.summary + " [Suites](../suites.md) explains them." + about_types);
  page.keys(root.parts, "");
  page.heading(2, "Kept seeds");
  page.paragraph(declared::kept_seeds().summary);
  page.keys(declared::kept_seeds().parts, "", 3);
  return page.text();
}

std::string lab_reference(const CLI::App& /*app*/) {
  const Key& root = input_formats().at("lab");
  ReferencePage page("Lab keys", root.summary +
                                     " [Grading](../grading.md#a-lab-of-your-own) has an example. "
                                     "A lab cannot set `run.target`, `run.seed` or `run.backend`." +
                                     about_types);
  page.keys(root.parts, "");
  const std::pair<const char*, const Key&> others[] = {{"Hidden seeds", declared::hidden_seeds()},
                                                       {"Solutions", declared::solutions()}};
  for (const auto& [title, file] : others) {
    page.heading(2, title);
    page.paragraph(file.summary);
    page.keys(file.parts, "", 3);
  }
  return page.text();
}

std::string clients_reference(const CLI::App& /*app*/) {
  ReferencePage page("Client keys",
                     "These keys go under `[client]` in a manifest or plan, or after `--set "
                     "client.`. [Clients and protocols](../clients.md) explains them.");
  page.heading(2, "All clients");
  page.keys(declared::joined({declared::protocol_keys(), declared::client_program_keys(),
                              declared::address_keys()}),
            "client");
  page.heading(2, "TLS");
  page.paragraph("Every built-in client takes these keys. Paths are relative to the manifest.");
  page.keys(declared::tls_keys(), "client");
  page.heading(2, "Logins and outcomes");
  page.paragraph("Every built-in client but `json` takes these keys.");
  page.keys(declared::joined({declared::user_keys(), declared::outcome_keys()}), "client");
  for (const live::ClientProtocol& protocol : live::client_protocols()) {
    page.heading(2, "`" + protocol.name + "`");
    const std::string workloads =
        protocol.workloads.empty() ? "" : " It supports " + code_list(protocol.workloads) + ".";
    page.paragraph(fmt::format("This is the client for {}.{}", protocol.summary, workloads));
    if (!protocol.options.empty()) page.keys(protocol.options, "client");
  }
  return page.text();
}

std::string workloads_reference(const CLI::App& /*app*/) {
  ReferencePage page("Workload options",
                     "These keys go under `[workload]` in a manifest or plan, or after `--set "
                     "workload.`. [Workloads](../workloads.md) describes the requests and checks.");
  const Key& common = declared::any_workload();
  page.heading(2, "All workloads");
  page.paragraph("A workload in Lua takes only " + code_list(declared::lua_workload().names()) +
                 ".");
  page.keys(common.parts, "workload");
  for (const WorkloadDescription& workload : workload_catalog()) {
    page.heading(2, "`" + workload.name + "`");
    page.paragraph(fmt::format("In short: {}. The default faults of a live run are {}.",
                               markdown_text(workload.summary), code_list(workload.faults)));
    declared::Keys own = declared::workload(workload.name).parts;
    std::erase_if(own, [&](const Key& key) { return common.find(key.name) != nullptr; });
    if (!own.empty()) page.keys(own, "workload");
  }
  return page.text();
}

std::string when_chosen(const FaultDescription& fault) {
  switch (fault.use) {
    case FaultUse::ordinary:
      break;
    case FaultUse::unpromised:
      return "by its name, or if a swarm allows it";
    case FaultUse::asked:
      return "with its family, or if a swarm allows it";
    case FaultUse::named:
      return "only by its name";
    case FaultUse::scripted:
      return "only in a script";
  }
  return "with its family, or in a swarm";
}

std::string parameter_words(const FaultDescription& fault) {
  std::vector<std::string> words;
  for (const FaultParameter& parameter : fault.parameters) {
    words.push_back(
        fmt::format("`{}` ({})", parameter.name,
                    parameter.always_drawn ? "random" : std::to_string(parameter.fallback)));
  }
  return fmt::format("{}", fmt::join(words, ", "));
}

std::string faults_reference(const CLI::App& /*app*/) {
  ReferencePage page(
      "Fault kinds and options",
      "`--faults` takes families and kinds, separated by commas, or `none` or "
      "`swarm`. [Choosing faults](../choosing-faults.md) introduces them, and "
      "[Faults](../faults.md) explains the schedule. `faultrig list faults --backend "
      "NAME` says which ones a backend cannot inject.");
  page.heading(2, "Kinds");
  for (const std::string& family : fault_families()) {
    ReferenceRows rows;
    for (const FaultDescription& fault : fault_catalog()) {
      if (fault.family_name() != family) continue;
      rows.push_back({"`" + fault.name + "`", markdown_text(fault.summary), when_chosen(fault),
                      std::to_string(fault.min_nodes), parameter_words(fault)});
    }
    page.heading(3, "`" + family + "`");
    page.table({"kind", "effect", "chosen", "min nodes", "strength (default)"}, rows);
  }
  Key nemesis = declared::nemesis();
  nemesis.summary +=
      " Times and triggers apply to all families, unless a family's own table sets them. Without "
      "them, applications and the `link` family get shorter faults.";
  page.section(nemesis, "nemesis");
  return page.text();
}

std::vector<std::string> flag_row(const CLI::Option& option) {
  std::string name = option.get_positional() ? option.get_name(true) : option.get_name();
  std::string meaning = markdown_text(option.get_description()) + ".";
  for (const std::string& letter : option.get_snames()) {
    if (!option.get_lnames().empty()) name.insert(0, "-" + letter + ", ");
  }
  if (!option.get_positional() && option.get_items_expected_max() > 0) {
    const std::string type = value_placeholder(option);
    const bool lists_choices = type.starts_with('{');
    name += lists_choices ? " NAME" : " " + type;
    if (lists_choices) {
      meaning +=
          " One of `" + strings::replace_all(type.substr(1, type.size() - 2), ",", "`, `") + "`.";
    }
  }
  const std::string fallback = option.get_default_str();
  const bool is_literal = !fallback.empty() && fallback.find(' ') == std::string::npos;
  return {"`" + name + "`", is_literal ? "`" + fallback + "`" : fallback, meaning};
}

void add_command_section(ReferencePage& page, const CLI::App& command, const std::string& name) {
  page.heading(2, "`faultrig " + name + "`");
  page.paragraph(markdown_text(command.get_description()) + ".");
  for (const Example& example : examples) {
    if (example.command == name) page.code(fmt::format("# {}\n{}", example.what, example.line));
  }
  ReferenceRows rows;
  for (const CLI::Option* option : command.get_options({})) {
    const bool is_hidden = option->get_group().empty();
    if (!is_hidden && option != command.get_help_ptr()) rows.push_back(flag_row(*option));
  }
  if (!rows.empty()) page.table({"argument or flag", "default", "meaning"}, rows);
  for (const CLI::App* below : command.get_subcommands({})) {
    add_command_section(page, *below, name + " " + below->get_name());
  }
}

std::string commands_reference(const CLI::App& app) {
  ReferencePage page(
      "Commands and flags",
      "`faultrig COMMAND --help` and `man faultrig` show the same. Write a `TIME` as "
      "`1500ms`, `90s`, `2m` or `1h`. [Running tests](../running.md#exit-codes) "
      "lists the exit codes.");
  for (const CLI::App* command : app.get_subcommands({})) {
    add_command_section(page, *command, command->get_name());
  }
  return page.text();
}

const std::map<std::string, std::string (*)(const CLI::App&)>& reference_pages() {
  static const std::map<std::string, std::string (*)(const CLI::App&)> pages = {
      {"docs/reference/manifest.md", manifest_reference},
      {"docs/reference/clients.md", clients_reference},
      {"docs/reference/workloads.md", workloads_reference},
      {"docs/reference/faults.md", faults_reference},
      {"docs/reference/plan.md", plan_reference},
      {"docs/reference/suite.md", suite_reference},
      {"docs/reference/lab.md", lab_reference},
      {"docs/reference/commands.md", commands_reference}};
  return pages;
}

std::string schema_path(const std::string& format) {
  return fmt::format("integrations/schemas/{}.json", format);
}

}  // namespace

std::vector<std::string> generated_file_names() {
  std::vector<std::string> names;
  for (const auto& [path, write] : reference_pages()) names.push_back(path);
  for (const auto& [format, keys] : input_formats()) names.push_back(schema_path(format));
  return names;
}

std::optional<std::string> generated_file(const CLI::App& app, const std::string& path) {
  if (reference_pages().contains(path)) return reference_pages().at(path)(app);
  for (const auto& [format, keys] : input_formats()) {
    if (path == schema_path(format)) return json_schema(format);
  }
  return std::nullopt;
}

}  // namespace faultrig
