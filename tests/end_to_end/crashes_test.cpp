// Crashes, recovery, leaders and SDK assertions in real runs of failing_server.py.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "live/clock/node_clock.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

class FailingServer : public testing::Test {
 protected:
  static constexpr const char* one_kill =
      "[[nemesis.script]]\nat_ms = 1500\nfault = 'kill-one'\ntargets = ['n1']\nfor_ms = 5000\n";

  // `manifest` and `plan` are added to the two files.
  void run_server(const char* mode, const std::string& manifest = "", const std::string& plan = "",
                  int nodes = 1) {
    std::filesystem::copy(
        std::filesystem::path(FAULTRIG_SOURCE_DIR) / "tests/end_to_end/failing_server.py",
        scratch_.path(), std::filesystem::copy_options::skip_existing);
    scratch_.write(
        "target.toml",
        fmt::format(
            "name = 'kv'\nworkloads = ['register']\nlacks = ['cas']\nnode.command = "
            "['python3', '{{manifest}}/failing_server.py', '{{node}}', '{{port}}', '{}']\n{}\n",
            mode, manifest));
    scratch_.write(
        "plan.toml",
        fmt::format(
            "[run]\nnodes = {}\nclients = 3\nrate = 60\nduration_ms = {}\nsettle_ms = 1000\n{}",
            nodes, duration_ms_, plan));
    result_ = faultrig({"run", "./target.toml", "--plan", "plan.toml", "--junit", "junit.xml"},
                       scratch_.path());
  }
  std::string file(const std::string& name) const { return read_file(scratch_.path() / name); }
  Value stored(const char* name) const {
    const Value verdict = parse_json(file("runs/latest/verdict.json"));
    const Value* field = verdict.find(name);
    return field == nullptr ? Value() : *field;
  }
  std::string validity_of_check(const std::string& name) const {
    const Value checkers = stored("checkers");
    for (const Value& checker : checkers.as_list()) {
      if (checker.string_or("name", "") == name) return checker.string_or("validity", "");
    }
    return "";
  }
  // The terminal breaks lines, so any white space counts as one space.
  void expect_outcome(int exit_code, const std::string& text) const {
    std::string output;
    for (const char c : result_.output) {
      if ((c != ' ' && c != '\n') || !output.ends_with(' ')) output += c == '\n' ? ' ' : c;
    }
    EXPECT_EQ(result_.exit_code, exit_code) << result_.output;
    EXPECT_NE(output.find(text), std::string::npos) << text << "\n" << result_.output;
  }

  int duration_ms_ = 2'000;
  ScratchFolder scratch_;
  Result result_;
};

TEST_F(FailingServer, a_segfault_is_reported_everywhere_with_a_stack_and_the_node_restarts) {
  run_server("segfault");
  expect_outcome(1, "INVALID: crashes n1 crashed: SIGSEGV (segmentation fault)");
  expect_outcome(1, " at ");
  const Value crash = stored("crashes").as_list().at(0);
  const std::string frame = crash.find("stack")->as_list().at(0).as_string();
  expect_outcome(1, frame);
  for (const char* name : {"junit.xml", "runs/latest/report.html", "runs/latest/story.txt"}) {
    EXPECT_NE(file(name).find(frame), std::string::npos) << name;
  }
  EXPECT_EQ(file("runs/latest/nodes/n1/data/starts"), "..");
  result_ = faultrig({"check", "runs/latest"}, scratch_.path());
  expect_outcome(1, frame);
}

TEST_F(FailingServer, the_handler_that_prints_stacks_looks_like_the_default_action) {
  run_server("default-action");
  expect_outcome(1, "n1 crashed: SIGSEGV (segmentation fault) in ");
}

TEST_F(FailingServer, a_crash_loop_is_one_finding_with_a_count) {
  run_server("crash-loop");
  expect_outcome(1, "Assertion `index <= ");
  const Value crashes = stored("crashes");
  ASSERT_EQ(crashes.as_list().size(), 1U);
  EXPECT_GE(crashes.as_list()[0].integer_or("count", 0), 2);
  EXPECT_EQ(file("runs/latest/report.html").find("failed. <b>"), std::string::npos);
}

TEST_F(FailingServer, an_exit_that_the_manifest_allows_is_a_warning) {
  run_server("segfault", "crashes.allow_status = [139]");
  expect_outcome(0, "n1 exited unexpectedly: signal 11");
}

