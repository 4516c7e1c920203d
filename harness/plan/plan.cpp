#include "harness/plan/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "checkers/history/whole.hpp"
#include "harness/backend_traits.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/keys/plan_keys.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/plan_tables.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t largest = INT64_MAX;

// TOML integers end at 2^63 - 1; a larger seed is written as a string of digits.
std::optional<std::uint64_t> read_seed(const Options& run) {
  if (!run.has("seed")) return std::nullopt;
  if (!run.entries().at("seed").value.is_string()) {
    return static_cast<std::uint64_t>(run.integer("seed", 0, 0, largest));
  }
  const std::string text = run.text("seed", "");
  const auto seed = whole<std::uint64_t>(text);
  if (!seed) {
    throw run.error("seed",
                    fmt::format("`run.seed` is \"{}\", which is not an integer from 0 to {}", text,
                                UINT64_MAX));
  }
  return seed;
}

// Where the values are that are no Options.
void note_places(const TomlTable& root, RunPlan& plan) {
  for (const char* name : {"run", "target", "nemesis", "check", "expect"}) {
    const auto table = root.tables.find(name);
    if (table == root.tables.end()) continue;
    const Options& options = table->second.options;
    plan.places[name] = options.place();
    for (const auto& [key, entry] : options.entries()) {
      plan.places[fmt::format("{}.{}", name, key)] = options.place(key);
    }
  }
}

void read_run(const DeclaredOptions& run, TargetComes target, RunPlan& plan) {
  plan.name = run.text("name", plan.name);
  if (!is_run_name(plan.name)) {
    throw run.error(
        "name", fmt::format("`run.name` is \"{}\", which is not a valid folder name", plan.name),
        "use up to 64 letters, digits, - and _");
  }
  plan.target = run.text("target", "");
  if (plan.target.empty() && target == TargetComes::in_the_plan) {
    throw run.error("target", "`run.target` is missing: it names the system to test",
                    "name a bundled target, or the path of a target.toml");
  }
  plan.seed = read_seed(run);
  read_fields(run, plan);
}

// `from` without the named options, and without those that are tables of their own.
Options without(const TomlTable& from, const std::vector<std::string>& names,
                const std::string& file) {
  Options rest(file, from.options.table(), from.line, from.column);
  for (const auto& [name, entry] : from.options.entries()) {
    if (std::find(names.begin(), names.end(), name) != names.end()) continue;
    rest.set(name, entry.value, entry.line, entry.column);
  }
  return rest;
}

void read_nemesis(const TomlTable& nemesis, RunPlan& plan) {
  plan.faults = nemesis.options.texts("faults", {});
  plan.has_given_faults = nemesis.options.has("faults");
  if (plan.faults == std::vector<std::string>{"none"}) plan.faults.clear();
  std::vector<std::string> elsewhere = {"faults", "script"};
  for (const auto& [family, table] : nemesis.tables) {
    if (family == "script") continue;
    plan.fault_options.push_back(table.plain());
    elsewhere.push_back(family);
  }
  for (const auto& [name, list] : nemesis.lists) {
    if (name != "script") {
      throw list.front().options.error("", fmt::format("unknown list `nemesis.{}`", name),
                                       "the only list of tables is [[nemesis.script]]");
    }
  }
  for (const TomlTable& step : nemesis.list("script")) plan.fault_script.push_back(step.plain());
  plan.nemesis_options = without(nemesis, elsewhere, plan.file);
}

void read_workload(const TomlTable& workload, RunPlan& plan) {
  for (const TomlTable& step : workload.list("script")) {
    plan.workload_script.push_back(step.plain());
  }
  if (!workload.lists.contains("script")) {
    plan.workload_options = workload.plain();
    return;
  }
  workload.expect_only_tables({"script"});
  plan.workload_options = without(workload, {"script"}, plan.file);
}

void read_check(const DeclaredOptions& check, RunPlan& plan) {
  plan.check_steps = static_cast<std::uint64_t>(check.integer("steps"));
  plan.check_bytes = static_cast<std::uint64_t>(check.integer("megabytes")) << 20;
  plan.check_threads = static_cast<unsigned>(check.integer("threads"));
  read_fields(check, plan);
}

