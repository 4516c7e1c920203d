// Whatever a lab declares is enforced, and only a real response counts as one.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "campaign/grade/go_build.hpp"
#include "campaign/grade/seed_result.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/store.hpp"
#include "runner/program_target.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

class SmallLab : public testing::Test {
 protected:
  // `run` is the rest of the table [run], and `item` that of the only item.
  void write_lab(const std::string& run, const std::string& item,
                 const std::string& program =
                     "file = 'node.py'\nkit = 'python'\n"
                     "command = ['python3', 'node.py']") {
    std::filesystem::create_directories(folder_.path() / "lab");
    folder_.write("lab/lab.toml", "lab = { name = 'small', seeds = '1..3' }\n[[program]]\n" +
                                      program +
                                      "\n[run]\nduration_ms = 3000\nrate = 30\nclients = 3\n" +
                                      run + "\n[[item]]\nid = 'one'\npoints = 10\n" + item + "\n");
  }

  void add_to_lab_table(const std::string& setting) {
    const std::string lab = read_file(folder_.path() / "lab/lab.toml");
    folder_.write("lab/lab.toml", strings::replace_all(lab, "lab = {", "lab = { " + setting + ","));
  }

  // A program that handles each of `requests` with the statements of `body`.
  void submit(const std::string& requests, const std::string& body,
              const std::string& name = "work") {
    std::filesystem::create_directories(folder_.path() / name);
    folder_.write(name + "/node.py",
                  "import faultrig\ndef main(node):\n  state = {}\n  def handle(request):\n"
                  "    body = request['body']\n    kind = body['type']\n"
                  "    reply = lambda **more: node.reply(request, {'type': kind + '_ok', **more})\n"
                  "    " +
                      strings::replace_all(body, "\n", "\n    ") + "\n  for kind in '" + requests +
                      "'.split(): node.on(kind)(handle)\nfaultrig.run(main)\n");
  }

  void expect_grade(const std::string& points, const std::string& text = "") {
    const std::string output =
        end_to_end::faultrig({"grade", "./lab", "work", "--rerun"}, folder_.path()).output;
    EXPECT_TRUE(strings::contains(output, " " + points)) << output;
    EXPECT_TRUE(strings::contains(output, text)) << output;
  }

  const std::string counter_ =
      "state['sum'] = state.get('sum', 0) + body.get('delta', 0)\nreply(value=state['sum'])";
  const end_to_end::ScratchFolder folder_;
};

TEST_F(SmallLab, does_not_count_malformed_responses_or_declined_additions) {
  write_lab("workload = 'counter'\nnodes = 1", "guarantee = 'works'");
  submit("add read", counter_);
  expect_grade("10 of 10 points");
  for (const std::string evasion : {"kind == 'add': return reply(type='error', code=22)",
                                    "kind == 'read': return reply(value=None)"}) {
    submit("add read", "if body['msg_id'] % 3 == 0 and " + evasion + "\n" + counter_);
    expect_grade("0 of 10 points", "which does not count");
    expect_grade("0 of 10 points", " . --item one\n");
  }
}

TEST_F(SmallLab, can_forbid_maelstroms_services) {
  write_lab("workload = 'counter'\nnodes = 1", "guarantee = 'works'");
  submit("add read", "node.ask('lin-tso', {'type': 'ts'}, lambda _: None)\n" + counter_);
  expect_grade("10 of 10 points");
  add_to_lab_table("maelstrom_services = false");
  expect_grade("0 of 10 points", "which this lab does not allow");
  submit("add read", counter_);
  expect_grade("10 of 10 points");
}

TEST_F(SmallLab, leaves_work_ungraded_if_its_starter_fails_in_the_same_way) {
  const std::string run = "workload = 'counter'\nnodes = 1", works = "guarantee = 'works'";
  const std::string python = "file = 'node.py'\nkit = 'python'\n";
  submit("add read", counter_);
  for (const char* wrong : {"command = ['python3', '-Z', 'node.py']",
                            "build = ['python3', '-m', 'py_compile', '--fast', 'node.py']\n"
                            "command = ['python3', 'node.py']"}) {
    write_lab(run, works, python + wrong);
    expect_grade("10 not graded", "own starter fails in the same way");
  }
  write_lab(run, works);
  submit("add read", "def broken(");
  expect_grade("0 of 10 points, 1 item invalid", "does not start");
}

TEST_F(SmallLab, leaves_an_item_ungraded_if_logs_misspells_the_event_of_its_rule) {
  write_lab("workload = 'counter'\nnodes = 1",
            "guarantee = 'safe'\nlogs = ['entred']\ncheck.rules = 'entered: one node per key'");
  submit("add read", "node.log('entered', key=1)\n" + counter_);
  expect_grade("10 not graded", "rules name `entered`");
}

