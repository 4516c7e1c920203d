// A search as a user starts it: what it finds is a run like any other.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct Searched : testing::Test {
  ScratchFolder scratch;
  Result call(const std::vector<std::string>& arguments) {
    return faultrig(arguments, scratch.path());
  }
};

bool has_words(const Result& result, const std::string& words) {
  return result.output.find(words) != std::string::npos;
}

TEST_F(Searched, a_find_is_told_and_replayed) {
  const Result found = call({"run", "raft_kv", "--backend", "sim", "--bug", "raft-double-vote",
                             "--search", "--until-anomaly"});
  EXPECT_EQ(found.exit_code, 1) << found.output;
  EXPECT_TRUE(has_words(found, "first failure")) << found.output;
  EXPECT_TRUE(has_words(found, "reproduce")) << found.output;
  EXPECT_EQ(call({"replay", "runs/latest"}).exit_code, 1);
  const std::string history = read_file(scratch.path() / "runs/latest/history.jsonl");
  EXPECT_EQ(call({"run", "--plan", "runs/latest/plan.toml", "--quiet"}).exit_code, 1);
  EXPECT_TRUE(read_file(scratch.path() / "runs/latest/history.jsonl") == history);
}

TEST_F(Searched, a_clean_system_leaves_words_on_what_was_seen) {
  const Result clean =
      call({"run", "raft_kv", "--backend", "sim", "--search", "--seeds", "1..24", "--quiet"});
  EXPECT_EQ(clean.exit_code, 0) << clean.output;
  EXPECT_TRUE(has_words(clean, "24 runs in")) << clean.output;
  EXPECT_TRUE(has_words(clean, "behaviour")) << clean.output;
}

// Their checks count on a network that is faster than the timers of the nodes.
TEST_F(Searched, a_workload_in_a_file_keeps_its_network) {
  for (const char* target : {"chord", "membership"}) {
    const Result clean = call({"run", target, "--backend", "sim", "--search", "--seeds", "1..8"});
    EXPECT_TRUE(has_words(clean, " 0 invalid")) << clean.output;
  }
}

TEST_F(Searched, one_valid_run_says_what_it_never_reached) {
  const Result calm = call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--faults", "none",
                            "--duration", "1s"});
  EXPECT_EQ(calm.exit_code, 0) << calm.output;
  EXPECT_TRUE(has_words(calm, "never seen: ")) << calm.output;
}

TEST_F(Searched, a_small_system_is_finished) {
  const Result all = call({"run", "raft_kv", "--exhaustive", "--operations", "2"});
  EXPECT_EQ(all.exit_code, 0) << all.output;
  EXPECT_TRUE(has_words(all, "orders with up to 1 crash")) << all.output;
  EXPECT_TRUE(has_words(all, "not tried")) << all.output;
  EXPECT_FALSE(has_words(all, "unfinished")) << all.output;
}

TEST_F(Searched, orders_without_a_change_show_nothing) {
  const Result read = call({"run", "raft_kv", "--exhaustive", "--operations", "1"});
  EXPECT_EQ(read.exit_code, 2) << read.output;
  EXPECT_TRUE(has_words(read, "no change succeeded in any order")) << read.output;
}

TEST_F(Searched, what_is_not_finished_is_unknown) {
  const Result some = call({"run", "raft_kv", "--exhaustive", "--most-runs", "5"});
  EXPECT_EQ(some.exit_code, 2) << some.output;
  EXPECT_TRUE(has_words(some, "unfinished")) << some.output;
}

TEST_F(Searched, an_order_that_fails_is_replayed_and_shrunk) {
  const std::vector<std::string> bug = {
      "run", "rpc_gateway", "--exhaustive", "--bug", "rpc-ack-before-store", "--operations", "2"};
  const Result found = call(bug);
  ASSERT_EQ(found.exit_code, 1) << found.output;
  EXPECT_TRUE(has_words(found, "without a crash")) << found.output;
  EXPECT_TRUE(has_words(found, "with up to 1 crash; the last one failed")) << found.output;
  EXPECT_NE(read_file(scratch.path() / "runs/latest/faults.jsonl"), "");
  const Result again = call({"replay", "runs/latest"});
  EXPECT_EQ(again.exit_code, 1) << again.output;
  const Result shrunk = call({"shrink", "runs/latest", "--quiet"});
  EXPECT_EQ(shrunk.exit_code, 1) << shrunk.output;
  EXPECT_TRUE(has_words(shrunk, "1 -> 1 faults")) << shrunk.output;
  EXPECT_EQ(call({"run", "--plan", "runs/latest/plan.toml", "--quiet"}).exit_code, 1);
}

