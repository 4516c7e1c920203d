// A history that is sifted while it grows, against the same one checked whole: the stupid twin.
#include "experiment/sifting.hpp"

#include <gtest/gtest.h>

#include <map>

#include "checkers/history/jsonl.hpp"
#include "checkers/invariants/activity.hpp"
#include "experiment/simulated_run.hpp"
#include "harness/run/run_watch.hpp"

namespace faultrig {
namespace {

constexpr std::chrono::seconds kept_time(1);

RunPlan long_plan(const std::string& target, const std::string& workload) {
  RunPlan plan;
  plan.name = "test";
  plan.target = target;
  plan.workload = workload;
  plan.backend = "sim";
  plan.duration = std::chrono::seconds(6);
  plan.rate = 150;
  plan.faults = {workload == "register" ? "partition-leader" : "swarm"};
  plan.keep_last = kept_time;
  if (workload == "register") plan.workload_options.set("operations_per_key", 20);
  return plan;
}

Validity validity_of(const std::string& text, const Workload& workload) {
  const History history = read_history_jsonl(text, "test").history;
  Validity validity = Validity::valid;
  for (const auto& checker : workload.checkers) {
    if (checker->name() == ActivityChecker::verdict_name) continue;
    validity = worst(validity, checker->check(history, {}).validity);
  }
  return validity;
}

struct SiftedRun {
  Validity validity = Validity::invalid;
  std::int64_t dropped = 0;
  bool has_ended_early = false;
};

// As a long run does it, during the main phase.
SiftedRun sifted_on_the_way(const std::vector<Event>& events, Time until, const RunPlan& plan) {
  const Workload workload = make_workload(plan);
  SiftedRun run;
  PruneResult sifted;
  Time last{};
  for (const Event& event : events) {
    if (event.time >= last + kept_time && event.time < until) {
      sifted = check_and_prune(sifted.text, workload, std::exchange(last, event.time), {});
      run.dropped += sifted.dropped;
      run.has_ended_early = !sifted.anomaly.empty();
      if (run.has_ended_early) return run;
    }
    sifted.text += sifted.numbers.next(to_stored_line(event)) + "\n";
  }
  run.validity = validity_of(sifted.text, workload);
  return run;
}

struct SiftingCase {
  const char *name, *target, *workload, *bug;
  const char* option = nullptr;  // of the workload, switched on
};

class Sifting : public testing::TestWithParam<SiftingCase> {};

TEST_P(Sifting, leaves_the_verdict_of_the_whole_history) {
  const SiftingCase& given = GetParam();
  RunPlan plan = long_plan(given.target, given.workload);
  if (given.option != nullptr) plan.workload_options.set(given.option, true);
  RunPlan whole_plan = plan;
  whole_plan.keep_last = {};
  const TargetManifest manifest = read_manifest_file(std::string(FAULTRIG_SOURCE_DIR) +
                                                     "/targets/" + given.target + "/target.toml");
  std::int64_t dropped = 0, invalid = 0;
  for (std::uint64_t seed = 1; seed <= 24; ++seed) {
    plan.seed = seed;
    plan.bugs.assign(seed % 3 == 0 ? 0 : 1, given.bug);
    std::vector<Event> events;
    std::string text;
    SimulationExtras extras;
    extras.on_event = [&](const Event& event) {
      events.push_back(event);
      text += to_stored_line(event) + "\n";
    };
    const JudgedRun run = simulate(plan, manifest, extras);
    const Validity whole = validity_of(text, make_workload(whole_plan));
    const SiftedRun sifted = sifted_on_the_way(events, *run.record.main_ended, plan);
    EXPECT_EQ(sifted.validity == Validity::invalid, whole == Validity::invalid) << "seed " << seed;
    if (sifted.validity == Validity::valid) {
      EXPECT_EQ(whole, Validity::valid) << "seed " << seed;
    }
    dropped += sifted.dropped;
    invalid += whole == Validity::invalid ? 1 : 0;
  }
  EXPECT_GT(dropped, 100);
  EXPECT_GT(invalid, 0);
}

INSTANTIATE_TEST_SUITE_P(
    Workloads, Sifting,
    testing::Values(SiftingCase{"registers", "raft_kv", "register",
                                "raft-stale-read-from-old-leader"},
                    SiftingCase{"sets", "raft_kv", "set", "raft-no-fsync"},
                    SiftingCase{"lost_values", "raft_kv", "queue", "raft-no-fsync"},
                    SiftingCase{"doubled_values", "message_queue", "queue", "mq-double-delivery"},
                    SiftingCase{"values_that_may_come_again", "raft_kv", "queue", "raft-no-fsync",
                                "at_least_once"},
                    SiftingCase{"banks", "bank_2pc", "bank", "tpc-early-lock-release"}),
    [](const auto& given) { return given.param.name; });

// One client, one operation after the other, a second each.
class QueueText {
 public:
  QueueText& add(const std::string& f, const Value& input, const Value& output,
                 EventType end = EventType::ok) {
    for (const EventType type : {EventType::invoke, end}) {
      Event event;
      event.time = now_ += std::chrono::milliseconds(500);
      event.type = type;
      event.f = f;
      event.value = type == EventType::ok ? output : input;
      sifted_.text += sifted_.numbers.next(to_stored_line(event)) + "\n";
    }
    return *this;
  }
  QueueText& put(int value) { return add("enqueue", value, value); }
  QueueText& take(const Value& value) { return add("dequeue", Value(), value); }
  const PruneResult& sift_by(const Workload& workload) {
    return sifted_ = check_and_prune(sifted_.text, workload, now_ + kept_time, {});
  }

