#include "campaign/suite/results.hpp"

#include <algorithm>
#include <set>

#include "campaign/suite/cell_result.hpp"
#include "campaign/suite/gate.hpp"
#include "runner/version.hpp"

namespace faultrig {
namespace {

CellResult not_run(const Cell& cell, const std::string& reason) {
  CellResult result = blank_result(cell);
  result.reason = reason;
  return result;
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
            [](const CellResult& a, const CellResult& b) { return comes_before(a.id, b.id); });
  results.exit_code = exit_code_of(results);
  return results;
}

}  // namespace faultrig
