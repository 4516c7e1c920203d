#include "campaign/grade/lab.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "campaign/grade/lab_keys.hpp"
#include "campaign/seeds.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/plan_tables.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/sim/settings.hpp"
#include "harness/store.hpp"

namespace faultrig {

using declared::plan_tables_of_labs;

struct LabSchedule {
  RunPlan plan;       // simulated, without target and seed
  std::string tells;  // what happens in it, for students; may be empty
  std::string name;   // of its scenario; empty for an [[item.schedule]]
  bool is_variant = false;
};

// The tables [schedule.NAME] that the item names in `schedules`; they belong to `lab`. Throws
// UsageError.
std::vector<const TomlTable*> named_schedules(const TomlTable& lab, const TomlTable& item);

// The variants of those, unless the item names them too. Throws UsageError.
std::vector<const TomlTable*> variants_for(const TomlTable& lab, const TomlTable& item);

// One for each [[item.schedule]], for each that the item names, and for each of their variants,
// over lab and item; one where it has none. Throws UsageError.
std::vector<LabSchedule> schedules_of_item(const TomlTable& lab, const TomlTable& item,
                                           const std::string& file);

namespace {

// The same table under the path that it has in a plan of its own, keeping its places in the file.
TomlTable moved_to(const std::string& path, const TomlTable& from, const std::string& file) {
  TomlTable table;
  table.line = from.line;
  table.column = from.column;
  const std::string own_file = from.options.place().file;  // it may have been included
  table.options = Options(own_file.empty() ? file : own_file, path, from.line, from.column);
  table.options.take(from.options);
  const auto below = [&](const std::string& name) {
    return path.empty() ? name : path + "." + name;
  };
  for (const auto& [name, inner] : from.tables) {
    table.tables.emplace(name, moved_to(below(name), inner, file));
  }
  for (const auto& [name, list] : from.lists) {
    for (const TomlTable& inner : list) {
      table.lists[name].push_back(moved_to(below(name), inner, file));
    }
  }
  return table;
}

// Key by key; a list of tables takes the place of another one.
void lay_over(TomlTable& below, const TomlTable& above) {
  below.options.take(above.options);
  for (const auto& [key, entry] : above.options.entries()) {
    below.tables.erase(key);
    below.lists.erase(key);
  }
  for (const auto& [name, table] : above.tables) {
    const auto [at, is_new] = below.tables.try_emplace(name, table);
    if (!is_new) lay_over(at->second, table);
  }
  for (const auto& [name, list] : above.lists) below.lists.insert_or_assign(name, list);
}

void refuse_given(const Options& run, const char* key, const char* why) {
  if (run.has(key)) throw run.error(key, std::string("a lab cannot set `run.") + key + "`", why);
}

// Later parts win.
RunPlan plan_of(const std::vector<const TomlTable*>& parts, const std::string& file) {
  const TomlTable& item = *parts.back();
  TomlTable plan;
  plan.options = Options(file, "", 1, 1);
  for (const TomlTable* part : parts) {
    TomlTable own;
    for (const std::string& name : plan_tables_of_labs()) {
      if (part->tables.contains(name)) {
        own.tables.emplace(name, moved_to(name, part->tables.at(name), file));
      } else {
        part->table(name);  // refuses what is no table
      }
    }
    lay_over(plan, own);
  }
  TomlTable& run = plan.tables.try_emplace("run").first->second;
  if (run.line == 0) run.options = Options(file, "run", item.line, item.column);
  refuse_given(run.options, "target", "the target is always the submitted program");
  refuse_given(run.options, "seed", "set lab.seeds, which applies to all items");
  refuse_given(run.options, "backend",
               "labs are graded in virtual time, so that grades do not depend on the host");
  run.options.set("target", "submission", run.line, run.column);
  run.options.set("backend", "sim", run.line, run.column);
  return read_plan(plan, file);
}

// In the order of the enumeration.
const std::vector<std::string>& guarantee_words() {
  return declared::program_item().at("guarantee").choices;
}

// How many percent of the requests, when nothing else is said: a program that serves nobody breaks
// no promise.
int default_answers(Guarantee guarantee) {
  switch (guarantee) {
    case Guarantee::works:
    case Guarantee::efficient:
      return 90;
    case Guarantee::safe:
    case Guarantee::durable:
      return 10;
    case Guarantee::recovers:  // whether clients are served after the faults is what it asks
    case Guarantee::finds:
      break;
  }
  return 0;
}

std::string required(const Options& options, const char* key, const char* example) {
  std::string text = options.text(key, "");
  if (!text.empty()) return text;
  throw options.error(key, fmt::format("`{}.{}` is missing", options.table(), key),
                      fmt::format("for example {} = {}", key, example));
}

std::string read_name(const Options& options, const char* key, const char* example) {
  std::string name = required(options, key, example);
  if (is_run_name(name)) return name;
  throw options.error(key, fmt::format("`{}.{}` is \"{}\"", options.table(), key, name),
                      "use up to 64 letters, digits, - and _");
}

// The kit finds the student's code in the tree, and builds it together with its own.
LabProgram read_mit_program(const DeclaredOptions& options) {
  const std::vector<std::string>& services = options.key("service").choices;
  const std::string service = required(options, "service", "\"raft\"");
  if (std::ranges::count(services, service) == 0) {
    throw options.error("service", fmt::format("the kit `mit` has no service `{}`", service),
                        did_you_mean(service, services));
  }
  return {"raft.go", mit_kit, {"go", "build", service}, {"./node.bin"}, false};
}

LabProgram read_program(const Options& given) {
  if (given.text("kit", "") == mit_kit) return read_mit_program({given, declared::mit_program()});
  const DeclaredOptions options(given, declared::own_program());
  LabProgram program{required(options, "file", "\"register.py\""), options.text("kit", ""),
                     options.texts("build", {}), options.texts("command", {}),
                     options.boolean("threads")};
  if (!program.command.empty()) return program;
  throw options.error("command", "`program.command` is missing: it specifies how to start a node",
                      "for example command = [\"python3\", \"register.py\"]");
}

TestedTarget read_tests(const DeclaredOptions& options) {
  TestedTarget tests{required(options, "target", "\"raft_kv\""),
                     required(options, "file", "\"plan.toml\"")};
  if (has_file_ending(tests.file, ".toml") || has_file_ending(tests.file, ".lua")) return tests;
  throw options.error("file", fmt::format("`tests.file` is \"{}\"", tests.file),
                      "students' tests must be a plan (plan.toml) or a model (model.lua)");
}

void read_limits(const DeclaredOptions& options, Lab& lab) {
  lab.limits.processes = options.small_integer("processes");
  lab.limits.memory_mb = options.small_integer("memory_mb");
  lab.limits.cpu_s = options.small_integer("cpu_s");
  lab.limits.disk_mb = options.small_integer("disk_mb");
  lab.sent_mb = options.small_integer("sent_mb");
}

Guarantee read_guarantee(const Options& item, bool is_of_tests) {
  if (is_of_tests) {
    if (!item.has("guarantee")) return Guarantee::finds;
    throw item.error("guarantee", "students' tests are graded by the bugs that they find",
                     "remove `guarantee`");
  }
  const std::string word = required(item, "guarantee", "\"safe\"");
  const std::vector<std::string>& known = guarantee_words();
  const auto found = std::ranges::find(known, word);
  if (found != known.end()) return static_cast<Guarantee>(found - known.begin());
  throw item.error("guarantee", fmt::format("unknown guarantee `{}`", word),
                   did_you_mean(word, known));
}

std::string read_visibility(const DeclaredOptions& item) {
  const std::vector<std::string>& known = item.key("visibility").choices;
  std::string word = item.text("visibility");
  if (strings::is_among(word, known)) return word;
  throw item.error("visibility", fmt::format("`item.visibility` is \"{}\"", word),
                   did_you_mean(word, known));
}

// What a table says, wherever it stands in the file.
std::string text_of(const TomlTable& table, const std::vector<std::string>& left_out = {}) {
  std::string text = "{";
  for (const auto& [key, entry] : table.options.entries()) {
    if (strings::is_among(key, left_out)) continue;
    text += key + "=" + entry.value.to_string() + ";";
  }
  for (const auto& [name, inner] : table.tables) text += name + text_of(inner);
  for (const auto& [name, list] : table.lists) {
    for (const TomlTable& one : list) text += name + text_of(one);
  }
  return text + "}";
}

std::string grading_inputs(const TomlTable& item, const TomlTable& root) {
  std::string text = text_of(item, {"title", "points", "hint", "visibility"});
  for (const std::string& name : plan_tables_of_labs()) {
    if (root.tables.contains(name)) text += name + text_of(root.tables.at(name));
  }
  for (const TomlTable* schedule : named_schedules(root, item)) text += text_of(*schedule);
  for (const TomlTable* variant : variants_for(root, item)) text += text_of(*variant);
  return text;
}

// A program may rely on the latency that its handout states, and get nowhere with a higher one.
void add_variants_of_slow(std::vector<LabSchedule>& schedules, std::chrono::milliseconds stated,
                          LabItem& item) {
  item.graded_by += fmt::format("stated_latency_ms={}", stated.count());
  const std::int64_t stated_us = std::chrono::microseconds(stated).count();
  for (std::size_t turn = 0, count = schedules.size(); turn < count; ++turn) {
    const sim::SimEnvironmentOptions world = sim::read_world(schedules[turn].plan);
    if (world.longest_latency.value_or(Duration{}) <= stated) continue;
    item.slow_plans.insert(turn);
    if (schedules[turn].name.empty())
      schedules[turn].name = fmt::format("{} #{}", item.id, turn + 1);
    LabSchedule variant = schedules[turn];
    variant.is_variant = true;
    Options& network = variant.plan.backend_options.at("sim");
    network.set("latency_max_us", stated_us);
    if (world.shortest_latency.value_or(Duration{}) > stated)
      network.set("latency_min_us", stated_us);
    schedules.push_back(std::move(variant));
  }
}

LabItem read_item(const TomlTable& table, const TomlTable& root, const std::string& file,
                  bool is_of_tests) {
  const Key& own = is_of_tests ? declared::test_item() : declared::program_item();
  table.options.expect_only(own.names());
  const DeclaredOptions options(table, declared::lab().at("item"));
  LabItem item;
  item.id = read_name(options, "id", "\"partition\"");
  item.title = options.text("title", item.id);
  item.guarantee = read_guarantee(options, is_of_tests);
  item.points = options.small_integer("points");
  item.hint = options.text("hint", "");
  item.visibility = read_visibility(options);
  item.answered = static_cast<int>(options.integer("answered", default_answers(item.guarantee)));
  item.messages = options.small_integer("messages");
  item.succeeded = options.small_integer("succeeded");
  item.disk_kb = options.small_integer("disk_kb");
  item.needs = options.texts("needs", {});
  item.logs = options.texts("logs", {});
  item.arguments = options.texts("arguments", {});
  item.crashes_fail =
      declared::lab().at("lab").at("crashes_fail").boolean(root.table("lab").options);
  item.allows_services =
      declared::lab().at("lab").at("maelstrom_services").boolean(root.table("lab").options);
  if (is_of_tests) item.bug = required(options, "bug", "\"raft-no-fsync\"");
  if (item.guarantee == Guarantee::efficient && item.messages == 0) {
    throw options.error("messages",
                        fmt::format("item `{}` does not define its efficiency limit", item.id),
                        "set messages = N, the maximum number of messages per answered request");
  }
  item.graded_by = grading_inputs(table, root) + (item.crashes_fail ? "crashes_fail" : "") +
                   (item.allows_services ? "" : "no services");
  const std::string rules_of_all = root.table("check").options.text("rules", "");
  std::vector<LabSchedule> schedules = schedules_of_item(root, table, file);
  const std::chrono::milliseconds stated_latency(
      plain_table(root, declared::lab(), "lab").integer("stated_latency_ms"));
  if (stated_latency.count() > 0) add_variants_of_slow(schedules, stated_latency, item);
  for (LabSchedule& schedule : schedules) {
    // Other items are lost by these already.
    if (item.guarantee == Guarantee::recovers && schedule.plan.rules == rules_of_all)
      schedule.plan.rules.clear();
    item.variants += schedule.is_variant ? 1 : 0;
    item.more_plans.push_back(std::move(schedule.plan));
    item.schedule_names.push_back(std::move(schedule.name));
    item.schedule_descriptions.push_back(std::move(schedule.tells));
  }
  item.plan = item.more_plans.front();
  item.more_plans.erase(item.more_plans.begin());
  return item;
}

std::set<std::string> declared_liveness_checks(const LabItem& item) {
  std::set<std::string> declared;
  for (std::size_t i = 0; i < item.plan_count(); ++i) {
    if (item.plan_at(i).progress.count() > 0) declared.emplace(checks::progress);
    if (item.plan_at(i).convergence.count() > 0) declared.emplace(checks::convergence);
  }
  return declared;
}

// They are left to the `recovers` items, so that no defect costs twice, but are never ignored.
void assign_liveness_checks(std::vector<LabItem>& items) {
  std::set<std::string> enforced;
  for (const LabItem& item : items) {
    if (item.guarantee == Guarantee::recovers) enforced.merge(declared_liveness_checks(item));
  }
  for (LabItem& item : items) {
    for (const std::string& check : declared_liveness_checks(item)) {
      if (enforced.contains(check)) continue;
      item.liveness_checks.insert(check);
      item.graded_by += check;
    }
  }
}

// An item is lost with any item that it needs.
void add_needed(std::vector<LabItem>& items) {
  for (LabItem& item : items) {
    for (const std::string& need : item.needs) {
      const auto above = std::find_if(items.begin(), items.end(),
                                      [&](const LabItem& one) { return one.id == need; });
      item.graded_by += above->graded_by;
    }
  }
}

void check_needs(const std::vector<LabItem>& items, const TomlTable& root) {
  std::vector<std::string> above;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const Options& options = root.list("item")[i].options;
    for (const std::string& need : items[i].needs) {
      if (strings::is_among(need, above)) continue;
      throw options.error("needs", fmt::format("no earlier item is called `{}`", need),
                          above.empty() ? "" : did_you_mean(need, above));
    }
    if (strings::is_among(items[i].id, above)) {
      throw options.error("id", fmt::format("two items are called `{}`", items[i].id));
    }
    above.push_back(items[i].id);
  }
}

LabMistake read_mistake(const DeclaredOptions& options, const Lab& lab) {
  LabMistake mistake{required(options, "finding", "\"stale read\""), options.texts("items", {}),
                     required(options, "says", "\"A read must ask a majority.\"")};
  options.place("items").blame([&] {
    for (const std::string& id : mistake.items) find_item(lab, id);
  });
  return mistake;
}

std::vector<std::uint64_t> read_lab_seeds(const Options& options) {
  if (!options.has("seeds")) return {1};
  std::vector<std::uint64_t> seeds;
  for (const SeedRange& range : read_seed_ranges(options, "seeds", max_lab_seeds)) {
    const std::vector<std::uint64_t> more = range.all();
    seeds.insert(seeds.end(), more.begin(), more.end());
  }
  if (!seeds.empty()) return seeds;
  throw options.error("seeds", "`seeds` is empty", "write seeds = \"1..200\" or [3, 7]");
}

std::vector<std::uint64_t> hidden_seeds(std::string_view toml, const std::string& folder) {
  if (toml.empty()) return {};
  const TomlTable root = read_toml(toml, (std::filesystem::path(folder) / "hidden.toml").string());
  return read_lab_seeds(DeclaredOptions(root, declared::hidden_seeds()));
}

void read_lab_head(const DeclaredOptions& head, Lab& lab) {
  lab.name = read_name(head, "name", "\"register\"");
  lab.title = head.text("title", lab.name);
  lab.seeds = read_lab_seeds(head);
  lab.public_seeds = lab.seeds.size();
  lab.vm_seeds = static_cast<std::size_t>(head.integer("machine_seeds"));
  lab.time_limit = head.place("time_limit").blame([&] {
    return parse_duration(head.text("time_limit"), "time_limit");
  });
  lab.packages = head.texts("packages", {});
  lab.requests = head.texts("requests", {});
  lab.leader = head.text("leader", "");
}

// Adds the schedules of the file that `lab.include` names. The lab's own ones win.
void include_schedules(TomlTable& root, const std::string& folder) {
  const Options& head = root.table("lab").options;
  if (!head.has("include")) return;
  const std::filesystem::path name = head.text("include", "");
  if (name.has_parent_path() || !std::filesystem::is_regular_file(folder / name)) {
    throw head.error("include", fmt::format("the lab's folder has no file `{}`", name.string()),
                     "to share a file between labs, link to it");
  }
  const TomlTable shared = read_toml(read_file(folder / name), (folder / name).string());
  shared.expect_only_tables(declared::included_schedules().table_names());
  shared.options.expect_only(declared::included_schedules().names());
  const auto& schedules = shared.table("schedule").tables;
  root.tables["schedule"].tables.insert(schedules.begin(), schedules.end());
}

// A VM runs all items with the same command.
void check_arguments(const Lab& lab, const TomlTable& root) {
  if (std::ranges::none_of(lab.programs, &LabProgram::has_threads)) return;
  for (const TomlTable& item : root.list("item")) {
    if (!item.options.has("arguments")) continue;
    throw item.options.error("arguments", "`item.arguments` cannot be used with `threads = true`");
  }
}

}  // namespace

