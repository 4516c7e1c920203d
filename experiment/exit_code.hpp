// How the program ends: what leads to which exit code (harness/errors.hpp).
#pragma once

#include "checkers/verdict.hpp"
#include "harness/errors.hpp"
#include "harness/run/run_record.hpp"

#include <span>

namespace faultrig {

struct JudgedRun;

ExitCode exit_code_of(Validity validity);
// For a run: an anomaly wins over a machine that refused, which wins over an interruption.
ExitCode exit_code_of(Validity validity, const RunRecord& record);
// The same, and unknown where the run would be valid and its plan promises another verdict.
ExitCode exit_code_of(const JudgedRun& run);
// The worse of two, by the same order.
ExitCode worse(ExitCode a, ExitCode b);

// What a plan promises of its runs; a promise that is not kept means that the run did not test what
// it was meant to.
bool meets_guarantee(const RunPlan& plan, Validity validity, std::span<const Verdict> verdicts);

}  // namespace faultrig
