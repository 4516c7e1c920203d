// `faultrig suite` as a user starts it, on simulated cells.
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <thread>

#include "harness/random.hpp"
#include "harness/store.hpp"
#include "reports/suite/json.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::faultrig;
using end_to_end::ScratchFolder;

const std::string clean = R"(
[matrix]
targets = ["raft_kv"]
faults = ["none"]
backends = ["sim"]
seeds = "1..4"
[run]
duration_ms = 5000
)";

const std::string planted = R"(
[matrix]
targets = ["raft_kv"]
faults = ["partition"]
backends = ["sim"]
options = [{ bugs = "raft-stale-read-from-old-leader" }]
seeds = "1..3"
)";

SuiteResults results_in(const fs::path& folder) {
  const fs::path file = folder / "suites/latest/suite.json";
  return read_suite_json(read_file(file), file.string());
}

TEST(Suite, of_clean_cells_passes_and_leaves_little) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean);
  const auto result = faultrig({"suite", "--junit", "report.xml"}, folder.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("VALID: 4 valid"), std::string::npos) << result.output;
  const SuiteResults results = results_in(folder.path());
  EXPECT_EQ(results.builds.size(), 1u);
  ASSERT_EQ(results.cells.size(), 4u);
  EXPECT_EQ(results.cells.at(1).id, "raft_kv/none/sim/seed=2");
  EXPECT_GT(results.cells.at(1).operations, 100u);
  EXPECT_FALSE(fs::exists(folder.path() / "suites/latest/cells"));
  EXPECT_FALSE(fs::exists(folder.path() / "suites/latest/journal.jsonl"));
  EXPECT_LT(fs::file_size(folder.path() / "suites/latest/suite.json"), 4 * 2000u);
  EXPECT_NE(read_file(folder.path() / "report.xml").find("tests=\"4\" failures=\"0\""),
            std::string::npos);
}

TEST(Suite, init_without_a_remote_says_how_to_get_a_workflow) {
  const ScratchFolder folder;
  const auto first = faultrig({"init"}, folder.path());
  EXPECT_NE(first.output.find("create the folder .github"), std::string::npos) << first.output;
  fs::create_directory(folder.path() / ".github");
  EXPECT_EQ(faultrig({"init"}, folder.path()).exit_code, 0);
  EXPECT_TRUE(fs::exists(folder.path() / ".github/workflows/faultrig.yml"));
}

TEST(Suite, init_fits_the_nodes_and_faults_to_the_target) {
  const auto suite_for = [](const std::string& name, const std::string& text) {
    const ScratchFolder folder;
    folder.write(name, text);
    EXPECT_EQ(faultrig({"init"}, folder.path()).exit_code, 0);
    return read_file(folder.path() / "suite.toml");
  };
  const std::string application =
      suite_for("compose.yaml",
                "x-faultrig: {ask: [api], protocol: http, port: 80}\n"
                "services: {db: {image: postgres}, api: {image: shop, depends_on: [db]}}");
  EXPECT_EQ(application.find("nodes ="), std::string::npos) << application;
  EXPECT_NE(application.find(R"(["none", "link", "kill", "pause", "link,kill"])"),
            std::string::npos);
  const std::string manifest =
      "name = 'kv'\nworkloads = ['register']\nnode = {command = ['kv'], port = 80}\n";
  EXPECT_NE(suite_for("target.toml", manifest).find("nodes = 3"), std::string::npos);
  const std::string single = suite_for("target.toml", manifest + "nodes = 1");
  EXPECT_EQ(single.find("nodes ="), std::string::npos) << single;
  EXPECT_EQ(single.find("packet"), std::string::npos) << single;
}

TEST(Suite, finds_a_program_beside_its_file) {
  const ScratchFolder folder;
  fs::create_directory(folder.path() / "my ci");
  fs::permissions(folder.write("my ci/node", "#!/bin/sh\n"), fs::perms::owner_all);
  folder.write("my ci/suite.toml", "matrix = {targets = './node', workloads = 'no_such'}");
  const auto result = faultrig({"suite", "my ci/suite.toml"}, folder.path());
  EXPECT_NE(result.output.find("unknown workload"), std::string::npos) << result.output;
}

