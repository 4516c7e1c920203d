// `faultrig suite` where something goes wrong around it: nothing that was finished is lost.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <map>
#include <regex>
#include <thread>

#include "campaign/suite/simulation.hpp"
#include "harness/store.hpp"
#include "reports/suite/json.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;
using end_to_end::faultrig;
using end_to_end::ScratchFolder;

const std::string two_cells = R"(
[matrix]
targets = ["raft_kv"]
faults = ["none"]
backends = ["sim"]
seeds = "1..2"
[run]
duration_ms = 3000
)";

const std::string stale_reads = R"(
[matrix]
targets = ["raft_kv"]
faults = ["partition"]
backends = ["sim"]
options = [{ bugs = "raft-stale-read-from-old-leader" }]
)";

SuiteResults results_of_folder(const fs::path& folder) {
  const fs::path file = folder / "suite.json";
  return read_suite_json(read_file(file), file.string());
}

bool holds(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

TEST(SuiteTrouble, a_baseline_tells_what_is_new) {
  const ScratchFolder folder;
  const std::string bug = "options = [{ bugs = \"raft-stale-read-from-old-leader\" }]";
  std::string suite = stale_reads + "seeds = \"1..4\"\n";
  // The cells keep their names, so the bug comes through [run].
  suite.replace(suite.find(bug), bug.size(), "");
  folder.write("suite.toml", suite);
  const auto before = faultrig({"suite", "--json", "main.json"}, folder.path());
  EXPECT_EQ(before.exit_code, 0) << before.output;
  folder.write("suite.toml", suite + "[run]\nbugs = \"raft-stale-read-from-old-leader\"\n");
  const auto after = faultrig({"suite", "--baseline", "main.json"}, folder.path());
  EXPECT_EQ(after.exit_code, 1) << after.output;
  const fs::path latest = folder.path() / "suites/latest";
  const std::string summary = read_file(latest / "summary.md");
  EXPECT_TRUE(holds(summary, "Since the baseline: ")) << summary;
  EXPECT_TRUE(holds(summary, "**invalid** (new): ")) << summary;
  EXPECT_TRUE(holds(read_file(latest / "index.html"), "baseline"));
  // What was there before is not new.
  const auto again = faultrig({"suite", "--baseline", "suites/latest/suite.json"}, folder.path());
  EXPECT_EQ(again.exit_code, 1);
  EXPECT_TRUE(
      holds(read_file(latest / "summary.md"), "cells worse: 0, better: 0; new problems: 0"));
  const auto diff = faultrig({"diff", "suites/0001-suite", "suites/0002-suite"}, folder.path());
  EXPECT_EQ(diff.exit_code, 1) << diff.output;
}

TEST(SuiteTrouble, a_baseline_that_is_none_is_refused_before_anything_runs) {
  const ScratchFolder folder;
  folder.write("suite.toml", two_cells);
  folder.write("old.json", "{}");
  for (const char* name : {"old.json", "missing.json"}) {
    const auto result = faultrig({"suite", "--baseline", name}, folder.path());
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_TRUE(holds(result.output, name)) << result.output;
  }
  EXPECT_FALSE(fs::exists(folder.path() / "suites"));
}

TEST(SuiteTrouble, a_matrix_that_selects_nothing_says_so) {
  const ScratchFolder folder;
  folder.write("suite.toml",
               two_cells + "[[matrix.except]]\nfaults = \"none\"\nskip = \"later\"\n");
  const auto result = faultrig({"suite"}, folder.path());
  EXPECT_EQ(result.exit_code, 4) << result.output;
  EXPECT_TRUE(holds(result.output, "nothing selected")) << result.output;
  EXPECT_FALSE(fs::exists(folder.path() / "suites"));
  folder.write("suite.toml", "[matrix]\ntargets = [\"raft_kv\"]\nfaults = []\n");
  EXPECT_TRUE(holds(faultrig({"suite"}, folder.path()).output, "has an empty axis")) << "empty";
}

TEST(SuiteTrouble, figures_of_a_simulated_cell_are_those_of_its_run) {
  const ScratchFolder folder;
  folder.write("suite.toml",
               "[matrix]\ntargets = [\"raft_kv\", \"bank_2pc\"]\nfaults = [\"partition,kill\"]\n"
               "backends = [\"sim\"]\nseeds = \"1..3\"\n[run]\nduration_ms = 5000\n");
  EXPECT_EQ(faultrig({"suite"}, folder.path()).exit_code, 0);
  EXPECT_EQ(faultrig({"suite", "--keep-all"}, folder.path()).exit_code, 0);
  SuiteResults brief = results_of_folder(folder.path() / "suites/0001-suite");
  SuiteResults whole = results_of_folder(folder.path() / "suites/0002-suite");
  ASSERT_EQ(brief.cells.size(), 6u);
  for (SuiteResults* results : {&brief, &whole}) {
    for (CellResult& cell : results->cells) {
      EXPECT_NE(cell.page.empty(), results == &whole);
      cell.page.clear();
      cell.seconds = 0;
      EXPECT_GT(cell.updates_under_faults, 0u);
    }
  }
  EXPECT_EQ(brief.cells, whole.cells);
}

// What a run left, by file; without the folder's own name, times of day and what took how long.
std::map<std::string, std::string> files_of_run(const fs::path& run, const fs::path& name) {
  static const std::regex times(
      "[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9:]+Z?|\"(judging|reporting)_ns\":[0-9]+");
  std::map<std::string, std::string> files;
  for (const auto& entry : fs::recursive_directory_iterator(run)) {
    if (!entry.is_regular_file()) continue;
    std::string text = read_file(entry.path());
    for (std::size_t at = 0; (at = text.find(name.string(), at)) != std::string::npos;) {
      text.erase(at, name.string().size());
    }
    files[entry.path().lexically_relative(run).string()] = std::regex_replace(text, times, "");
  }
  return files;
}

TEST(SuiteTrouble, a_failing_cell_leaves_the_folder_of_the_run_that_repeats_it) {
  const ScratchFolder folder;
  folder.write("suite.toml", stale_reads + "seeds = [1]\n[run]\nduration_ms = 5000\n");
  EXPECT_EQ(faultrig({"suite"}, folder.path()).exit_code, 1);
  const fs::path suite = folder.path() / "suites/0001-suite";
  const CellResult cell = results_of_folder(suite).cells.at(0);
  const fs::path programs = fs::path(end_to_end::program("faultrig")).parent_path();
  const auto again = end_to_end::run(
      {"sh", "-c", "PATH=" + programs.string() + ":$PATH; " + cell.repeat_with}, folder.path());
  EXPECT_EQ(again.exit_code, 1) << again.output;
  const fs::path kept = (suite / cell.page).parent_path();
  const auto expected = files_of_run(folder.path() / "runs/0001-raft_kv", "runs/0001-raft_kv");
  const auto files = files_of_run(kept, kept.lexically_relative(folder.path()));
  ASSERT_GT(expected.size(), 10u);
  EXPECT_EQ(files.size(), expected.size());
  for (const auto& [name, text] : expected) {
    EXPECT_TRUE(files.contains(name) && files.at(name) == text) << name;
  }
}

// Only five of the cells that fail alike keep their folders. The others are known as well.
TEST(SuiteTrouble, a_failing_cell_without_a_folder_is_told_as_with_one) {
  const ScratchFolder folder;
  folder.write("suite.toml", stale_reads + "seeds = \"1..30\"\n[run]\nduration_ms = 5000\n");
  EXPECT_EQ(faultrig({"suite"}, folder.path()).exit_code, 1);
  EXPECT_EQ(faultrig({"suite", "--keep-all"}, folder.path()).exit_code, 1);
  SuiteResults brief = results_of_folder(folder.path() / "suites/0001-suite");
  SuiteResults whole = results_of_folder(folder.path() / "suites/0002-suite");
  EXPECT_GT(count_of(brief, CellStatus::anomaly), 5u);
  std::map<std::string, int> folders, anomalies;  // by what their runs show
  for (const CellResult& cell : brief.cells) {
    ++anomalies[cell.fingerprint];
    if (!cell.page.empty()) ++folders[cell.fingerprint];
    EXPECT_EQ(cell.page.empty(), cell.story.empty()) << cell.id;
  }
  for (const auto& [shown, count] : folders) {
    EXPECT_EQ(count, std::min(anomalies[shown], 5)) << shown;
  }
  for (SuiteResults* results : {&brief, &whole}) {
    for (CellResult& cell : results->cells) {
      cell.page.clear();
      cell.story.clear();
      cell.seconds = 0;
    }
  }
  EXPECT_EQ(brief.cells, whole.cells);
}

TEST(SuiteTrouble, an_expected_anomaly_may_take_several_seeds) {
  const ScratchFolder folder;
  const std::string expected = "seeds = [1]\nexpect = \"invalid\"\n";
  folder.write("found.toml", stale_reads + expected + "attempts = 50\n");
  const auto found = faultrig({"suite", "found.toml"}, folder.path());
  EXPECT_EQ(found.exit_code, 0) << found.output;
  const CellResult cell = results_of_folder(folder.path() / "suites/latest").cells.at(0);
  EXPECT_EQ(std::to_string(cell.tries), cell.seed) << "from seed 1 on";
  folder.write("absent.toml", two_cells +
                                  "[[matrix.except]]\nseed = 2\nexpect = \"invalid\"\n"
                                  "attempts = 3\n");
  EXPECT_EQ(faultrig({"suite", "absent.toml"}, folder.path()).exit_code, 2);
  const CellResult missed = results_of_folder(folder.path() / "suites/latest").cells.at(1);
  EXPECT_EQ(missed.status, CellStatus::missing_anomaly);
  EXPECT_EQ(missed.tries, 3);
  EXPECT_FALSE(missed.page.empty()) << "there is something to look at";
}

// A cell that wants another seed waits until the process that tried the last one has ended.
TEST(SuiteTrouble, cells_that_miss_their_anomaly_are_tried_again_each_in_its_turn) {
  const ScratchFolder folder;
  folder.write("suite.toml",
               "[matrix]\ntargets = [\"raft_kv\"]\nfaults = [\"none\"]\nbackends = [\"sim\"]\n"
               "seeds = \"1..24\"\nexpect = \"invalid\"\nattempts = 3\n"
               "[run]\nduration_ms = 1000\n");
  const auto result = faultrig({"suite", "--jobs", "4"}, folder.path());
  EXPECT_EQ(result.exit_code, 2) << result.output;
  const SuiteResults results = results_of_folder(folder.path() / "suites/latest");
  EXPECT_EQ(results.cells.size(), 24u);
  for (const CellResult& cell : results.cells) {
    EXPECT_EQ(cell.status, CellStatus::missing_anomaly) << cell.id;
    EXPECT_EQ(cell.tries, 3) << cell.id;
  }
}

TEST(SuiteTrouble, a_target_that_does_not_start_is_told_once_with_its_log) {
  const ScratchFolder folder;
  folder.write("dead.toml",
               "name = \"dead\"\nworkloads = [\"register\"]\n[node]\nport = 7000\n"
               "command = [\"sh\", \"-c\", \"echo there is no key file; exit 7\"]\n");
  folder.write("suite.toml",
               "[run]\nduration_ms = 1000\n[[matrix]]\ntargets = [\"dead.toml\"]\n"
               "backends = [\"local\"]\nseeds = \"1..2\"\n[[matrix]]\ntargets = [\"raft_kv\"]\n"
               "backends = [\"sim\"]\nfaults = [\"none\"]\nseeds = [1]\n");
  const auto result = faultrig({"suite"}, folder.path());
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_TRUE(holds(result.output, "2 errors, 1 valid")) << result.output;
  const std::size_t log = result.output.find("there is no key file");
  EXPECT_NE(log, std::string::npos) << result.output;
  EXPECT_EQ(result.output.find("there is no key file", log + 1), std::string::npos);
}

// The disk has room for some cells and not for all; then it gets more.
TEST(SuiteTrouble, a_full_disk_loses_no_cell_that_has_finished) {
  if (::geteuid() != 0) GTEST_SKIP() << "only root can mount a small disk";
  const ScratchFolder folder;
  folder.write("suite.toml", stale_reads + "seeds = \"1..12\"\n");
  const std::string suite = end_to_end::program("faultrig") + " suite --quiet --resume";
  const auto result =
      end_to_end::run({"unshare", "--mount", "sh", "-c",
                       "mkdir suites && mount -t tmpfs -o size=20m none suites || exit 99; "
                       "head -c 20700000 /dev/zero >suites/others; " +
                           suite + "; echo first: $?; rm suites/others; " + suite +
                           "; echo second: $?; ls suites; cp suites/latest/suite.json ."},
                      folder.path());
  if (holds(result.output, "unshare failed")) GTEST_SKIP() << result.output;
  EXPECT_TRUE(holds(result.output, "No space left on device")) << result.output;
  EXPECT_TRUE(holds(result.output, "first: 3\n")) << result.output;
  EXPECT_TRUE(holds(result.output, "second: 1\n")) << result.output;
  EXPECT_FALSE(holds(result.output, "0002-suite")) << "it began anew: " << result.output;
  const SuiteResults results = results_of_folder(folder.path());
  EXPECT_EQ(results.cells.size(), 12u);
  EXPECT_EQ(count_of(results, CellStatus::not_run), 0u);
  EXPECT_EQ(count_of(results, CellStatus::environment), 0u);
}

TEST(SuiteTrouble, a_shard_that_was_killed_goes_on_where_it_was) {
  const ScratchFolder folder;
  folder.write("suite.toml", stale_reads + "seeds = \"1..60\"\n[run]\nduration_ms = 5000\n");
  faultrig({"suite", "--results", "alone"}, folder.path());
  const auto shard = [](const std::string& number) {
    return std::vector<std::string>{
        "suite",     "--quiet",       "--resume", "--shard", "slice:" + number + "/2",
        "--results", "shard" + number};
  };
  std::vector<std::string> first = shard("1");
  first.insert(first.begin(), end_to_end::program("faultrig"));
  const fs::path journal = folder.path() / "shard1/0001-suite/journal.jsonl";
  {
    const end_to_end::Background killed(first, folder.path());
    std::error_code none;
    while (!(fs::exists(journal, none) && fs::file_size(journal, none) > 5000)) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }  // killed here
  const auto killed = faultrig({"merge", "shard1/latest"}, folder.path());
  EXPECT_EQ(killed.exit_code, 254);
  EXPECT_TRUE(holds(killed.output, "was killed before it finished")) << killed.output;
  faultrig(shard("2"), folder.path());
  const auto early = faultrig({"merge", "shard2/latest"}, folder.path());
  EXPECT_EQ(early.exit_code, 1) << "an anomaly wins over a missing shard: " << early.output;
  EXPECT_TRUE(holds(early.output, "missing: the results of slice:1/2")) << early.output;
  faultrig(shard("1"), folder.path());
  EXPECT_FALSE(fs::exists(folder.path() / "shard1/0002-suite")) << "it began anew";
  EXPECT_EQ(faultrig({"merge", "shard1/latest", "shard2/latest"}, folder.path()).exit_code, 1);
  const SuiteResults alone = results_of_folder(folder.path() / "alone/latest");
  const SuiteResults merged = results_of_folder(folder.path() / "suites/latest");
  ASSERT_EQ(merged.cells.size(), alone.cells.size());
  for (std::size_t i = 0; i < alone.cells.size(); ++i) {
    EXPECT_EQ(merged.cells[i].id, alone.cells[i].id);
    EXPECT_EQ(merged.cells[i].status, alone.cells[i].status) << alone.cells[i].id;
    EXPECT_EQ(merged.cells[i].operations, alone.cells[i].operations) << alone.cells[i].id;
  }
}

std::ptrdiff_t lines_of(const fs::path& file) {
  std::error_code none;
  if (!fs::exists(file, none)) return 0;
  const std::string text = read_file(file);
  return std::count(text.begin(), text.end(), '\n');
}

// The results that simulated cells have left, by id, before the suite looked.
std::map<std::string, CellResult> results_of_copies(const fs::path& suite) {
  std::map<std::string, CellResult> results;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(suite / "cells", none)) {
    if (entry.path().extension() != ".jsonl") continue;
    for (CellResult& one : read_worker_results(entry.path())) results[one.id] = std::move(one);
  }
  return results;
}