TEST_F(SmallLab, leaves_an_item_ungraded_if_it_sends_a_cas_that_the_lab_does_not_list) {
  write_lab("workload = 'register'\nnodes = 1", "guarantee = 'works'");
  submit("read write cas",
         "if kind == 'cas': return reply(type='error', code=10, text='not part of the lab')\n"
         "if kind == 'write': state[body['key']] = body['value']\n"
         "reply(value=state.get(body['key']))");
  expect_grade("0 of 10 points");
  add_to_lab_table("requests = ['read', 'write']");
  expect_grade("10 not graded", "`cas`, which is not among");
}

TEST_F(SmallLab, builds_every_go_file_with_the_users_go) {
  if (find_go().empty()) GTEST_SKIP() << "Go is not installed";
  write_lab("workload = 'counter'\nnodes = 1", "guarantee = 'works'",
            "file = 'node.go'\nkit = 'go'\ncommand = ['./node']\n"
            "build = ['go', 'build', '-o', 'node', 'faultrig.go', 'node.go']");
  std::filesystem::create_directories(folder_.path() / "work");
  folder_.write("work/node.go", R"(package main

var factor = 2.0

func main() {
  Run(func(node *Node) {
    sum := 0.0
    node.On("add", func(request Message) {
      sum += factor * request.Body["delta"].(float64)
      node.Reply(request, Body{"type": "add_ok"})
    })
    node.On("read", func(request Message) {
      node.Reply(request, Body{"type": "read_ok", "value": sum})
    })
  })
}
)");
  expect_grade("0 of 10 points");
  folder_.write("work/settings.go", "package main\n\nfunc init() { factor = 1 }\n");
  expect_grade("10 of 10 points");
}

TEST_F(SmallLab, fails_a_lock_that_is_never_freed) {
  write_lab("workload = 'lock'\nnodes = 1\n[workload]\nlocks = 1", "guarantee = 'works'");
  const auto lock_that_stores = [](const std::string& after_release) {
    return "key, state['token'] = body['key'], state.get('token', 0) + 1\n"
           "if state.get(key) != (None if kind == 'acquire' else body['owner']):\n"
           "  return reply(type='error', code=22)\n"
           "state[key] = body['owner'] if kind == 'acquire' else " +
           after_release + "\nreply(token=state['token'])";
  };
  submit("acquire release", lock_that_stores("None"));
  expect_grade("10 of 10 points");
  submit("acquire release", lock_that_stores("''"));
  expect_grade("0 of 10 points", "lock is not freed in 3 of 3 seeds");
}

TEST_F(SmallLab, accepts_a_final_acquire_that_takes_effect_after_its_timeout) {
  write_lab("workload = 'lock'\nnodes = 1\ntimeout_ms = 300\nsettle_ms = 2000",
            "guarantee = 'recovers'\nnemesis = { faults = ['pause'], first_ms = 300 }");
  const auto lock_that = [](const std::string& final_acquire) {
    return "key, state['token'] = body['key'], state.get('token', 0) + 1\n"
           "if state.get(key) != (None if kind == 'acquire' else body['owner']):\n"
           "  return reply(type='error', code=22)\n"
           "if key > 999: " +
           final_acquire +
           "\n"
           "state[key] = body['owner'] if kind == 'acquire' else None\n"
           "node.timer(1 if 1e6 <= key < 1e6 + 9 else 0.001, lambda token=state['token']: "
           "reply(token=token))";
  };
  submit("acquire release", lock_that("pass"));
  expect_grade("10 of 10 points");
  submit("acquire release", lock_that("return"));
  expect_grade("0 of 10 points, 1 item invalid");
}

TEST_F(SmallLab, is_packaged_without_secrets_and_only_if_it_is_whole) {
  write_lab("workload = 'counter'", "guarantee = 'works'");
  folder_.write("lab/key.txt", "a long secret that nobody could ever guess, 0123456789abcdef");
  folder_.write("lab/hidden.toml", "seeds = [77]");
  folder_.write("lab/solutions.toml", "include = 'wrong.toml'");
  folder_.write("lab/wrong.toml", "");
  const auto package = [this] {
    return end_to_end::faultrig(
        {"lab", "package", "./lab", "--for-students", "--secret", "lab/key.txt"}, folder_.path());
  };
  ASSERT_EQ(package().exit_code, 0);
  const std::string zip = read_file(folder_.path() / "small-for-students.zip");
  EXPECT_TRUE(strings::contains(zip, "small/lab.toml"));
  EXPECT_FALSE(strings::contains_any(zip, {"key.txt", "wrong.toml"}));
  folder_.write("far.lua",
                "function request() return {type = 'a'} end function check_history() end");
  write_lab("workload = '../far.lua'", "guarantee = 'works'");
  EXPECT_TRUE(strings::contains(package().output, "outside the lab's folder"));
}

TEST_F(SmallLab, enforces_limits_and_rules_of_a_recovers_item) {
  const std::string run = "workload = 'counter'\nnodes = 1";
  write_lab(run, "guarantee = 'recovers'\ncheck.limits = 'p99 < 100ms'");
  submit("add read", counter_);
  expect_grade("10 of 10 points");
  submit("add read",
         "state['sum'] = now = state.get('sum', 0) + body.get('delta', 0)\n"
         "node.timer(0.2, lambda: reply(value=now))");
  expect_grade("0 of 10 points", "1 item invalid");
  write_lab(run, "guarantee = 'recovers'\ncheck.rules = 'isued: one node per ticket'");
  expect_grade("0 of 10 points, 10 not graded", "no node logged `isued`");
}

