#include "runner/idle_workers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/remaining_rows.hpp"

namespace faultrig {
namespace {

bool shows_no_update(const JudgedRun& run) {
  const auto saw_no_update = [](const Verdict& verdict) {
    return verdict.checker == checks::activity && verdict.why.cause == UnknownCause::nothing_shown;
  };
  const auto is_other_anomaly = [](const Verdict& verdict) {
    return verdict.validity == Validity::invalid &&
           (verdict.checker == checks::crashes || verdict.checker == checks::recovery);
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

// Whether the only anomalies are eventual invariants, and one has a row left for every update.
bool has_untouched_backlog(const JudgedRun& run) {
  const auto is_other_anomaly = [](const Verdict& verdict) {
    return verdict.validity == Validity::invalid && verdict.checker != checks::invariants;
  };
  std::set<std::size_t> rows;
  for (const BrokenInvariant& broken : run.record.broken_invariants)
    rows.insert(remaining_rows(broken));
  return !rows.empty() && !rows.contains(0) && *rows.rbegin() >= acknowledged_updates(run) &&
         std::ranges::none_of(run.judgement.verdicts, is_other_anomaly);
}

}  // namespace

void doubt_idle_workers(JudgedRun& run, const TargetManifest& manifest) {
  const bool has_backlog = has_untouched_backlog(run);
  if (!has_backlog && !shows_no_update(run)) return;
  for (const NodeRecord& node : run.record.nodes) {
    const Service* const service = service_of_node(manifest, node.name);
    if (service == nullptr || !is_background_worker(manifest, *service)) continue;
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
