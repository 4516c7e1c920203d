// Runs in a deterministic VM, as a user starts them. One machine boots for all of it.
#include <gtest/gtest.h>

#include <filesystem>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

bool is_said(const std::string& words, const Result& result) {
  return result.output.find(words) != std::string::npos;
}

struct MachineRun : testing::Test {
  ScratchFolder scratch;
  void SetUp() override {
    const Result missing =
        run({FAULTRIG_SOURCE_DIR + std::string("/tests/machine/prerequisites")}, scratch.path());
    if (missing.exit_code == 77) GTEST_SKIP() << missing.output;
  }
  // Three nodes are enough, and quick.
  Result run_raft(const std::vector<std::string>& more) const {
    std::vector<std::string> words = {"run", "raft_kv", "--backend", "machine", "--nodes", "3"};
    words.insert(words.end(), more.begin(), more.end());
    return faultrig(words, scratch.path());
  }
};

TEST_F(MachineRun, one_seed_gives_one_folder) {
  const Result run =
      run_raft({"--seed", "7", "--rate", "60", "--faults", "partition", "--duration", "2s"});
  ASSERT_EQ(run.exit_code, 0) << run.output;
  const fs::path folder = scratch.path() / "runs/latest";
  for (const char* name :
       {"plan.toml", "machine.json", "report.html", "nodes/n1/log.txt", "nodes/n3/trace.jsonl"}) {
    EXPECT_TRUE(fs::exists(folder / name)) << name;
  }
  // With just these descriptors inherited, QEMU's socket gets the number that it is passed as.
  const std::string with_descriptors =
      R"(exec "$0" replay runs/latest 3<&0 4<&0 5<&0 6<&- 7<&- 8<&- 9<&- 10<&-)";
  const Result same =
      end_to_end::run({"bash", "-c", with_descriptors, program("faultrig")}, scratch.path());
  EXPECT_EQ(same.exit_code, 0) << same.output;
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
  const Result branch =
      faultrig({"branch", "runs/latest", "--at", "1500ms", "--futures", "1"}, scratch.path());
  EXPECT_EQ(branch.exit_code, 0) << branch.output;
  EXPECT_TRUE(is_said("branching at 1.500 s: 0 of 1 branches fail", branch)) << branch.output;
  // Another history is another run.
  std::string history = read_file(folder / "history.jsonl");
  const std::size_t third = history.find('\n', history.find('\n') + 1) + 1;
  history.insert(third + 1, "\"changed\":1,");
  write_file(folder / "history.jsonl", history);
  const Result other = faultrig({"replay", "runs/latest"}, scratch.path());
  EXPECT_EQ(other.exit_code, 2) << other.output;
  EXPECT_TRUE(is_said("line 3 of history.jsonl was\n  {\"changed\":1,", other)) << other.output;
}

// With nothing but the bundle it boots a machine of its own, and that has to be the same one.
TEST_F(MachineRun, a_bundle_repeats_on_another_computer) {
  const Result run = run_raft(
      {"--seed", "3", "--rate", "20", "--faults", "none", "--duration", "1s", "--name", "carried"});
  ASSERT_EQ(faultrig({"bundle", "runs/latest"}, scratch.path()).exit_code, 0);
  const auto there = [&](const std::vector<std::string>& words) {
    std::vector<std::string> command = {"env", "XDG_CACHE_HOME=" + (scratch.path() / "x").string(),
                                        program("faultrig")};
    command.insert(command.end(), words.begin(), words.end());
    return end_to_end::run(command, scratch.path());
  };
  const Result opened = there({"bundle", "0001-carried.faultrig", "--runs", "other"});
  ASSERT_EQ(opened.exit_code, 0) << opened.output;
  const Result same = there({"replay", "other/latest"});
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
}

