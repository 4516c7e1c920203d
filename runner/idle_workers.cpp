#include "runner/idle_workers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/plan/manifest_services.hpp"

namespace faultrig {

void doubt_idle_workers(JudgedRun& run, const TargetManifest& manifest) {
  const auto saw_no_update = [](const Verdict& verdict) {
    return verdict.checker == checks::activity && verdict.why.cause == UnknownCause::nothing_shown;
  };
  const auto is_other_anomaly = [](const Verdict& verdict) {
    return verdict.validity == Validity::invalid &&
           (verdict.checker == checks::crashes || verdict.checker == checks::recovery);
  };
  if (std::ranges::none_of(run.judgement.verdicts, saw_no_update) ||
      std::ranges::any_of(run.judgement.verdicts, is_other_anomaly)) {
    return;
  }
  for (const NodeRecord& node : run.record.nodes) {
    const Service* const service = find_service(manifest, node.service);
    if (service == nullptr || !is_background_worker(manifest, *service)) continue;
    const std::string log =
        node.log_tail.empty() ? "is empty" : "ends with: " + printable(node.log_tail.back());
    return downgrade_anomalies(
        fmt::format("no response showed any update, so {} may never have worked; check its "
                    "`environment`, and the requests under [client]. Its log {}",
                    node.name, log),
        run.judgement, UnknownCause::undecided);
  }
}

}  // namespace faultrig
