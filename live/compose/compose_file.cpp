#include "live/compose/compose_file.hpp"
#include "live/clients/catalog.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>
#include <stdexcept>
#include <utility>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/store.hpp"
#include "live/compose/known_systems.hpp"
#include "live/compose/overrides.hpp"
#include "live/compose/service_networks.hpp"
#include "live/compose/service_reader.hpp"
#include "live/compose/yaml_tree.hpp"
#include "live/host/child_command.hpp"

namespace faultrig::live {
namespace {

std::optional<ComposeProgram> try_compose(const std::vector<std::string>& command) {
  std::vector<std::string> words = command;
  words.insert(words.end(), {"version", "--short"});
  ChildResult result;
  try {
    result = run_child_process(words, ChildOutput::output);
  } catch (const EnvironmentError&) {
    return std::nullopt;
  }
  std::string version = result.output.substr(0, result.output.find('\n'));
  if (version.starts_with('v')) version.erase(0, 1);
  // Compose 1 knows neither `name` nor `include`.
  if (result.exit_code != 0 || version.empty() || version.starts_with("1.")) return std::nullopt;
  return ComposeProgram{command, version};
}

// From the warning: msg="The \"TAG\" variable is not set. Defaulting to a blank string."
void note_unset_variable(const std::string& warning, std::set<std::string>& unset) {
  constexpr std::string_view before = R"(The \")", after = R"(\" variable is not set)";
  const std::size_t start = warning.find(before), end = warning.find(after);
  if (start == std::string::npos || end == std::string::npos || end < start) return;
  unset.insert(warning.substr(start + before.size(), end - start - before.size()));
}

namespace fs = std::filesystem;

void fill_in_variables(YamlTree& tree, const ComposeContext& reading,
                       std::set<std::string>& unset) {
  if (tree.is_scalar()) {
    try {
      tree.text = expand_variables(tree.text, reading.value_of, unset);
    } catch (const UsageError& error) {
      throw reading.error(tree, error.message, error.hint);
    }
  }
  for (YamlTree& item : tree.items) fill_in_variables(item, reading, unset);
  for (auto& [name, value] : tree.fields) fill_in_variables(value, reading, unset);
}

// The key decides the type, since quotes cannot: Compose prints `port: ${PORT}` with quotes, and
// `password: ${PIN}` has none. Everything else is text, such as the SQLSTATE 08006.
bool takes_numbers_or_flags(std::string_view key) {
  constexpr std::string_view keys[] = {"allow_status",   "backtrace",     "check",
                                       "needs_operator", "port",          "ports",
                                       "restart",        "sentinel_port", "within"};
  const auto takes_it = [&](const Key& option) {
    return option.name == key &&
           (option.type == KeyType::boolean || option.type == KeyType::integer);
  };
  return std::ranges::count(keys, key) > 0 ||
         std::ranges::any_of(client_protocols(), [&](const ClientProtocol& protocol) {
           return std::ranges::any_of(protocol.options, takes_it);
         });
}

Value plain_value(std::string_view key, const YamlTree& tree) {
  if (tree.is_list()) {
    Value::List items;
    for (const YamlTree& item : tree.items) items.push_back(plain_value(key, item));
    return Value(std::move(items));
  }
  if (tree.is_map()) {
    Value::Map fields;
    for (const auto& [name, value] : tree.fields)
      fields.emplace_back(name, plain_value(key, value));
    return Value(std::move(fields));
  }
  if (tree.is_nothing()) return {};
  if (!takes_numbers_or_flags(key)) return Value(tree.text);
  if (tree.text == "true" || tree.text == "false") return Value(tree.text == "true");
  const auto number = whole<std::int64_t>(tree.text);
  return number ? Value(*number) : Value(tree.text);
}

struct Wish {
  ComposeOptions wish;
  std::vector<std::string> jobs;
};

Wish read_wish(const YamlTree& root, const ComposeContext& reading) {
  Wish all;
  const YamlTree* const block = root.find("x-faultrig");
  const SourcePlace place =
      block == nullptr ? SourcePlace{reading.file} : reading.location_of(*block);
  all.wish.client = Options(place.file, "client", place.line, 1);
  if (block == nullptr) {
    for (const auto& [key, value] : root.fields) {
      if (edit_distance(key, "x-faultrig") > 2) continue;
      throw reading.error(value, fmt::format("unknown key `{}`", key),
                          "did you mean `x-faultrig`?");
    }
    return all;
  }
  // A client program may have options of any name.
  constexpr std::string_view manifest_checks[] = {"invariants", "rules", "events", "progress",
                                                  "convergence"};
  Options crashes(place.file, "crashes"), recovery(place.file, "recovery");
  for (const auto& [key, value] : reading.map(*block, "x-faultrig")) {
    if (key == "crashes" || key == "recovery") {
      for (const auto& [name, one] : reading.map(value, key)) {
        (key == "crashes" ? crashes : recovery)
            .set(name, plain_value(name, one), one.line, one.column);
      }
    } else if (key == "ask") {
      all.wish.ask = reading.texts(value, key);
    } else if (key == "workload") {
      all.wish.workloads = reading.texts(value, key);
    } else if (key == "consistency" || key == "promises") {
      all.wish.consistency_models = reading.texts(value, key);
    } else if (key == "leader_log") {
      all.wish.leader_log = reading.text(value, key);
      try {
        [[maybe_unused]] const LogExpression compiles(all.wish.leader_log);
      } catch (const std::invalid_argument& error) {
        throw reading.error(
            value, fmt::format("`leader_log` is not a valid regular expression: {}", error.what()));
      }
    } else if (key == "jobs") {
      all.jobs = reading.texts(value, key);
    } else if (key == "leave_out") {
      all.wish.left_out = reading.texts(value, key);
    } else if (block->find("command") == nullptr && strings::is_among(key, manifest_checks)) {
      throw reading.error(value, fmt::format("a compose file cannot have `x-faultrig.{}`", key),
                          "that check needs a manifest");
    } else {  // whoever makes the clients knows their options
      all.wish.client.set(key, plain_value(key, value), value.line, value.column);
    }
  }
  all.wish.failures = failure_policy_from(crashes, recovery);
  return all;
}

// A container of that name could not be made, nor a folder.
void refuse_service_name(const std::string& name, const YamlTree& place,
                         const ComposeContext& reading) {
  const auto is_fine = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.';
  };
  constexpr std::size_t longest = 60;
  const bool begins_well = !name.empty() && std::isalnum(static_cast<unsigned char>(name[0])) != 0;
  if (begins_well && name.size() <= longest && std::ranges::all_of(name, is_fine)) return;
  throw reading.error(place, fmt::format("`{}` is not a valid service name", name),
                      "use letters, digits, -, _ and .");
}

bool is_on(const YamlTree& service, const ComposeContext& reading) {
  const YamlTree* const profiles = service.find("profiles");
  if (profiles == nullptr || profiles->items.empty()) return true;
  const std::string active = "," + reading.value_of("COMPOSE_PROFILES").value_or("") + ",";
  return std::ranges::any_of(reading.texts(*profiles, "profiles"), [&](const std::string& one) {
    return active == ",*," || active.find("," + one + ",") != std::string::npos;
  });
}

ServicePlan* service_named(Services& services, const std::string& name) {
  const auto found = std::ranges::find(services.plans, name, &ServicePlan::name);
  return found == services.plans.end() ? nullptr : &*found;
}

void expect_services(const Services& services, const std::vector<std::string>& names,
                     std::string_view who, const SourcePlace& place) {
  for (const std::string& name : names) {
    if (services.find(name) != nullptr) continue;
    std::vector<std::string> known;
    for (const ServicePlan& plan : services.plans) known.push_back(plan.name);
    throw place.error(fmt::format("{} names `{}`, which is not a service of this file", who, name),
                      did_you_mean(name, known));
  }
}

// A service that waits for itself would never start. `done` has those of whom that is known.
void refuse_cycle(const Services& services, const ServicePlan& plan,
                  std::vector<std::string>& above, std::set<std::string>& done) {
  if (done.contains(plan.name)) return;
  above.push_back(plan.name);
  if (std::ranges::count(above, plan.name) > 1) {
    throw plan.place.error(fmt::format("`depends_on` has a cycle: {}", fmt::join(above, " -> ")));
  }
  for (const ServiceDependency& need : plan.needs) {
    refuse_cycle(services, *services.find(need.service), above, done);
  }
  above.pop_back();
  done.insert(plan.name);
}

// Requires that there is no cycle. Each pass follows one more job.
void mark_users_of_databases(Services& services) {
  const auto leads_to_database = [&](const ServiceDependency& need) {
    const ServicePlan& needed = *services.find(need.service);
    return system_of_image(needed.image) != nullptr || (needed.is_job && needed.needs_database);
  };
  for (bool has_changed = true; std::exchange(has_changed, false);) {
    for (ServicePlan& plan : services.plans) {
      if (plan.needs_database || std::ranges::none_of(plan.needs, leads_to_database)) continue;
      plan.needs_database = has_changed = true;
    }
  }
}

// links: ["db:database"] gives a service another name, which all nodes then know.
void add_link_aliases(Services& services, const YamlTree& root, const ComposeContext& reading) {
  std::map<std::string, std::string> linked_by_alias;
  for (const auto& [name, service] : root.find("services")->fields) {
    const YamlTree* const links = service.find("links");
    if (links == nullptr || services.find(name) == nullptr) continue;
    for (const YamlTree& link : links->items) {
      const std::size_t colon = link.text.find(':');
      ServicePlan* const linked = service_named(services, link.text.substr(0, colon));
      if (linked == nullptr || colon == std::string::npos) continue;
      const std::string alias = link.text.substr(colon + 1);
      const std::string& first = linked_by_alias.try_emplace(alias, linked->name).first->second;
      if (first != linked->name) {
        throw reading.error(
            link, fmt::format("`{}` is a name of both {} and {}", alias, first, linked->name),
            "all nodes share one list of host names, so use the services' own names");
      }
      linked->aliases.push_back(alias);
    }
  }
}

void note_shared_aliases(const Services& services, ComposeContext& reading) {
  std::map<std::string, std::string> owners;
  for (const ServicePlan& plan : services.plans) {
    for (const std::string& alias : plan.aliases) {
      const std::string& first = owners.try_emplace(alias, plan.name).first->second;
      if (first == plan.name) continue;
      reading.notes.push_back(
          fmt::format("{}:{}: {} and {} have the alias {}, so all its callers may reach only {}",
                      plan.place.file, plan.place.line, first, plan.name, alias, first));
    }
  }
}

void connect(Services& services, const Wish& wish) {
  for (ServicePlan& plan : services.plans) {
    std::erase_if(plan.needs, [&](const ServiceDependency& need) {
      const bool is_left_out = std::ranges::count(wish.wish.left_out, need.service) > 0;
      return services.find(need.service) == nullptr && (is_left_out || !need.is_required);
    });
    std::vector<std::string> needed;
    for (const ServiceDependency& need : plan.needs) needed.push_back(need.service);
    expect_services(services, needed, fmt::format("`depends_on` of {}", plan.name), plan.place);
    for (const ServiceDependency& need : plan.needs) {
      if (need.state == ServiceState::completed)
        service_named(services, need.service)->is_job = true;
    }
  }
  for (const std::string& job : wish.jobs) service_named(services, job)->is_job = true;
  std::set<std::string> done;
  for (const ServicePlan& plan : services.plans) {
    std::vector<std::string> above;
    refuse_cycle(services, plan, above, done);
  }
  mark_users_of_databases(services);
}

// Clients have the names c1, c2 ...
bool is_name_of_client(const std::string& name) {
  return name.size() > 1 && name[0] == 'c' &&
         name.find_first_not_of("0123456789", 1) == std::string::npos;
}

void name_containers(Services& services) {
  for (std::size_t i = 0; i < services.plans.size(); ++i) {
    const ServicePlan& plan = services.plans[i];
    if (plan.is_job) continue;
    const bool is_plain = plan.replicas == 1 && !is_name_of_client(plan.name);
    for (int number = 1; number <= plan.replicas; ++number) {
      services.nodes.push_back({is_plain ? plan.name : fmt::format("{}-{}", plan.name, number), i});
    }
  }
  std::set<std::string> names;
  for (const ServicePlan& plan : services.plans) {
    if (plan.is_job) names.insert(plan.name);
  }
  for (const ServiceNode& node : services.nodes) {
    if (names.insert(node.name).second) continue;
    throw services.plans[node.service].place.error(
        fmt::format("two containers would be named {}", node.name), "rename a service");
  }
  constexpr std::size_t most = 99;
  if (services.nodes.size() <= most) return;
  throw services.plans.front().place.error(
      fmt::format("the file has {} containers, but a run can have at most {} nodes",
                  services.nodes.size(), most));
}

// Until a service and all that it waits for may be healthy.
std::chrono::milliseconds timeout_for(const Services& services, const ServicePlan& plan,
                                      std::map<std::string, std::chrono::milliseconds>& known) {
  if (const auto found = known.find(plan.name); found != known.end()) return found->second;
  std::chrono::milliseconds before{0};
  for (const ServiceDependency& need : plan.needs) {
    before = std::max(before, timeout_for(services, *services.find(need.service), known));
  }
  constexpr std::chrono::milliseconds most = std::chrono::minutes(30);
  const auto own = plan.health ? plan.health->healthy_within : std::chrono::milliseconds(0);
  return known[plan.name] = std::min(before + own, most);
}

std::chrono::milliseconds timeout_of(const Services& services) {
  std::chrono::milliseconds longest{0};
  std::map<std::string, std::chrono::milliseconds> known;
  for (const ServicePlan& plan : services.plans) {
    longest = std::max(longest, timeout_for(services, plan, known));
  }
  return longest + std::chrono::minutes(1);
}

// The environment first, then .env beside the compose file.
VariableLookup with_env_file(const fs::path& folder, const VariableLookup& value_of) {
  const fs::path file = folder / ".env";
  std::error_code missing;
  if (!fs::is_regular_file(file, missing)) return value_of;
  const VariableList list = read_variable_file(read_file(file), file.string(), value_of);
  return [value_of, beside = std::map(list.begin(), list.end())](
             const std::string& name) -> std::optional<std::string> {
    if (auto value = value_of(name)) return value;
    const auto found = beside.find(name);
    return found == beside.end() ? std::nullopt : found->second;
  };
}

void mark_as_override(YamlTree& tree) {
  tree.is_from_override = true;
  for (YamlTree& item : tree.items) mark_as_override(item);
  for (auto& [name, value] : tree.fields) mark_as_override(value);
}

// All documents of the file and of its override file as one, with their variables still in place.
YamlTree merged_documents(std::string_view text, const ComposeContext& reading) {
  YamlTree root;
  for (YamlTree& document : read_yaml(text, reading.file))
    merge_override(root, std::move(document));
  if (reading.override_file.empty()) return root;
  for (YamlTree& document : read_yaml(read_file(reading.override_file), reading.override_file)) {
    mark_as_override(document);
    merge_override(root, std::move(document));
  }
  return root;
}

// Compose sorts what it prints. This restores the order of the source, on which the nodes' numbers
// and addresses depend, and the places. What is not in the source gets the place of its parent.
void take_places(YamlTree& printed, const YamlTree& source) {
  printed.line = source.line;
  printed.column = source.column;
  printed.is_from_override = source.is_from_override;
  const YamlTree parent{.text = {},
                        .items = {},
                        .fields = {},
                        .line = source.line,
                        .column = source.column,
                        .is_from_override = source.is_from_override};
  const bool is_alike = printed.items.size() == source.items.size();
  for (std::size_t i = 0; i < printed.items.size(); ++i) {
    take_places(printed.items[i], is_alike ? source.items[i] : parent);
  }
  const FieldIndex index = index_of_fields(source);
  const auto position = [&](const YamlField& field) {
    const auto found = index.find(field.name);
    return found == index.end() ? source.fields.size() : found->second;
  };
  for (YamlField& field : printed.fields) {
    const std::size_t at = position(field);
    take_places(field.value, at == source.fields.size() ? parent : source.fields[at].value);
  }
  std::ranges::stable_sort(printed.fields, {}, position);
}

std::string folder_name(const ComposeContext& reading) {
  const std::string folder = reading.folder.filename().string();
  return folder.empty() ? "compose" : folder;
}

std::string project_of(const YamlTree& root, const ComposeContext& reading,
                       std::set<std::string>& unset) {
  std::string given = reading.value_of("COMPOSE_PROJECT_NAME").value_or("");
  if (const YamlTree* const name = root.find("name"); name != nullptr && given.empty()) {
    YamlTree filled = *name;
    fill_in_variables(filled, reading, unset);
    given = reading.text(filled, "name");
  }
  return given.empty() ? folder_name(reading) : given;
}

ComposeContext begin_reading(const std::string& file, const VariableLookup& value_of) {
  const fs::path folder = fs::path(file).parent_path();
  return {file, folder, with_env_file(folder, value_of), {}, override_file_of(file)};
}

// A name in `leave_out` may be that of a service that has since been removed, so only a likely
// typo is refused.
void refuse_misspelled_left_out(const YamlTree& all, const Services& services) {
  std::vector<std::string> started;
  for (const ServicePlan& plan : services.plans) started.push_back(plan.name);
  for (const std::string& name : services.wish.left_out) {
    const std::string nearest = nearest_word(name, started);
    if (all.find(name) != nullptr || nearest.empty()) continue;
    throw services.wish.client.place().error(
        fmt::format("`x-faultrig.leave_out` names `{}`, which is not a service of this file", name),
        fmt::format("did you mean `{}`?", nearest));
  }
}

// Compose does not print the services of other profiles, so this takes the file as it was written.
void note_inactive_services(const YamlTree& source, Services& services) {
  const YamlTree* const all = source.find("services");
  if (all == nullptr) return;
  if (source.find("include") == nullptr) refuse_misspelled_left_out(*all, services);
  for (const auto& [name, service] : all->fields) {
    const ServicePlan* const plan = services.find(name);
    const bool is_inactive = plan == nullptr ? service.find("profiles") != nullptr
                                             : plan->replicas == 0 && !plan->is_job;
    if (!is_inactive || std::ranges::count(services.wish.left_out, name) > 0) continue;
    services.notes.push_back(fmt::format(
        "{}:{}: service {} has {}",
        service.is_from_override ? services.override_file : services.file, service.line, name,
        plan == nullptr ? "a profile and is not started; COMPOSE_PROFILES enables profiles"
                        : "0 replicas and is not started"));
    if (service.find("ports") == nullptr) services.unstarted.push_back(name);
  }
}

// `root` has no variables left.
Services services_of(const YamlTree& root, const std::string& project,
                     const std::set<std::string>& unset, ComposeContext& reading) {
  const YamlTree* const found = root.find("services");
  if (found == nullptr || !found->is_map() || found->fields.empty()) {
    throw reading.error(root, "this is not a compose file: it has no `services`");
  }
  const Wish wish = read_wish(root, reading);
  Services services;
  services.file = reading.file;
  services.override_file = reading.override_file;
  services.project = project;
  for (const auto& [name, service] : found->fields) {
    refuse_service_name(name, service, reading);
    if (!is_on(service, reading) || std::ranges::count(wish.wish.left_out, name) > 0) continue;
    // Jobs are not nodes, so this is generous. It keeps the comparisons of services below cheap.
    constexpr std::size_t max_services = 1000;
    if (services.plans.size() == max_services) {
      throw reading.error(
          *found,
          fmt::format("the file has more than {} services, but a run can have at most 99 nodes",
                      max_services));
    }
    services.plans.push_back(read_service(name, service, root, reading));
  }
  expect_services(services, wish.jobs, "`x-faultrig.jobs`", wish.wish.client.place());
  expect_services(services, wish.wish.ask, "`x-faultrig.ask`", wish.wish.client.place());
  connect(services, wish);
  add_link_aliases(services, root, reading);
  name_containers(services);
  if (services.nodes.empty()) throw reading.error(root, "this file has no service to run");
  merge_service_networks(services, reading);
  note_shared_aliases(services, reading);
  services.wish = wish.wish;
  services.ready_within = timeout_of(services);
  for (const std::string& name : unset) {
    reading.notes.push_back(
        fmt::format("{}: the variable {} is not set, so it is empty", reading.file, name));
  }
  services.notes = std::move(reading.notes);
  return services;
}

// Adds the services of included files to `source`, whatever their profiles.
void add_included_services(ComposeProgram program, const std::vector<std::string>& files,
                           YamlTree& source) {
  program.command.insert(program.command.end(), {"--profile", "*"});
  const ComposeConfig config = compose_config(program, files);
  if (!config.error.empty()) return;
  for (YamlTree& all : read_yaml(config.text, "the output of `docker compose config`")) {
    take_places(all, source);
    source = std::move(all);
  }
}

Services read_after_rejection(const std::string& why, std::string_view text,
                              const std::string& file, const VariableLookup& value_of) {
  try {
    Services services = read_compose(text, file, value_of);
    services.notes.push_back(fmt::format("{}: Docker Compose rejects this file: {}", file, why));
    return services;
  } catch (const NeedsCompose&) {
    throw UsageError("Docker Compose rejects this file: " + why, "", file);
  }
}

}  // namespace