std::vector<const TomlTable*> named_schedules(const TomlTable& lab, const TomlTable& item) {
  const TomlTable& all = lab.table("schedule");
  std::vector<std::string> known;
  known.reserve(all.tables.size());
  for (const auto& [name, table] : all.tables) known.push_back(name);
  std::vector<const TomlTable*> named;
  for (const std::string& name : item.options.texts("schedules", {})) {
    if (!all.tables.contains(name)) {
      throw item.options.error("schedules", fmt::format("the lab has no table [schedule.{}]", name),
                               known.empty() ? "" : did_you_mean(name, known));
    }
    named.push_back(&all.tables.at(name));
  }
  return named;
}

std::vector<const TomlTable*> variants_for(const TomlTable& lab, const TomlTable& item) {
  const std::vector<std::string> names = item.options.texts("schedules", {});
  const auto& all = lab.table("schedule").tables;
  std::vector<const TomlTable*> variants;
  for (const auto& [name, schedule] : all) {
    if (!schedule.options.has("variant_of")) continue;
    const std::string original = schedule.options.text("variant_of", "");
    if (!all.contains(original) || all.at(original).options.has("variant_of")) {
      throw schedule.options.error(
          "variant_of", fmt::format("the lab has no table [schedule.{}] to vary", original),
          "name a schedule that is not a variant itself");
    }
    if (std::ranges::count(names, original) > 0 && std::ranges::count(names, name) == 0) {
      variants.push_back(&schedule);
    }
  }
  return variants;
}

