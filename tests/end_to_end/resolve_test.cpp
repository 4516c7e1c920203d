// Whatever a plan says is understood or refused, with its place, before anything starts.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "cli/resolve/merge.hpp"
#include "experiment/judge.hpp"
#include "experiment/promises.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;
using Lines = std::vector<std::string>;

// A plan with a value in every table, each of which is right.
constexpr const char* everything = R"([run]
target = "raft_kv"
workload = "register"
backend = "sim"
seed = 1
nodes = 5
clients = 4
[target]
bugs = ["raft-double-vote@n2"]
reads = "lease"
[client]
protocol = "json"
[workload]
keys = 3
distinct = false
[[workload.script]]
at_ns = 5
worker = 1
f = "write"
key = 0
value = 7
[sim]
latency_min_us = 10
reorder = true
[local]
boot_times = true
[machine]
memory_mb = 2048
[docker]
network = "bridge"
address = "10.0.0.5"
[kubernetes]
context = "test"
namespace = "db"
statefulset = "etcd"
[ssh]
hosts = ["root@10.0.0.5"]
folder = "/srv"
host_keys = "strict"
disposable = true
[nemesis]
faults = ["kill"]
first_ms = 100
keep_majority = true
[nemesis.kill]
targets = ["leader"]
interval_ms = 100
[nemesis.packet]
delay_ms = 10
[nemesis.swarm]
allow = ["disk-flip"]
[[nemesis.script]]
fault = "partition-cut"
links = ["n1 -> n2"]
note = "one way"
at_ms = 10
[check]
promise = "linearizable"
[expect]
verdict = "invalid"
checker = "linearizable"
)";

