#include "campaign/suite/suite.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <set>
#include <tuple>

#include "campaign/seeds.hpp"
#include "campaign/suite/suite_keys.hpp"
#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "harness/node/hashing.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

enum class Tables { replaced, merged };

// What a profile says wins, key by key; several matrices take the place of all others.
TomlTable overlaid(TomlTable below, const TomlTable& above, Tables inner = Tables::replaced) {
  if (above.line == 0) return below;
  if (below.line == 0) return above;
  for (const auto& [key, entry] : above.options.entries()) {
    below.options.set(key, entry.value, entry.line, entry.column);
    if (!above.tables.contains(key)) below.tables.erase(key);
    below.lists.erase(key);
  }
  for (const auto& [key, table] : above.tables) {
    below.tables[key] = inner == Tables::merged ? overlaid(below.tables[key], table, inner) : table;
  }
  for (const auto& [key, list] : above.lists) below.lists.insert_or_assign(key, list);
  return below;
}

// [run], with the keys of [check] and with a plan's other tables, as if they were written in it.
TomlTable run_table_of(const TomlTable& parent) {
  TomlTable run = parent.table("run");
  for (const std::string& name : declared::plan_tables_of_suites()) {
    const TomlTable& table = parent.table(name);
    if (table.line == 0) continue;
    if (run.line == 0) run.line = table.line;
    if (name == "check") {
      run.options.take(table.plain());
    } else {
      run.tables[name] = overlaid(run.table(name), table, Tables::merged);
    }
  }
  return run;
}

const TomlTable& chosen_profile(const TomlTable& root, const std::string& wanted,
                                const std::string& file) {
  static const TomlTable none;
  if (wanted.empty()) return none;
  const TomlTable& profiles = root.table("profile");
  const auto found = profiles.tables.find(wanted);
  if (found != profiles.tables.end()) return found->second;
  std::vector<std::string> known;
  for (const auto& [name, table] : profiles.tables) known.push_back(name);
  throw UsageError(fmt::format("there is no profile `{}`", wanted),
                   known.empty() ? "add [profile." + wanted + "]" : did_you_mean(wanted, known),
                   file, profiles.line, profiles.column);
}

std::vector<TomlTable> matrices_of(const TomlTable& root, const TomlTable& profile) {
  if (profile.lists.contains("matrix")) return profile.list("matrix");
  if (!root.lists.contains("matrix"))
    return {overlaid(root.table("matrix"), profile.table("matrix"))};
  std::vector<TomlTable> all;
  for (const TomlTable& one : root.list("matrix")) {
    all.push_back(overlaid(one, profile.table("matrix")));
  }
  return all;
}

// The axes that some profile changes, by their names in an exception.
std::vector<std::string> axes_varied_by_profiles(const TomlTable& root) {
  constexpr std::pair<const char*, const char*> names[] = {
      {"targets", "target"},   {"plans", "plan"}, {"workloads", "workload"}, {"faults", "faults"},
      {"backends", "backend"}, {"seeds", "seed"}, {"fresh_seeds", "seed"},   {"options", "cell"}};
  std::vector<std::string> axes;
  for (const auto& [name, profile] : root.table("profile").tables) {
    const TomlTable& matrix = profile.table("matrix");
    for (const auto& [key, axis] : names) {
      if (matrix.options.has(key) || matrix.lists.contains(key)) axes.emplace_back(axis);
    }
  }
  return axes;
}

bool passes(const DeclaredOptions& gate, const std::string& key) {
  const std::string word = gate.text(key);
  if (word == "pass" || word == "fail") return word == "pass";
  throw gate.error(key, fmt::format("`gate.{}` is \"{}\"", key, word),
                   "write \"pass\" or \"fail\"");
}

Gate read_gate(const DeclaredOptions& options) {
  return {passes(options, "unknown"), passes(options, "environment"),
          passes(options, "missing_anomaly"), passes(options, "not_run")};
}

std::optional<std::chrono::milliseconds> read_budget(const Options& profile) {
  if (!profile.has("budget")) return std::nullopt;
  const std::string text = profile.text("budget", "");
  return profile.place("budget").blame([&] { return parse_duration(text, "budget"); });
}