std::optional<ComposeProgram> find_compose() {
  const char* const variable = std::getenv("FAULTRIG_COMPOSE");
  const std::string named = variable == nullptr ? "" : variable;
  if (named == "builtin") return std::nullopt;
  if (named.empty()) {
    if (auto plugin = try_compose({"docker", "compose"})) return plugin;
    return try_compose({"docker-compose"});
  }
  if (auto program = try_compose({named})) return program;
  throw UsageError(fmt::format("FAULTRIG_COMPOSE={} is not Docker Compose 2 or newer", named),
                   "set it to the path of docker-compose, or to `builtin`");
}

std::vector<std::string> compose_command(const ComposeProgram& program,
                                         const std::vector<std::string>& files) {
  std::vector<std::string> words = program.command;
  for (const std::string& file : files) words.insert(words.end(), {"--file", file});
  return words;
}

ComposeConfig compose_config(const ComposeProgram& program, const std::vector<std::string>& files) {
  std::vector<std::string> words = compose_command(program, files);
  words.emplace_back("config");
  const ChildResult result = run_child_process(words, ChildOutput::output_and_errors);
  ComposeConfig config;
  std::istringstream lines(result.output);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("time=\"") || line.starts_with("WARN[") || line.starts_with("WARNING: ")) {
      note_unset_variable(line, config.unset);
    } else {
      text += line + "\n";
    }
  }
  if (result.exit_code != 0) {
    config.error = text.substr(0, text.find_last_not_of('\n') + 1);
    if (config.error.empty()) config.error = fmt::format("exit {}", result.exit_code);
    return config;
  }
  // Compose doubles every dollar sign, so that its output is a compose file again.
  for (std::size_t i = 0; i < text.size(); ++i) {
    config.text += text[i];
    if (text.compare(i, 2, "$$") == 0) ++i;
  }
  return config;
}

