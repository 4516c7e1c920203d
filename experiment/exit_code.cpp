#include "experiment/exit_code.hpp"

#include <algorithm>
#include <array>

#include "experiment/checked_run.hpp"

namespace faultrig {

ExitCode exit_code_of(Validity validity) {
  switch (validity) {
    case Validity::valid:
      return ExitCode::valid;
    case Validity::unknown:
      return ExitCode::unknown;
    case Validity::invalid:
      return ExitCode::anomaly;
  }
  return ExitCode::internal;
}

ExitCode exit_code_of(Validity validity, const RunRecord& record) {
  if (validity == Validity::invalid) return ExitCode::anomaly;
  if (record.environment_error) return ExitCode::environment;
  if (record.interrupted.cause == StopCause::signal) return ExitCode::interrupted;
  return exit_code_of(validity);
}

ExitCode exit_code_of(const JudgedRun& run) {
  const ExitCode code = exit_code_of(run.judgement.validity, run.record);
  const bool is_promised =
      has_expected_verdict(run.record.plan, run.judgement.validity, run.judgement.verdicts);
  return code == ExitCode::valid && !is_promised ? ExitCode::unknown : code;
}

ExitCode worse(ExitCode a, ExitCode b) {
  // From the best to the worst news.
  static constexpr std::array order = {ExitCode::valid,       ExitCode::nothing_selected,
                                       ExitCode::unknown,     ExitCode::interrupted,
                                       ExitCode::environment, ExitCode::usage,
                                       ExitCode::internal,    ExitCode::anomaly};
  const auto rank = [](ExitCode code) {
    return std::find(order.begin(), order.end(), code) - order.begin();
  };
  return rank(a) < rank(b) ? b : a;
}

bool has_expected_verdict(const RunPlan& plan, Validity validity,
                          std::span<const Verdict> verdicts) {
  if (plan.expected_verdict.empty()) return true;
  if (plan.expected_checker.empty()) return to_string(validity) == plan.expected_verdict;
  return std::ranges::any_of(verdicts, [&](const Verdict& verdict) {
    return verdict.checker == plan.expected_checker &&
           to_string(verdict.validity) == plan.expected_verdict;
  });
}

}  // namespace faultrig
