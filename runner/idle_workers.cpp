#include "runner/idle_workers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/remaining_rows.hpp"

namespace faultrig {
namespace {

bool is_worker(const NodeName& node, const TargetManifest& manifest) {
  const Service* const service = service_of_node(manifest, node);
  return service != nullptr && is_background_worker(manifest, *service);
}

// A worker that starts slowly may fail for the first time only after the first fault.
const Crash* crash_of_workers_only(const RunRecord& record, const TargetManifest& manifest) {
  if (!record.crashes || record.crashes->distinct.empty()) return nullptr;
  const auto is_of_worker = [&](const Crash& crash) { return is_worker(crash.node, manifest); };
  const std::vector<Crash>& crashes = record.crashes->distinct;
  return std::ranges::all_of(crashes, is_of_worker) ? &crashes.front() : nullptr;
}

bool shows_no_update(const JudgedRun& run, const TargetManifest& manifest) {
  const auto saw_no_update = [](const Verdict& verdict) {
    return verdict.checker == checks::activity && verdict.why.cause == UnknownCause::nothing_shown;
  };
  const auto is_other_anomaly = [&](const Verdict& verdict) {
    if (verdict.validity != Validity::invalid) return false;
    if (verdict.checker == checks::crashes) return !crash_of_workers_only(run.record, manifest);
    if (verdict.checker != checks::recovery) return false;
    if (!run.record.recovery) return true;
    const auto is_of_worker = [&](const FailedStart& one) { return is_worker(one.node, manifest); };
    return std::ranges::count_if(run.record.recovery->failed_starts, is_of_worker) <
           std::ssize(verdict.reasons);
  };
  return std::ranges::any_of(run.judgement.verdicts, saw_no_update) &&
         std::ranges::none_of(run.judgement.verdicts, is_other_anomaly);
}

// The copies of a request count once.
std::size_t acknowledged_updates(const JudgedRun& run) {
  std::set<Value> elements;
  std::size_t others = 0;
  for (const Operation& one : run.history.operations()) {
    if (one.outcome != Outcome::ok || one.f == "read" || one.f == "dequeue") continue;
    if (one.f == "add" && run.record.plan.workload != "counter") {
      elements.insert(one.input);
    } else {
      ++others;
    }
  }
  return elements.size() + others;
}

// A query with GROUP BY may return the whole backlog as one row that ends with its count.
std::size_t backlog_of(const BrokenInvariant& broken, const TargetManifest& manifest) {
  static const LogExpression counts(R"(count\([^)]*\)(\s+as\s+\w+)?\s+from\b.*\bgroup by\b)");
  static const LogExpression last_number(R"((\d+)\]\)$)");
  const auto invariant =
      std::ranges::find(manifest.invariants, broken.property, &SqlInvariant::name);
  const std::size_t rows = remaining_rows(broken);
  if (rows != 1 || invariant == manifest.invariants.end()) return rows;
  const std::string sql = strings::replace_all(strings::lower_case(invariant->sql), "\n", " ");
  if (!counts.matches_line(sql)) return rows;
  return static_cast<std::size_t>(last_number.number_in(broken.what, 1).value_or(1));
}

// Whether the only anomalies are eventual invariants, and one has a row left for every update.
bool has_untouched_backlog(const JudgedRun& run, const TargetManifest& manifest) {
  const auto is_other_anomaly = [](const Verdict& verdict) {
    return verdict.validity == Validity::invalid && verdict.checker != checks::invariants;
  };
  std::set<std::size_t> rows;
  for (const BrokenInvariant& broken : run.record.broken_invariants)
    rows.insert(backlog_of(broken, manifest));
  return !rows.empty() && !rows.contains(0) && *rows.rbegin() >= acknowledged_updates(run) &&
         std::ranges::none_of(run.judgement.verdicts, is_other_anomaly);
}

}  // namespace

void doubt_idle_workers(JudgedRun& run, const TargetManifest& manifest) {
  const bool has_backlog = has_untouched_backlog(run, manifest);
  if (!has_backlog && !shows_no_update(run, manifest)) return;
  if (const Crash* const crash = crash_of_workers_only(run.record, manifest);
      crash != nullptr && !has_backlog) {
    return downgrade_anomalies(
        fmt::format("{} crashed and was never seen to work, so check its `command`, `directory` "
                    "and `environment`: {}",
                    crash->node, printable(crash->message)),
        run.judgement, UnknownCause::undecided);
  }
  for (const NodeRecord& node : run.record.nodes) {
    if (!is_worker(node.name, manifest)) continue;
    const std::string log =
        node.log_tail.empty() ? "is empty" : "ends with: " + printable(node.log_tail.back());
    const std::string why =
        has_backlog
            ? fmt::format(
                  "an eventual invariant has a row left for every update, so {} may never have "
                  "worked, or it marks no work as done in the way that the query expects; check "
                  "its `environment`, and the query",
                  node.name)
            : fmt::format(
                  "no response showed any update, so {} may never have worked; check its "
                  "`environment`, and the requests under [client]",
                  node.name);
    return downgrade_anomalies(fmt::format("{}. Its log {}", why, log), run.judgement,
                               UnknownCause::undecided);
  }
}

}  // namespace faultrig
