// When the last word of replicas is asked for that lag: a whole workload in virtual time against
// nodes that hear of each other late.
#include "workloads/final_operations.hpp"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>

#include "harness/generators/combinators.hpp"
#include "harness/run/final_reads.hpp"
#include "harness/run/interpreter.hpp"
#include "tests/workloads/store_support.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time healed = seconds(2);

// What a node answers at an instant; nil: nothing at all.
using NodeAnswer = std::function<Value(const std::string& node, const Value& request, Time now)>;

// Two seconds of load, then the final phase, whose answers take a millisecond.
struct Replicas {
  Replicas(std::string workload_name, NodeAnswer node_answer) : answer(std::move(node_answer)) {
    plan.workload = std::move(workload_name);
    plan.clients = 6;
    plan.rate = 100;
    plan.seed = 1;
    plan.settle = seconds(20);
  }

  std::string judge() {
    Workload workload = make_workload(plan);
    Interpreter interpreter(time_limit(healed, workload.main),
                            {plan.clients, {"n1", "n2", "n3"}, false}, Random(5),
                            [this](const Event& event) { events.push_back(event); });
    RunFacts facts{3, std::nullopt, unrest};
    facts.excuses_lag = [this] {
      ++questions_about_host;
      return is_overloaded;
    };
    interpreter.tell(facts, *workload.codec);
    drive(interpreter, *workload.codec);
    now = healed;
    interpreter.continue_with(workload.final);
    drive(interpreter, *workload.codec);
    return worst_of(workload, history_from(events));
  }

  void drive(Interpreter& interpreter, const ClientCodec& codec) {
    std::multimap<Time, std::pair<WorkerId, Completion>> due;
    while (true) {
      while (!due.empty() && due.begin()->first <= now) {
        interpreter.complete(due.begin()->second.first, due.begin()->second.second, now);
        due.erase(due.begin());
      }
      const Command command = interpreter.next(now);
      if (std::holds_alternative<DoneCommand>(command)) return;
      if (const auto* invoke = std::get_if<InvokeCommand>(&command)) {
        const Invocation& asked = invoke->invocation;
        const Value reply = answer(asked.node, codec.request(asked), now);
        due.emplace(now + milliseconds(1),
                    std::pair(asked.worker, reply.is_nil()
                                                ? completion_of_failure(
                                                      codec, asked, TransportFailure::timed_out, "")
                                                : codec.reply(asked, reply)));
        continue;
      }
      std::optional<Time> next = std::get<WaitCommand>(command).until;
      if (!due.empty() && (!next || due.begin()->first < *next)) next = due.begin()->first;
      ASSERT_TRUE(next) << "nothing to wait for";
      ASSERT_LT(*next, seconds(300)) << "it never ends";
      now = std::max(now, *next);
    }
  }

  // After healing, when the first read came that counts.
  std::optional<Duration> last_word() const {
    for (const Event& event : events) {
      if (event.type == EventType::invoke && has_final_mark(event.value)) {
        return event.time - healed;
      }
    }
    return std::nullopt;
  }

  NodeAnswer answer;
  RunPlan plan;
  Duration unrest = seconds(10);
  bool is_overloaded = false;
  int questions_about_host = 0;
  std::vector<Event> events;
  Time now{};
};

// Every element is at once with the node that took it, and with others as soon as `arrives` says.
using Arrival = std::function<Time(const std::string& node, Time added)>;
NodeAnswer replicated_set(const Arrival& arrives) {
  struct Added {
    std::string node;
    Time at;
  };
  const auto all = std::make_shared<std::map<std::int64_t, Added>>();
  return [=](const std::string& node, const Value& request, Time now) {
    if (request.string_or("type", "") == "add") {
      (*all)[request.integer_or("element", 0)] = {node, now};
      return Value::map({{"type", "add_ok"}});
    }
    Value::List shown;
    for (const auto& [element, added] : *all) {
      if (added.node == node || arrives(node, added.at) <= now) shown.emplace_back(element);
    }
    return Value::map({{"type", "read_ok"}, {"value", Value(std::move(shown))}});
  };
}

Time next_round(Time time, Duration period) { return (time / period + 1) * period; }

TEST(Settling, ReplicasThatRepairEveryFewSecondsAreWaitedFor) {
  Replicas replicas("set", replicated_set([](const std::string&, Time added) {
                      return next_round(added, seconds(7));
                    }));
  EXPECT_EQ(replicas.judge(), "valid");
  // Nothing is missing from the seventh second on, and nobody waits longer.
  EXPECT_GE(*replicas.last_word(), seconds(5));
  EXPECT_LE(*replicas.last_word(), seconds(6));
}