std::vector<LabSchedule> schedules_of_item(const TomlTable& lab, const TomlTable& item,
                                           const std::string& file) {
  std::vector<std::string> keys = declared::lab().at("item").at("schedule").names();
  const std::vector<const TomlTable*> variants = variants_for(lab, item);
  std::vector<LabSchedule> schedules;
  const auto add = [&](const TomlTable& schedule, const std::string& name) {
    schedule.options.expect_only(keys);
    schedule.expect_only_tables(plan_tables_of_labs());
    const std::string scenario = schedule.options.text("variant_of", name);
    const TomlTable& original =
        scenario == name ? schedule : lab.table("schedule").tables.at(scenario);
    schedules.push_back({plan_of({&lab, &item, &original, &schedule}, file),
                         schedule.options.text("tells", original.options.text("tells", "")),
                         scenario, std::ranges::count(variants, &schedule) > 0});
  };
  for (const TomlTable& own : item.list("schedule")) add(own, "");
  keys = declared::lab().at("schedule").names();
  const std::vector<std::string> names = item.options.texts("schedules", {});
  const std::vector<const TomlTable*> named = named_schedules(lab, item);
  for (std::size_t i = 0; i < named.size(); ++i) add(*named[i], names[i]);
  for (const TomlTable* variant : variants) add(*variant, "");
  if (schedules.empty()) schedules.push_back({plan_of({&lab, &item}, file), "", ""});
  return schedules;
}

