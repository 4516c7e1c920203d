// Programs of the kit go-threads, graded in the simulator.
#include <gtest/gtest.h>

#include <filesystem>
#include <regex>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr const char* lab_of_goroutines = R"([lab]
name = "ids"
seeds = "1..6"
[[program]]
file = "go.mod"
kit = "go-threads"
threads = true
build = ["go", "build", "-o", "node.bin", "."]
command = ["./node.bin"]
[run]
workload = "unique_ids"
nodes = 2
clients = 6
duration_ms = 1000
rate = 500
[[item]]
id = "works"
guarantee = "works"
points = 10
)";

class SimulatedGoroutines : public ::testing::Test {
 protected:
  void SetUp() override {
    if (end_to_end::run({"sh", "-c", "command -v go"}, folder_.path()).exit_code != 0) {
      GTEST_SKIP() << "NOT TESTED, it needs go";
    }
    fs::create_directory(folder_.path() / "lab");
    folder_.write("lab/lab.toml", lab_of_goroutines);
    faultrig({"init", "go-threads", "work"});
    folder_.write("work/main.go", program_);
  }

  end_to_end::Result faultrig(const std::vector<std::string>& arguments) const {
    return end_to_end::faultrig(arguments, folder_.path());
  }

  const std::string program_ =
      read_file(fs::path(FAULTRIG_SOURCE_DIR) / "tests/grading/goroutines/main.go");
  const end_to_end::ScratchFolder folder_;
};

// That Raft forwards writes with Call, and would apply a duplicate twice.
TEST_F(SimulatedGoroutines, handle_a_call_once_when_packets_are_duplicated) {
  const fs::path raft = fs::path(FAULTRIG_SOURCE_DIR) / "labs/raft-snapshots/solutions/goroutines";
  const std::string graded =
      faultrig({"grade", "raft-log", raft, "--item", "network", "--seeds", "501..502"}).output;
  EXPECT_NE(graded.find("15 of 15 points"), std::string::npos) << graded;
}

TEST_F(SimulatedGoroutines, show_a_race_between_critical_sections_and_replay_it) {
  const std::string graded = faultrig({"grade", "lab", "work"}).output;
  std::smatch seed;
  ASSERT_TRUE(std::regex_search(graded, seed, std::regex("--seed (\\d+)"))) << graded;
  EXPECT_NE(graded.find("INVALID: unique"), std::string::npos) << graded;
  const auto shown = faultrig({"grade", "lab", "work", "--item", "works", "--seed", seed[1]});
  EXPECT_EQ(shown.exit_code, 1) << shown.output;
  const std::string trace = read_file(folder_.path() / "runs/latest/nodes/n2/trace.jsonl");
  EXPECT_NE(trace.find("sample"), std::string::npos);
  const auto replayed = faultrig({"replay", "runs/latest"});
  EXPECT_EQ(replayed.exit_code, 1) << replayed.output;
  EXPECT_EQ(read_file(folder_.path() / "runs/latest/nodes/n2/trace.jsonl"), trace);
}

// Every run also compares the first node with a second process that gets the same inputs.
TEST_F(SimulatedGoroutines, pass_without_the_race) {
  folder_.write("work/main.go", std::regex_replace(program_, std::regex(".*// the race"), ""));
  const auto result = faultrig({"grade", "lab", "work"});
  EXPECT_NE(result.output.find("No failure in 6 seeds"), std::string::npos) << result.output;
}

TEST_F(SimulatedGoroutines, are_refused_for_other_releases_of_go_and_for_own_sockets) {
  const fs::path work = folder_.path() / "work";
  ASSERT_EQ(end_to_end::run(
                {"sh", "-c", "go build -buildvcs=false -o simulate ./faultrig/simulate"}, work)
                .exit_code,
            0);
  folder_.write("work/wire.go", "package main\n\nimport _ \"net\"\n");
  const auto sockets = end_to_end::run({(work / "simulate").string(), "."}, work);
  EXPECT_EQ(sockets.exit_code, 4);
  EXPECT_NE(sockets.output.find("wire.go:3 uses net"), std::string::npos) << sockets.output;

  fs::permissions(folder_.write("go", "#!/bin/sh\necho go1.99.0\necho /nowhere\n"),
                  fs::perms(0755));
  const auto newer =
      end_to_end::run({"env", "PATH=" + folder_.path().string(), "./simulate", "."}, work);
  EXPECT_EQ(newer.exit_code, 4);
  EXPECT_NE(newer.output.find("this is go1.99.0"), std::string::npos) << newer.output;
}

}  // namespace
}  // namespace faultrig