void read_head(const TomlTable& root, Suite& suite) {
  const DeclaredOptions head = plain_table(root, declared::suite(), "suite");
  suite.name = head.text("name", std::filesystem::path(suite.file).stem().string());
  if (suite.profile.empty()) suite.profile = head.text("profile", "");
  if (!head.has("name")) {
    for (char& c : suite.name) c = is_run_name(std::string(1, c)) ? c : '-';
    suite.name.resize(std::min<std::size_t>(suite.name.size(), 40));
  }
  if (suite.name.empty() || suite.name.size() > 40 || !is_run_name(suite.name)) {
    throw head.error(
        "name", fmt::format("`suite.name` is \"{}\", which is not a valid folder name", suite.name),
        "use up to 40 letters, digits, - and _");
  }
}

void refuse_twins(const Suite& suite) {
  std::set<std::string_view> ids;
  for (const Cell& cell : suite.cells) {
    if (ids.insert(cell.id).second) continue;
    throw UsageError(fmt::format("two cells are called {}", cell.id),
                     "remove one of them, or add an axis that distinguishes them", suite.file, 1,
                     1);
  }
}

using Texts = std::vector<std::string>;

const Key& matrix_keys() { return declared::suite().at("matrix"); }

// One text, or a list of them.
Texts one_or_more(const Options& options, const std::string& key, Texts fallback) {
  const auto found = options.entries().find(key);
  if (found != options.entries().end() && found->second.value.is_string()) {
    return {found->second.value.as_string()};
  }
  return options.texts(key, std::move(fallback));
}

// "partition, kill" and "./target.toml" are names of "partition,kill" and "target.toml".
std::string plain_value(std::string value, std::string_view key) {
  if (key == "faults") std::erase(value, ' ');
  const std::string_view name = strings::trim(value, " ");
  return std::string(name.starts_with("./") ? name.substr(2) : name);
}

// An axis that is not given has one value, which says nothing.
Texts axis(const Options& matrix, const std::string& key) {
  Texts values = one_or_more(matrix, key, {""});
  for (std::string& value : values) value = plain_value(std::move(value), key);
  return values;
}

// Like 2027-03-01.
bool is_day(const std::string& text) {
  std::string shape = text;
  std::replace_if(
      shape.begin(), shape.end(), [](char c) { return c >= '0' && c <= '9'; }, '0');
  if (shape != "0000-00-00") return false;
  const std::string month = text.substr(5, 2), day = text.substr(8);
  return month >= "01" && month <= "12" && day >= "01" && day <= "31";
}

Expectation read_expectation(const Options& options, Expectation expectation) {
  if (options.has("expect")) {
    const std::string text = options.text("expect", "");
    const std::string word = text.substr(0, text.find(':'));
    if (word != "valid" && word != "invalid") {
      throw options.error("expect", fmt::format("`expect` is \"{}\"", text),
                          "write \"valid\", \"invalid\" or \"invalid: stale-read\"");
    }
    expectation.is_anomaly = word == "invalid";
    const std::size_t name = text.find_first_not_of(": ", word.size());
    expectation.anomaly = name == std::string::npos ? "" : text.substr(name);
    if (!expectation.is_anomaly && !expectation.anomaly.empty()) {
      throw options.error("expect", "an anomaly cannot be named when the expected verdict is valid",
                          "write \"valid\"");
    }
  }
  expectation.attempts = static_cast<std::uint64_t>(
      matrix_keys()
          .at("attempts")
          .integer(options, static_cast<std::int64_t>(expectation.attempts)));
  if (options.has("attempts") && !expectation.is_anomaly) {
    throw options.error("attempts",
                        "`attempts` applies only to a cell that is expected to be invalid",
                        "add expect = \"invalid\"");
  }
  expectation.quarantine = options.text("quarantine", expectation.quarantine);
  expectation.until = options.text("until", expectation.until);
  if (options.has("quarantine") && expectation.quarantine.empty()) {
    throw options.error("quarantine", "a quarantine needs a reason",
                        "say why the cell is quarantined");
  }
  if (options.has("until") && !is_day(expectation.until)) {
    throw options.error(
        "until", fmt::format("`until` is \"{}\", which is not a valid date", expectation.until),
        "write a date such as 2027-03-01");
  }
  if (!expectation.until.empty() && expectation.quarantine.empty()) {
    throw options.error("until", "`until` is set, but the cell is not quarantined",
                        "add quarantine = \"the reason\"");
  }
  expectation.min_activity = read_min_activity(options, expectation.min_activity);
  return expectation;
}