TEST_F(MachineRun, the_first_seed_that_fails_is_kept) {
  const Result result =
      run_raft({"--until-anomaly", "--bug", "raft-no-fsync", "--faults", "partition-leader,kill",
                "--rate", "50", "--duration", "5s", "--threads", "1", "--quiet"});
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(is_said("INVALID", result)) << result.output;
  EXPECT_TRUE(fs::exists(scratch.path() / "runs/0001-raft_kv/story.txt"));
  // What was tried beside it is gone.
  EXPECT_EQ(std::distance(fs::directory_iterator(scratch.path() / "runs"), {}), 2);
  // All seeds began with one healthy cluster, and so does the repetition.
  const std::string plan = read_file(scratch.path() / "runs/latest/plan.toml");
  EXPECT_NE(plan.find("start = \"healthy\""), std::string::npos) << plan;
  const Result same = faultrig({"replay", "runs/latest"}, scratch.path());
  EXPECT_EQ(same.exit_code, 1) << same.output;
  EXPECT_TRUE(is_said("every file byte for byte", same)) << same.output;
}

TEST_F(MachineRun, a_search_learns_from_what_nodes_log) {
  const Result result = run_raft({"--search", "--seeds", "1..1", "--faults", "partition", "--rate",
                                  "60", "--duration", "2s", "--threads", "1"});
  EXPECT_TRUE(is_said(" 0 invalid", result)) << result.output;
  EXPECT_TRUE(is_said(" after 1 run", result)) << result.output;
  EXPECT_FALSE(is_said(" 0 after 1 run", result)) << result.output;
}

// The row of the VM in the table of tests/end_to_end/modes_test.cpp.
TEST_F(MachineRun, seeds_end_with_limits_expectations_and_reports) {
  scratch.write("load.lua", R"(limits = {one = {most = 0.5}}
function request(client) return {type = "write", key = 1, value = 1} end
function judge(run) share("one", 1, 1) end
)");
  // The VM gets the workload as a part of the manifest's folder.
  scratch.write("target.toml",
                read_file(FAULTRIG_SOURCE_DIR + std::string("/targets/raft_kv/target.toml")));
  scratch.write("plan.toml",
                "[run]\ntarget = './target.toml'\nworkload = '" +
                    (scratch.path() / "load.lua").string() +
                    "'\nbackend = 'machine'\nnodes = 1\nrate = 20\nduration_ms = 1000\n"
                    "[expect]\nverdict = 'invalid'\n");
  const Result result = faultrig({"run", "--plan", "plan.toml", "--seeds", "1..2", "--threads", "1",
                                  "--junit", "out.xml", "--html", "out.html"},
                                 scratch.path());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(is_said("`one` is 1, and its limit is at most 0.5", result)) << result.output;
  EXPECT_TRUE(is_said("the plan expected invalid, but no seed showed it", result)) << result.output;
  EXPECT_NE(read_file(scratch.path() / "out.xml").find("<failure"), std::string::npos);
  EXPECT_TRUE(fs::exists(scratch.path() / "out.html"));
}

TEST_F(MachineRun, what_a_machine_lacks_is_said_before_it_starts) {
  const std::vector<std::pair<std::string, std::string>> wrong = {
      {R"(["taskset", "-c", "1-3", "sleep", "9"])", "a second processor"},
      {R"(["sh", "-c", "taskset 0x2 sleep 9"])", "a second processor"},
      {R"(["sleep", "{self}", "/dev/sda"]
[options]
self = "{self}")",
       "the device `/dev/sda`"},
      {R"(["sleep", "--disk=/dev/nvme0n1"])", "the device `/dev/nvme0n1`"}};
  for (const auto& [command, words] : wrong) {
    scratch.write("target.toml",
                  "name = 'x'\nworkloads = ['register']\n[node]\ncommand = " + command + "\n");
    const Result result =
        faultrig({"run", "./target.toml", "--backend", "machine"}, scratch.path());
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_TRUE(is_said(words, result)) << result.output;
  }
  const auto with_path = [&] {
    return end_to_end::run({"env", "PATH=" + scratch.path().string(), program("faultrig"), "run",
                            "raft_kv", "--backend", "machine"},
                           scratch.path());
  };
  const Result none = with_path();
  EXPECT_EQ(none.exit_code, 3) << none.output;
  EXPECT_TRUE(is_said("apt-get install --no-install-recommends qemu-system-x86", none));
  fs::permissions(
      scratch.write("qemu-system-x86_64", "#!/bin/sh\necho QEMU emulator version 6.2.0\n"),
      fs::perms::owner_all);
  const Result old = with_path();
  EXPECT_EQ(old.exit_code, 3) << old.output;
  EXPECT_TRUE(is_said("is version 6, but 7 or later is required", old)) << old.output;
  scratch.write("qemu-system-x86_64", "#!/bin/sh\necho QEMU emulator version 99.0.0\n");
  const Result unknown = with_path();
  EXPECT_EQ(unknown.exit_code, 3) << unknown.output;
  EXPECT_TRUE(is_said("set FAULTRIG_TRY_QEMU=1", unknown)) << unknown.output;
  scratch.write("qemu-system-x86_64", "#!/bin/sh\necho 'QEMU emulator version 9.1.0 (new)'\n");
  const Result untried = with_path();  // which comes no further without dpkg
  EXPECT_TRUE(is_said("QEMU is version 9.1.0, but runs are known to be deterministic only with 7.2",
                      untried))
      << untried.output;
  EXPECT_FALSE(fs::exists(scratch.path() / "runs"));
}

