#include "harness/plan/manifest.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/keys/manifest_keys.hpp"
#include "harness/plan/manifest_sections.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/manifest_words.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/process_prefixes.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"

namespace faultrig {
namespace {

void read_node(const TomlTable& table, TargetManifest& manifest) {
  const DeclaredOptions node(table, declared::manifest().at("node"));
  manifest.command = node.texts("command", manifest.command);
  manifest.user = node.small_integer("user");
  read_processes(table, manifest);
  read_files(table, manifest);
  read_units(node, manifest);
  if (manifest.command.empty() || manifest.command.front().empty()) {
    throw node.error("command", "`node.command` is missing: the command that starts one node",
                     "for example command = [\"{bin}/my_server\", \"--listen\", "
                     "\"{address}:{port}\"]");
  }
  manifest.port = node.small_integer("port");
  const Options& environment = table.table("environment").plain();
  for (const auto& [name, entry] : environment.entries()) {
    manifest.environment[name] = environment.text(name, "");
  }

  const auto known = known_placeholders(manifest);
  for (const std::string& part : manifest.command) {
    check_placeholders(node, "command", part, known);
  }
  if (node.boolean("stdio")) {
    std::vector<std::string> options;
    for (const auto& [name, entry] : manifest.options.entries()) options.push_back(name);
    manifest.command = stdio_command(manifest.command, options);
  }
  for (const auto& [name, text] : manifest.environment) {
    check_placeholders(environment, name.c_str(), text, known);
  }
}

void read_service_node(const TomlTable& root, TargetManifest& node) {
  read_node(root.table("node"), node);
  read_life(root, node);
}

void read_container(const DeclaredOptions& docker, TargetManifest& manifest) {
  ContainerRecipe& recipe = manifest.container;
  recipe.image = docker.text("image", "");
  recipe.dockerfile = docker.text("dockerfile", "");
  recipe.command = docker.texts("command", {});
  if (!recipe.image.empty() && !recipe.dockerfile.empty()) {
    throw docker.error("dockerfile", "`docker.image` and `docker.dockerfile` cannot be combined",
                       "give either an existing image or a Dockerfile to build");
  }
  if (recipe.image.empty() && recipe.dockerfile.empty() && !recipe.command.empty()) {
    throw docker.error("command", "`docker.command` needs an image",
                       "set docker.image or docker.dockerfile");
  }
  const auto known = known_placeholders(manifest);
  for (const std::string& part : recipe.command) {
    check_placeholders(docker, "command", part, known);
  }
}

void read_options(const Options& options, TargetManifest& manifest) {
  for (const auto& [name, entry] : options.entries()) {
    const auto& taken = placeholders();
    if (std::find(taken.begin(), taken.end(), name) == taken.end()) continue;
    throw options.error(name,
                        fmt::format("`options.{}` would hide the placeholder {{{}}}", name, name),
                        "choose another name");
  }
  manifest.options = options;
}

PlantedBug read_bug(const DeclaredOptions& options) {
  PlantedBug bug;
  bug.name = required_text(options, "name", "the name to use with `--bug`");
  bug.summary = required_text(options, "summary", "what the code does wrong, in a sentence");
  bug.breaks = required_text(options, "breaks", "the guarantee that the bug violates");
  bug.shows = options.text("shows", "");
  bug.source = options.text("source", "");
  bug.teaches = options.text("teaches", "");
  bug.lies = options.boolean("lies");
  if (bug.name.find_first_of(",@ ") != std::string::npos) {
    throw options.error("name", fmt::format("`bugs.name` is \"{}\"", bug.name),
                        "a name cannot contain a comma, @ or space");
  }
  return bug;
}

TimePromise read_promise(const DeclaredOptions& table, const TargetManifest& manifest) {
  if (!table.has("unit") && table.has("within") && table.entries().at("within").value.is_string()) {
    return {"", 0, read_length(table, "within", {})};
  }
  TimePromise promise{table.text("unit"), table.integer("within")};
  if (promise.unit.empty() && promise.within > 0) {
    const bool is_seconds = promise.within < 1'000;
    return {"", 0, std::chrono::milliseconds(promise.within * (is_seconds ? 1'000 : 1))};
  }
  if (promise.unit.empty()) return promise;
  const auto& options = manifest.options.entries();
  const auto unit = options.find(promise.unit);
  if (unit != options.end() && unit->second.value.is_integer()) return promise;
  throw table.error("unit",
                    fmt::format("`{}.unit` is \"{}\", which is not an integer option of the target",
                                table.table(), promise.unit),
                    "choose an option from [options] whose value is in milliseconds");
}

ConditionalGuarantee read_guarantee(const TomlTable& table, const TargetManifest& manifest) {
  const DeclaredOptions options(table, declared::manifest().at("guarantees"));
  ConditionalGuarantee guarantee{
      {}, options.texts("consistency", {}), options.place("consistency")};
  const Options& when = table.table("when").plain();
  if (guarantee.models.empty() || when.entries().empty()) {
    throw UsageError(
        "a guarantee needs `when` and `consistency`",
        R"(for example when = { quorum = "strict" } and consistency = ["linearizable"])",
        manifest.file, table.line, table.column);
  }
  std::vector<std::string> known;
  for (const auto& [name, entry] : manifest.options.entries()) known.push_back(name);
  for (const auto& [name, entry] : when.entries()) {
    const auto option = manifest.options.entries().find(name);
    if (option == manifest.options.entries().end()) {
      throw when.error(name, fmt::format("`when` names an unknown option `{}`", name),
                       did_you_mean(name, known, "declare it under [options]"));
    }
    const Value::List values =
        entry.value.is_list() ? entry.value.as_list() : Value::List{entry.value};
    const auto fits = [&](const Value& one) { return one.kind() == option->second.value.kind(); };
    if (values.empty() || !std::ranges::all_of(values, fits)) {
      throw when.error(name,
                       fmt::format("option `{}` can never be {}", name, entry.value.to_string()),
                       fmt::format("its default is {}", option->second.value.to_string()));
    }
    guarantee.when[name] = values;
  }
  return guarantee;
}

// In TOML, a key that is appended to a file ends up in its last table, which is often [client].
void refuse_misplaced_keys(const Options& client) {
  for (const char* key : {"unsupported", "lacks", "consistency", "workloads", "nodes", "ask"}) {
    if (!client.has(key)) continue;
    throw client.error(key, fmt::format("`{}` does not belong in [client]", key),
                       "move it to the top of the file, above the first table");
  }
}

}  // namespace

TargetManifest read_manifest(std::string_view toml, const std::string& file) {
  const TomlTable root = read_toml(toml, file);
  const Key& keys = declared::manifest();
  root.expect_only_tables(keys.table_names());
  std::vector<std::string> known = keys.names();
  if (!root.tables.contains("services")) std::erase(known, "ask");
  root.options.expect_only(known);
  TargetManifest manifest;
  manifest.file = file;
  manifest.name = required_text(root.options, "name", "the name of the system");
  manifest.summary = root.options.text("summary", "");
  manifest.workloads = root.options.texts("workloads", {});
  if (manifest.workloads.empty()) {
    throw root.options.error("workloads",
                             "`workloads` is missing: the workloads that the system supports",
                             "for example workloads = [\"register\"]");
  }
  manifest.promises = root.options.texts("promises", {});
  manifest.lacks = root.options.texts("lacks", {});
  read_options(root.table("options").plain(), manifest);
  for (const TomlTable& table : root.list("guarantees")) {
    manifest.guarantees.push_back(read_guarantee(table, manifest));
  }
  read_pods(root, manifest);
  const bool has_services = root.tables.contains("services");
  if (!has_services) read_node(root.table("node"), manifest);
  read_container(plain_table(root, keys, "docker"), manifest);
  read_life(root, manifest);
  refuse_misplaced_keys(manifest.client);
  read_failure_policy(root, manifest);
  refuse_beside_units(root.table("node").options, manifest);
  manifest.progress = read_promise(plain_table(root, keys, "progress"), manifest);
  manifest.convergence = read_promise(plain_table(root, keys, "convergence"), manifest);
  manifest.max_value_bytes = keys.at("max_value_bytes").integer(root.options);
  read_operations(root, manifest);
  for (const TomlTable& bug : root.list("bugs")) {
    manifest.bugs.push_back(read_bug({bug.plain(), keys.at("bugs")}));
    const std::string& name = manifest.bugs.back().name;
    const bool twice = std::any_of(manifest.bugs.begin(), manifest.bugs.end() - 1,
                                   [&](const PlantedBug& other) { return other.name == name; });
    if (twice)
      throw bug.options.error("name", fmt::format("planted bug `{}` is declared twice", name));
  }
  manifest.workload_options = root.table("workload").plain();
  if (has_services) {
    read_services(root, read_service_node, manifest);
  } else if (root.tables.contains("invariants")) {
    throw root.table("invariants")
        .options.error("", "[invariants] needs [services]", "make the database a service");
  }
  allow_process_prefixes(manifest);
  return manifest;
}

TargetManifest read_manifest_file(const std::string& path) {
  try {
    return read_manifest(read_file(path), path);
  } catch (const EnvironmentError& error) {
    throw UsageError(error.what(), "give the path of a target.toml");
  }
}

}  // namespace faultrig