// What one combination of options means for `faultrig run`.
struct RunOptions {
  std::string text;        // as ids show it
  Secret text_as_written;  // the same with its secrets, which the pattern of an exception may have
  std::map<std::string, std::string> fields;
  Texts bugs;
  std::vector<Secret> settings;
};

std::string axis_label(const Value& value) {
  if (value.is_string()) return value.as_string();
  if (!value.is_list()) return value.to_string();
  Texts items;
  for (const Value& item : value.as_list()) items.push_back(axis_label(item));
  return fmt::format("{}", fmt::join(items, "+"));
}

// One part of a cell's id. An empty key means that the values are arguments of `--set`.
struct OptionWord {
  std::string key;
  Value value;
};
// Returns the replacer for the secrets of a key.
using ReplacerOfKey = std::function<SecretReplacer(const std::string& key)>;

std::string text_of_options(const std::vector<OptionWord>& words, const ReplacerOfKey& replacer) {
  const auto shown_setting = [&](const std::string& setting) {
    return replace_secrets_in_setting(setting, replacer(setting.substr(0, setting.find('='))));
  };
  Texts parts;
  for (const auto& [key, value] : words) {
    parts.push_back(key.empty()
                        ? axis_label(with_strings_changed(value, shown_setting))
                        : key + "=" + axis_label(replace_secrets(key, value, replacer(key))));
  }
  return fmt::format("{}", fmt::join(parts, ","));
}

// The first secret of a key is shown as ***, and the next different one as ***2.
ReplacerOfKey numbered_stars(Suite& suite) {
  return [&suite](const std::string& key) -> SecretReplacer {
    return [&suite, key](const Secret& secret) {
      std::vector<Secret>& known = suite.secrets[key];
      const auto index = std::ranges::find(known, secret) - known.begin();
      if (index == std::ssize(known)) known.push_back(secret);
      return secret_stars(secret) + (index == 0 ? "" : std::to_string(index + 1));
    };
  };
}

SecretReplacer secrets_as_written(const std::string& /*key*/) {
  return [](const Secret& secret) { return secret.reveal(); };
}

// The keys of a plan's table as arguments of `--set`, and as a cell's id shows them.
void add_settings(const TomlTable& table, const std::string& path, RunOptions& result,
                  std::vector<OptionWord>& words) {
  if (!table.lists.empty()) {
    throw table.lists.begin()->second.front().options.error(
        "", "a suite cannot contain a script", "put it in a plan, and list that in matrix.plans");
  }
  for (const auto& [key, entry] : table.options.entries()) {
    if (path == "nemesis" && table.tables.contains(key)) continue;
    if (path == "nemesis" && key == "faults") {
      throw table.options.error(key, "in a suite, the faults are an axis of the matrix",
                                "write faults = [\"partition,kill\"] under [matrix]");
    }
    if (path == "target" && key == "bugs") {
      for (const std::string& bug : one_or_more(table.options, key, {})) result.bugs.push_back(bug);
    } else {
      result.settings.emplace_back(fmt::format("{}.{}={}", path, key, to_json(entry.value)));
    }
    words.push_back({fmt::format("{}.{}", path, key), entry.value});
  }
  if (path != "nemesis") {
    table.plain();  // refuses tables below
    return;
  }
  for (const auto& [name, family] : table.tables) {
    add_settings(family, "nemesis." + name, result, words);
  }
}

