#include "campaign/unknown_runs.hpp"

namespace faultrig {
namespace {

bool is_lack_of_evidence(const WhyUnknown& why) {
  switch (why.cause) {
    case UnknownCause::fault_missed:
    case UnknownCause::fault_without_effect:
    case UnknownCause::none_after_fault:
    case UnknownCause::none_under_faults:
    case UnknownCause::too_few_changes:
    case UnknownCause::nothing_shown:
    case UnknownCause::untried_rule:
      return true;
    case UnknownCause::no_success:
      return !why.subject.empty();  // without a subject, no operation of any kind succeeded
    default:
      return false;
  }
}

}  // namespace

void UnknownRuns::add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs) {
  Group& group = groups_.try_emplace(why, Group{reason}).first->second;
  group.reasons_differ = group.reasons_differ || reason != group.first_reason;
  group.runs += runs;
}

std::map<std::string, std::uint64_t> UnknownRuns::counts() const {
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [why, group] : groups_) {
    counts[(group.reasons_differ ? "for example: " : "") + group.first_reason] += group.runs;
  }
  return counts;
}

bool showed_too_little(std::span<const Verdict> verdicts) {
  bool is_weak = false;
  for (const Verdict& verdict : verdicts) {
    if (verdict.validity == Validity::valid) continue;
    if (verdict.validity == Validity::invalid || !is_lack_of_evidence(verdict.why)) return false;
    is_weak = true;
  }
  return is_weak;
}

}  // namespace faultrig