 private:
  PruneResult sifted_;
  Time now_{};
};

TEST(SiftedQueue, knows_a_dropped_value_that_comes_out_again) {
  for (const bool may_come_again : {false, true}) {
    RunPlan plan = long_plan("raft_kv", "queue");
    plan.workload_options.set("at_least_once", may_come_again);
    const Workload workload = make_workload(plan);
    QueueText queue;
    ASSERT_EQ(queue.put(1).take(1).put(2).take(2).sift_by(workload).dropped, 2);
    const std::string again = queue.take(1).sift_by(workload).anomaly;
    EXPECT_EQ(again.find("returned 1, which was already dequeued") == std::string::npos,
              may_come_again);
    if (!may_come_again) continue;
    EXPECT_EQ(again, "");
    EXPECT_NE(queue.take(3).sift_by(workload).anomaly.find("never enqueued"), std::string::npos);
  }
}

TEST(SiftedQueue, tells_a_refused_value_from_a_redelivery) {
  RunPlan plan = long_plan("raft_kv", "queue");
  plan.workload_options.set("at_least_once", true);
  const Workload workload = make_workload(plan);
  QueueText queue;
  queue.add("enqueue", 1, 1, EventType::fail).put(2).take(2).put(3).take(3);
  ASSERT_EQ(queue.sift_by(workload).dropped, 2);
  EXPECT_NE(queue.take(1).sift_by(workload).anomaly.find("its enqueue failed"), std::string::npos);
}

TEST(SiftedRegister, drops_a_key_only_after_a_late_read) {
  RunPlan plan = long_plan("raft_kv", "register");
  plan.seed = 1;
  const JudgedRun run = simulate(
      plan, read_manifest_file(std::string(FAULTRIG_SOURCE_DIR) + "/targets/raft_kv/target.toml"));
  const auto operations = run.history.operations();
  const std::vector<bool> goes =
      make_workload(plan).sieve(operations, std::vector<bool>(operations.size(), true));
  std::map<Value, std::vector<const Operation*>> dropped;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    if (goes[i]) dropped[*operations[i].key].push_back(&operations[i]);
  }
  ASSERT_GT(dropped.size(), 5U);
  for (const auto& [key, of_key] : dropped) {
    ASSERT_GT(of_key.size(), 20U) << key.to_string();
    const Operation& last = *of_key.back();
    EXPECT_TRUE(last.f == "read" && last.outcome == Outcome::ok) << key.to_string();
    const bool is_final = last.invoke_time >= *run.record.main_ended;
    EXPECT_TRUE(is_final || last.invoke_time - of_key[19]->invoke_time > kept_time / 2);
  }
}

TEST(SiftedQueue, keeps_what_surrounds_a_missing_value_and_waits_for_it) {
  const Workload workload = make_workload(long_plan("raft_kv", "queue"));
  QueueText queue;
  for (int value = 1; value <= 9; ++value) {
    queue.put(value);
    if (value != 5) queue.take(value);
  }
  const PruneResult sifted = queue.take(Value()).sift_by(workload);
  EXPECT_EQ(sifted.anomaly, "");
  EXPECT_EQ(validity_of(sifted.text, workload), Validity::invalid);
  for (int value = 1; value <= 8; ++value) {
    const bool is_there =
        sifted.text.find("\"value\":" + std::to_string(value)) != std::string::npos;
    EXPECT_EQ(is_there, value >= 4 && value <= 6) << value;
  }
  EXPECT_EQ(validity_of(queue.take(5).sift_by(workload).text, workload), Validity::valid);
}

TEST(KeepLast, warns_of_a_set_that_outgrows_memory_and_names_a_rate_that_does_not) {
  RunPlan plan = long_plan("raft_kv", "set");
  EXPECT_EQ(long_history_warning(plan), "");
  plan.duration = std::chrono::hours(24);
  const std::string why = long_history_warning(plan);
  const std::size_t rate = why.find("--rate ");
  ASSERT_NE(rate, std::string::npos) << why;
  plan.rate = std::stoi(why.substr(rate + 7));
  EXPECT_EQ(long_history_warning(plan), "");
  plan.rate *= 2;
  EXPECT_NE(long_history_warning(plan), "");
  plan.workload = "register";
  EXPECT_EQ(long_history_warning(plan), "");
}

TEST(KeepLast, is_refused_where_something_needs_the_whole_history) {
  const auto refusal = [](const std::string& workload, const auto& change) -> std::string {
    RunPlan plan = long_plan("raft_kv", workload);
    plan.backend = "local";
    change(plan);
    try {
      validate_keep_last(plan, make_workload(plan));
    } catch (const UsageError& error) {
      return error.what();
    }
    return "";
  };
  const auto as_it_is = [](RunPlan&) {};
  for (const char* workload : {"register", "set", "queue", "bank"}) {
    EXPECT_EQ(refusal(workload, as_it_is), "");
  }
  EXPECT_NE(refusal("append", as_it_is), "");
  EXPECT_NE(refusal("bank", [](RunPlan& plan) { plan.promise = "linearizable"; }), "");
  EXPECT_NE(refusal("set", [](RunPlan& plan) { plan.backend = "sim"; }), "");
  EXPECT_NE(refusal("set", [](RunPlan& plan) { plan.limits = "rate > 1"; }), "");
  EXPECT_NE(refusal("set", [](RunPlan& plan) { plan.timeout = std::chrono::seconds(2); }), "");
}

}  // namespace
}  // namespace faultrig