TEST_F(SmallLab, enforces_convergence_unless_a_recovers_item_does) {
  const std::string run = "workload = 'causal_register'\nnodes = 3\nconverge_ms = 1000";
  submit("read write",
         "if kind == 'write': state[body['key']] = body['value']\n"
         "reply(value=state.get(body['key']))");
  write_lab(run, "guarantee = 'works'");
  expect_grade("0 of 10 points", "INVALID: convergence");
  write_lab(run, "guarantee = 'works'\n[[item]]\nid = 'two'\npoints = 5\nguarantee = 'recovers'");
  expect_grade("10 of 15 points");
}

TEST_F(SmallLab, applies_the_limits_of_a_script_to_all_seeds_and_names_its_errors) {
  write_lab("workload = 'wait.lua'\nnodes = 1", "guarantee = 'works'");
  const std::string script =
      "function request(client) return {type = 'take'} end\n"
      "limits = {latency = {p99 = 0.1}}\nfunction check_history(run)\n"
      "for _, o in ipairs(run.operations) do\n"
      "if o.outcome == 'ok' then sample('latency', o.ended - o.started) end end end\n";
  folder_.write("lab/wait.lua", script);
  submit("take", "reply()");
  expect_grade("10 of 10 points");
  submit("take", "node.timer(0.2, reply)");
  expect_grade("0 of 10 points, 1 item invalid", "`latency`");
  folder_.write("lab/wait.lua", strings::replace_all(script, "o.ended", "o.endde"));
  expect_grade("0 of 10 points, 10 not graded", "endde");
  expect_grade("0 of 10 points", "/lab . --item one --seed 1");
}

TEST_F(SmallLab, leaves_its_own_mistakes_to_the_staff) {
  const std::string run = "workload = 'counter'\nnodes = 1", works = "guarantee = 'works'";
  const std::string ungraded = "0 of 10 points, 10 not graded";
  const std::string program = "file = 'node.py'\nkit = 'python'\ncommand = ['python3', ";
  submit("add read", "node.log('issued', n=1)\n" + counter_);
  write_lab(run, works + "\nlogs = ['issued']\ncheck.rules = 'isued: n never falls'");
  expect_grade(ungraded, "no node logged `isued`");
  write_lab(run + "\ntimeout_ms = 5\n[sim]\nlatency_min_us = 9000\nlatency_max_us = 9000", works);
  expect_grade(ungraded, "`timeout_ms`");
  write_lab(run, "guarantee = 'recovers'");
  expect_grade(ungraded, "item needs faults");
  write_lab(run, works, program + "'{manifest}/node.py']");
  expect_grade(ungraded, "runs `{manifest}/node.py`");
  write_lab(run, works, program + "'node.py']\nbuild = ['python3', '-m', 'py_compile', 'nod.py']");
  expect_grade(ungraded, "runs `nod.py`");
  write_lab("workload = 'echo'",
            "guarantee = 'safe'\nnemesis = { faults = ['kill'], first_ms = 500 }");
  const std::string lab = read_file(folder_.path() / "lab/lab.toml");
  folder_.write("lab/lab.toml",
                strings::replace_all(lab, "seeds =", "requests = ['add'], seeds ="));
  expect_grade(ungraded, "sends `echo`, which is not among `lab.requests`");
}

TEST_F(SmallLab, grades_the_folder_of_a_class_as_its_submissions) {
  write_lab("workload = 'counter'\nnodes = 1", "guarantee = 'works'");
  submit("add read", counter_, "work/ana");
  submit("add read", "reply(value=0)", "work/bob");
  expect_grade("10 of 10 points", "bob");
  const std::string table = read_file(folder_.path() / "grades/grades.csv");
  EXPECT_TRUE(strings::contains(table, "ana,10,") && strings::contains(table, "bob,0,")) << table;
}

TEST_F(SmallLab, tells_whose_module_node_js_cannot_find) {
  if (find_in_path("node", confined_path).empty()) GTEST_SKIP() << "Node.js is not installed";
  const auto lab_that_runs = [this](const std::string& file) {
    write_lab("workload = 'counter'", "guarantee = 'works'",
              "file = 'n.js'\nkit = 'javascript'\ncommand = ['node', '" + file + "']");
  };
  lab_that_runs("n.js");
  std::filesystem::create_directory(folder_.path() / "work");
  folder_.write("work/n.js", "require('no-such-package');");
  expect_grade("0 of 10 points, 10 not graded", "Cannot find module 'no-such-package'");
  folder_.write("work/n.js", "require('./own');");
  expect_grade("0 of 10 points, 1 item invalid", "Cannot find module './own'");
  lab_that_runs("counter.js");
  expect_grade("0 of 10 points, 10 not graded", "runs `counter.js`, but students hand in");
}

}  // namespace
}  // namespace faultrig