RunOptions read_options(const TomlTable& table, const std::string& file,
                        const ReplacerOfKey& replacer) {
  const DeclaredOptions options(table, declared::suite().at("run"));
  const Texts tables = declared::suite().at("run").table_names();
  RunOptions result;
  for (const PlanField& field : plan_fields) {
    const auto given = options.entries().find(field.key);
    if (!declared::is_cell_option(field) || given == options.entries().end()) continue;
    // Read as in a plan, so that the same is refused, at the place where it stands here.
    const Options::Entry& entry = given->second;
    Options alone(file, std::string(field.table), entry.line, entry.column);
    alone.set(given->first, entry.value, entry.line, entry.column);
    RunPlan plan;
    read_fields(alone, plan);
    const bool is_switch = entry.value.kind() == Value::Kind::boolean;
    if (is_switch && !entry.value.as_boolean()) continue;
    result.fields.emplace(field.flag, is_switch ? "" : text_of(field, plan));
  }
  result.bugs = one_or_more(options, "bugs", {});
  for (const std::string& setting : one_or_more(options, "set", {})) {
    result.settings.emplace_back(setting);
  }
  std::vector<OptionWord> words;
  for (const auto& [key, entry] : options.entries()) {
    if (std::ranges::count(tables, key) > 0) continue;
    if (!axis_label(entry.value).empty()) words.push_back({key == "set" ? "" : key, entry.value});
  }
  for (const std::string& name : tables) add_settings(table.table(name), name, result, words);
  result.text = text_of_options(words, replacer);
  result.text_as_written = Secret(text_of_options(words, secrets_as_written));
  return result;
}

std::vector<RunOptions> options_axis(const TomlTable& matrix, Suite& suite) {
  std::vector<RunOptions> all;
  for (const TomlTable& one : matrix.list("options")) {
    all.push_back(read_options(one, suite.file, numbered_stars(suite)));
  }
  if (all.empty()) all.emplace_back();
  return all;
}

struct NamedSeed {
  std::optional<std::uint64_t> seed;
  std::string name;
  std::uint64_t round = 0;
};

std::vector<NamedSeed> seeds_axis(const DeclaredOptions& matrix) {
  std::vector<NamedSeed> seeds;
  for (const SeedRange& range : read_seed_ranges(matrix, "seeds", max_cells)) {
    for (const std::uint64_t seed : range.all()) {
      seeds.push_back({seed, fmt::format("{}", seed), 2 * seeds.size()});
    }
  }
  const std::int64_t usual = matrix.has("seeds") ? 0 : 1;
  const auto fresh = matrix.integer("fresh_seeds", usual);
  for (std::int64_t i = 0; i < fresh; ++i) {
    const auto round = static_cast<std::uint64_t>(2 * i + 1);  // in turn with those of the file
    seeds.push_back({std::nullopt, fmt::format("fresh{}", i + 1), round});
  }
  return seeds;
}

// What a [[matrix.except]] says: for which cells, and what.
class Exception {
 public:
  explicit Exception(const TomlTable& table) : options_(table.plain()) {
    options_.expect_only(matrix_keys().at("except").names());
    if (options_.has("seed")) {
      const Value& seed = options_.entries().find("seed")->second.value;
      seed_ = seed.is_string() ? seed.as_string() : seed.to_string();
    }
    if (options_.has("skip") && options_.text("skip", "").empty()) {
      throw options_.error("skip", "a skipped cell needs a reason", "write skip = \"the reason\"");
    }
    read_expectation(options_, {true, "", "any", "", {}});  // refuses what it cannot read
  }

  bool is_about(const Cell& cell, const std::string& seed, const Secret& id_as_written) const {
    const std::string pattern = options_.text("cell", "");
    const auto fits = [&](const char* key, const std::string& value) {
      return !options_.has(key) || plain_value(options_.text(key, ""), key) == value;
    };
    return fits("target", cell.target) && fits("plan", cell.plan) &&
           fits("workload", cell.workload) && fits("faults", cell.faults) &&
           (fits("backend", stored_backend(cell.backend)) ||
            fits("backend", shown_backend(cell.backend))) &&
           (seed_.empty() || seed_ == seed) &&
           (matches(cell.id, pattern) || matches(id_as_written.reveal(), pattern));
  }
  // For one that was about no cell: what it may have meant; empty where it may be for the cells of
  // another profile.
  std::string doubt(const std::map<std::string, Texts>& axes, const Texts& varied_axes) const {
    for (const auto& [key, values] : axes) {
      if (!options_.has(key)) continue;
      const std::string value = plain_value(options_.text(key, ""), key);
      const std::string nearest = nearest_word(value, values);
      if (nearest.empty() || nearest == value) continue;
      return options_
          .error(key, fmt::format("no cell has {} = \"{}\"", key, value),
                 fmt::format("did you mean `{}`?", nearest))
          .what();
    }
    const bool may_match_in_profile = std::ranges::any_of(
        varied_axes,
        [&](const std::string& axis) { return options_.has(axis) || options_.has("cell"); });
    if (may_match_in_profile) return "";
    for (const auto& [key, values] : axes) {
      if (!options_.has(key) || values != Texts{""}) continue;
      return options_
          .error(key, "this exception matches no cell",
                 fmt::format("it can name a {} only if the matrix lists them", key))
          .what();
    }
    return options_.error("", "this exception matches no cell").what();
  }
  std::string skip() const { return options_.text("skip", ""); }
  Expectation apply(const Expectation& before) const { return read_expectation(options_, before); }