TEST(Suite, an_anomaly_fails_it_and_tells_its_story) {
  const ScratchFolder folder;
  folder.write("suite.toml", planted);
  const auto result = faultrig({"suite"}, folder.path());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  const SuiteResults results = results_in(folder.path());
  const auto bad = failing_cells(results);
  ASSERT_FALSE(bad.empty());
  EXPECT_TRUE(fs::exists(folder.path() / "suites/latest" / bad.front()->page));
  const std::string junit = read_file(folder.path() / "suites/latest/junit.xml");
  EXPECT_NE(junit.find("<failure type=\"anomaly\""), std::string::npos);
  EXPECT_NE(junit.find("The operations that prove it"), std::string::npos);
  EXPECT_NE(result.output.find("Reproduce with: faultrig run raft_kv"), std::string::npos)
      << result.output;
}

TEST(Suite, an_expected_anomaly_passes_and_its_absence_does_not) {
  const ScratchFolder folder;
  folder.write("found.toml", planted + "[gate]\nmissing_anomaly = \"pass\"\n" +
                                 "[[matrix.except]]\ntarget = \"raft_kv\"\nexpect = \"invalid\"\n");
  EXPECT_EQ(faultrig({"suite", "found.toml"}, folder.path()).exit_code, 0);
  EXPECT_GT(count_of(results_in(folder.path()), CellStatus::expected), 0u);
  folder.write("absent.toml", clean + "[[matrix.except]]\nseed = 2\nexpect = \"invalid\"\n");
  const auto absent = faultrig({"suite", "absent.toml"}, folder.path());
  EXPECT_EQ(absent.exit_code, 2) << absent.output;
  EXPECT_NE(absent.output.find("expected an anomaly, but the run is valid"), std::string::npos);
}

TEST(Suite, refuses_what_cannot_run_before_anything_starts) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean + "[[matrix.except]]\nsede = 2\n");
  auto result = faultrig({"suite"}, folder.path());
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.output.find("did you mean `seed`?"), std::string::npos) << result.output;
  folder.write("suite.toml", "[matrix]\ntargets = [\"raft_kv\"]\nfaults = [\"kill\", \"kil\"]\n");
  result = faultrig({"suite"}, folder.path());
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_NE(result.output.find("raft_kv/kil:"), std::string::npos) << result.output;
  folder.write("suite.toml", clean);
  EXPECT_EQ(faultrig({"suite", "--budget", "9"}, folder.path()).exit_code, 254);
  EXPECT_FALSE(fs::exists(folder.path() / "suites"));
  EXPECT_EQ(faultrig({"suite", "-k", "postgres"}, folder.path()).exit_code, 4);
  EXPECT_EQ(faultrig({"suite", "missing.toml"}, folder.path()).exit_code, 254);
}

TEST(Suite, its_progress_fits_into_the_line_of_a_terminal) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean);
  const std::string command = "stty cols 20; " + end_to_end::program("faultrig") + " suite";
  const std::string output =
      end_to_end::run({"script", "-qec", command, "/dev/null"}, folder.path()).output;
  const std::string begin = "\r\033[K";
  int full = 0;
  for (std::size_t at = 0; (at = output.find(begin, at)) != std::string::npos;) {
    at += begin.size();
    const std::string line = output.substr(at, output.find_first_of("\r\n", at) - at);
    if (line.find(" of 4 cells") == std::string::npos) continue;
    EXPECT_EQ(line.size(), 19u) << line;  // "4 of 4 cells  1 running" does not fit
    ++full;
  }
  EXPECT_GT(full, 0) << output;
}

TEST(Suite, last_failed_runs_only_what_did_not_pass) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean + "[[matrix.except]]\nseed = 3\nexpect = \"invalid\"\n");
  EXPECT_EQ(faultrig({"suite"}, folder.path()).exit_code, 2);
  EXPECT_EQ(faultrig({"suite", "--last-failed"}, folder.path()).exit_code, 2);
  const SuiteResults results = results_in(folder.path());
  ASSERT_EQ(results.cells.size(), 1u);
  EXPECT_EQ(results.cells.at(0).id, "raft_kv/none/sim/seed=3");
  // What was run of the suite meanwhile does not bring the others back, nor does it forget this
  // one.
  EXPECT_EQ(faultrig({"suite", "-k", "seed=1"}, folder.path()).exit_code, 0);
  EXPECT_EQ(faultrig({"suite", "--last-failed"}, folder.path()).exit_code, 2);
  EXPECT_EQ(faultrig({"suite", "--last-failed"}, folder.path()).exit_code, 2);
  const SuiteResults again = results_in(folder.path());
  ASSERT_EQ(again.cells.size(), 1u);
  EXPECT_EQ(again.cells.at(0).id, "raft_kv/none/sim/seed=3");
}