TEST(Settling, WhereNothingIsMissingNobodyWaits) {
  Replicas replicas("set", replicated_set([](const std::string&, Time added) { return added; }));
  EXPECT_EQ(replicas.judge(), "valid");
  EXPECT_LE(*replicas.last_word(), milliseconds(2'100));
}

TEST(Settling, WhatNeverArrivesIsLostOnceNothingHasChangedForLong) {
  Replicas replicas("set", replicated_set([](const std::string& node, Time added) {
                      return node == "n3" && added > seconds(1) ? Time::max() : added;
                    }));
  EXPECT_EQ(replicas.judge().substr(0, 7), "invalid");
  EXPECT_GE(*replicas.last_word(), seconds(10));
  EXPECT_LE(*replicas.last_word(), seconds(13));
}

TEST(Settling, a_short_deadline_is_extended_only_on_an_overloaded_host) {
  const auto judge = [](Duration lag, bool is_overloaded) {
    Replicas replicas("set",
                      replicated_set([=](const std::string&, Time added) { return added + lag; }));
    replicas.plan.workload_options.set("within_ms", std::int64_t{1000});
    replicas.is_overloaded = is_overloaded;
    const std::string verdict = replicas.judge();
    return std::pair(verdict.substr(0, verdict.find_first_of(" :")), replicas.questions_about_host);
  };
  using Result = std::pair<std::string, int>;
  EXPECT_EQ(judge(seconds(0), true), Result("valid", 0));
  EXPECT_EQ(judge(seconds(6), false), Result("invalid", 1));
  EXPECT_EQ(judge(seconds(6), true), Result("valid", 1));
  EXPECT_EQ(judge(seconds(60), true), Result("invalid", 1));
}

TEST(Settling, a_set_that_only_changes_its_order_is_at_rest) {
  const NodeAnswer lossy = replicated_set(
      [](const std::string& node, Time added) { return node == "n3" ? Time::max() : added; });
  std::size_t reads = 0;
  Replicas replicas("set", [&](const std::string& node, const Value& request, Time now) {
    Value reply = lossy(node, request, now);
    if (reply.string_or("type", "") != "read_ok") return reply;
    Value::List shown = reply.find("value")->as_list();
    if (!shown.empty()) std::swap(shown.front(), shown[++reads % shown.size()]);
    return Value::map({{"type", "read_ok"}, {"value", Value(std::move(shown))}});
  });
  EXPECT_EQ(replicas.judge().substr(0, 7), "invalid");
  EXPECT_LE(*replicas.last_word(), seconds(13));
}

TEST(Settling, ANodeThatServesLateIsGivenTimeToCatchUp) {
  const NodeAnswer set = replicated_set([](const std::string& node, Time added) {
    return node == "n2" ? std::max(added, healed + seconds(19)) : added;
  });
  Replicas replicas("set", [&](const std::string& node, const Value& request, Time now) {
    const bool starts = node == "n2" && now >= healed && now < healed + seconds(15);
    return starts ? Value() : set(node, request, now);
  });
  EXPECT_EQ(replicas.judge(), "valid");
  EXPECT_GE(*replicas.last_word(), seconds(19));
}

TEST(Settling, ANodeThatNeverServesHasNoLastWord) {
  const NodeAnswer set = replicated_set([](const std::string&, Time added) { return added; });
  Replicas replicas("set", [&](const std::string& node, const Value& request, Time now) {
    return node == "n2" && now >= healed ? Value() : set(node, request, now);
  });
  EXPECT_EQ(replicas.judge(), "valid");
  for (const Event& event : replicas.events) {
    EXPECT_FALSE(event.node == "n2" && has_final_mark(event.value));
  }
}

TEST(Settling, NodesThatNeverComeToRestAreNotWaitedForForEver) {
  const NodeAnswer set = replicated_set([](const std::string&, Time added) { return added; });
  Replicas replicas("set", [&](const std::string& node, const Value& request, Time now) {
    // Every second another element is missing.
    Value reply = set(node, request, now);
    if (now < healed || node != "n1") return reply;
    Value::List shown = reply.find("value")->as_list();
    shown.erase(shown.begin() + now / seconds(1) % 10);
    return Value::map({{"type", "read_ok"}, {"value", Value(std::move(shown))}});
  });
  EXPECT_EQ(replicas.judge().substr(0, 7), "invalid");
  EXPECT_GE(*replicas.last_word(), seconds(50));
  EXPECT_LE(*replicas.last_word(), seconds(70));
}

TEST(Settling, ACounterWaitsUntilNothingChanges) {
  const auto added = std::make_shared<std::vector<std::tuple<std::string, Time, std::int64_t>>>();
  Replicas replicas("counter", [=](const std::string& node, const Value& request, Time now) {
    if (request.string_or("type", "") == "add") {
      added->emplace_back(node, now, request.integer_or("delta", 0));
      return Value::map({{"type", "add_ok"}});
    }
    std::int64_t sum = 0;
    for (const auto& [by, at, delta] : *added) {
      if (by == node || next_round(at, seconds(5)) <= now) sum += delta;
    }
    return Value::map({{"type", "read_ok"}, {"value", Value(sum)}});
  });
  EXPECT_EQ(replicas.judge(), "valid");
  EXPECT_GE(*replicas.last_word(), seconds(10));
}

TEST(Settling, AQuietTimeThatIsKnownIsKept) {
  Replicas replicas("set", replicated_set([](const std::string&, Time) { return Time::max(); }));
  replicas.unrest = {};
  replicas.plan.workload_options.set("quiet_ms", Value(3'000));
  EXPECT_EQ(replicas.judge().substr(0, 7), "invalid");
  EXPECT_EQ(*replicas.last_word(), seconds(3));
}

// The law: whatever the lag of each element, as long as something arrives every ten seconds.
TEST(Settling, NoLagShorterThanTheUnrestLosesAnything) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Random random(seed);
    std::vector<Duration> lags;
    for (Duration lag{}; lags.size() < 4;) {
      lag += milliseconds(random.between(0, 9'000));
      lags.push_back(lag);
    }
    Replicas replicas("set", replicated_set([lags](const std::string& node, Time added) {
                        const auto which = added / milliseconds(1) + node.back();
                        return added + lags[static_cast<std::size_t>(which) % lags.size()];
                      }));
    EXPECT_EQ(replicas.judge(), "valid") << "seed " << seed;
  }
}

}  // namespace
}  // namespace faultrig