void read_expect(const DeclaredOptions& expect, RunPlan& plan) {
  plan.expected_verdict = expect.text("verdict");
  if (std::ranges::count(expect.key("verdict").choices, plan.expected_verdict) == 0) {
    throw expect.error("verdict", fmt::format("`expect.verdict` is \"{}\"", plan.expected_verdict),
                       "a plan can expect \"valid\" or \"invalid\"");
  }
  plan.expected_checker = expect.text("checker", "");
  if (plan.expected_checker == "check_history") plan.expected_checker = "judge";  // as it is stored
  plan.expected_finding = expect.text("finding", "");
  if (!plan.expected_finding.empty()) {
    if (plan.expected_verdict == "valid") {
      throw expect.error("finding", "a valid run has no finding", "remove `expect.verdict`");
    }
    plan.expected_verdict = "invalid";
  }
  read_fields(expect, plan);
}

// --- writing ---

Value list_of(const std::vector<std::string>& texts) {
  return Value(Value::List(texts.begin(), texts.end()));
}

PlanTable table_of(std::string name, const Options& options) {
  PlanTable table{std::move(name)};
  for (const auto& [key, entry] : options.entries()) table.values.emplace_back(key, entry.value);
  return table;
}

// Those of `options` after one that has a place of its own in the plan.
PlanTable table_of(std::string name, std::pair<std::string, Value> first, const Options& options) {
  PlanTable table = table_of(std::move(name), options);
  table.values.insert(table.values.begin(), std::move(first));
  return table;
}

void add_steps(const std::string& name, const std::vector<Options>& script,
               std::vector<PlanTable>& tables) {
  for (const Options& step : script) {
    tables.push_back(table_of(name, step));
    tables.back().is_one_of_several = true;
  }
}

PlanTable run_table(const RunPlan& plan) {
  Options run("", "run");
  run.set("name", plan.name);
  run.set("target", plan.target);
  if (plan.seed) {
    const bool fits = *plan.seed <= static_cast<std::uint64_t>(largest);
    run.set("seed", fits ? Value(*plan.seed) : Value(fmt::format("{}", *plan.seed)));
  }
  write_fields(plan, run);
  return table_of("run", run);
}

PlanTable check_table(const RunPlan& plan) {
  Options check("", "check");
  check.set("steps", plan.check_steps);
  check.set("megabytes", plan.check_bytes >> 20);
  check.set("threads", plan.check_threads);
  write_fields(plan, check);
  return table_of("check", check);
}

PlanTable expect_table(const RunPlan& plan) {
  Options expect("", "expect");
  expect.set("verdict", plan.expected_verdict);
  expect.set("checker", plan.expected_checker);
  if (!plan.expected_finding.empty()) expect.set("finding", plan.expected_finding);
  write_fields(plan, expect);
  return table_of("expect", expect);
}

}  // namespace

const std::vector<std::string>& backend_names() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const BackendTraits& traits : all_backend_traits) all.emplace_back(traits.name);
    return all;
  }();
  return names;
}

Options backend_options(const RunPlan& plan, const std::string& backend) {
  const auto found = plan.backend_options.find(backend);
  return found == plan.backend_options.end() ? Options(plan.file, backend) : found->second;
}

SourcePlace place_of(const RunPlan& plan, std::string_view path) {
  for (const std::string_view known : {path, path.substr(0, path.find('.')), {"run"}}) {
    const auto found = plan.places.find(known);
    if (found != plan.places.end()) return found->second;
  }
  return {plan.file};
}

bool is_scripted(const RunPlan& plan) {
  return plan.nemesis_options.boolean("scripted", false) || !plan.fault_script.empty();
}

bool requires_all_faults(const RunPlan& plan) {
  return plan.nemesis_options.boolean("require_all", true);
}

bool requires_named_kinds(const RunPlan& plan) {
  return requires_all_faults(plan) && !is_scripted(plan) && plan.has_own_system() &&
         !traits_of(plan.backend).is_simulated && !traits_of(plan.backend).is_deterministic;
}

std::vector<std::string> fault_words(const RunPlan& plan) {
  std::vector<std::string> words = plan.faults;
  for (const Options& step : plan.fault_script) {
    if (step.has("fault")) words.push_back(step.text("fault", ""));
  }
  for (const Options& options : plan.fault_options) {
    // A plan with a script draws no faults, and may hold anything here.
    if (options.table() != "nemesis.swarm" || is_scripted(plan)) continue;
    for (std::string& kind : options.texts("allow", {})) words.push_back(std::move(kind));
  }
  return words;
}

