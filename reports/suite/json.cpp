#include "reports/suite/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/errors.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

// The fields of a cell that are written and read as they are. An empty text is left out.
constexpr std::pair<const char*, std::string CellResult::*> cell_texts[] = {
    {"id", &CellResult::id},
    {"target", &CellResult::target},
    {"workload", &CellResult::workload},
    {"faults", &CellResult::faults},
    {"backend", &CellResult::backend},
    {"options", &CellResult::options},
    {"seed", &CellResult::seed},
    {"reason", &CellResult::reason},
    {"fingerprint", &CellResult::fingerprint},
    {"headline", &CellResult::headline},
    {"story", &CellResult::story},
    {"page", &CellResult::page},
    {"repeat_with", &CellResult::repeat_with},
    {"image", &CellResult::image}};
constexpr std::pair<const char*, std::uint64_t CellResult::*> cell_counts[] = {
    {"operations", &CellResult::operations},
    {"faults_struck", &CellResult::faults_injected},
    {"faults_effective", &CellResult::faults_effective},
    {"updates_under_faults", &CellResult::updates_under_faults}};

std::optional<CellStatus> standing_of(std::string_view word) {
  for (int i = 0; i < cell_status_count; ++i) {
    if (to_string(static_cast<CellStatus>(i)) == word) return static_cast<CellStatus>(i);
  }
  return std::nullopt;
}

std::uint64_t count_in(const Value& value, std::string_view key) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, value.integer_or(key, 0)));
}

Validity validity_of_word(std::string_view word) {
  return word == "valid"     ? Validity::valid
         : word == "invalid" ? Validity::invalid
                             : Validity::unknown;
}

Value texts_value(const std::vector<std::string>& texts) {
  return Value(Value::List(texts.begin(), texts.end()));
}

std::vector<std::string> texts_from(const Value& value, std::string_view key) {
  std::vector<std::string> texts;
  const Value* list = value.find(key);
  if (list == nullptr || !list->is_list()) return texts;
  for (const Value& text : list->as_list()) {
    if (text.is_string()) texts.push_back(text.as_string());
  }
  return texts;
}

Value gate_value(const Gate& gate) {
  const auto word = [](bool passes) { return passes ? "pass" : "fail"; };
  return Value::map({{"unknown", word(gate.unknown_passes)},
                     {"environment", word(gate.environment_passes)},
                     {"missing_anomaly", word(gate.missing_anomaly_passes)},
                     {"not_run", word(gate.not_run_passes)}});
}

Gate gate_from(const Value& value) {
  const auto passes = [&](const char* key) { return value.string_or(key, "fail") == "pass"; };
  return {passes("unknown"), passes("environment"), passes("missing_anomaly"), passes("not_run")};
}

Value head_of(const SuiteResults& results) {
  Value::Map skipped, counts;
  for (const auto& [id, reason] : results.skipped) skipped.emplace_back(id, reason);
  for (int i = static_cast<int>(CellStatus::anomaly); i >= 0; --i) {
    const auto standing = static_cast<CellStatus>(i);
    counts.emplace_back(to_string(standing), count_of(results, standing));
  }
  return Value::map({{"format", suite_format},
                     {"suite", results.suite},
                     {"profile", results.profile},
                     {"digest", results.digest},
                     {"version", results.version},
                     {"builds", texts_value(results.builds)},
                     {"started_at", results.started_at},
                     {"seed", fmt::format("{}", results.seed)},
                     {"milliseconds", std::llround(results.seconds * 1000)},
                     {"cells_in_suite", results.cells_in_suite},
                     {"shards", texts_value(results.shards)},
                     {"selection", results.selection},
                     {"interrupted", results.interrupted},
                     {"gate", gate_value(results.gate)},
                     {"skipped", Value(std::move(skipped))},
                     {"exit_code", results.exit_code},
                     {"counts", Value(std::move(counts))}});
}

// Reads a map that has a list of cells, and leaves the cells out.
SuiteResults results_from_head(const Value& value, const std::string& file) {
  reject_newer_format(value, suite_format, file);
  const Value* cells = value.find("cells");
  if (cells == nullptr || !cells->is_list() || value.string_or("digest", "").empty()) {
    throw UsageError("this is not a valid suite result", "use a suite.json file written by a suite",
                     file);
  }
  SuiteResults results;
  results.suite = value.string_or("suite", "");
  results.profile = value.string_or("profile", "");
  results.digest = value.string_or("digest", "");
  results.version = value.string_or("version", "");
  results.builds = texts_from(value, "builds");
  results.started_at = value.string_or("started_at", "");
  results.seed = whole<std::uint64_t>(value.string_or("seed", "")).value_or(0);
  results.seconds = static_cast<double>(value.integer_or("milliseconds", 0)) / 1000;
  results.cells_in_suite = count_in(value, "cells_in_suite");
  results.shards = texts_from(value, "shards");
  results.interrupted = value.string_or("interrupted", "");
  results.exit_code = static_cast<int>(value.integer_or("exit_code", 0));
  results.selection = value.string_or("selection", "");
  if (const Value* gate = value.find("gate")) results.gate = gate_from(*gate);
  if (const Value* skipped = value.find("skipped"); skipped != nullptr && skipped->is_map()) {
    for (const auto& [id, reason] : skipped->as_map()) {
      results.skipped.emplace_back(id, reason.is_string() ? reason.as_string() : "");
    }
  }
  return results;
}

