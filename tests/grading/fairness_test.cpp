// What must not cost a student points, and how the staff settle what faultrig leaves open.
#include <gtest/gtest.h>
#include <sched.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>

#include "campaign/grade/lab.hpp"
#include "checkers/history/json.hpp"
#include "checkers/strings.hpp"
#include "harness/sim/settings.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* lab_of_echoes = R"([lab]
name = "echoes"
seeds = "1..4"
[[program]]
file = "node.py"
kit = "python"
command = ["python3", "node.py"]
[run]
workload = "echo"
nodes = 2
clients = 4
duration_ms = 1000
rate = 50
timeout_ms = 100
[[item]]
id = "echo"
guarantee = "safe"
points = 10
)";

constexpr const char* echoing_node = R"(import faultrig
def main(node):
    node.on("echo")(lambda m: node.reply(m, {"type": "echo_ok", "echo": m["body"]["echo"]}))
faultrig.run(main)
)";

// It asks its peer first, and drops the request if that takes more than 30 ms.
constexpr const char* node_with_deadline = R"(import faultrig
def main(node):
    waiting = {}
    @node.on("echo")
    def echo(m):
        name = "%s %s" % (m["src"], m["body"]["msg_id"])
        waiting[name] = m
        node.timer(0.03, lambda: waiting.pop(name, None))
        node.send("n2" if node.id == "n1" else "n1", {"type": "ping", "name": name})
    node.on("ping")(lambda m: node.send(m["src"], {"type": "pong", "name": m["body"]["name"]}))
    @node.on("pong")
    def pong(m):
        asked = waiting.pop(m["body"]["name"], None)
        if asked:
            node.reply(asked, {"type": "echo_ok", "echo": asked["body"]["echo"]})
faultrig.run(main)
)";

constexpr const char* slow_network =
    "sim = { latency_min_us = 20000, latency_max_us = 20000, near_clients = true }\n";

class Fairness : public ::testing::Test {
 protected:
  Fairness() {
    for (const char* name : {"lab", "ana", "grades"}) fs::create_directory(folder_.path() / name);
  }

  end_to_end::Result grade(const std::string& node, std::vector<std::string> flags = {}) const {
    folder_.write("lab/lab.toml", lab_);
    folder_.write("ana/node.py", node);
    flags.insert(flags.begin(), {"grade", "./lab", "ana"});
    return end_to_end::faultrig(flags, folder_.path());
  }

  void add_after(const std::string& line, const std::string& more) {
    lab_ = strings::replace_all(lab_, line + "\n", line + "\n" + more + "\n");
  }

  void decide(const std::string& fields) const {
    folder_.write("grades/echoes.decisions.toml", "[[decision]]\n" + fields + "\n");
  }

  std::string result_file(const std::string& name) const {
    return read_file(folder_.path() / "grades" / name);
  }
  Value item() const {
    return parse_json(result_file("ana/grade.json")).find("items")->as_list().at(0);
  }
  std::string standing() const { return item().string_or("standing", ""); }
  bool has_row(const std::string& start) const {
    return strings::contains(result_file("grades.csv"), "\n" + start);
  }

  std::string lab_ = lab_of_echoes;
  const end_to_end::ScratchFolder folder_;
};

TEST_F(Fairness, a_missing_module_is_blank_until_the_staff_decide) {
  const std::string node = std::string("import not_on_this_host\n") + echoing_node;
  const auto open = grade(node);
  EXPECT_EQ(open.exit_code, 3) << open.output;
  EXPECT_TRUE(strings::contains(open.output, "not_on_this_host")) << open.output;
  EXPECT_TRUE(strings::contains(open.output, "grades/echoes.decisions.toml")) << open.output;
  EXPECT_TRUE(has_row("ana,,10,,"));
  const std::string command =
      "faultrig grade " + (folder_.path() / "lab").string() + " . --item echo";
  EXPECT_TRUE(strings::contains(result_file("grades.csv"), command));

  decide("submission = 'ana'\nitem = 'echo'\npoints = 7\nreason = 'we read it'");
  for (const std::vector<std::string>& flags : {std::vector<std::string>{}, {"--rerun"}}) {
    EXPECT_EQ(grade(node, flags).exit_code, 0);
    EXPECT_TRUE(has_row("ana,7,10,7,"));
    const std::string results = result_file("ana/results.json");
    EXPECT_EQ(parse_json(results).integer_or("score", -1), 7);
    EXPECT_TRUE(strings::contains(results, "we read it"));
  }
}

