#include "checkers/transactions/transaction_checker.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <string>
#include <utility>
#include <vector>

#include "checkers/transactions/isolation_checker.hpp"
#include "checkers/transactions/isolation_evidence.hpp"

namespace faultrig {
namespace {

std::string names_in_words(const std::vector<std::string>& names) {
  if (names.size() < 2) return fmt::format("{}", fmt::join(names, ""));
  return fmt::format("{} and {}", fmt::join(names.begin(), names.end() - 1, ", "), names.back());
}

std::vector<std::string> anomaly_names(const NotIsolated& evidence) {
  std::vector<std::string> names;
  for (const NotIsolated::Anomaly& anomaly : evidence.anomalies) names.push_back(anomaly.name);
  return names;
}

class TransactionChecker : public Checker {
 public:
  TransactionChecker(IsolationLevel level, Value initial, Assumptions assumptions)
      : level_(level), initial_(std::move(initial)), assumptions_(std::move(assumptions)) {}

  std::string name() const override { return std::string(to_string(level_)); }

  Verdict check(const History& history, const CheckBudget& budget) const override {
    const TransactionHistory transactions =
        transaction_history(history.operations(), initial_, assumptions_.has_initial_state,
                            assumptions_.has_real_time, assumptions_.is_excerpt);
    const IsolationResult answer = check_isolation(transactions, budget, assumptions_, level_);
    return isolation_verdict(transactions, answer, level_, assumptions_);
  }

 private:
  IsolationLevel level_;
  Value initial_;
  Assumptions assumptions_;
};

}  // namespace

Verdict isolation_verdict(const TransactionHistory& transactions, const IsolationResult& answer,
                          IsolationLevel level, const Assumptions& assumptions) {
  const bool is_list = transactions.kind == TransactionHistory::Kind::lists;
  Verdict verdict;
  verdict.checker = to_string(level);
  verdict.validity = answer[level];
  verdict.procedure = is_list ? "dependencies of lists" : "dependencies of registers";
  if (!transactions.has_real_time) verdict.procedure += " without real time";
  verdict.statistics = {{"transactions", std::to_string(answer.transactions)},
                        {"keys", std::to_string(transactions.keys.size())}};
  if (answer.edges > 0) {
    verdict.statistics.emplace_back("dependencies", std::to_string(answer.edges));
  }
  if (const auto assumed = names_of(assumptions, transactions); !assumed.empty()) {
    verdict.procedure += ", assuming " + names_in_words(assumed);
    verdict.statistics.emplace_back(assumed_for_verdict, names_in_words(assumed));
  }
  if (verdict.validity == Validity::unknown) {
    verdict.reasons.push_back(answer.why_unknown);
  } else if (verdict.validity == Validity::invalid) {
    NotIsolated evidence = isolation_evidence(transactions, answer, level);
    verdict.reasons.push_back(fmt::format("{} {} not hold: {}", names_in_words(evidence.broken),
                                          evidence.broken.size() == 1 ? "does" : "do",
                                          names_in_words(anomaly_names(evidence))));
    verdict.evidence = std::move(evidence);
  }
  return verdict;
}

std::unique_ptr<Checker> make_transaction_checker(IsolationLevel level, const Value& initial,
                                                  const Assumptions& assumptions) {
  return std::make_unique<TransactionChecker>(level, initial, assumptions);
}

}  // namespace faultrig