// The cells stand between these, each on a line of its own.
constexpr std::string_view before_cells = "\"cells\":[\n", after_cells = "]}\n";

// A file as suite_json writes it, read line by line; nothing where it is otherwise or damaged.
std::optional<SuiteResults> read_by_line(std::string_view text, const std::string& file) {
  const std::size_t head = text.find(before_cells);
  if (head == std::string_view::npos || !text.ends_with(after_cells)) return std::nullopt;
  std::string_view lines = text.substr(head + before_cells.size());
  lines.remove_suffix(after_cells.size());
  try {
    SuiteResults results = results_from_head(
        parse_json(fmt::format("{}{}{}", text.substr(0, head), before_cells, after_cells)), file);
    while (!lines.empty()) {
      const std::size_t end = lines.find('\n');
      if (end == std::string_view::npos || end == 0) return std::nullopt;
      std::string_view line = lines.substr(0, end);
      lines.remove_prefix(end + 1);
      const bool has_next = line.ends_with(',');
      if (has_next == lines.empty()) return std::nullopt;
      if (has_next) line.remove_suffix(1);
      results.cells.push_back(cell_result_from(parse_json(line), file));
    }
    return results;
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

}  // namespace

Value to_value(const CellResult& result) {
  Value::Map fields = {{"result", to_string(result.status)},
                       {"verdict", to_string(result.verdict)},
                       {"exit_code", result.exit_code},
                       {"tries", result.tries},
                       {"milliseconds", std::llround(result.seconds * 1000)}};
  for (const auto& [name, text] : cell_texts) {
    if (!(result.*text).empty()) fields.emplace_back(name, result.*text);
  }
  for (const auto& [name, count] : cell_counts) fields.emplace_back(name, result.*count);
  if (!result.findings.empty()) fields.emplace_back("findings", texts_value(result.findings));
  return Value(std::move(fields));
}

CellResult cell_result_from(const Value& value, const std::string& file) {
  CellResult result;
  for (const auto& [name, text] : cell_texts) result.*text = value.string_or(name, "");
  for (const auto& [name, count] : cell_counts) result.*count = count_in(value, name);
  const std::optional<CellStatus> known = standing_of(value.string_or("result", ""));
  if (result.id.empty() || !known) {
    throw UsageError("this is not a valid cell result", "use a file written by a suite", file);
  }
  result.status = *known;
  result.verdict = validity_of_word(value.string_or("verdict", ""));
  result.exit_code = static_cast<int>(value.integer_or("exit_code", 0));
  result.tries = static_cast<int>(value.integer_or("tries", 0));
  result.seconds = static_cast<double>(value.integer_or("milliseconds", 0)) / 1000;
  result.findings = texts_from(value, "findings");
  return result;
}

std::string suite_json(const SuiteResults& results) {
  std::string text = to_json(head_of(results));
  text.pop_back();
  text += ",\n";
  text += before_cells;
  constexpr std::size_t default_line_length = 512;
  text.reserve(text.size() + results.cells.size() * default_line_length);
  for (std::size_t i = 0; i < results.cells.size(); ++i) {
    text += to_json(to_value(results.cells[i]));
    text += i + 1 == results.cells.size() ? "\n" : ",\n";
  }
  text += after_cells;
  return text;
}

SuiteResults read_suite_json(std::string_view text, const std::string& file) {
  if (auto results = read_by_line(text, file)) return std::move(*results);
  Value value;
  try {
    value = parse_json(text);
  } catch (const JsonError& error) {
    throw UsageError(fmt::format("{} at byte {}", error.what(), error.byte),
                     "use a suite.json file written by a suite", file);
  }
  SuiteResults results = results_from_head(value, file);
  const Value::List& cells = value.find("cells")->as_list();
  results.cells.reserve(cells.size());
  for (const Value& cell : cells) results.cells.push_back(cell_result_from(cell, file));
  return results;
}

}  // namespace faultrig