std::string node_name(const RunPlan& plan, int place) {
  // Containers and the replicas of services have names of their own.
  const auto own = plan.backend_options.find(plan.backend);
  const BackendTraits traits = traits_of(plan.backend);
  if ((traits.runs_in_containers || traits.runs_in_namespaces) &&
      own != plan.backend_options.end()) {
    const std::vector<std::string> names = own->second.texts("names", {});
    if (static_cast<std::size_t>(place) < names.size())
      return names[static_cast<std::size_t>(place)];
  }
  return fmt::format("n{}", plan.first_node + place);
}

bool is_run_name(std::string_view text) {
  return text.size() <= 64 && std::all_of(text.begin(), text.end(), [](unsigned char c) {
           return std::isalnum(c) != 0 || c == '-' || c == '_';
         });
}

RunPlan read_plan(std::string_view toml, const std::string& file) {
  refuse_newer_plan(toml, file);
  return read_plan(read_toml(toml, file), file);
}

RunPlan read_plan(const TomlTable& root, const std::string& file, TargetComes target_comes) {
  const Key& keys = declared::plan();
  root.expect_only_tables(keys.names());
  root.options.expect_only(keys.names());  // a plain value of such a name is refused by table()
  RunPlan plan;
  plan.file = file;
  const bool has_run = root.tables.contains("run") || root.options.has("run");
  if (!has_run && !root.lists.contains("run") && target_comes == TargetComes::in_the_plan) {
    throw UsageError("the table [run] is missing",
                     "a plan must contain at least [run] target = \"...\"", file, 1, 1);
  }
  note_places(root, plan);
  read_run(plain_table(root, keys, "run"), target_comes, plan);
  const TomlTable& target = root.table("target");
  target.plain();
  plan.bugs = target.options.texts("bugs", {});
  plan.target_options = without(target, {"bugs"}, file);
  plan.client_options = root.table("client").plain();
  read_workload(root.table("workload"), plan);
  for (const std::string& backend : backend_names()) {
    for (const std::string& name : {backend, shown_backend(backend)}) {
      if (!root.tables.contains(name) && !root.options.has(name) && !root.lists.contains(name)) {
        continue;
      }
      const Options& options = root.table(name).plain();
      plan.backend_options.try_emplace(backend, options).first->second.take(options);
    }
  }
  read_nemesis(root.table("nemesis"), plan);
  read_check(plain_table(root, keys, "check"), plan);
  read_expect(plain_table(root, keys, "expect"), plan);
  return plan;
}

RunPlan read_plan_file(const std::string& path, TargetComes target) {
  try {
    const std::string toml = read_file(path);
    refuse_newer_plan(toml, path);
    return read_plan(read_toml(toml, path), path, target);
  } catch (const EnvironmentError& error) {
    throw UsageError(error.what(), "name the path of a plan (TOML)");
  }
}

std::string PlanTable::header() const {
  return is_one_of_several ? fmt::format("[[{}]]", name) : fmt::format("[{}]", name);
}

std::vector<PlanTable> tables_of(const RunPlan& plan) {
  std::vector<PlanTable> tables = {
      run_table(plan), table_of("target", {"bugs", list_of(plan.bugs)}, plan.target_options)};
  if (!plan.client_options.entries().empty()) {
    tables.push_back(table_of("client", plan.client_options));
  }
  tables.push_back(table_of("workload", plan.workload_options));
  add_steps("workload.script", plan.workload_script, tables);
  for (const auto& [backend, options] : plan.backend_options) {
    tables.push_back(table_of(backend, options));
  }
  tables.push_back(table_of("nemesis", {"faults", list_of(plan.faults)}, plan.nemesis_options));
  for (const Options& family : plan.fault_options) {
    const std::string& path = family.table();
    tables.push_back(table_of("nemesis." + toml_key(path.substr(path.find('.') + 1)), family));
  }
  add_steps("nemesis.script", plan.fault_script, tables);
  tables.push_back(check_table(plan));
  tables.push_back(expect_table(plan));
  return tables;
}

std::string to_toml(const RunPlan& plan) {
  std::string out = plan_headline();
  const char* space = "";
  for (const PlanTable& table : tables_of(plan)) {
    out += space + table.header() + "\n";
    for (const auto& [key, value] : table.values) {
      out += fmt::format("{} = {}\n", toml_key(key), toml_value(value));
    }
    space = "\n";
  }
  return out;
}

}  // namespace faultrig