Lines lines_of(const std::string& text) {
  Lines lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

std::string text_of(const Lines& lines) {
  std::string text;
  for (const std::string& line : lines) text += line + "\n";
  return text;
}

class Resolve : public ::testing::Test {
 protected:
  Experiment resolve(const std::string& plan) {
    RunFlags flags;
    flags.plan = scratch_.write("plan.toml", plan).string();
    return resolve_experiment(flags, 1);
  }

  // Where the plan is refused: "12", or why that is not known.
  std::string refusal(const std::string& plan) {
    try {
      resolve(plan);
    } catch (const UsageError& error) {
      const bool has_place = error.file == (scratch_.path() / "plan.toml").string();
      return has_place ? std::to_string(error.line)
                       : std::string("without a place: ") + error.what();
    }
    return "accepted";
  }

  ScratchFolder scratch_;
};

// What may be any text: names that people give, and what registers hold.
bool is_free(const std::string& table, const std::string& key) {
  const std::set<std::string> free = {"[run] name",
                                      "[run] label",
                                      "[[workload.script]] key",
                                      "[[workload.script]] value",
                                      "[[nemesis.script]] note",
                                      "[ssh] user",
                                      "[ssh] hosts",
                                      "[ssh] address"};
  return free.contains(table + " " + key);
}

// What the run of this plan does not use: it has a script of faults and is simulated. Plans of
// earlier releases may hold anything there, and go on working.
bool is_idle(const std::string& table, const std::string& key) {
  const std::set<std::string> idle = {"[nemesis] first_ms",
                                      "[nemesis] keep_majority",
                                      "[nemesis.kill] interval_ms",
                                      "[nemesis.kill] targets",
                                      "[nemesis.packet] delay_ms",
                                      "[nemesis.swarm] allow",
                                      "[ssh] hosts",
                                      "[ssh] folder",
                                      "[ssh] host_keys",
                                      "[ssh] disposable"};
  return idle.contains(table + " " + key);
}

// The plan that a run stores says everything, so nothing can be forgotten here.
TEST_F(Resolve, every_word_and_every_value_of_a_plan_is_understood_or_refused_with_its_place) {
  const Lines stored = lines_of(to_toml(resolve(everything).plan));
  std::string table;
  std::size_t tried = 0;
  for (std::size_t i = 0; i < stored.size(); ++i) {
    const std::string& line = stored[i];
    if (line.starts_with("[")) table = line;
    const auto equals = line.find(" = ");
    if (equals == std::string::npos || line.starts_with("#")) continue;
    const std::string key = line.substr(0, equals), value = line.substr(equals + 3);
    const auto refuse = [&](const std::string& wrong) {
      Lines changed = stored;
      changed[i] = fmt::format("{} = {}", key, wrong);
      const bool is_a_word_of_promise = key == "checker" && wrong != "5";  // warned of
      const bool is_free_name = table == "[kubernetes]" && wrong != "5";
      const bool is_accepted = is_idle(table, key) || is_a_word_of_promise || is_free_name;
      EXPECT_EQ(refusal(text_of(changed)), is_accepted ? "accepted" : std::to_string(i + 1))
          << table << " " << changed[i];
      ++tried;
    };
    if (key == "value" || key == "key") continue;
    refuse(value.starts_with("\"") || value == "true" || value == "false" ? "5" : "\"five\"");
    if (is_free(table, key)) continue;
    if (value.starts_with("\"")) refuse("\"no-such-word\"");
    if (value.starts_with("[")) refuse("[\"no-such-word\"]");
  }
  EXPECT_GT(tried, 60u);
}

TEST_F(Resolve, what_a_run_uses_of_faults_and_hosts_is_refused_with_its_place) {
  const std::string simulated = "[run]\ntarget = \"raft_kv\"\nbackend = \"sim\"\n[nemesis]\n";
  for (const char* wrong : {"first_ms = \"five\"", "keep_majority = 5"}) {
    EXPECT_EQ(refusal(simulated + "faults = [\"kill\"]\n" + wrong + "\n"), "6") << wrong;
  }
  const std::pair<const char*, const char*> values[] = {{"kill", "interval_ms = \"five\""},
                                                        {"kill", "targets = \"five\""},
                                                        {"kill", "targets = [\"no-such-word\"]"},
                                                        {"packet", "delay_ms = \"five\""},
                                                        {"swarm", "allow = \"five\""},
                                                        {"swarm", "allow = [\"no-such-word\"]"}};
  for (const auto& [family, wrong] : values) {
    const std::string plan =
        fmt::format("{}faults = [\"{}\"]\n[nemesis.{}]\n{}\n", simulated, family, family, wrong);
    EXPECT_EQ(refusal(plan), "7") << family << " " << wrong;
  }
  const std::string remote = "[run]\ntarget = \"raft_kv\"\nnodes = 1\nbackend = \"ssh\"\n[ssh]\n";
  EXPECT_EQ(refusal(remote + "hosts = \"five\"\n"), "6");
  for (const char* wrong : {"folder = 5", "folder = \"no-such-word\"", "host_keys = 5",
                            "host_keys = \"no-such-word\"", "disposable = 5"}) {
    EXPECT_EQ(refusal(remote + "hosts = [\"10.0.0.5\"]\n" + wrong + "\n"), "7") << wrong;
  }
}

TEST_F(Resolve, every_table_refuses_a_key_that_it_does_not_have) {
  const Lines stored = lines_of(to_toml(resolve(everything).plan));
  std::set<std::string> tables;
  for (std::size_t i = 0; i < stored.size(); ++i) {
    if (!stored[i].starts_with("[")) continue;
    tables.insert(stored[i]);
    Lines changed = stored;
    changed.insert(changed.begin() + static_cast<std::ptrdiff_t>(i) + 1, "no_such_key = 1");
    EXPECT_EQ(refusal(text_of(changed)), std::to_string(i + 2)) << stored[i];
  }
  for (const PlanField& field : plan_fields) {
    EXPECT_TRUE(tables.contains(fmt::format("[{}]", field.table))) << field.table;
  }
  for (const std::string& backend : backend_names()) {
    EXPECT_TRUE(tables.contains(fmt::format("[{}]", backend))) << backend;
  }
}

TEST_F(Resolve, a_number_outside_its_bounds_is_refused_for_every_field) {
  for (const PlanField& field : plan_fields) {
    if (type_of(field) != "N" && type_of(field) != "TIME") continue;
    Lines lines = lines_of("[run]\ntarget = \"raft_kv\"\nbackend = \"sim\"\n[check]\n[expect]\n");
    const auto table =
        std::find(lines.begin(), lines.end(), fmt::format("[{}]", field.table)) - lines.begin();
    for (const std::int64_t wrong : {field.low - 1, field.high + 1}) {
      Lines changed = lines;
      changed.insert(changed.begin() + table + 1, fmt::format("{} = {}", field.key, wrong));
      EXPECT_EQ(refusal(text_of(changed)), std::to_string(table + 2)) << field.key;
    }
  }
}

TEST_F(Resolve, a_fault_that_a_backend_cannot_do_is_refused_with_its_place) {
  std::size_t impossible = 0;
  for (const std::string& backend : backend_names()) {
    if (backend == "kubernetes") continue;  // it needs a cluster; see tests/kubernetes
    const std::string plan = fmt::format(
        "[run]\ntarget = \"raft_kv\"\nworkload = \"register\"\nbackend = \"{}\"\n"
        "nodes = 1\n[ssh]\nhosts = [\"10.0.0.5\"]\n[nemesis]\n",
        backend);
    for (const FaultDescription& fault : fault_catalog()) {
      if (obstacle(fault, backend).empty()) continue;
      ++impossible;
      const std::string by_chance = fmt::format("faults = [\"{}\"]\n", fault.name);
      EXPECT_EQ(refusal(plan + by_chance), "9") << fault.name << " on " << backend;
    }
  }
  EXPECT_GT(impossible, 0u);
}

TEST_F(Resolve, what_contradicts_the_target_is_refused_with_its_place) {
  const std::string start = "[run]\ntarget = \"raft_kv\"\nbackend = \"sim\"\n";
  EXPECT_EQ(refusal(start + "workload = \"bank\"\n"), "4");
  EXPECT_EQ(refusal(start + "workload = \"set\"\n[check]\nstop_on_anomaly = true\n"), "6");
  EXPECT_EQ(refusal(start + "workload = \"unique_ids\"\n[check]\npromise = \"causal\"\n"), "6");
  EXPECT_EQ(refusal(start + "capture = true\n"), "4");
  EXPECT_EQ(refusal(start + "nodes = 1\n[nemesis]\nfaults = [\"partition-one\"]\n"), "6");
  EXPECT_EQ(refusal(start + "[target]\nbugs = [\"raft-no-fsync@n9\"]\n"), "5");
}

TEST_F(Resolve, what_a_flag_says_is_not_blamed_on_the_file) {
  RunFlags flags;
  flags.plan = scratch_.write("plan.toml", everything).string();
  flags.fields["--workload"] = "no-such-word";
  try {
    resolve_experiment(flags, 1);
    ADD_FAILURE() << "accepted";
  } catch (const UsageError& error) {
    EXPECT_EQ(error.file, "") << error.what();
  }
}

// Manifests as people write them for the first time.
class OwnManifest : public Resolve {
 protected:
  Experiment of(const std::string& head, const std::string& faults = "none") {
    RunFlags flags;
    flags.target = scratch_.write("target.toml", head + "[node]\ncommand = [\"true\"]\n").string();
    flags.faults = faults;
    return resolve_experiment(flags, 1);
  }
  std::string complaint(const std::string& head) {
    try {
      of(head);
    } catch (const UsageError& error) {
      EXPECT_EQ(error.file, (scratch_.path() / "target.toml").string());
      return error.message + "; " + error.hint;
    }
    return "accepted";
  }
};

TEST_F(OwnManifest, a_misspelt_workload_or_promise_is_refused_with_its_file) {
  EXPECT_TRUE(complaint("name = \"kv\"\nworkloads = [\"registers\"]\n")
                  .ends_with("did you mean `register`?"));
  EXPECT_EQ(complaint("name = \"kv\"\nworkloads = [\"register\"]\npromises = [\"linearisable\"]\n"),
            "`consistency` names an unknown consistency model `linearisable`; did you mean "
            "`linearizable`?");
}

TEST_F(OwnManifest, a_plan_without_nodes_gets_the_number_of_its_target) {
  of("name = \"kv\"\nworkloads = [\"register\"]\nnodes = 2\n");
  const std::string plan =
      fmt::format("[run]\ntarget = \"{}/target.toml\"\n", scratch_.path().string());
  EXPECT_EQ(resolve(plan).plan.nodes, 2);
  EXPECT_EQ(refusal(plan + "nodes = 5\n"), "3");
}

TEST_F(OwnManifest, may_promise_what_only_its_readers_know) {
  EXPECT_EQ(complaint("name = \"kv\"\nworkloads = [\"register\"]\n"
                      "promises = [\"linearizable\", \"answers within a blink\"]\n"),
            "accepted");
}

TEST_F(OwnManifest, a_name_that_is_no_folder_names_one_all_the_same) {
  const RunPlan plan = of("name = \"my kv/2\"\nworkloads = [\"register\"]\n").plan;
  EXPECT_EQ(plan.name, "my-kv-2");
  EXPECT_EQ(read_plan(to_toml(plan), "plan.toml").name, plan.name);
}

TEST_F(OwnManifest, spaces_between_faults_are_no_part_of_them) {
  const RunPlan plan = of("name = \"kv\"\nworkloads = [\"register\"]\n", "partition, kill ").plan;
  EXPECT_EQ(plan.faults, (Lines{"partition", "kill"}));
}

TEST_F(OwnManifest, a_run_in_which_no_answer_is_judged_says_so) {
  const std::string head = "name = \"kv\"\nworkloads = [\"register\"]\npromises = ";
  const auto warnings = [this](const std::string& text) {
    const Experiment experiment = of(text);
    return promise_warnings(experiment.plan, experiment.workload(), experiment.manifest);
  };
  const Lines told = warnings(head + "[\"convergent\"]\n");
  ASSERT_EQ(told.size(), 1u);
  EXPECT_TRUE(told.front().starts_with("no response was checked: ")) << told.front();
  EXPECT_EQ(warnings(head + "[\"causal-convergence\"]\n"), Lines{});
  EXPECT_EQ(warnings(head + "[\"linearizable\"]\n"), Lines{});
}

TEST_F(Resolve, every_shipped_plan_expects_a_verdict_that_there_can_be) {
  std::size_t plans = 0;
  for (const auto& entry : fs::recursive_directory_iterator(targets_folder())) {
    const std::string folder = entry.path().parent_path().filename();
    if (folder != "plans" && folder != "selftest") continue;
    RunPlan plan = read_plan_file(entry.path());
    const TargetManifest manifest = find_target(plan.target);
    if (plan.workload.empty()) plan.workload = manifest.workloads.front();
    if (plan.workload.ends_with(".lua")) continue;  // this program has no Lua; selftest runs them
    promise_consistency(plan, manifest);
    const std::vector<std::string> possible = possible_verdicts(make_workload(plan));
    if (plan.expected_checker.empty()) continue;
    EXPECT_EQ(std::count(possible.begin(), possible.end(), plan.expected_checker), 1)
        << entry.path() << " expects " << plan.expected_checker;
    ++plans;
  }
  EXPECT_GT(plans, 10u);
}

// Nobody reads a word of the plan again.
TEST_F(Resolve, a_simulation_is_handed_values) {
  Experiment experiment = resolve(everything);
  ASSERT_TRUE(experiment.simulation);
  EXPECT_EQ(experiment.simulation->settings.world.shortest_latency, std::chrono::microseconds(10));
  ASSERT_EQ(experiment.simulation->faults.script.size(), 1u);
  EXPECT_EQ(experiment.simulation->faults.script.front().order.kind, "partition-cut");
  EXPECT_EQ(experiment.workload().model, "cas-register");
}

}  // namespace
}  // namespace faultrig::end_to_end
