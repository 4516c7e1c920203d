#include "checkers/linearizability/interleavings.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace faultrig {
namespace {

class InterleavingSearch {
 public:
  InterleavingSearch(const Checker& checker, const std::vector<std::vector<std::size_t>>& before,
                     const History& history, const CheckBudget& budget)
      : checker_(checker),
        before_(before),
        original_(history.operations()),
        operations_(original_.begin(), original_.end()),
        is_placed_(original_.size()),
        budget_(budget) {
    budget_.threads = 1;
  }

  // Empty if no interleaving extends the operations placed so far.
  std::optional<Verdict> extend(std::size_t placed) {
    const std::uint64_t cost = 200 * operations_.size();
    if (budget_.steps < cost) {
      return Verdict{checker_.name(),
                     Validity::unknown,
                     "interleavings",
                     {"the search for an interleaving of the threads exceeded --check-limit"},
                     {},
                     {}};
    }
    budget_.steps -= cost;
    Verdict verdict = checker_.check(history_of(operations_), budget_);
    if (verdict.validity == Validity::invalid) return std::nullopt;
    if (verdict.validity == Validity::unknown || placed == operations_.size()) return verdict;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      if (!is_ready(i)) continue;
      is_placed_[i] = true;
      // Before all events of the history, and after the operations placed so far.
      Operation& operation = operations_[i];
      operation.invoked_at = -2 * static_cast<std::int64_t>(operations_.size() - placed);
      if (operation.outcome != Outcome::info) operation.completed_at = operation.invoked_at + 1;
      if (auto found = extend(placed + 1)) return found;
      is_placed_[i] = false;
      operation = original_[i];
    }
    return std::nullopt;
  }

 private:
  bool is_ready(std::size_t next) const {
    if (is_placed_[next]) return false;
    for (std::size_t i = 0; i < original_.size(); ++i) {
      if (!is_placed_[i] && original_[i].completed_at < original_[next].invoked_at) return false;
    }
    return std::ranges::all_of(before_.at(next), [&](std::size_t i) { return is_placed_.at(i); });
  }

  const Checker& checker_;
  const std::vector<std::vector<std::size_t>>& before_;
  std::span<const Operation> original_;
  std::vector<Operation> operations_;
  std::vector<bool> is_placed_;
  CheckBudget budget_;
};

class InterleavingsChecker final : public Checker {
 public:
  InterleavingsChecker(std::unique_ptr<Checker> checker,
                       std::vector<std::vector<std::size_t>> predecessors)
      : checker_(std::move(checker)), predecessors_(std::move(predecessors)) {}

  std::string name() const override { return checker_->name(); }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    Verdict verdict = checker_->check(history, budget);
    if (verdict.validity != Validity::valid) return verdict;
    if (auto found = InterleavingSearch(*checker_, predecessors_, history, budget).extend(0)) {
      return std::move(*found);
    }
    const std::string property = "not linearizable";
    const std::string text = "no interleaving that keeps each thread's order gives these results";
    BrokenProperties evidence;
    const auto operations = history.operations();
    evidence.findings.push_back({property, text, {}, {operations.begin(), operations.end()}});
    evidence.counts.emplace_back(property, 1);
    return {name(), Validity::invalid, "all interleavings", {text}, std::move(evidence), {}};
  }

 private:
  std::unique_ptr<Checker> checker_;
  std::vector<std::vector<std::size_t>> predecessors_;
};

}  // namespace

std::unique_ptr<Checker> make_interleavings_checker(
    std::unique_ptr<Checker> linearizability, std::vector<std::vector<std::size_t>> predecessors) {
  return std::make_unique<InterleavingsChecker>(std::move(linearizability),
                                                std::move(predecessors));
}

}  // namespace faultrig