std::string_view to_string(Guarantee guarantee) {
  return guarantee_words().at(static_cast<std::size_t>(guarantee));
}

std::size_t plan_index_for_seed(std::uint64_t seed, std::size_t plans, std::size_t variants) {
  const std::uint64_t variant = (seed - first_variant_seed) / seeds_per_variant;
  const bool is_variant = seed >= first_variant_seed && variant < variants;
  return is_variant ? plans - variants + variant : seed % (plans - variants);
}

std::string LabItem::describe_schedule(std::uint64_t seed) const {
  const std::size_t at = plan_index(seed);
  return at >= schedule_descriptions.size() || schedule_descriptions[at].empty()
             ? ""
             : schedule_descriptions[at] + "\n\n";
}

const LabItem& find_item(const Lab& lab, const std::string& id) {
  std::vector<std::string> known;
  for (const LabItem& item : lab.items) {
    if (item.id == id) return item;
    known.push_back(item.id);
  }
  throw UsageError(fmt::format("the lab has no item `{}`", id), did_you_mean(id, known));
}

Lab read_lab(std::string_view toml, const std::string& folder, std::string_view hidden) {
  const std::string file = (std::filesystem::path(folder) / "lab.toml").string();
  TomlTable root = read_toml(toml, file);
  const Key& keys = declared::lab();
  root.expect_only_tables(keys.table_names());
  root.options.expect_only(keys.names());
  if (!root.tables.contains("lab")) {
    throw UsageError("the table [lab] is missing", "it must contain at least name = \"...\"", file,
                     1, 1);
  }
  Lab lab;
  lab.folder = folder;
  read_lab_head(plain_table(root, keys, "lab"), lab);
  include_schedules(root, folder);
  const std::vector<std::uint64_t> more = hidden_seeds(hidden, folder);
  lab.seeds.insert(lab.seeds.end(), more.begin(), more.end());
  read_limits(plain_table(root, keys, "limits"), lab);
  if (root.tables.contains("tests") || root.options.has("tests")) {
    lab.tests = read_tests(plain_table(root, keys, "tests"));
  }
  for (const TomlTable& program : root.list("program")) {
    lab.programs.push_back(read_program(program.plain()));
  }
  for (const TomlTable& item : root.list("item")) {
    lab.items.push_back(read_item(item, root, file, lab.tests.has_value()));
    lab.items.back().requests = lab.requests;
    lab.items.back().leader_event = lab.leader;
  }
  check_arguments(lab, root);
  check_needs(lab.items, root);
  assign_liveness_checks(lab.items);
  add_needed(lab.items);
  for (const TomlTable& mistake : root.list("mistake")) {
    lab.mistakes.push_back(read_mistake({mistake.plain(), keys.at("mistake")}, lab));
  }
  if (lab.programs.empty() == !lab.tests.has_value() || lab.items.empty()) {
    throw UsageError(lab.items.empty()
                         ? "the lab has no [[item]] to grade"
                         : "the lab needs either [[program]], which says how to run a submission, "
                           "or [tests], which says what students' tests are run against",
                     "see docs/grading.md for a small example", file, 1, 1);
  }
  return lab;
}

}  // namespace faultrig
