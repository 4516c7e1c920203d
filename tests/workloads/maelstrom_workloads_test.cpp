// Workloads that exist for programs of Maelstrom's challenges, in virtual time against a store in
// memory.
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "tests/workloads/store_support.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

RunPlan plan_of(const std::string& workload) {
  RunPlan plan;
  plan.workload = workload;
  plan.clients = 6;
  plan.rate = 1'000;
  plan.seed = 1;
  plan.settle = std::chrono::milliseconds(5'000);
  return plan;
}

Value served(const std::string& type, const char* field = nullptr, Value value = {}) {
  Value::Map body{{"type", type + "_ok"}};
  if (field != nullptr) body.emplace_back(field, std::move(value));
  return Value(std::move(body));
}

Answer echo_store(int changes_each) {
  const auto count = std::make_shared<int>(0);
  return [count, changes_each](const Value& request) {
    const bool changes = changes_each > 0 && ++*count % changes_each == 0;
    return served("echo", "echo", changes ? Value("what?") : *request.find("echo"));
  };
}

TEST(EchoWorkload, WhatComesBackIsJudged) {
  const RunPlan plan = plan_of("echo");
  Workload workload = make_workload(plan);
  EXPECT_EQ(worst_of(workload, run_against(echo_store(0), plan, workload).history()), "valid");
  Workload again = make_workload(plan);
  const std::string worst = worst_of(again, run_against(echo_store(100), plan, again).history());
  EXPECT_EQ(worst.substr(0, 17), "invalid: changed:") << worst;
}

struct KafkaStore {
  bool serves_commits = true;
  bool skips = false;                  // says that more was committed than anybody did
  std::size_t most_logs = SIZE_MAX;    // that it serves of a request; the others it forgets
  std::size_t most_logs_seen = 0;      // in a request
  std::set<std::string> written = {};  // logs
};

Answer kafka_store(KafkaStore& store) {
  struct Log {
    Value::List messages;
    std::int64_t committed = -1;
  };
  auto logs = std::make_shared<std::map<std::string, Log>>();
  return [logs, &store](const Value& request) -> Value {
    const std::string type = request.string_or("type", "");
    if (type == "send") {
      const std::string name = request.string_or("key", "");
      store.written.insert(name);
      Value::List& messages = (*logs)[name].messages;
      messages.push_back(*request.find("msg"));
      return served(type, "offset", messages.size() - 1);
    }
    if (type != "poll" && !store.serves_commits) {
      return Value::map({{"type", "error"}, {"code", 10}, {"text", "no commits here"}});
    }
    Value::Map answers;
    if (type == "list_committed_offsets") {
      for (const Value& name : request.find("keys")->as_list()) {
        const std::int64_t committed = (*logs)[name.as_string()].committed;
        if (committed >= 0)
          answers.emplace_back(name.as_string(), committed + (store.skips ? 20 : 0));
      }
      return served(type, "offsets", Value(std::move(answers)));
    }
    const Value::Map& asked = request.find("offsets")->as_map();
    store.most_logs_seen = std::max(store.most_logs_seen, asked.size());
    for (std::size_t place = 0; place < std::min(asked.size(), store.most_logs); ++place) {
      const auto& [name, offset] = asked[place];
      Log& log = (*logs)[name];
      log.committed = std::max(log.committed, type == "poll" ? -1 : offset.as_integer());
      Value::List shown;
      for (auto i = static_cast<std::size_t>(offset.as_integer()); i < log.messages.size(); ++i) {
        shown.push_back(Value::list({i, log.messages[i]}));
      }
      answers.emplace_back(name, Value(std::move(shown)));
    }
    return type == "poll" ? served(type, "msgs", Value(std::move(answers))) : served(type);
  };
}

TEST(KafkaWorkload, CommitsAreAskedForWhereThePlanSaysSo) {
  const auto judged = [](KafkaStore store, int commit_weight) {
    RunPlan plan = plan_of("kafka");
    plan.workload_options.set("commit_weight", commit_weight);
    Workload workload = make_workload(plan);
    const Ran ran = run_against(kafka_store(store), plan, workload);
    std::set<std::string> kinds;
    for (const Event& event : ran.events) kinds.insert(event.f);
    EXPECT_EQ(kinds.size(), commit_weight > 0 ? 4u : 2u);
    return worst_of(workload, ran.history());
  };
  EXPECT_EQ(judged({true}, 1), "valid");
  EXPECT_EQ(judged({false}, 0), "valid");
  const std::string worst = judged({true, true}, 1);
  EXPECT_EQ(worst.substr(0, 23), "invalid: overcommitted:") << worst;
}

// One sequence gives out the offsets of all logs, and a poll returns three messages. The store
// acknowledges and drops the message at `lost_offset`.
Answer paged_store(std::int64_t lost_offset) {
  auto logs = std::make_shared<std::map<std::string, std::map<std::int64_t, Value>>>();
  auto next = std::make_shared<std::int64_t>(1'000);
  return [=](const Value& request) -> Value {
    if (request.string_or("type", "") == "send") {
      if (*next != lost_offset) (*logs)[request.string_or("key", "")][*next] = *request.find("msg");
      return served("send", "offset", (*next)++);
    }
    const auto& [name, from] = request.find("offsets")->as_map().front();
    const auto& log = (*logs)[name];
    Value::List batch;
    for (auto at = log.lower_bound(from.as_integer()); at != log.end() && batch.size() < 3; ++at)
      batch.push_back(Value::list({at->first, at->second}));
    return served("poll", "msgs", Value(Value::Map{{name, Value(std::move(batch))}}));
  };
}

TEST(KafkaWorkload, FinalPollsPageThroughLogsWithSparseOffsets) {
  const auto judged = [](std::int64_t lost_offset, int poll_weight) {
    RunPlan plan = plan_of("kafka");
    plan.rate = 300;
    plan.workload_options.set("commit_weight", 0);
    plan.workload_options.set("send_weight", 30);
    plan.workload_options.set("poll_weight", poll_weight);
    Workload workload = make_workload(plan);
    return worst_of(workload, run_against(paged_store(lost_offset), plan, workload).history());
  };
  EXPECT_EQ(judged(0, 1), "valid");
  EXPECT_EQ(judged(0, 30), "valid");
  for (std::int64_t lost = 1'040; lost < 1'050; ++lost)
    EXPECT_EQ(judged(lost, 1).substr(0, 14), "invalid: lost:") << lost;
}

TEST(KafkaWorkload, RequestsNameSeveralLogs) {
  RunPlan plan = plan_of("kafka");
  plan.workload_options.set("several_logs", true);
  Workload workload = make_workload(plan);
  KafkaStore store, first_only{true, false, 1};
  EXPECT_EQ(worst_of(workload, run_against(kafka_store(store), plan, workload).history()), "valid");
  EXPECT_EQ(store.most_logs_seen, 3u);
  Workload again = make_workload(plan);
  const std::string worst =
      worst_of(again, run_against(kafka_store(first_only), plan, again).history());
  EXPECT_NE(worst.find("a final poll finds nothing"), std::string::npos) << worst;
}

TEST(KafkaWorkload, NewLogsTakeThePlaceOfFullOnes) {
  RunPlan plan = plan_of("kafka");
  plan.workload_options.set("writes_per_log", 3);
  Workload workload = make_workload(plan);
  KafkaStore store;
  const Ran ran = run_against(kafka_store(store), plan, workload);
  EXPECT_EQ(worst_of(workload, ran.history()), "valid");
  EXPECT_GT(store.written.size(), 10u);
  // Every node shows every log in the end.
  std::set<std::pair<std::string, std::string>> polled;
  for (const Event& event : ran.events) {
    if (event.type != EventType::ok || event.f != "poll") continue;
    if (event.value.is_list() && event.key) polled.emplace(event.node, event.key->as_string());
  }
  std::set<std::string> nodes;
  for (const auto& [node, log] : polled) nodes.insert(node);
  for (const std::string& node : nodes) {
    for (const std::string& log : store.written) {
      EXPECT_TRUE(polled.contains({node, log})) << node << " was not asked for " << log;
    }
  }
}

}  // namespace
}  // namespace faultrig
