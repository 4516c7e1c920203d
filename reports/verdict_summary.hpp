// The part of verdict.json that faultrig reads back. reports/json.cpp lists the file's fields.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/errors.hpp"
#include "reports/text.hpp"

namespace faultrig {

struct VerdictSummary {
  Validity validity = Validity::unknown;
  ExitCode exit_code = ExitCode::internal;
  std::vector<Verdict> verdicts;                    // without their evidence and statistics
  std::string headline;                             // only if it was read from the file
  std::map<std::string, OutcomeCounts> operations;  // by kind

  // These are empty if only a history was checked.
  std::optional<std::uint64_t> seed;
  std::uint64_t faults = 0;
  std::uint64_t effective_faults = 0;
  std::string workload;
  std::vector<std::string> bugs;
  std::string repeat_with;
  std::string environment_error;
};
VerdictSummary verdict_summary(const Report& report);
// Reads a summary from a parsed verdict.json. Fields that are missing or damaged stay empty.
VerdictSummary verdict_summary_from(const Value& stored);

}  // namespace faultrig
