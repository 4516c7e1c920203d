#include "reports/story/transaction_story.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"
#include "checkers/transactions/isolation_evidence.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

// The transactions all overlap.
NotIsolated isolation_violation(IsolationLevel level,
                                const std::vector<std::string>& transactions) {
  std::string text;
  for (const char* type : {"invoke", "ok"}) {
    for (std::size_t i = 0; i < transactions.size(); ++i) {
      text +=
          fmt::format("{{:process {} :type :{} :f :txn :value [{}]}}\n", i, type, transactions[i]);
    }
  }
  const History history = read_any_history(text, "h").history;
  const TransactionHistory read = transaction_history(history.operations(), Value());
  return isolation_evidence(read, check_isolation(read, {}), level);
}

TEST(TransactionStory, OnlyTwoReadersMakeALongFork) {
  const auto headline = [](const std::vector<std::string>& transactions) {
    return isolation_headline(
        isolation_violation(IsolationLevel::snapshot_isolation, transactions));
  };
  EXPECT_TEXT(
      headline({"[:append 1 1]", "[:append 2 1]", "[:r 1 [1]] [:r 2 []]", "[:r 1 []] [:r 2 [1]]"}));
  EXPECT_EQ(
      headline({"[:r 1 []] [:append 4 2]", "[:append 1 1] [:append 2 1]", "[:append 2 2] [:r 3 []]",
                "[:append 3 1] [:append 4 1]", "[:r 1 [1]] [:r 2 [1 2]] [:r 3 [1]] [:r 4 [1 2]]"}),
      "A cycle of missed writes (G-nonadjacent)");
}

TEST(TransactionStory, NamesTheWriteThatWasSeenBeforeAnotherWasMissed) {
  const NotIsolated evidence =
      isolation_violation(IsolationLevel::monotonic_atomic_view,
                          {"[:append 1 7] [:append 2 9]", "[:append 1 8] [:r 1 [7 8]] [:r 2 []]"});
  ASSERT_EQ(evidence.anomalies.size(), 1U);
  EXPECT_TEXT(anomaly_words(evidence.anomalies.front()));
}

TEST(TransactionStory, SaysThatAnAppendIsMissingIfNoReadShowsIt) {
  const auto says_missing = [](const char* read) {
    const NotIsolated evidence = isolation_violation(
        IsolationLevel::read_committed, {"[:append 1 4]", "[:append 1 2] [:append 1 3]", read});
    const NotIsolated::Anomaly& cycle = evidence.anomalies.at(0);
    return std::ranges::any_of(cycle.circle, [&](const NotIsolated::Step& step) {
      return step_words(cycle, step).find("3 is missing") != std::string::npos;
    });
  };
  EXPECT_TRUE(says_missing("[:r 1 [2 4]]"));
  EXPECT_FALSE(says_missing("[:r 1 [2 4 3]]"));
}

}  // namespace
}  // namespace faultrig
