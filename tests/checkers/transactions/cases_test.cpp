// Every history in cases/ with what is wrong with it, the weakest levels it breaks and the
// strongest it keeps, in comments before its first event; `initial` says what keys held from the
// start. Adding a case is adding a file.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "checkers/history/any_history.hpp"
#include "checkers/history/json.hpp"
#include "checkers/transactions/isolation_evidence.hpp"

namespace faultrig::testing {
namespace {

const std::filesystem::path transaction_cases =
    std::filesystem::path(FAULTRIG_SOURCE_DIR) / "tests/checkers/transactions/cases";

using Names = std::set<std::string>;

Names words_in(const std::string& text) {
  std::istringstream stream(text);
  Names names;
  for (std::string word; stream >> word;) names.insert(word);
  return names;
}

// "; broken: read-committed" by its first word.
std::map<std::string, std::string> expectations_in(const std::string& text) {
  std::map<std::string, std::string> expected;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line) && line.starts_with("; ");) {
    const std::size_t colon = line.find(':');
    expected[line.substr(2, colon - 2)] = line.substr(colon + 1);
  }
  return expected;
}

std::string text_of(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file).rdbuf();
  return text.str();
}

std::vector<std::string> case_names() {
  std::vector<std::string> names;
  for (const auto& entry : std::filesystem::directory_iterator(transaction_cases)) {
    names.push_back(entry.path().stem().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

class TransactionCase : public ::testing::TestWithParam<std::string> {};

TEST_P(TransactionCase, is_judged_as_it_says) {
  const std::string text = text_of(transaction_cases / (GetParam() + ".edn"));
  auto expected = expectations_in(text);
  const AnyHistory read = read_any_history(text, GetParam());
  ASSERT_TRUE(has_transactions(read.history.operations()));
  const Value initial = expected.contains("initial") ? parse_json(expected["initial"]) : Value();
  const TransactionHistory history = transaction_history(read.history.operations(), initial);
  const IsolationResult answer = check_isolation(history, {});
  const NotIsolated evidence =
      isolation_evidence(history, answer, IsolationLevel::strict_serializable);
  Names anomalies;
  for (const NotIsolated::Anomaly& anomaly : evidence.anomalies) anomalies.insert(anomaly.name);
  EXPECT_EQ(anomalies, words_in(expected["anomalies"]));
  EXPECT_EQ(Names(evidence.broken.begin(), evidence.broken.end()), words_in(expected["broken"]));
  EXPECT_EQ(Names(evidence.kept.begin(), evidence.kept.end()), words_in(expected["kept"]));
  if (!expected.contains("unknown")) {
    EXPECT_EQ(answer.why_unknown, "");
  } else {
    const std::string reason = expected["unknown"].substr(1);
    EXPECT_NE(answer.why_unknown.find(reason), std::string::npos) << answer.why_unknown;
  }
}

TEST(TransactionEvidence, shows_what_a_key_held_from_the_start) {
  const AnyHistory read = read_any_history(R"(
{:process 0, :type :invoke, :f :txn, :value [[:w 3 1]]}
{:process 0, :type :ok, :f :txn, :value [[:w 3 1]]}
{:process 0, :type :invoke, :f :txn, :value [[:r 3 nil]]}
{:process 0, :type :ok, :f :txn, :value [[:r 3 9]]}
)",
                                           "stale");
  const Value initial = Value::map({{"3", 9}});
  const TransactionHistory history = transaction_history(read.history.operations(), initial);
  const NotIsolated evidence = isolation_evidence(history, check_isolation(history, {}),
                                                  IsolationLevel::strict_serializable);
  ASSERT_EQ(evidence.anomalies.size(), 1U);
  const auto& cycle = evidence.anomalies.front().circle;
  const auto missed =
      std::ranges::find(cycle, NotIsolated::Reason::missed_it, &NotIsolated::Step::reason);
  ASSERT_NE(missed, cycle.end());
  EXPECT_EQ(missed->read, Value(9));
  EXPECT_EQ(missed->key, Value(3));
}

TEST(TransactionExcerpt, elles_explanation_need_not_show_every_writer) {
  const AnyHistory read = read_any_history(R"(Let:
  T1 = {:index 5, :type :ok, :process 1, :f :txn, :value [[:r 1 9] [:r 2 nil] [:w 3 1]]}
  T2 = {:index 7, :type :ok, :process 2, :f :txn, :value [[:r 3 nil] [:w 2 1]]}
)",
                                           "G2-item.txt");
  const IsolationResult answer = check_isolation(
      transaction_history(read.history.operations(), {}, true, true, read.is_excerpt), {});
  EXPECT_EQ(answer[IsolationLevel::serializable], Validity::invalid);
  EXPECT_EQ(answer[IsolationLevel::snapshot_isolation], Validity::unknown);
}

INSTANTIATE_TEST_SUITE_P(Transactions, TransactionCase, ::testing::ValuesIn(case_names()),
                         [](const auto& tested) { return tested.param; });

}  // namespace
}  // namespace faultrig::testing
