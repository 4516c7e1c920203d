#include "experiment/check_crashes.hpp"

#include <fmt/format.h>

#include "checkers/built_in_checks.hpp"
#include "reports/story/crash_story.hpp"

namespace faultrig {
namespace {

Verdict verdict_on(const CrashList& failures, std::string_view checker, std::string procedure) {
  Verdict verdict;
  verdict.checker = checker;
  verdict.procedure = std::move(procedure);
  verdict.validity = failures.distinct.empty() ? Validity::valid : Validity::invalid;
  for (const Crash& failure : failures.distinct) verdict.reasons.push_back(crash_summary(failure));
  if (failures.omitted > 0) {
    verdict.reasons.push_back(fmt::format("{} more with other messages", failures.omitted));
  }
  return verdict;
}

}  // namespace

Verdict check_crashes(const CrashList& crashes) {
  return verdict_on(crashes, checks::crashes, "the exit status and log of every process");
}

Verdict check_assertions(const AssertionsRecord& assertions) {
  Verdict verdict =
      verdict_on(assertions.failed, checks::assertions, "the output of the Antithesis SDK");
  verdict.statistics = {{"assertions", std::to_string(assertions.known)},
                        {"not covered", std::to_string(assertions.not_covered.size())}};
  for (const std::string& node : assertions.unread) {
    add_doubt(verdict, {UnknownCause::undecided, verdict.checker},
              fmt::format("{} wrote more assertion output than faultrig reads", node));
  }
  return verdict;
}

}  // namespace faultrig
