#include "campaign/discarded_data.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "experiment/suspicion.hpp"
#include "runner/backend.hpp"

namespace faultrig {

ControlResult DiscardedDataControls::check(const Trial& trial, RunPlan plain,
                                           const MakeControlRun& make) {
  constexpr int max_runs = 3;
  const std::string& file = trial.run.record.discarded_file;
  const std::vector<Verdict>& verdicts = trial.result.verdicts;
  const auto is_set_aside = [](const Verdict& one) { return one.why.subject == suspect_setup; };
  // /run is always emptied.
  if (file.empty() || file.starts_with("/run/") || std::ranges::none_of(verdicts, is_set_aside) ||
      runs_++ >= max_runs) {
    return {};
  }
  own_backend_options(plain).set("keep_tmp", true);
  const std::string kind = fmt::format("in which {} survives restarts", shown(file));
  Trial control = make(std::move(plain), kind);
  for (const Finding& finding : control.result.findings) {
    const auto verdict = std::ranges::find(verdicts, finding.check, &Verdict::checker);
    if (verdict == verdicts.end() || !is_set_aside(*verdict)) continue;
    return {fmt::format("a control run {} also showed `{}`{}", kind, shown(finding.name()),
                        pointer_to_control(trial, control)),
            verdict->checker, std::move(control), true};
  }
  if (const std::string why = why_unfinished(control); !why.empty()) {
    return {fmt::format("a control run {} did not finish: {}", kind, why)};
  }
  if (const Verdict* const suspicion = suspicion_in(control.result.verdicts)) {
    return {fmt::format("a control run {} was unknown too: {}{}", kind, suspicion->reasons.front(),
                        pointer_to_control(trial, control))};
  }
  return {fmt::format("a control run {} did not repeat the anomaly{}", kind,
                      pointer_to_control(trial, control))};
}

}  // namespace faultrig