TEST(Suite, of_few_cells_leaves_some_shards_without_any) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean);
  std::vector<std::string> merge = {"merge"};
  bool has_empty_one = false;
  for (int shard = 1; shard <= 8; ++shard) {
    const std::string number = std::to_string(shard);
    const auto result =
        faultrig({"suite", "--shard", "hash:" + number + "/8", "--results", "shard" + number},
                 folder.path());
    EXPECT_EQ(result.exit_code, 0) << result.output;
    has_empty_one = has_empty_one || result.output.find("VALID: no cells") != std::string::npos;
    // The folder of suites means the last one in it.
    merge.push_back("shard" + number + (shard % 2 == 0 ? "/latest" : ""));
  }
  EXPECT_TRUE(has_empty_one);
  const auto merged = faultrig(merge, folder.path());
  EXPECT_EQ(merged.exit_code, 0) << merged.output;
  EXPECT_NE(merged.output.find("VALID: 4 valid"), std::string::npos) << merged.output;
}

std::size_t lines_in(const fs::path& file) {
  std::error_code none;
  if (!fs::exists(file, none)) return 0;
  const std::string text = read_file(file);
  return static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n'));
}

// What decides, without the times that differ from run to run.
std::vector<std::string> verdicts_of(const SuiteResults& results) {
  std::vector<std::string> verdicts;
  for (const CellResult& cell : results.cells) {
    verdicts.push_back(cell.id + " " + std::string(to_string(cell.status)) + " " +
                       std::to_string(cell.operations));
  }
  return verdicts;
}

TEST(Suite, killed_at_random_instants_it_comes_to_the_same_results) {
  const ScratchFolder folder;
  std::string many = planted;
  many.replace(many.find("1..3"), 4, "1..40");
  folder.write("suite.toml", many + "[run]\nduration_ms = 5000\n");
  faultrig({"suite"}, folder.path());
  const auto expected = verdicts_of(results_in(folder.path()));
  const fs::path again = folder.path() / "suites/0002-suite";
  Random random(5);
  for (int kill = 0; kill < 20 && !fs::exists(again / "suite.json"); ++kill) {
    const std::size_t until = lines_in(again / "journal.jsonl") + random.below(3);
    const end_to_end::Background suite({end_to_end::program("faultrig"), "suite", "--resume"},
                                       folder.path());
    while (lines_in(again / "journal.jsonl") <= until && !fs::exists(again / "suite.json")) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    std::this_thread::sleep_for(std::chrono::microseconds(random.below(30'000)));
  }  // killed here
  if (!fs::exists(again / "suite.json")) faultrig({"suite", "--resume"}, folder.path());
  EXPECT_EQ(verdicts_of(results_in(folder.path())), expected);
  EXPECT_FALSE(fs::exists(folder.path() / "suites/0003-suite")) << "it began anew";
}

TEST(Suite, two_at_once_have_folders_of_their_own) {
  const ScratchFolder folder;
  folder.write("suite.toml", clean);
  const std::vector<std::string> command = {end_to_end::program("faultrig"), "suite", "--resume"};
  end_to_end::Background one(command, folder.path());
  end_to_end::Background other(command, folder.path());
  EXPECT_EQ(one.wait().exit_code, 0);
  EXPECT_EQ(other.wait().exit_code, 0);
  for (const char* name : {"0001-suite", "0002-suite"}) {
    const fs::path file = folder.path() / "suites" / name / "suite.json";
    EXPECT_EQ(count_of(read_suite_json(read_file(file), name), CellStatus::passed), 4u);
  }
}

}  // namespace
}  // namespace faultrig