TEST_F(Searched, wrong_bounds_and_orders_are_refused) {
  const std::vector<std::vector<std::string>> wrong = {
      {"--exhaustive", "--operations", "0"},  {"--exhaustive", "--crashes", "-1"},
      {"--exhaustive", "--backend", "local"}, {"--exhaustive", "--search"},
      {"--backend", "sim", "--crashes", "1"}, {"--backend", "sim", "--set", "sim.order_from_ms=5"}};
  for (std::vector<std::string> words : wrong) {
    words.insert(words.begin(), {"run", "raft_kv"});
    const Result refused = call(words);
    EXPECT_EQ(refused.exit_code, 254) << refused.output;
  }
}

// A register on one node that logs nothing. `told` is Python: what a read gives.
struct SearchedProgram : Searched {
  void write_program(const std::string& told) {
    ASSERT_EQ(call({"init", "python"}).exit_code, 0);
    scratch.write("register.py", R"(import os
import faultrig

class One:
    def __init__(self, node):
        data = {}

        def on(request):
            body = request["body"]
            if body["type"] == "read":
                return node.reply(request, {"type": "read_ok", "value": )" +
                                     told + R"(})
            if body["type"] == "cas" and data.get(body["key"]) != body["from"]:
                return node.reply(request, {"type": "error", "code": 22})
            data[body["key"]] = body.get("value", body.get("to"))
            node.reply(request, {"type": body["type"] + "_ok"})

        for kind in "read", "write", "cas":
            node.on(kind)(on)

faultrig.run(One)
)");
  }
  Result run_program(std::vector<std::string> more) {
    more.insert(more.begin(), {"run", "./target.toml", "--backend", "sim", "--nodes", "1", "--rate",
                               "200", "--duration", "1s"});
    return call(more);
  }
};

TEST_F(SearchedProgram, one_that_logs_nothing_is_searched_by_its_messages) {
  write_program("data.get(body['key'])");
  const Result searched = run_program({"--faults", "none", "--search", "--seeds", "1..4"});
  EXPECT_EQ(searched.exit_code, 0) << searched.output;
  EXPECT_TRUE(has_words(searched, " after 4 runs")) << searched.output;
  EXPECT_FALSE(has_words(searched, " 0 after 4 runs")) << searched.output;
}

TEST_F(SearchedProgram, one_that_keeps_nothing_on_disk_fails_only_with_a_crash) {
  write_program("data.get(body['key'])");
  const Result calm = run_program({"--exhaustive", "--crashes", "0"});
  EXPECT_EQ(calm.exit_code, 0) << calm.output;
  const Result crashed = run_program({"--exhaustive"});
  EXPECT_EQ(crashed.exit_code, 1) << crashed.output;
}

TEST_F(SearchedProgram, one_that_does_not_repeat_ends_the_search_with_both_lines) {
  write_program("os.urandom(8).hex()");
  for (const char* flag : {"--search", "--exhaustive"}) {
    const Result ended = run_program({flag});
    EXPECT_EQ(ended.exit_code, 2) << ended.output;
    EXPECT_TRUE(has_words(ended, "1 run in")) << ended.output;
    EXPECT_TRUE(has_words(ended, "` in one process and `")) << ended.output;
  }
}

// The run is over long before the thread wakes, so nothing but a pause shows it.
TEST_F(SearchedProgram, an_anomaly_beside_a_thread_that_sleeps_is_unknown) {
  write_program("-1");
  EXPECT_EQ(run_program({"--faults", "none"}).exit_code, 1);
  std::string program = "import threading\n" + read_file(scratch.path() / "register.py");
  program.insert(program.find("data = {}"),
                 "threading.Timer(0.8, lambda: node.send('n1', {'type': 'late'})).start(); ");
  scratch.write("register.py", program);
  const Result result = run_program({"--faults", "none"});
  EXPECT_EQ(result.exit_code, 2) << result.output;
  EXPECT_TRUE(has_words(result, "thread")) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