// Its simulations go on until it is dead, and nobody reads what they leave.
TEST(SuiteTrouble, what_simulations_finished_while_it_was_killed_is_not_run_again) {
  const ScratchFolder folder;
  folder.write("suite.toml",
               "[matrix]\ntargets = [\"raft_kv\"]\nfaults = [\"none\"]\nbackends = [\"sim\"]\n"
               "seeds = \"1..200\"\n[run]\nduration_ms = 3000\n");
  const fs::path path = folder.path() / "suites/0001-suite";
  std::map<std::string, CellResult> left;
  {
    const end_to_end::Background suite({end_to_end::program("faultrig"), "suite"}, folder.path());
    while (results_of_copies(path).empty()) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    ::kill(suite.pid(), SIGSTOP);
    const std::size_t known = results_of_copies(path).size();
    while (left.size() < known + 5) {
      left = results_of_copies(path);
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }  // killed here
  const auto again = faultrig({"suite", "--resume"}, folder.path());
  EXPECT_EQ(again.exit_code, 0) << again.output;
  EXPECT_FALSE(fs::exists(path / "cells")) << "files of copies";
  std::size_t found = 0;
  for (const CellResult& cell : results_of_folder(path).cells) {
    if (!left.contains(cell.id)) continue;
    ++found;
    EXPECT_NEAR(cell.seconds, left.at(cell.id).seconds, 0.001) << cell.id << " was run again";
  }
  EXPECT_EQ(found, left.size());
}

bool has_ended(pid_t process) {
  siginfo_t state{};
  ::waitid(P_PID, static_cast<id_t>(process), &state, WEXITED | WNOHANG | WNOWAIT);
  return state.si_pid != 0;
}

// A run that dies takes nothing with it.
TEST(SuiteTrouble, a_cell_that_is_killed_costs_that_cell) {
  const ScratchFolder folder;
  folder.write("suite.toml",
               "[matrix]\ntargets = [\"raft_kv\"]\nbackends = [\"sim\"]\nfaults = [\"none\"]\n"
               "options = [{ duration_ms = 1000 }, { duration_ms = 2000 },\n"
               "           { duration_ms = 36000000 }]\nseeds = [1]\n");
  end_to_end::Background suite({end_to_end::program("faultrig"), "suite", "--jobs", "3"},
                               folder.path());
  // The long cell is the one that is still there when the short ones are in the journal.
  const std::string process = std::to_string(suite.pid());
  const fs::path journal = folder.path() / "suites/0001-suite/journal.jsonl";
  std::string child;
  while (lines_of(journal) < 3 || std::count(child.begin(), child.end(), ' ') != 1) {
    ASSERT_FALSE(has_ended(suite.pid())) << suite.wait().output;
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
    child = read_file(fmt::format("/proc/{0}/task/{0}/children", process));
  }
  ::kill(std::stoi(child), SIGKILL);
  EXPECT_EQ(suite.wait().exit_code, 255);
  const SuiteResults results = results_of_folder(folder.path() / "suites/latest");
  EXPECT_EQ(count_of(results, CellStatus::passed), 2u);
  EXPECT_EQ(count_of(results, CellStatus::crashed), 1u);
}

}  // namespace
}  // namespace faultrig
