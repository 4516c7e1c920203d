#include "campaign/exhaustive/all_orders.hpp"

#include <algorithm>
#include <utility>

#include "campaign/difference.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/shown.hpp"

namespace faultrig {
namespace {

// The verdict that leaves the order open, if any. A few operations are always too little activity.
const Verdict* open_verdict(const JudgedRun& run) {
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity == Validity::unknown && verdict.checker != checks::activity) {
      return &verdict;
    }
  }
  return nullptr;
}

bool is_change(const Operation& operation) {
  return operation.outcome == Outcome::ok && role_of(operation.f).changes;
}

class OrdersSearch {
 public:
  OrdersSearch(const ReadySimulation& small, const AllOrdersOptions& options)
      : small_(small), options_(options) {}

  OrdersReport carry_out() {
    for (int crashes = 0; crashes <= options_.bounds.crashes; ++crashes) {
      OrdersCovered& covered = report_.covered.emplace_back();
      covered.crashes = crashes;
      OrderTree tree({crashes, options_.bounds.timers});
      report_.valid = 0;  // they all come again
      report_.unknowns = {};
      do {
        if (!run_one(tree, covered)) return std::move(report_);
      } while (tree.next());
      covered.is_finished = covered.too_long == 0;
    }
    if (!has_changed_ && report_.valid > 0) {
      report_.unknowns.add({UnknownCause::too_few_changes}, "no change succeeded in any order",
                           std::exchange(report_.valid, 0));
    }
    return std::move(report_);
  }

 private:
  // False when the search is over.
  bool run_one(OrderTree& tree, OrdersCovered& covered) {
    if (report_.runs == options_.most_runs) return false;
    SimulationExtras extras;
    extras.chooser = &tree;
    extras.callbacks.should_stop = [&] {
      report_.was_stopped = report_.was_stopped || (options_.should_stop && options_.should_stop());
      return std::string(report_.was_stopped ? "stopped" : "");
    };
    const JudgedRun run = simulate(small_, *small_.plan.seed, extras);
    if (report_.was_stopped) return false;
    ++report_.runs;
    if (options_.progress) options_.progress(covered.crashes, report_.runs);
    report_.difference = difference_within(run.record);
    if (report_.difference.empty()) report_.difference = tree.difference();
    if (!report_.difference.empty()) return false;
    if (tree.drop() == OrderTree::Drop::too_long) ++covered.too_long;
    // What a dropped run has shown up to there, another one shows as well.
    if (tree.drop() != OrderTree::Drop::none) return true;
    ++covered.orders;
    if (run.judgement.validity == Validity::invalid) {
      sim::write_order(tree.steps(), report_.find.emplace(small_.plan));
      return false;
    }
    has_changed_ = has_changed_ || std::ranges::any_of(run.history.operations(), is_change);
    if (const Verdict* open = open_verdict(run)) {
      report_.unknowns.add(why_unknown(*open),
                           open->reasons.empty() ? open->checker : open->reasons.front());
    } else {
      ++report_.valid;
    }
    return true;
  }

  const ReadySimulation& small_;
  const AllOrdersOptions& options_;
  OrdersReport report_;
  bool has_changed_ = false;  // some order has, so there was something to get wrong
};

}  // namespace

OrdersReport run_all_orders(const ReadySimulation& small, const AllOrdersOptions& options) {
  return OrdersSearch(small, options).carry_out();
}

Validity validity_of(const OrdersReport& report) {
  if (report.find) return Validity::invalid;
  const bool is_whole = std::ranges::all_of(report.covered, &OrdersCovered::is_finished);
  return is_whole && report.valid > 0 && report.unknowns.empty() ? Validity::valid
                                                                 : Validity::unknown;
}

}  // namespace faultrig
