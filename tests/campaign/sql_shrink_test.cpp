// Shrinking SQL, on a database whose write skew needs a bystander.
#include "campaign/sql_shrink.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "checkers/transactions/transaction_checker.hpp"

namespace faultrig {
namespace {

// Concurrent transactions all read the initial state if one of them appends to key 1 and does
// nothing else. Otherwise they run one after the other.
SqlReplayResult play_with_bystander_bug(const SqlSchedule& schedule, bool is_buggy) {
  using Role = ScheduledTransaction::Role;
  const bool has_bystander = std::ranges::any_of(schedule.transactions, [](const auto& each) {
    return each.steps.size() == 1 && each.steps[0].access == Value::list({"append", 1, 9});
  });
  SqlReplayResult play;
  play.is_complete = true;
  std::map<Value, Value::List> lists;
  std::vector<Event> completions;
  for (const ScheduledTransaction& transaction : schedule.transactions) {
    const bool is_stale = is_buggy && has_bystander && transaction.role == Role::concurrent;
    Value::List asked, done;
    for (const ScheduledStep& step : transaction.steps) {
      Value::List parts = step.access.as_list();
      asked.push_back(step.access);
      if (parts[0] == Value("append")) lists[parts[1]].push_back(parts[2]);
      if (parts[0] == Value("r")) parts[2] = is_stale ? Value::List() : lists[parts[1]];
      done.emplace_back(parts);
      play.statements.push_back({completions.size(), step.access.to_string()});
    }
    const ProcessId process = std::ssize(completions);
    play.history.push_back({0, {}, process, EventType::invoke, "txn", {}, asked, {}, ""});
    completions.push_back({0, {}, process, EventType::ok, "txn", {}, done, {}, ""});
  }
  play.history.insert(play.history.end(), completions.begin(), completions.end());
  for (std::size_t i = 0; i < play.history.size(); ++i) play.history[i].index = std::int64_t(i);
  return play;
}

SqlShrinkResult shrink_write_skew(bool is_buggy) {
  const auto read = [](int key) { return ScheduledStep{Value::list({"r", key, Value()}), ""}; };
  const auto append = [](int key, int value) {
    return ScheduledStep{Value::list({"append", key, value}), ""};
  };
  using Role = ScheduledTransaction::Role;
  const SqlSchedule original{{{Role::concurrent, "n1", {read(1), read(7), append(2, 1)}},
                              {Role::concurrent, "n1", {read(2), append(1, 1)}},
                              {Role::concurrent, "n1", {append(1, 9)}},
                              {Role::concurrent, "n1", {append(2, 8)}},
                              {Role::check, "n1", {read(1), read(2)}}}};
  const History history = history_from(play_with_bystander_bug(original, true).history);
  std::string lines;
  for (const Operation& operation : history.operations()) {
    std::vector<SentRequest> sent(operation.input.as_list().size(), {.form = "upsert"});
    for (std::size_t i = 0; i < sent.size(); ++i) sent[i].step = i;
    lines += transcript_line(operation.invoked_at, sent) + "\n";
  }
  const Verdict verdict =
      make_transaction_checker(IsolationLevel::serializable)->check(history, {});
  const Transcript transcript(lines);
  return shrink_sql(
      {history.operations(), transcript, std::get<NotIsolated>(verdict.evidence).anomalies.at(0),
       IsolationLevel::serializable},
      [&](const SqlSchedule& schedule, bool) {
        return play_with_bystander_bug(schedule, is_buggy);
      },
      {});
}

TEST(SqlShrink, keeps_the_bystander_that_is_needed_and_removes_the_rest) {
  const SqlShrinkResult result = shrink_write_skew(true);
  ASSERT_TRUE(result.found);
  const SqlReproduction found = result.found.value_or(SqlReproduction());
  EXPECT_EQ(found.failures, 10);
  const std::string script = sql_script(found, {});
  EXPECT_NE(script.find(R"(["append",1,9])"), std::string::npos) << script;
  EXPECT_EQ(script.find(R"(["append",2,8])"), std::string::npos) << script;
  EXPECT_EQ(script.find(R"(["r",7,)"), std::string::npos) << script;
}

TEST(SqlShrink, finds_nothing_on_a_correct_database) {
  EXPECT_FALSE(shrink_write_skew(false).found);
}

}  // namespace
}  // namespace faultrig
