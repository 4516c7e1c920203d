// Workloads `append` and `txn`: what they ask for, what they make of answers, and each whole in
// virtual time against a store in memory.
#include "workloads/transactions.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "tests/workloads/store_support.hpp"

namespace faultrig {
namespace {

RunPlan transactions_plan(const std::string& workload = "append") {
  RunPlan plan;
  plan.workload = workload;
  plan.clients = 6;
  plan.rate = 2'000;
  plan.seed = 1;
  plan.settle = std::chrono::seconds(5);
  return plan;
}

// Executes transactions one after the other. Every so many-th is refused, executed all the
// same though it is refused, or left without an answer; 0: none.
struct Defects {
  int refuses = 0;
  int lies = 0;
  int silent = 0;
};

Answer transaction_store(Defects defects) {
  struct State {
    std::map<Value, Value> held;
    int count = 0;
  };
  auto state = std::make_shared<State>();
  return [state, defects](const Value& request) {
    const int count = ++state->count;
    const auto is_turn_of = [&](int each) { return each > 0 && count % each == 0; };
    Value conflict = Value::map({{"type", "error"}, {"code", 30}, {"text", "conflict"}});
    if (is_turn_of(defects.refuses)) return conflict;
    Value::List filled;
    for (const Value& access : request.find("txn")->as_list()) {
      const Value::List& parts = access.as_list();
      Value& held = state->held[parts[1]];
      if (parts[0] == Value("r")) {
        filled.push_back(Value::list({"r", parts[1], held}));
        continue;
      }
      if (parts[0] == Value("append")) {
        Value::List list = held.is_nil() ? Value::List() : held.as_list();
        list.push_back(parts[2]);
        held = Value(std::move(list));
      } else {
        held = parts[2];
      }
      filled.push_back(access);
    }
    if (is_turn_of(defects.lies)) return conflict;
    if (is_turn_of(defects.silent)) return Value();
    return Value::map({{"type", "txn_ok"}, {"txn", Value(std::move(filled))}});
  };
}

// The accesses of the main phase, by transaction.
std::vector<Value::List> asked_for(const RunPlan& plan) {
  Workload workload = make_workload(plan);
  const Ran ran = run_against(transaction_store({}), plan, workload);
  std::vector<Value::List> all;
  for (std::size_t i = 0; i < ran.main_events; ++i) {
    if (ran.events[i].type == EventType::invoke) all.push_back(ran.events[i].value.as_list());
  }
  EXPECT_GT(all.size(), 3'000u);
  return all;
}

TEST(TransactionWorkload, WritesDistinctValuesAndRetiresKeys) {
  for (const char* workload : {"append", "txn"}) {
    RunPlan plan = transactions_plan(workload);
    plan.workload_options.set("writes_per_key", 7);
    std::map<Value, std::set<Value>> written;
    std::map<std::string, int> words;
    for (const Value::List& accesses : asked_for(plan)) {
      for (const Value& access : accesses) {
        const Value::List& parts = access.as_list();
        ++words[parts[0].as_string()];
        if (parts[0] == Value("r")) {
          EXPECT_TRUE(parts[2].is_nil());
        } else {
          EXPECT_TRUE(written[parts[1]].insert(parts[2]).second) << access.to_string();
        }
      }
    }
    std::size_t full = 0;
    for (const auto& [key, values] : written) {
      EXPECT_LE(values.size(), 7u) << key.to_string();
      full += values.size() == 7;
    }
    // Those in use at the end are not full yet.
    EXPECT_GE(full, written.size() - 10);
    EXPECT_GT(full, 300u);
    const char* write = workload == std::string("txn") ? "w" : "append";
    EXPECT_EQ(words.size(), 2u);
    EXPECT_NEAR(static_cast<double>(words["r"]) / words[write], 1.0, 0.1);
  }
}

TEST(TransactionWorkload, DrawsLengthsEvenly) {
  RunPlan plan = transactions_plan();
  plan.workload_options.set("min_length", 2);
  plan.workload_options.set("max_length", 6);
  std::map<std::size_t, double> lengths;
  const std::vector<Value::List> all = asked_for(plan);
  for (const Value::List& accesses : all) lengths[accesses.size()] += 1;
  ASSERT_EQ(lengths.size(), 5u);
  for (const auto& [length, count] : lengths) {
    EXPECT_TRUE(length >= 2 && length <= 6) << length;
    EXPECT_NEAR(count / static_cast<double>(all.size()), 0.2, 0.03) << length;
  }
}

TEST(TransactionWorkload, DrawsKeysAsThePlanSays) {
  const std::map<std::string, std::vector<double>> expected = {
      {"exponential", {0.5, 0.25, 0.125, 0.125}}, {"uniform", {0.25, 0.25, 0.25, 0.25}}};
  for (const auto& [distribution, shares] : expected) {
    RunPlan plan = transactions_plan();
    plan.workload_options.set("keys", 4);
    plan.workload_options.set("writes_per_key", 100'000);
    plan.workload_options.set("distribution", Value(distribution));
    std::map<Value, double> drawn;
    double whole = 0;
    for (const Value::List& accesses : asked_for(plan)) {
      for (const Value& access : accesses) {
        drawn[access.as_list()[1]] += 1;
        whole += 1;
      }
    }
    ASSERT_EQ(drawn.size(), 4u);
    for (int key = 0; key < 4; ++key) {
      EXPECT_NEAR(drawn[key] / whole, shares[static_cast<std::size_t>(key)], 0.03) << key;
    }
  }
}

TEST(TransactionWorkload, ReadsEveryKeyInTheEnd) {
  for (const bool has_final_reads : {true, false}) {
    RunPlan plan = transactions_plan();
    plan.workload_options.set("final_reads", has_final_reads);
    Workload workload = make_workload(plan);
    const Ran ran = run_against(transaction_store({}), plan, workload);
    std::set<Value> written, read;
    for (std::size_t i = 0; i < ran.events.size(); ++i) {
      if (ran.events[i].type != EventType::ok) continue;
      for (const Value& access : ran.events[i].value.as_list()) {
        const bool is_final = i >= ran.main_events;
        EXPECT_TRUE(!is_final || access.as_list()[0] == Value("r")) << access.to_string();
        (is_final ? read : written).insert(access.as_list()[1]);
      }
    }
    EXPECT_GT(written.size(), 50u);
    for (const Value& key : written) EXPECT_EQ(read.contains(key), has_final_reads);
  }
}

TEST(TransactionWorkload, AStoreThatRefusesAndIsSilentNowAndThenIsValid) {
  for (const char* workload : {"append", "txn"}) {
    const RunPlan plan = transactions_plan(workload);
    Workload made = make_workload(plan);
    const Ran ran = run_against(transaction_store({.refuses = 7, .silent = 50}), plan, made);
    EXPECT_EQ(worst_of(made, ran.history()), "valid") << workload;
    std::map<EventType, int> seen;
    for (const Event& event : ran.events) ++seen[event.type];
    EXPECT_GT(seen[EventType::fail], 300);
    EXPECT_GT(seen[EventType::info], 20);
  }
}

TEST(TransactionWorkload, WhatWasRefusedAndCanBeReadIsAnAbortedRead) {
  for (const char* workload : {"append", "txn"}) {
    const RunPlan plan = transactions_plan(workload);
    Workload made = make_workload(plan);
    const Ran ran = run_against(transaction_store({.lies = 100}), plan, made);
    const std::string worst = worst_of(made, ran.history());
    EXPECT_EQ(worst.substr(0, 7), "invalid") << workload;
    EXPECT_NE(worst.find("G1a"), std::string::npos) << worst;
  }
}

// A weaker promise, or none, lets more pass.
TEST(TransactionWorkload, IsHeldToWhatThePlanPromises) {
  for (const auto& [promise, is_graded] :
       std::map<std::string, bool>{{"none", false}, {"read-uncommitted", true}, {"", true}}) {
    RunPlan plan = transactions_plan();
    plan.promise = promise;
    EXPECT_EQ(make_workload(plan).checkers.size(), is_graded ? 2u : 1u) << promise;
  }
  RunPlan plan = transactions_plan();
  plan.promise = "snapshot-isolatio";
  try {
    make_workload(plan);
    FAIL();
  } catch (const UsageError& error) {
    EXPECT_NE(error.hint.find("snapshot-isolation"), std::string::npos);
  }
}

TEST(TransactionWorkload, RefusesWhatItDoesNotKnow) {
  for (const auto& [option, value] : std::map<std::string, Value>{{"key", 3},
                                                                  {"keys", 0},
                                                                  {"min_length", 5},
                                                                  {"max_length", 0},
                                                                  {"writes_per_key", 0},
                                                                  {"distribution", "zipf"}}) {
    RunPlan plan = transactions_plan("txn");
    plan.workload_options.set(option, value);
    EXPECT_THROW(make_workload(plan), UsageError) << option;
  }
}

// --- bodies ---

Invocation transaction(const char* accesses) {
  Invocation asked;
  asked.f = "txn";
  asked.value = parse_json(accesses);
  return asked;
}

TEST(TransactionCodec, SpeaksTheBodiesOfMaelstrom) {
  EXPECT_EQ(TransactionCodec().request(transaction(R"([["r",1,null],["append",1,2]])")).to_string(),
            R"({"txn":[["r",1,null],["append",1,2]],"type":"txn"})");
}

TEST(TransactionCodec, AnAnswerIsTheRequestWithItsReadsFilledIn) {
  const Invocation asked = transaction(R"([["r",1,null],["append",1,2],["r",2,null]])");
  const auto outcome = [&](const char* txn) {
    return TransactionCodec().reply(
        asked, Value::map({{"type", "txn_ok"}, {"txn", parse_json(txn)}, {"snapshot", 3}}));
  };
  const Completion whole = outcome(R"([["r",1,[1]],["append",1,2],["r",2,null]])");
  EXPECT_EQ(whole.outcome, Outcome::ok);
  EXPECT_EQ(whole.value, parse_json(R"([["r",1,[1]],["append",1,2],["r",2,null]])"));
  // Something was executed, and nobody knows what.
  for (const char* partial : {R"([["r",1,[1]],["append",1,2]])", R"([["r",1,[1]]])", "[]", "null",
                              R"([["r",1,[1]],["append",1,3],["r",2,null]])",
                              R"([["r",2,[1]],["append",1,2],["r",1,null]])", "7"}) {
    const Completion completion = outcome(partial);
    EXPECT_EQ(completion.outcome, Outcome::info) << partial;
    EXPECT_TRUE(completion.error.has_value()) << partial;
  }
}

TEST(TransactionCodec, WhatWasNotCarriedOutHasFailed) {
  const auto outcome = [](const char* accesses, int code) {
    const Value error = Value::map({{"type", "error"}, {"code", code}, {"text", "no"}});
    return TransactionCodec().reply(transaction(accesses), error).outcome;
  };
  const char* writes = R"([["r",1,null],["w",1,2]])";
  const char* reads = R"([["r",1,null],["r",2,null]])";
  EXPECT_EQ(outcome(writes, 30), Outcome::fail);
  EXPECT_EQ(outcome(writes, 11), Outcome::fail);
  EXPECT_EQ(outcome(writes, 0), Outcome::info);
  EXPECT_EQ(outcome(writes, 13), Outcome::info);
  EXPECT_EQ(outcome(reads, 0), Outcome::fail);
}

}  // namespace
}  // namespace faultrig