 private:
  Options options_;
  std::string seed_;
};

// The axes of one matrix, each with all its values.
struct Axes {
  Texts targets, plans, workloads, faults, backends;
  std::vector<RunOptions> options;
  std::vector<NamedSeed> seeds;

  std::size_t combinations() const {
    std::size_t count = 1;
    for (const std::size_t size : {targets.size(), plans.size(), workloads.size(), faults.size(),
                                   backends.size(), options.size(), seeds.size()}) {
      count *= std::min(size, max_cells + 1);
      if (count > max_cells) return max_cells + 1;
    }
    return count;
  }
  // The cell of this number, the last axis turning fastest; its seed; and its id with secrets.
  std::tuple<Cell, std::string, Secret> cell(std::size_t number) const {
    const auto turn = [&number](const auto& values) -> const auto& {
      const std::size_t at = number % values.size();
      number /= values.size();
      return values[at];
    };
    Cell cell;
    const NamedSeed& seed = turn(seeds);
    const RunOptions& chosen = turn(options);
    cell.backend = turn(backends);
    cell.faults = turn(faults);
    cell.workload = turn(workloads);
    cell.plan = turn(plans);
    cell.target = turn(targets);
    cell.options = chosen.text_as_written.reveal();
    Secret id_as_written(id_of(cell, seed.name));
    cell.options = chosen.text;
    cell.fields = chosen.fields;
    cell.bugs = chosen.bugs;
    cell.settings = chosen.settings;
    cell.seed = seed.seed;
    cell.round = seed.round;
    cell.id = id_of(cell, seed.name);
    return {std::move(cell), seed.name, std::move(id_as_written)};
  }
};

}  // namespace

Suite read_suite(std::string_view toml, const std::string& file, const std::string& profile) {
  const TomlTable root = read_toml(toml, file, Days::as_text);
  const Key& keys = declared::suite();
  root.expect_only_tables(keys.table_names());
  root.options.expect_only(keys.names());
  Suite suite;
  suite.file = file;
  suite.profile = profile;
  read_head(root, suite);
  for (const auto& [name, table] : root.table("profile").tables) {
    table.expect_only_tables(keys.at("profile").table_names());
    table.options.expect_only(keys.at("profile").names());
  }
  const TomlTable& chosen = chosen_profile(root, suite.profile, file);
  suite.budget = read_budget(chosen.options);
  const TomlTable run = overlaid(run_table_of(root), run_table_of(chosen), Tables::merged);
  const TomlTable gate = overlaid(root.table("gate"), chosen.table("gate"));
  suite.gate = read_gate({gate.plain(), keys.at("gate")});
  const MinActivity floors = read_min_activity(gate.plain(), {});
  for (const TomlTable& matrix : matrices_of(root, chosen)) {
    add_cells(matrix, run, floors, axes_varied_by_profiles(root), suite);
  }
  refuse_twins(suite);
  return suite;
}

