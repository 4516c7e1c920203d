#include "campaign/suite/results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "campaign/suite/cell_result.hpp"
#include "campaign/suite/selection.hpp"
#include "experiment/exit_code.hpp"
#include "harness/errors.hpp"
#include "runner/version.hpp"

namespace faultrig {
namespace {

CellResult not_run(const Cell& cell, const std::string& reason) {
  CellResult result = blank_result(cell);
  result.reason = reason;
  return result;
}

bool stops_a_build(CellStatus standing, const Gate& gate) {
  switch (standing) {
    case CellStatus::passed:
    case CellStatus::expected:
    case CellStatus::quarantined:
      return false;
    case CellStatus::not_run:
      return !gate.not_run_passes;
    case CellStatus::unknown:
      return !gate.unknown_passes;
    case CellStatus::missing_anomaly:
      return !gate.missing_anomaly_passes;
    case CellStatus::environment:
      return !gate.environment_passes;
    case CellStatus::insufficient_activity:
    case CellStatus::crashed:
    case CellStatus::anomaly:
      return true;
  }
  return true;
}

ExitCode gated_code(const SuiteResults& results) {
  // Some shards get none of few cells.
  if (results.cells.empty())
    return results.shards.empty() ? ExitCode::nothing_selected : ExitCode::valid;
  const CellStatus worst = gate_status(results);
  const bool is_whole = results.interrupted.empty() || count_of(results, CellStatus::not_run) == 0;
  if (!is_whole && worst != CellStatus::anomaly) return ExitCode::interrupted;
  switch (worst) {
    case CellStatus::passed:
    case CellStatus::expected:
    case CellStatus::quarantined: {
      // Where nothing at all was run, nothing is known.
      const bool ran = count_of(results, CellStatus::not_run) < results.cells.size();
      return ran ? ExitCode::valid : ExitCode::unknown;
    }
    case CellStatus::not_run:
    case CellStatus::unknown:
    case CellStatus::insufficient_activity:
    case CellStatus::missing_anomaly:
      return ExitCode::unknown;
    case CellStatus::environment:
      return ExitCode::environment;
    case CellStatus::crashed:
      return ExitCode::internal;
    case CellStatus::anomaly:
      return ExitCode::anomaly;
  }
  return ExitCode::internal;
}

void refuse_others(const SuiteResults& a, const SuiteResults& b, const std::string& a_name,
                   const std::string& b_name) {
  const auto refuse = [&](const char* what, const std::string& left, const std::string& right) {
    if (left == right) return;
    throw UsageError(fmt::format("{} and {} have different {}: `{}` and `{}`", a_name, b_name, what,
                                 left, right),
                     "merge only results from the same suite file, selection and faultrig release");
  };
  refuse("suites", a.suite, b.suite);
  refuse("profiles", a.profile, b.profile);
  refuse("releases", a.version, b.version);
  refuse("selections", a.selection, b.selection);
  refuse("cells or expectations", a.digest, b.digest);
}

// Whether `a` is to stay where both are results of one cell; a total order, so that no chance is in
// it.
bool tells_more(const CellResult& a, const CellResult& b) {
  const auto key = [](const CellResult& cell) {
    const bool was_run = cell.status != CellStatus::not_run;
    return std::tuple(!was_run, -static_cast<int>(cell.status), cell.story.size(), cell.seconds,
                      std::tie(cell.seed, cell.reason, cell.page, cell.operations));
  };
  return key(a) < key(b);
}

// Results are half a kilobyte each, so each is moved only once.
void keep_one_a_cell(std::vector<CellResult>& cells) {
  std::vector<CellResult*> order;
  order.reserve(cells.size());
  for (CellResult& cell : cells) order.push_back(&cell);
  std::sort(order.begin(), order.end(), [](const CellResult* a, const CellResult* b) {
    if (a->id != b->id) return cell_id_less(a->id, b->id);
    return tells_more(*a, *b);
  });
  const auto end =
      std::unique(order.begin(), order.end(),
                  [](const CellResult* a, const CellResult* b) { return a->id == b->id; });
  std::vector<CellResult> kept;
  kept.reserve(order.size());
  std::for_each(order.begin(), end, [&](CellResult* cell) { kept.push_back(std::move(*cell)); });
  cells = std::move(kept);
}

}  // namespace

SuiteResults results_of(const Suite& suite, const SuiteFolder& folder,
                        const std::vector<Cell>& cells, const std::string& interruption) {
  const JournalHead& head = folder.head();
  SuiteResults results;
  results.suite = suite.name;
  results.profile = suite.profile;
  results.digest = head.digest;
  results.version = head.version;
  // Another build may have resumed the suite.
  std::set<std::string> builds = {head.build, build_id()};
  builds.erase("");
  results.builds.assign(builds.begin(), builds.end());
  results.started_at = head.started_at;
  results.seed = head.seed;
  results.cells_in_suite = suite.cells.size();
  if (!head.shard.empty()) results.shards = {head.shard};
  results.selection = head.selection;
  results.gate = suite.gate;
  results.skipped = suite.skipped;
  std::sort(results.skipped.begin(), results.skipped.end());
  for (const Cell& cell : cells) {
    const auto found = folder.finished().find(cell.id);
    results.cells.push_back(
        found != folder.finished().end()
            ? found->second
            : not_run(cell, interruption.empty() ? "the budget ended" : interruption));
  }
  results.interrupted = interruption;
  std::sort(results.cells.begin(), results.cells.end(),
            [](const CellResult& a, const CellResult& b) { return cell_id_less(a.id, b.id); });
  results.exit_code = exit_code_of(results);
  return results;
}

CellStatus gate_status(const SuiteResults& results) {
  CellStatus worst = CellStatus::passed;
  for (const CellResult& cell : results.cells) {
    if (stops_a_build(cell.status, results.gate)) worst = std::max(worst, cell.status);
  }
  return worst;
}

int exit_code_of(const SuiteResults& results) { return static_cast<int>(gated_code(results)); }

void require_mergeable(const std::vector<SuiteResults>& parts,
                       const std::vector<std::string>& names) {
  for (std::size_t i = 1; i < parts.size(); ++i) {
    refuse_others(parts.front(), parts[i], names.front(), names[i]);
  }
}

SuiteResults merged(std::vector<SuiteResults> parts) {
  SuiteResults whole = std::move(parts.front());
  std::set<std::string> shards(whole.shards.begin(), whole.shards.end());
  std::set<std::string> builds(whole.builds.begin(), whole.builds.end());
  bool has_all = whole.shards.empty();
  std::size_t count = whole.cells.size();
  for (const SuiteResults& part : parts) count += part.cells.size();
  whole.cells.reserve(count);
  for (std::size_t i = 1; i < parts.size(); ++i) {
    SuiteResults& part = parts[i];
    whole.started_at = std::min(whole.started_at, part.started_at);
    whole.seconds = std::max(whole.seconds, part.seconds);
    whole.seed = std::min(whole.seed, part.seed);
    whole.interrupted = std::max(whole.interrupted, part.interrupted);
    has_all = has_all || part.shards.empty();
    shards.insert(part.shards.begin(), part.shards.end());
    builds.insert(part.builds.begin(), part.builds.end());
    std::move(part.cells.begin(), part.cells.end(), std::back_inserter(whole.cells));
  }
  keep_one_a_cell(whole.cells);
  whole.builds.assign(builds.begin(), builds.end());
  whole.shards.assign(shards.begin(), shards.end());
  if (has_all) whole.shards.clear();
  if (missing_shards(whole).empty() && missing_cells(whole) == 0) whole.shards.clear();
  whole.exit_code = exit_code_of(whole);
  return whole;
}

std::vector<std::string> missing_shards(const SuiteResults& results) {
  using Cut = std::pair<Shard::Way, std::uint64_t>;  // how, and into how many
  std::map<Cut, std::set<std::uint64_t>> present;
  for (const std::string& text : results.shards) {
    const Shard shard = parse_shard(text);
    present[{shard.way, shard.shard_count}].insert(shard.number);
  }
  std::vector<std::string> missing;
  for (const auto& [cut, numbers] : present) {
    if (numbers.size() == cut.second) return {};
    for (std::uint64_t number = 1; number <= cut.second; ++number) {
      if (!numbers.contains(number))
        missing.push_back(to_string(Shard{cut.first, number, cut.second}));
    }
  }
  return missing;
}

std::uint64_t missing_cells(const SuiteResults& results) {
  if (results.shards.empty() || !results.selection.empty()) return 0;
  return results.cells_in_suite -
         std::min<std::uint64_t>(results.cells.size(), results.cells_in_suite);
}

}  // namespace faultrig
