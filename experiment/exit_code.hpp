// Maps verdicts and errors to exit codes (harness/errors.hpp).
#pragma once

#include "checkers/verdict.hpp"
#include "harness/errors.hpp"
#include "harness/run/run_record.hpp"

#include <span>

namespace faultrig {

struct JudgedRun;

ExitCode exit_code_of(Validity validity);
// Returns the exit code for a run with this verdict. An anomaly takes precedence over an
// environment error, and that over an interruption.
ExitCode exit_code_of(Validity validity, const RunRecord& record);
// Returns the run's exit code, which is `unknown` for a valid run whose plan expects another
// verdict.
ExitCode exit_code_of(const JudgedRun& run);
// Returns the more serious of two exit codes, by the same precedence.
ExitCode worse(ExitCode a, ExitCode b);

// Returns whether the run has the verdict that the plan's [expect] names, from the checker that it
// names, if any. True without an expectation. A run that misses it did not test what it was meant
// to.
bool has_expected_verdict(const RunPlan& plan, Validity validity,
                          std::span<const Verdict> verdicts);

}  // namespace faultrig
