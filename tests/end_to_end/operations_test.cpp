// Operator actions, graceful stops, upgrades, triggers and varied options in real runs of raft_kv.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

// A shell wraps the node. It logs its build, and aborts on SIGTERM.
constexpr const char* wrapped_raft_kv = R"(
name = "wrapped"
workloads = ["register"]
max_value_bytes = 4096
roles.leader = "raft.become_leader"
options = { build = "v1", size = 1 }
upgrade.build = "v2"
node.command = ["sh", "-c", """
[ {size} -lt 100 ] || exit 2
echo "running {build}"
trap 'echo "got SIGTERM"; exit 134' TERM
{bin}/raft_kv --node {node} --peers {peers} --data {data} --trace {trace} &
wait"""]
)";

class Operations : public testing::Test {
 protected:
  void run_wrapped(const std::string& manifest, const std::string& plan) {
    scratch_.write("target.toml", wrapped_raft_kv + manifest);
    scratch_.write("plan.toml", "[run]\nnodes = 3\nrate = 100\nduration_ms = 3000\n" + plan);
    result_ = faultrig({"run", "./target.toml", "--plan", "plan.toml"}, scratch_.path());
  }
  static std::string step(const std::string& fault, const std::string& more = "") {
    return fmt::format("[[nemesis.script]]\nat_ms = 500\nfor_ms = 1000\nfault = '{}'\n{}\n", fault,
                       more);
  }
  void expect_in(const std::string& file, const std::string& text) const {
    const std::string content = read_file(scratch_.path() / "runs/latest" / file);
    EXPECT_NE(content.find(text), std::string::npos) << text << " is not in " << content;
  }
  void expect_exit(int code) const { EXPECT_EQ(result_.exit_code, code) << result_.output; }

  ScratchFolder scratch_;
  Result result_;
};

TEST_F(Operations, an_upgrade_stops_a_node_by_sigterm_and_the_report_has_the_versions) {
  // With a setup command the node runs behind the agent, which has to pass the signal on.
  for (const char* manifest : {"", "setup.command = ['true']"}) {
    run_wrapped(manifest, step("upgrade", "targets = ['n2']"));
    expect_exit(0);
    expect_in("nodes/n2/log.txt", "got SIGTERM");
    expect_in("nodes/n2/log.txt", "running v2");
    expect_in("report.html", "version of n2: new (build = v2)");
    expect_in("report.html", "version of n1 and n3: old (build = v1)");
  }
}

TEST_F(Operations, a_missing_new_build_is_an_error_before_the_run) {
  scratch_.write("v1", "");
  run_wrapped("setup.command = ['cat', '{manifest}/{build}']", step("upgrade"));
  expect_exit(3);
  EXPECT_NE(result_.output.find("cannot upgrade to"), std::string::npos) << result_.output;
}

TEST_F(Operations, mistakes_in_an_upgrade_are_not_blamed_on_the_system) {
  const auto run_with = [this](const std::string& node) {
    scratch_.write("target.toml",
                   "name = 'two'\nworkloads = ['register']\noptions.build = 'v1'\n"
                   "upgrade.build = 'v2'\nrecovery.within = '2s'\n" +
                       node);
    scratch_.write("plan.toml",
                   "[run]\nnodes = 1\nduration_ms = 2000\nsettle_ms = 1000\n" + step("upgrade"));
    result_ = faultrig({"run", "./target.toml", "--plan", "plan.toml"}, scratch_.path());
  };
  const std::string arguments =
      "'{bin}/raft_kv', '--node', '{node}', '--peers', '{peers}', '--data', '{data}']\n";
  scratch_.write("v1", "exec \"$@\"");
  run_with("node.command = ['sh', '{manifest}/{build}', " + arguments);
  expect_exit(3);
  scratch_.write("v2", "echo 'unknown option --peers'; exit 2");
  run_with("node.command = ['sh', '{manifest}/{build}', " + arguments);
  expect_exit(2);
  expect_in("report.html", "reject its command line");
  scratch_.write("v2", "echo 'cannot read this format of the log'; exit 2");
  run_with("node.command = ['sh', '{manifest}/{build}', " + arguments);
  expect_exit(1);
  run_with("node.files = [{ path = 'build', text = '{build}' }]\nnode.command = [" + arguments);
  expect_exit(254);
}

TEST_F(Operations, actions_that_never_work_are_not_hidden_by_stops) {
  run_wrapped("[[operator]]\nname = 'nothing'\ncommand = ['false']",
              "seed = 1\n[nemesis]\nfaults = ['operator', 'stop']\nfirst_ms = 200\ninterval_ms = "
              "200\nduration_ms = 200\n");
  expect_exit(2);
  expect_in("report.html", "o operator fault took effect");
}

TEST_F(Operations, an_action_reaches_a_node_that_is_cut_off) {
  run_wrapped("[[operator]]\nname = 'ask'\nrequest = { type = 'no_such_request' }",
              step("partition-one", "targets = ['n1']") + step("operator", "targets = ['n1']"));
  expect_exit(2);
  expect_in("run.json", "operator action `ask` never succeeded (n1: failed: n1 | {");
}

TEST_F(Operations, a_log_line_triggers_a_command) {
  run_wrapped("[[operator]]\nname = 'greet'\ncommand = ['echo', 'hello from {node}']",
              step("stop", "targets = ['n3']") +
                  step("operator", "targets = ['n1']\ntrigger = 'log:running v[0-9]'") +
                  step("stop", "trigger = 'no_such_event'"));
  expect_exit(0);
  expect_in("faults.jsonl", "triggered by `log:running v[0-9]` on n3");
  expect_in("faults.jsonl", "succeeded: hello from n1");
  expect_in("run.json", "trigger `no_such_event` never fired");
}

TEST_F(Operations, a_drawn_option_is_stored_and_bursts_of_large_values_are_valid) {
  run_wrapped(
      "vary.size = [7]",
      "[workload]\nload = 'bursts'\nhot_key = true\nvalue_bytes = 4096\n" + step("kill-one"));
  expect_exit(0);
  expect_in("plan.toml", "size = 7");
  expect_in("report.html", "with size = 7");
}

TEST_F(Operations, a_plan_fixes_an_option_and_one_that_prevents_the_start_is_named) {
  run_wrapped("vary.size = [7]", "[target]\nsize = 100\n");
  expect_exit(3);
  expect_in("run.json", "this run has size = 100");
}

}  // namespace
}  // namespace faultrig::end_to_end