TEST_F(FailingServer, an_exit_without_a_report_is_unknown_even_if_the_node_starts_again) {
  run_server("exit");
  expect_outcome(2, "without a crash report");
  EXPECT_EQ(file("runs/latest/nodes/n1/data/starts"), "..");
}

TEST_F(FailingServer, a_traceback_of_a_running_process_is_a_warning) {
  run_server("traceback");
  expect_outcome(0, "n1 logged 2 tracebacks and kept running");
}

TEST_F(FailingServer, a_deadlocked_follower_is_reported_with_its_stacks_and_not_as_a_crash) {
  run_server("deadlock", "recovery.within = '3s'", "timeout_ms = 500\n[nemesis]\nfaults = []", 3);
  expect_outcome(1, "n3 was running, but responded to none of");
  // Python 3.13 no longer exports the function that prints its stacks, so it shows native frames.
  const bool is_new_python =
      run({"python3", "-c", "import sys; sys.exit(sys.version_info < (3, 13))"}, "/").exit_code ==
      0;
  const std::string frame =
      is_new_python ? "at _PyEval_EvalFrameDefault" : "at answer (failing_server.py:";
  expect_outcome(1, frame);
  EXPECT_NE(file("runs/latest/report.html").find(frame), std::string::npos);
  EXPECT_EQ(validity_of_check("crashes"), "valid");
  EXPECT_EQ(file("runs/latest/nodes/n3/log.txt").find("Thread 0x"), std::string::npos);
}

TEST_F(FailingServer, the_results_of_a_status_request_are_compared) {
  run_server("fine", "roles.status = { type = 'status' }", "[nemesis]\nfaults = []", 2);
  expect_outcome(1, "Different states at index 5 on n");
}

TEST_F(FailingServer, a_joining_node_runs_before_it_is_added) {
  run_server(
      "fine", "membership = { add = { type = 'add' }, remove = { type = 'remove' } }",
      "[[nemesis.script]]\nat_ms = 100\nfault = 'replace'\ntargets = ['n3']\nfor_ms = 1800\n", 3);
  EXPECT_NE(file("runs/latest/nodes/n3/members.txt").find("\"error\""), std::string::npos);
  EXPECT_EQ(file("runs/latest/nodes/n3/data/starts"), ".");
}

TEST_F(FailingServer, a_node_that_cannot_start_on_its_data_fails_recovery) {
  run_server("cannot-start", "recovery.within = '3s'", one_kill);
  expect_outcome(1, "INVALID: recovery n1 cannot start from its own data");
  expect_outcome(1, "the snapshot is newer than the log");
  expect_outcome(1, "prior fault #1 n1 was down");
}

TEST_F(FailingServer, a_node_that_never_starts_is_shown_with_its_root_cause) {
  run_server("never-starts");
  expect_outcome(3, "java.lang.Error: no store | Caused by: kv.Corrupt: no index");
}

TEST_F(FailingServer, a_node_that_starts_at_a_later_attempt_has_recovered) {
  run_server("locked", "", one_kill);
  EXPECT_EQ(validity_of_check("recovery"), "valid") << result_.output;
}

TEST_F(FailingServer, a_cluster_that_serves_nobody_fails_recovery_unless_it_needs_an_operator) {
  run_server("stuck", "recovery.within = '3s'", one_kill);
  expect_outcome(1, "The cluster served no request in the 3.000 s after the last fault was healed");
  run_server("stuck", "recovery = { within = '3s', needs_operator = true }", one_kill);
  expect_outcome(2, "needs an operator");
}

TEST_F(FailingServer, a_healthy_majority_must_serve_and_is_blamed_only_at_normal_speed) {
  const std::string promise = "options.tick_ms = 100\nprogress = { unit = 'tick_ms', within = 10 }";
  const std::string plan =
      "timeout_ms = 500\n[[nemesis.script]]\nat_ms = 1000\nfault = 'kill-one'\ntargets = ['n3']\n"
      "for_ms = 19000\n";
  duration_ms_ = 20'000;
  run_server("needs-all", promise, plan, 3);
  EXPECT_EQ(validity_of_check("progress"), "invalid") << result_.output;
  if (!live::clocks_cannot().empty()) return;
  run_server("needs-all", promise, plan + "[local]\nspeed = 2\n", 3);
  EXPECT_EQ(validity_of_check("progress"), "invalid") << result_.output;
  const Value record = parse_json(file("runs/latest/run.json"));
  ASSERT_NE(record.find("slowed_down"), nullptr);
  const std::int64_t still_fast_ns = 200'000'000;  // 100 ms of notice at twice the speed
  EXPECT_GE(record.find("progress")->integer_or("begun", 0),
            record.integer_or("slowed_down", 0) + still_fast_ns);
}