std::string digest_of(const Suite& suite) {
  std::uint64_t hash = stable_hash(
      std::string_view(fmt::format("{} {} {}{}{}{}", suite.name, suite.profile,
                                   suite.gate.unknown_passes, suite.gate.environment_passes,
                                   suite.gate.missing_anomaly_passes, suite.gate.not_run_passes)));
  for (const Cell& cell : suite.cells) {
    const Expectation& expected = cell.expectation;
    // Stored digests were computed with this flag's old name.
    std::map<std::string, std::string> fields = cell.fields;
    if (auto renamed = fields.extract("--consistency")) fields["--promise"] = renamed.mapped();
    // The digest is published, and could be used to guess a password.
    std::vector<std::string> settings;
    settings.reserve(cell.settings.size());
    for (const Secret& setting : cell.settings) {
      settings.push_back(replace_secrets_in_setting(setting.reveal(), secret_stars));
    }
    hash =
        mix64(hash + stable_hash(std::string_view(fmt::format(
                         "{}\n{}\n{}\n{}\n{} {} {}\n{}\n{}\n{} {} {}", cell.id, fields,
                         fmt::join(cell.bugs, " "), fmt::join(settings, " "), expected.is_anomaly,
                         expected.attempts, expected.anomaly, expected.quarantine, expected.until,
                         expected.min_activity.operations, expected.min_activity.faults,
                         expected.min_activity.updates_under_faults))));
  }
  for (const auto& [id, reason] : suite.skipped) {
    hash = mix64(hash + stable_hash(std::string_view(fmt::format("{}\n{}", id, reason))));
  }
  return fmt::format("{:016x}", hash);
}

MinActivity read_min_activity(const Options& options, MinActivity floors) {
  const auto read = [&](const char* key, std::uint64_t& value) {
    value = static_cast<std::uint64_t>(
        matrix_keys().at(key).integer(options, static_cast<std::int64_t>(value)));
  };
  read("least_operations", floors.operations);
  read("least_faults", floors.faults);
  read("least_updates_under_faults", floors.updates_under_faults);
  return floors;
}

void add_cells(const TomlTable& matrix, const TomlTable& run, const MinActivity& floors,
               const Texts& varied_axes, Suite& suite) {
  const DeclaredOptions plain(matrix, matrix_keys());
  Axes axes{axis(plain, "targets"), axis(plain, "plans"),    axis(plain, "workloads"),
            axis(plain, "faults"),  axis(plain, "backends"), options_axis(matrix, suite),
            seeds_axis(plain)};
  if (!plain.has("targets") && !plain.has("plans")) {
    throw UsageError("the matrix has no targets", "add targets = [\"./target.toml\"]", suite.file,
                     std::max(1, matrix.line), std::max(1, matrix.column));
  }
  for (const std::string& target : axes.targets) {
    if (secrets_in("", target).empty()) continue;
    throw plain.error("targets",
                      "a target contains a password, which the ids of its cells would show",
                      "write a manifest, and give the password as one of its [options]");
  }
  if (axes.combinations() > max_cells - std::min(max_cells, suite.cells.size())) {
    throw plain.error("", fmt::format("the suite has more than {} cells", max_cells),
                      "shorten an axis, such as seeds");
  }
  const RunOptions common =
      read_options(run, suite.file, [](const std::string&) { return secret_stars; });
  std::vector<Exception> exceptions;
  for (const TomlTable& one : matrix.list("except")) exceptions.emplace_back(one);
  const Expectation usual = read_expectation(plain, {false, "", "", "", floors});
  std::vector<bool> is_used(exceptions.size(), false);
  for (std::size_t number = 0; number < axes.combinations(); ++number) {
    auto [cell, seed, id_as_written] = axes.cell(number);
    cell.fields.insert(common.fields.begin(), common.fields.end());  // keeps what the cell says
    cell.bugs.insert(cell.bugs.end(), common.bugs.begin(), common.bugs.end());
    cell.settings.insert(cell.settings.begin(), common.settings.begin(), common.settings.end());
    cell.expectation = usual;
    std::string skip;
    for (std::size_t i = 0; i < exceptions.size(); ++i) {
      const Exception& exception = exceptions[i];
      if (!exception.is_about(cell, seed, id_as_written)) continue;
      is_used[i] = true;
      cell.expectation = exception.apply(cell.expectation);
      if (!exception.skip().empty()) skip = exception.skip();
    }
    if (skip.empty()) {
      suite.cells.push_back(std::move(cell));
    } else {
      suite.skipped.emplace_back(cell.id, skip);
    }
  }
  for (std::size_t i = 0; i < exceptions.size(); ++i) {
    if (is_used[i]) continue;
    std::string doubt = exceptions[i].doubt({{"target", axes.targets},
                                             {"plan", axes.plans},
                                             {"workload", axes.workloads},
                                             {"faults", axes.faults},
                                             {"backend", axes.backends}},
                                            varied_axes);
    if (!doubt.empty()) suite.warnings.push_back(std::move(doubt));
  }
}

}  // namespace faultrig