Services read_compose(std::string_view text, const std::string& file,
                      const VariableLookup& value_of) {
  ComposeContext reading = begin_reading(file, value_of);
  YamlTree root = merged_documents(text, reading);
  if (const YamlTree* const include = root.find("include")) {
    throw NeedsCompose("`include`", reading.location_of(*include).file, *include);
  }
  std::set<std::string> unset;
  const std::string project = project_of(root, reading, unset);
  reading.value_of = [project, others = reading.value_of](const std::string& name) {
    return name == "COMPOSE_PROJECT_NAME" ? normalized_project(project) : others(name);
  };
  fill_in_variables(root, reading, unset);
  Services services = services_of(root, project, unset, reading);
  note_inactive_services(root, services);
  services.reader = "faultrig's built-in reader";
  return services;
}

Services read_with_compose(const ComposeProgram& program, std::string_view text,
                           const std::string& file, const VariableLookup& value_of) {
  ComposeContext reading = begin_reading(file, value_of);
  std::vector<std::string> files = {file};
  if (!reading.override_file.empty()) files.push_back(reading.override_file);
  const ComposeConfig config = compose_config(program, files);
  if (!config.error.empty()) return read_after_rejection(config.error, text, file, value_of);
  YamlTree root;
  for (YamlTree& document : read_yaml(config.text, "the output of `docker compose config`")) {
    root = std::move(document);
  }
  YamlTree source;
  try {
    source = merged_documents(text, reading);
  } catch (const UsageError&) {  // then messages have no line numbers
  }
  take_places(root, source);
  std::set<std::string> unset = config.unset;
  std::string project = project_of(source, reading, unset);
  // Compose prints the name in lower case, and runs have always been named as it is written.
  const YamlTree* const name = root.find("name");
  if (name != nullptr && name->text != normalized_project(project)) project = name->text;
  Services services = services_of(root, project, unset, reading);
  if (source.find("include") != nullptr) add_included_services(program, files, source);
  note_inactive_services(source, services);
  services.reader = fmt::format("Docker Compose (version {})", program.version);
  services.compose = compose_command(program, files);
  return services;
}

Services read_compose_file(const std::string& path) {
  const std::string file = fs::absolute(path).lexically_normal().string();
  const VariableLookup here = [](const std::string& name) -> std::optional<std::string> {
    const char* const value = std::getenv(name.c_str());
    return value == nullptr ? std::nullopt : std::optional<std::string>(value);
  };
  try {
    const std::string text = read_file(file);
    const std::optional<ComposeProgram> program = find_compose();
    return program ? read_with_compose(*program, text, file, here) : read_compose(text, file, here);
  } catch (const EnvironmentError& error) {
    throw UsageError(error.what(), "give the path of a compose file");
  }
}

}  // namespace faultrig::live
