#include "campaign/suite/suite.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <set>

#include "campaign/suite/matrix.hpp"
#include "harness/node/hashing.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/plan_fields.hpp"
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
  for (const std::string& name : with_plan_tables({})) {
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

bool passes(const Options& gate, const std::string& key, bool usual) {
  const std::string word = gate.text(key, usual ? "pass" : "fail");
  if (word == "pass" || word == "fail") return word == "pass";
  throw gate.error(key, fmt::format("`gate.{}` is \"{}\"", key, word),
                   "write \"pass\" or \"fail\"");
}

Gate read_gate(const Options& options) {
  options.expect_only({"unknown", "environment", "missing_anomaly", "not_run", "least_operations",
                       "least_faults", "least_updates_under_faults"});
  const Gate usual;
  return {passes(options, "unknown", usual.unknown_passes),
          passes(options, "environment", usual.environment_passes),
          passes(options, "missing_anomaly", usual.missing_anomaly_passes),
          passes(options, "not_run", usual.not_run_passes)};
}

std::optional<std::chrono::milliseconds> read_budget(const Options& profile) {
  if (!profile.has("budget")) return std::nullopt;
  const std::string text = profile.text("budget", "");
  return profile.place("budget").blame([&] { return parse_duration(text, "budget"); });
}

void read_head(const TomlTable& root, Suite& suite) {
  const Options& head = root.table("suite").plain();
  head.expect_only({"name", "profile"});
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

}  // namespace

Suite read_suite(std::string_view toml, const std::string& file, const std::string& profile) {
  const TomlTable root = read_toml(toml, file, Days::as_text);
  const std::vector<std::string> tables =
      with_plan_tables({"suite", "run", "matrix", "gate", "profile"});
  root.expect_only_tables(tables);
  root.options.expect_only(tables);
  Suite suite;
  suite.file = file;
  suite.profile = profile;
  read_head(root, suite);
  for (const auto& [name, table] : root.table("profile").tables) {
    table.expect_only_tables(with_plan_tables({"run", "matrix", "gate"}));
    table.options.expect_only(with_plan_tables({"budget", "run", "matrix", "gate"}));
  }
  const TomlTable& chosen = chosen_profile(root, suite.profile, file);
  suite.budget = read_budget(chosen.options);
  const TomlTable run = overlaid(run_table_of(root), run_table_of(chosen), Tables::merged);
  const TomlTable gate = overlaid(root.table("gate"), chosen.table("gate"));
  suite.gate = read_gate(gate.plain());
  const Floors floors = read_floors(gate.plain(), {});
  for (const TomlTable& matrix : matrices_of(root, chosen)) {
    add_cells(matrix, run, floors, !root.table("profile").tables.empty(), suite);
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
    hash = mix64(hash + stable_hash(std::string_view(fmt::format(
                            "{}\n{}\n{}\n{}\n{} {} {}\n{}\n{}\n{} {} {}", cell.id, fields,
                            fmt::join(cell.bugs, " "), fmt::join(settings, " "),
                            expected.is_anomaly, expected.attempts, expected.anomaly,
                            expected.quarantine, expected.until, expected.floors.operations,
                            expected.floors.faults, expected.floors.updates_under_faults))));
  }
  for (const auto& [id, reason] : suite.skipped) {
    hash = mix64(hash + stable_hash(std::string_view(fmt::format("{}\n{}", id, reason))));
  }
  return fmt::format("{:016x}", hash);
}

}  // namespace faultrig
