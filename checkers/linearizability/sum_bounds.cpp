#include "checkers/linearizability/sum_bounds.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace faultrig {
namespace {

// Sums of additions by the moment of an event, those above and those below 0 by themselves.
class SumsByMoment {
 public:
  void add(std::int64_t moment, std::int64_t amount) {
    steps_.push_back(
        {moment, std::max<std::int64_t>(amount, 0), std::min<std::int64_t>(amount, 0)});
  }
  void finish() {
    std::ranges::sort(steps_, {}, &Step::moment);
    for (std::size_t i = 1; i < steps_.size(); ++i) {
      steps_[i].above += steps_[i - 1].above;
      steps_[i].below += steps_[i - 1].below;
    }
  }
  struct Step {
    std::int64_t moment;
    std::int64_t above;
    std::int64_t below;
  };
  // The step that sums up everything before the moment.
  Step before(std::int64_t moment) const {
    const auto at = std::ranges::lower_bound(steps_, moment, {}, &Step::moment);
    return at == steps_.begin() ? Step{} : *(at - 1);
  }

 private:
  std::vector<Step> steps_;
};

bool may_wrap(std::int64_t initial, std::span<const PartAccess> accesses) {
  double largest = std::abs(static_cast<double>(initial));
  for (const PartAccess& access : accesses) {
    largest += std::abs(static_cast<double>(access.added));
  }
  return largest > 4e18;
}

}  // namespace

std::optional<std::size_t> read_beyond_bounds(std::int64_t initial,
                                              std::span<const PartAccess> accesses,
                                              std::span<const Span> spans) {
  if (may_wrap(initial, accesses)) return std::nullopt;
  SumsByMoment begun, ended;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    if (accesses[i].added == 0) continue;
    begun.add(spans[i].invoked_at, accesses[i].added);
    ended.add(spans[i].completed_at, accesses[i].added);
  }
  begun.finish();
  ended.finish();
  std::optional<std::size_t> first;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    if (!accesses[i].seen || spans[i].completed_at == Operation::never) continue;
    const auto may = begun.before(spans[i].completed_at);
    const auto must = ended.before(spans[i].invoked_at);
    const std::int64_t seen = *accesses[i].seen;
    const bool fits =
        seen <= initial + may.above + must.below && seen >= initial + must.above + may.below;
    if (fits) continue;
    if (!first || spans[i].completed_at < spans[*first].completed_at) first = i;
  }
  return first;
}

}  // namespace faultrig
