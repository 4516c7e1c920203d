#include "experiment/run_result.hpp"

#include <algorithm>

namespace faultrig {
namespace {

const Verdict* deciding_verdict(const RunResult& result) {
  if (result.validity == Validity::valid) return nullptr;
  const auto found = std::ranges::find_if(result.verdicts, [&](const Verdict& verdict) {
    return verdict.validity == result.validity && !verdict.reasons.empty();
  });
  return found == result.verdicts.end() ? nullptr : &*found;
}

// The interruption is the cause of whatever else such a run lacks.
bool was_cut_short(const RunResult& result) {
  return result.validity == Validity::unknown && !result.interrupted.empty();
}

}  // namespace

std::string RunResult::reason() const {
  if (was_cut_short(*this)) return interrupted;
  const Verdict* const verdict = deciding_verdict(*this);
  return verdict == nullptr ? "" : verdict->reasons.front();
}

WhyUnknown RunResult::why() const {
  if (was_cut_short(*this)) return {UnknownCause::cut_short};
  const Verdict* const verdict = deciding_verdict(*this);
  return verdict == nullptr ? WhyUnknown() : why_unknown(*verdict);
}

void RunResult::ignore(std::string_view check) {
  if (std::erase_if(verdicts, [&](const Verdict& one) { return one.checker == check; }) == 0)
    return;
  validity = Validity::valid;
  for (const Verdict& verdict : verdicts) validity = worst(validity, verdict.validity);
}

RunResult result_of(const JudgedRun& run) {
  const RunRecord& record = run.record;
  RunResult result;
  static_cast<VerdictSummary&>(result) =
      verdict_summary({&record, run.history.operations(), run.judgement.verdicts,
                       run.judgement.validity, static_cast<int>(exit_code_of(run))});
  if (result.validity == Validity::invalid) result.findings = findings_of(run);
  if (run.service) result.updates_under_faults = updates_under_faults(*run.service);
  result.figures = run.figures;
  if (record.simulation) result.digest = record.simulation->digest;
  result.version = record.version;
  result.interrupted = record.interrupted;
  result.stopped_by = record.stopped_by;
  return result;
}

RunResult unfinished_result(UnknownCause cause, std::string reason) {
  RunResult result;
  result.exit_code = ExitCode::unknown;
  Verdict& verdict = result.verdicts.emplace_back();
  verdict.checker = "run";
  add_doubt(verdict, {cause}, std::move(reason));
  return result;
}

}  // namespace faultrig
