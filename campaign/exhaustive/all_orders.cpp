#include "campaign/exhaustive/all_orders.hpp"

#include <algorithm>
#include <utility>

#include "campaign/difference.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/shown.hpp"

namespace faultrig {

std::vector<RunRequest> ExhaustiveStrategy::next_batch(Tally& tally) {
  if (!tree_ || !tree_->next()) {
    if (tree_) covered_.back().is_finished = covered_.back().too_long == 0;
    const auto crashes = static_cast<int>(covered_.size());
    if (crashes > bounds_.crashes) {
      if (has_changed_ || tally.valid == 0) return {};
      tally.unknowns.add({UnknownCause::too_few_changes}, "no change succeeded in any order",
                         tally.valid);
      tally.unknown += std::exchange(tally.valid, 0);
      return {};
    }
    covered_.push_back({crashes});
    tree_.emplace(OrderBounds{crashes, bounds_.timers});
    tally = {tally.rules};  // the orders with fewer crashes all come again
  }
  if (runs_ == max_runs_) return {};
  return {{.seed = *plan_.seed, .chooser = &*tree_}};
}

RunRole ExhaustiveStrategy::inspect(std::size_t, Trial& trial) {
  ++runs_;
  difference_ = difference_within(trial.run.record);
  if (difference_.empty()) difference_ = tree_->difference();
  if (!difference_.empty()) return RunRole::discarded;
  if (tree_->drop() == OrderTree::Drop::too_long) ++covered_.back().too_long;
  // What a dropped run has shown up to there, another one shows as well.
  if (tree_->drop() != OrderTree::Drop::none) return RunRole::discarded;
  ++covered_.back().orders;
  if (trial.result.validity == Validity::invalid) {
    sim::write_order(tree_->steps(), trial.request.plan.emplace(plan_));
  } else {
    trial.result.ignore(checks::activity);  // a few operations are always too little of it
  }
  has_changed_ =
      has_changed_ || std::ranges::any_of(trial.run.history.operations(), [](const Operation& one) {
        return one.outcome == Outcome::ok && role_of(one.f).changes;
      });
  return RunRole::sample;
}

std::string ExhaustiveStrategy::doubt() const {
  return std::ranges::all_of(covered_, &OrdersCovered::is_finished)
             ? ""
             : "not every order was explored";
}

}  // namespace faultrig
