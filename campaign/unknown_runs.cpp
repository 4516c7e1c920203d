#include "campaign/unknown_runs.hpp"

namespace faultrig {

void UnknownRuns::add(const WhyUnknown& why, const std::string& reason, std::uint64_t runs) {
  Group& group = groups_.try_emplace(why, Group{reason}).first->second;
  group.reasons_differ = group.reasons_differ || reason != group.first_reason;
  group.runs += runs;
}

std::map<std::string, std::uint64_t> UnknownRuns::counts() const {
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [why, group] : groups_) {
    counts[(group.reasons_differ ? "like this: " : "") + group.first_reason] += group.runs;
  }
  return counts;
}

}  // namespace faultrig