TEST_F(Fairness, a_decision_overrides_a_result_until_it_is_withdrawn) {
  decide("submission = 'ana'\nitem = 'echo'\npoints = 0");
  grade(echoing_node);
  EXPECT_TRUE(has_row("ana,0,10,0,"));
  EXPECT_EQ(item().find("for_staff")->as_list().size(), 1u);
  decide("submission = 'anna'\nitem = 'echo'\npoints = 0");
  EXPECT_TRUE(strings::contains(grade(echoing_node).output, "`anna`"));
  EXPECT_TRUE(has_row("ana,10,10,10,"));
}

TEST_F(Fairness, a_wrong_decision_is_refused_with_its_place) {
  for (const char* fields :
       {"item = 'echo'\npoints = 11", "item = 'ecco'\npoints = 1", "item = 'echo'",
        "item = 'echo'\npoints = 1\nwhy = 'x'",
        "item = 'echo'\npoints = 1\n[[decision]]\nsubmission = 'ana'\nitem = 'echo'\npoints = 2"}) {
    decide(std::string("submission = 'ana'\n") + fields);
    const auto result = grade(echoing_node);
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_TRUE(strings::contains(result.output, "echoes.decisions.toml:")) << result.output;
  }
}

TEST_F(Fairness, the_command_of_an_ungraded_item_shows_why) {
  lab_ += "nemesis.script = [{ at_ms = 100, wait = 'rang', timeout_ms = 100 }]\n";
  grade(echoing_node);
  const std::string command = item().string_or("repeat_with", "");
  ASSERT_TRUE(command.starts_with("faultrig grade echoes . --item echo --seed ")) << command;
  const auto shown =
      grade(echoing_node, {"--item", "echo", "--seed", command.substr(command.rfind(' ') + 1)});
  EXPECT_TRUE(strings::contains(shown.output, "waiting for `rang`")) << shown.output;
}

TEST_F(Fairness, fewer_seeds_cost_no_points) {
  lab_ += std::string("[[item.schedule]]\n[[item.schedule]]\n") + slow_network;
  grade(node_with_deadline, {"--seeds", "1..1"});  // nothing is answered with that seed
  EXPECT_EQ(standing(), "earned");
  add_after("points = 10", "answered = 90");
  grade(node_with_deadline, {"--seeds", "1..1"});
  EXPECT_EQ(standing(), "lost");
  grade(node_with_deadline, {"--time", "1ms", "--seeds", "1..9"});
  EXPECT_EQ(standing(), "unjudged");
}

TEST_F(Fairness, only_the_stated_latency_can_cost_answers) {
  lab_ += slow_network;
  grade(node_with_deadline);
  EXPECT_EQ(standing(), "lost");
  add_after("seeds = \"1..4\"", "stated_latency_ms = 10");
  grade(node_with_deadline);
  EXPECT_EQ(standing(), "earned");
  grade(strings::replace_all(node_with_deadline, "0.03", "0.015"));
  EXPECT_EQ(standing(), "lost");
}

TEST_F(Fairness, an_interrupt_ends_a_single_run_whose_build_never_ends) {
  const std::string seconds = "9999." + std::to_string(::getpid());
  add_after("kit = \"python\"", "build = ['sleep', '" + seconds + "']");
  folder_.write("lab/lab.toml", lab_);
  folder_.write("ana/node.py", echoing_node);
  end_to_end::Background grading(
      {end_to_end::program("faultrig"), "grade", "./lab", "ana", "--item", "echo", "--seed", "1"},
      folder_.path());
  while (end_to_end::processes_with(seconds).empty()) sched_yield();
  grading.signal(SIGINT);
  const auto result = grading.wait();
  EXPECT_EQ(result.exit_code, 130);
  EXPECT_TRUE(strings::contains(result.output, "interrupted by SIGINT")) << result.output;
  EXPECT_TRUE(end_to_end::processes_with(seconds).empty());
}

TEST(Handouts, state_the_highest_latency_that_their_labs_set) {
  for (const auto& entry : fs::directory_iterator(fs::path(FAULTRIG_SOURCE_DIR) / "labs")) {
    if (!entry.is_directory()) continue;
    const Lab lab = read_lab(read_file(entry.path() / "lab.toml"), entry.path().string());
    Duration highest{};
    for (const LabItem& item : lab.items) {
      for (std::size_t turn = 0; turn < item.plan_count(); ++turn) {
        highest = std::max(
            highest, sim::read_world(item.plan_at(turn)).longest_latency.value_or(Duration{}));
      }
    }
    if (highest == Duration{}) continue;
    const std::string text =
        "up to " + std::to_string(highest / std::chrono::milliseconds(1)) + " ms";
    EXPECT_TRUE(strings::contains(read_file(entry.path() / "task.md"), text))
        << lab.name << ": " << text;
  }
}

}  // namespace
}  // namespace faultrig
