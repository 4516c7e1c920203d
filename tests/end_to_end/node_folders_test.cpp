// What nodes write outside their data stays theirs, and what a run keeps of it is small.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include "checkers/history/jsonl.hpp"
#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

// raft_kv on every node, after this script.
void write_raft_after(const ScratchFolder& scratch, const std::string& script) {
  scratch.write(
      "target.toml",
      fmt::format(
          "name = 'writer'\nworkloads = ['register']\nnode.command = ['sh', '-c', "
          "'''{}; exec {{bin}}/raft_kv --node {{node}} --peers {{peers}} --data {{data}}''']\n",
          script));
}

bool takes_overlays(const ScratchFolder& scratch) {
  const std::string trial =
      "mkdir upper work && mount -t overlay overlay /etc -o "
      "lowerdir=/etc,upperdir=upper,workdir=work,userxattr; code=$?; chmod -R u+rwx work; exit "
      "$code";
  return run({"/usr/bin/unshare", "-Urm", "sh", "-c", trial}, scratch.path()).exit_code == 0;
}

TEST(NodeFolders, etc_and_var_are_a_nodes_own_and_outlast_a_kill_and_run_does_not) {
  const ScratchFolder scratch;
  if (!takes_overlays(scratch)) GTEST_SKIP() << "not tested: the kernel refuses overlays here";
  const std::string name = scratch.path().filename();
  write_raft_after(
      scratch, fmt::format("for place in /etc /var/log /run; do echo {{node}} >>$place/{0}; done; "
                           "cat /etc/{0} /var/log/{0} /run/{0} >said; test -s /etc/passwd || exit",
                           name));
  scratch.write("plan.toml",
                "[run]\nnodes = 2\nduration_ms = 1000\nrate = 20\n[[nemesis.script]]\nat_ms = 0\n"
                "fault = 'kill'\ntargets = ['n2']\nfor_ms = 100\n");
  const Result result = faultrig({"run", "./target.toml", "--plan", "plan.toml"}, scratch.path());
  const fs::path nodes = scratch.path() / "runs/latest/nodes";
  EXPECT_EQ(read_file(nodes / "n1/data/said"), "n1\nn1\nn1\n") << result.output;
  EXPECT_EQ(read_file(nodes / "n2/data/said"), "n2\nn2\nn2\nn2\nn2\n") << result.output;
  EXPECT_EQ(read_file(nodes / "n1/changes/var/log" / name), "n1\n");
  EXPECT_FALSE(fs::exists(nodes / "n1/changes/work"));
  for (const fs::path place : {"/etc", "/var/log", "/run"}) {
    EXPECT_FALSE(fs::remove(place / name)) << "it was written on the machine, in " << place;
  }
}

TEST(NodeFolders, reserved_room_is_given_back_and_files_read_as_before) {
  const ScratchFolder scratch;
  write_raft_after(
      scratch,
      "(echo first; head -c 9000000 /dev/zero; echo last) >big; fallocate -l 20000000 big");
  const Result result =
      faultrig({"run", "./target.toml", "--nodes", "1", "--faults", "none", "--duration", "200ms"},
               scratch.path());
  const fs::path big = scratch.path() / "runs/latest/nodes/n1/data/big";
  std::string wanted;
  wanted.resize(20'000'000);
  wanted.replace(0, 6, "first\n").replace(9'000'006, 5, "last\n");
  EXPECT_TRUE(read_file(big) == wanted) << result.output;
  struct stat about {};
  ASSERT_EQ(::stat(big.c_str(), &about), 0);
  EXPECT_LT(about.st_blocks * 512, 1'000'000);
}

TEST(ClientPrograms, the_history_names_the_node_that_served) {
  const ScratchFolder scratch;
  write_raft_after(scratch, "true");
  const std::string client = R"x(client.command = ['sed', '-u', '-e',
  's/.*"msg_id":\([0-9]*\).*/{{"body":{{"in_reply_to":\1,REST}}}}/', '-e',
  's/REST/"type":"error","code":11,"served_by":"n2"/']
)x";
  scratch.write("target.toml", read_file(scratch.path() / "target.toml") + client);
  const Result result = faultrig({"run", "./target.toml", "--nodes", "2", "--faults", "none",
                                  "--duration", "500ms", "--settle", "1s"},
                                 scratch.path());
  const std::string text = read_file(scratch.path() / "runs/latest/history.jsonl");
  EXPECT_NE(text.find(R"("node":"n1")"), std::string::npos) << "some were meant for n1";
  const History history = read_history_jsonl(text, "history.jsonl").history;
  for (const Operation& operation : history.operations()) {
    if (!operation.error || operation.error->find("unavailable") == std::string::npos) continue;
    EXPECT_EQ(operation.node, "n2") << result.output;
  }
  EXPECT_NE(text.find("unavailable"), std::string::npos) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