TEST_F(FailingServer, a_slow_system_is_waited_for) {
  run_server("slow", "", one_kill);
  EXPECT_EQ(validity_of_check("recovery"), "valid") << result_.output;
}

TEST_F(FailingServer, two_leaders_in_one_term_need_no_rule) {
  run_server("two-leaders", R"(roles.leader_log = 'leader in term (\d+)')", "", 2);
  expect_outcome(1, "Two leaders in term 4");
  run_server("two-leaders", "roles.leader_log = 'leader in term'", "", 2);
  expect_outcome(0, "VALID");
}

TEST_F(FailingServer, a_replica_that_stays_behind_is_found_by_log_or_command) {
  run_server("lagging", "catch_up.log = 'applied (\\d+)'\nrecovery.within = '2s'", "", 2);
  expect_outcome(1, "n2 did not catch up within 2.000 s: it has been at 1 since");
  run_server("lagging", "catch_up.command = ['date', '+%s']", "", 2);
  expect_outcome(0, "catch-up");
  run_server("lagging", "catch_up.command = ['echo', '7']", "", 2);
  expect_outcome(2, "no position changed");
}

TEST_F(FailingServer, an_sdk_assertion_is_read_even_if_a_restart_truncates_its_file) {
  run_server("sdk", "", one_kill);
  expect_outcome(1, "n1 failed an assertion: always: the log is sorted");
  expect_outcome(1, "1 assertion not covered: sometimes: a snapshot is installed");
}

TEST_F(FailingServer, a_never_rule_holds_until_its_event_is_logged) {
  const std::string rule = "rules = ['gave_up: never']\nevents.gave_up = 'Broken pipe'";
  run_server("healthy", rule);
  expect_outcome(0, "invariants");
  run_server("traceback", rule);
  expect_outcome(1, "n1 logged `gave_up` at");
}

TEST_F(FailingServer, mistakes_in_the_manifest_are_refused) {
  const std::pair<const char*, const char*> mistakes[] = {
      {"crashes.allow_status = ['abort']", "SIGABRT is 134"},
      {"crashes.allow_patterns = ['(']", "is not a valid pattern"},
      {"crashes.allow_patterns = ['.*']", "it matches every line"},
      {"recovery.within = 60", "without a unit"},
      {"catch_up.log = 'applied'", "has no group"},
      {"catch_up = { log = '(1)', event = 'applied' }", "exactly one of"}};
  for (const auto& [line, message] : mistakes) {
    run_server("healthy", line);
    expect_outcome(254, message);
  }
}

// A counter that fails an assertion at every thirtieth addition.
constexpr const char* crashing_counter = R"(#!/usr/bin/env python3
import faultrig

def main(node):
    seen = []

    @node.on("add")
    def add(request):
        seen.append(request)
        assert len(seen) < 30, f"{len(seen)} additions"
        node.reply(request, {"type": "add_ok"})

    @node.on("read")
    def read(request):
        node.reply(request, {"type": "error", "code": 11})

faultrig.run(main)
)";

TEST(SimulatedCrash, has_its_traceback_and_is_what_shrink_preserves) {
  const ScratchFolder scratch;
  std::filesystem::copy(std::filesystem::path(FAULTRIG_SOURCE_DIR) / "kits/python/faultrig.py",
                        scratch.path());
  scratch.write("node.py", crashing_counter);
  scratch.write("target.toml",
                "name = 'counter'\nworkloads = ['counter']\n"
                "node = { command = ['python3', '{manifest}/node.py'], stdio = true }\n");
  const Result run = faultrig({"run", "./target.toml", "--backend", "sim", "--seed", "1", "--nodes",
                               "1", "--duration", "2s", "--faults", "none"},
                              scratch.path());
  EXPECT_EQ(run.exit_code, 1) << run.output;
  EXPECT_NE(run.output.find("n1 crashed: AssertionError: 30 additions"), std::string::npos)
      << run.output;
  EXPECT_NE(run.output.find("line 10, in add"), std::string::npos) << run.output;
  EXPECT_NE(run.output.find(" times, on n1"), std::string::npos) << run.output;
  const Result shrunk = faultrig({"shrink", "runs/latest"}, scratch.path());
  EXPECT_EQ(shrunk.exit_code, 1) << shrunk.output;
  EXPECT_NE(shrunk.output.find("crashes: AssertionError: # additions"), std::string::npos)
      << shrunk.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