TEST_F(MachineRun, too_little_memory_or_disk_is_said_before_it_starts) {
  // In mounts of its own: a container with so many bytes of memory, and a cache of 20 MB.
  const auto in_container = [&](const std::string& bytes, const std::string& flags) {
    const std::string script =
        "mount -t tmpfs none /sys/fs/cgroup && echo " + bytes + " > /sys/fs/cgroup/memory.max && " +
        "mkdir -p cache && mount -t tmpfs -o size=20m none cache && echo mounted && " +
        "XDG_CACHE_HOME=$PWD/cache exec \"$0\" run raft_kv --backend machine " + flags;
    return end_to_end::run({"unshare", "-rm", "sh", "-c", script, program("faultrig")},
                           scratch.path());
  };
  const Result disk = in_container("max", "");
  if (!is_said("mounted", disk) || is_said("not enough memory", disk)) {
    GTEST_SKIP() << "NOT TESTED, it needs user namespaces and 1.5 GB:\n" << disk.output;
  }
  const std::vector<std::pair<Result, std::string>> refusals = {
      {disk, "not enough disk space: 20 MB are free in"},
      {in_container("1073741824", ""),
       "1024 MB are free, and a VM needs 1424 MB; stop other programs, or give the VM less memory "
       "with --set vm.memory_mb=512"},
      {in_container("1073741824", "--set machine.memory_mb=512 --seeds 1..9 --threads 3"),
       "3 VMs need 2736 MB; run fewer VMs at a time with --threads 1"}};
  for (const auto& [result, words] : refusals) {
    EXPECT_EQ(result.exit_code, 3) << result.output;
    EXPECT_TRUE(is_said(words, result)) << result.output;
  }
  EXPECT_FALSE(fs::exists(scratch.path() / "runs"));
}

TEST_F(MachineRun, a_suite_has_cells_in_machines) {
  scratch.write("suite.toml",
                "[matrix]\ntargets = ['raft_kv']\nfaults = ['none']\nbackends = ['machine']\n"
                "seeds = [1]\n[run]\nnodes = 1\nrate = 60\nduration_ms = 3000\n"
                "set = 'machine.start=healthy'\n");
  const Result result = faultrig({"suite", "suite.toml"}, scratch.path());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(is_said("raft_kv/none/machine/seed=1", result)) << result.output;
  EXPECT_TRUE(is_said("1 valid", result)) << result.output;
}

TEST_F(MachineRun, one_that_does_not_end_is_stopped_and_leaves_a_folder) {
  const Result result = run_raft({"--duration", "10m", "--set", "machine.budget_s=1"});
  EXPECT_EQ(result.exit_code, 3) << result.output;
  EXPECT_NE(read_file(scratch.path() / "runs/latest/report.html").find("did not finish within 1 s"),
            std::string::npos);
}

}  // namespace
}  // namespace faultrig::end_to_end
