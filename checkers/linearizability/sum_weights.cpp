#include "checkers/linearizability/sum_weights.hpp"

#include "checkers/linearizability/word_hash.hpp"

namespace faultrig {

std::optional<SumWeights> sum_weights(const AnyModel& model, std::span<const Interval> intervals) {
  const ObjectParts parts = model.parts();
  if (!parts.are_sums || parts.initial.size() < 2) return std::nullopt;
  const auto weighed = [](std::uint64_t part, std::int64_t amount) {
    return (hash_of_words(&part, 1) | 1) * static_cast<std::uint64_t>(amount);
  };
  SumWeights weights;
  for (std::size_t part = 0; part < parts.initial.size(); ++part) {
    weights.initial += weighed(part, parts.initial[part]);
  }
  std::vector<PartAccess> accesses;
  for (const Interval& interval : intervals) {
    accesses.clear();
    model.add_accesses(interval.command, accesses);
    std::uint64_t weight = 0;
    for (const PartAccess& access : accesses) {
      weight += weighed(access.part, access.seen.value_or(access.added));
    }
    weights.of.push_back(weight);
  }
  return weights;
}

}  // namespace faultrig
