// MIT's labs as students hand them in. The trees are variants of the labs' own solution.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

class MitLabs : public ::testing::Test {
 protected:
  void SetUp() override {
    if (end_to_end::run({"sh", "-c", "command -v go"}, folder_.path()).exit_code != 0) {
      GTEST_SKIP() << "NOT TESTED, it needs go";
    }
    reset();
  }

  void reset() const {
    fs::remove_all(folder_.path() / "work");
    fs::copy(source_ / "labs/mit-raft/solutions/right", folder_.path() / "work",
             fs::copy_options::recursive);
  }

  fs::path in_tree(const std::string& name) const { return folder_.path() / "work/src" / name; }

  void replace(const std::string& file, const std::string& old, const std::string& by) const {
    std::string text = read_file(in_tree(file));
    ASSERT_NE(text.find(old), std::string::npos) << old;
    for (std::size_t at = 0; (at = text.find(old, at)) != std::string::npos; at += by.size()) {
      text.replace(at, old.size(), by);
    }
    write_file(in_tree(file), text);
  }

  // "raft/raft.go:12", for the first line of that file that has the text.
  std::string line_of(const std::string& text) const {
    const std::string code = read_file(in_tree("raft/raft.go"));
    const auto line = std::ranges::count(code.substr(0, code.find(text)), '\n') + 1;
    return "raft/raft.go:" + std::to_string(line);
  }

  void expect_grade(const std::string& lab, const std::string& item,
                    const std::vector<std::string>& parts, const std::string& seeds = "1..1",
                    int exit_code = 0) {
    const auto result = end_to_end::faultrig(
        {"grade", lab, "work", "--item", item, "--seeds", seeds, "--jobs", "1"}, folder_.path());
    EXPECT_EQ(result.exit_code, exit_code) << result.output;
    for (const std::string& part : parts) {
      EXPECT_NE(result.output.find(part), std::string::npos) << part << " in\n" << result.output;
    }
  }

  void expect_ungraded(const std::string& reason) {
    expect_grade("mit-raft", "a-elect", {"10 not graded", "Your work was not graded", reason},
                 "1..1", 3);
  }

  void expect_lab_check(const std::string& lab, const std::string& seeds,
                        const std::vector<std::string>& solutions) {
    std::vector<std::string> command = {"lab", "check", lab, "--seeds", seeds};
    for (const std::string& name : solutions) command.insert(command.end(), {"--solution", name});
    const auto result = end_to_end::faultrig(command, folder_.path());
    EXPECT_EQ(result.exit_code, 0) << result.output;
  }

  const fs::path source_ = FAULTRIG_SOURCE_DIR;
  const end_to_end::ScratchFolder folder_;
};

TEST_F(MitLabs, pass_a_right_raft_and_catch_wrong_ones) {
  expect_grade("mit-raft", "b-partitions", {"15 of 15 points"});
  expect_grade("mit-raft", "d-term", {"5 of 5 points"});
  expect_lab_check(
      "mit-raft", "1..2",
      {"counts-old-votes", "figure-8", "vote-not-persisted", "old-leader-resets-timer"});
}

TEST_F(MitLabs, catch_mistakes_that_need_a_late_message) {
  expect_lab_check("mit-raft", "4..4", {"counts-replies-of-old-terms", "installs-old-snapshots"});
  // The request must also win a race with the node's own election, so this takes several seeds.
  expect_lab_check("mit-raft", "1..64", {"forgets-its-vote-and-campaigns-at-startup"});
}

TEST_F(MitLabs, show_the_scenario_and_the_late_message) {
  replace("raft/raft.go", "; !rf.has(index, entry.Term) {",
          "; index > rf.First && entry.Term > 0 {");
  const std::vector<std::string> parts = {"an old message reaches n2",
                                          "n2 received Raft.AppendEntries (Commit"};
  expect_grade("mit-raft", "c-log", parts, "2..2");
  end_to_end::faultrig({"grade", "mit-raft", "work", "--item", "c-log", "--seed", "2"},
                       folder_.path());
  const std::string page = read_file(folder_.path() / "runs/latest/report.html");
  for (const std::string& part : parts) EXPECT_NE(page.find(part), std::string::npos) << part;
}

TEST_F(MitLabs, grade_the_single_server_and_its_lock) {
  expect_lab_check("mit-kvsrv", "1..2",
                   {"right", "never-says-maybe", "takes-maybe-for-yes", "all-locks-have-one-id"});
  fs::copy(source_ / "labs/mit-kvsrv/solutions/of-2024/src/kvsrv", in_tree("kvsrv"));
  expect_grade("mit-kvsrv", "works", {"25 of 25 points"});
  expect_grade("mit-kvsrv", "unreliable", {"35 of 35 points"});
  expect_grade("mit-kvsrv", "lock", {"0 of 20 points", "the lab of 2024 has no lock"});
  fs::remove_all(in_tree("kvsrv"));
  expect_grade("mit-kvsrv", "works", {"25 not graded", "no folder kvsrv or kvsrv1"}, "1..1", 3);
}

TEST_F(MitLabs, take_the_raft_of_princetons_course) {
  replace("raft/raft.go", "CommandValid, SnapshotValid ", "UseSnapshot, SnapshotValid ");
  replace("raft/raft.go", "CommandValid: true, ", "");
  replace("raft/raft.go", "CommandIndex", "Index");
  expect_grade("mit-raft", "b-agree", {"10 of 10 points"});
}

TEST_F(MitLabs, set_no_deadline_that_a_raft_with_slow_batches_misses) {
  replace("raft/raft.go", "100 * time.Millisecond, 300", "200 * time.Millisecond, 600");
  replace("raft/raft.go", "rf.persist()\n\t\trf.broadcast()", "rf.persist()");
  replace("raft/raft.go", "\t\t\trf.countReplicas()\n", "");
  replace("raft/raft.go", "\t\t\trf.broadcast()", "\t\t\trf.countReplicas(); rf.broadcast()");
  expect_grade("mit-raft", "b-progress", {"5 of 5 points"});
  expect_grade("mit-raft", "d-term", {"5 of 5 points"});
}

TEST_F(MitLabs, give_no_points_for_snapshots_that_are_not_persisted) {
  replace("raft/raft.go", "rf.disk.Save(state.Bytes(), rf.snapshot)", "");
  expect_grade("mit-raft", "d-compact", {"0 of 5 points", "does not seem to be implemented"});
  expect_grade("mit-kv", "compact", {"0 of 5 points", "No snapshot was passed"});
}

TEST_F(MitLabs, let_a_clerk_retry_without_sleeping) {
  // For a second it asks only the server on its own node, which replies at once.
  replace("replica/replica.go", "time.Sleep(50 * time.Millisecond)", "");
  replace("replica/replica.go", "*leader = (*leader + 1) % len(servers)",
          "if time.Since(start) > time.Second { *leader = (*leader + 1) % len(servers) }");
  replace("replica/replica.go", "func must(", "var start = time.Now()\n\nfunc must(");
  expect_grade("mit-kv", "works", {"20 of 20 points"});
}

TEST_F(MitLabs, let_time_pass_while_a_handler_polls) {
  for (const char* loop : {"for atomic.LoadInt32(&isOver) == 0 {}",
                           "again: if atomic.LoadInt32(&isOver) == 0 { goto again }"}) {
    reset();
    replace("replica/replica.go", "\"sync\"", R"("sync"; "sync/atomic")");
    replace("replica/replica.go", "select {\n\t\tcase result",
            "var isOver int32; go func() { select { case result");
    replace("replica/replica.go", "time.Millisecond):\n\t\t}",
            std::string("time.Millisecond): }; atomic.StoreInt32(&isOver, 1) }(); ") + loop);
    expect_grade("mit-kv", "works", {"20 of 20 points"});
  }
}

TEST_F(MitLabs, ask_for_no_progress_on_a_network_that_is_slower_than_the_courses) {
  const std::string call = R"(if !rf.peers[peer].Call("Raft.RequestVote", &args, &reply))";
  replace("raft/raft.go", call,
          "sent := time.Now(); " + call + " || time.Since(sent) > 30*time.Millisecond");
  expect_grade("mit-raft", "a-leaders", {"10 of 10 points"}, "1..3");
  expect_grade("mit-raft", "c-votes", {"10 of 10 points"}, "1..2");
}

TEST_F(MitLabs, check_the_sequential_contracts) {
  expect_lab_check("mit-kvsrv", "1..1", {"accepts-future-versions", "always-says-maybe"});
  expect_lab_check("mit-raft", "1..1", {"start-returns-the-next-index"});
  expect_lab_check("mit-kv", "1..1", {"ignores-an-empty-put"});
  // The items that need `moves` are still graded.
  replace("shardctrler/shardctrler.go", "len(op.Move) == 0", "true");
  const auto result = end_to_end::faultrig({"grade", "mit-shardkv", "work", "--item", "moves",
                                            "--item", "unreliable", "--seeds", "1..1"},
                                           folder_.path());
  for (const char* part : {"30 of 70 points, 1 item invalid", "after the Move of shard 0"}) {
    EXPECT_NE(result.output.find(part), std::string::npos) << result.output;
  }
}

TEST_F(MitLabs, grade_the_key_value_services) {
  expect_grade("mit-kv", "unreliable", {"20 of 20 points"});
  expect_grade("mit-shardkv", "moves", {"40 of 40 points"});
  expect_lab_check("mit-kv", "1..1", {"applies-retries"});
  expect_lab_check("mit-shardkv", "1..1", {"keeps-the-first-configuration"});
}

TEST_F(MitLabs, take_a_tree_of_2020_and_ignore_its_copies_of_the_harness) {
  fs::remove(in_tree("go.mod"));
  replace("raft/raft.go", "\"6.5840/", "\"../");
  replace("raft/raft.go", "Save(state.Bytes(), rf.snapshot)", "SaveRaftState(state.Bytes())");
  fs::create_directory(in_tree("labrpc"));
  write_file(in_tree("labrpc/labrpc.go"), "not Go");
  write_file(in_tree("raft/persister.go"), "not Go");
  write_file(in_tree("raft/config.go"), "package raft\nimport \"testing\"\n");
  expect_grade("mit-raft", "c-log", {"10 of 10 points"}, "5..5");
}

TEST_F(MitLabs, take_trees_of_2025_and_2026_and_check_what_the_clerk_promises) {
  fs::copy(source_ / "tests/grading/mit2025/src", in_tree(""), fs::copy_options::recursive);
  replace("raft/raft.go", "*Persister", "*tester.Persister");
  replace("raft/raft.go", "\"6.5840/labrpc\"", "\"6.5840/labrpc\"; tester \"6.5840/tester1\"");
  replace("replica/replica.go", "*raft.Persister", "*tester.Persister");
  replace("replica/replica.go", "\"6.5840/raft\"", "\"6.5840/raft1\"; tester \"6.5840/tester1\"");
  fs::rename(in_tree("raft"), in_tree("raft1"));
  expect_grade("mit-raft", "b-agree", {"10 of 10 points"});
  write_file(in_tree("raft1/proxy.go"),
             "package raft\nimport \"6.5840/tester1\"\nvar daemon *tester.DaemonClnt\n");
  write_file(in_tree("kvraft1/daemon.go"),
             "package kvraft\nimport \"6.5840/tester1\"\n"
             "func NewServer(*tester.TesterClnt) bool {\n"
             "  return tester.UseRaftStateMachine && tester.MaxRaftState > Gid\n}\n");
  write_file(in_tree("kvraft1/test.go"), "package kvraft\nimport \"testing\"\nconst Gid = 0\n");
  expect_grade("mit-kv", "works", {"20 of 20 points"});
  expect_grade("mit-kv", "unreliable", {"20 of 20 points"}, "1..2");
  replace("kvraft1/kvraft.go", "return \"ErrMaybe\"", "return \"ErrVersion\"");
  expect_grade("mit-kv", "unreliable", {"0 of 20 points, 1 item invalid", "INVALID"}, "1..8");
}

TEST_F(MitLabs, name_the_line_that_does_not_build) {
  replace("raft/raft.go", "go rf.tick()", "go rf.tock()");
  expect_grade("mit-raft", "a-elect", {"does not build", line_of("rf.tock")});
  replace("raft/raft.go", "\"sync\"", "\"example.com/logging\"");
  expect_ungraded(line_of("example.com") + ":2: the package example.com/logging is missing");
}

TEST_F(MitLabs, ignore_a_workspace) {
  write_file(in_tree("../go.work"), "go 1.18\n\nuse ./src\n");
  expect_grade("mit-raft", "a-elect", {"10 of 10 points"});
}

TEST_F(MitLabs, do_not_grade_what_may_not_be_the_students_fault) {
  fs::create_directory(in_tree("labrpc"));
  write_file(in_tree("labrpc/labrpc.go"), "package labrpc\ntype Tracer struct{}\n");
  fs::create_directory(in_tree("tester1"));
  write_file(in_tree("tester1/srv.go"), "package tester\ntype Tracer struct{}\n");
  write_file(in_tree("raft/tracing.go"),
             "package raft\nimport \"6.5840/labrpc\"\nvar tracer labrpc.Tracer\n");
  expect_ungraded("raft/tracing.go uses Tracer from src/labrpc/labrpc.go");
  reset();
  replace("raft/raft.go", "me int, disk", "me int, verbose bool, disk");
  expect_ungraded("its interface is not that of the labs");
  fs::rename(in_tree("raft"), in_tree("raft9"));
  expect_ungraded("Found in src: go.mod, kvraft, raft9,");
}

TEST_F(MitLabs, name_a_field_that_the_interface_lacks) {
  replace("raft/raft.go", "CommandIndex", "Index");
  expect_grade("mit-raft", "b-agree",
               {"0 of 10 points", "ApplyMsg has no field `CommandIndex int`"});
}

TEST_F(MitLabs, name_the_line_at_which_a_node_fails) {
  const std::vector<std::pair<std::string, std::string>> failures = {
      {"rf.next[99]++", "unexpectedly: panic: runtime error: index out of range"},
      {"for rf.isLeader {}", "Your program deadlocked"},  // it polls while it holds the lock
      {"var f func(int) int; f = func(n int) int { if n < 2 { return n }; return f(n-1) + f(n-2) "
       "}; f(99)",
       "computed without blocking"},
      {"make(chan int) <- 1", "Your program deadlocked"},
      {"rf.snapshot = make([]byte, 1<<33)", "ran out of memory"},
      {R"(if _, err := os.Create("raft.log"); err != nil { log.Fatal(err) })", "open raft.log"}};
  for (const auto& [statement, cause] : failures) {
    reset();
    replace("raft/raft.go", "\tfor peer := range rf.next {",
            "\t" + statement + "\n\tfor peer := range rf.next {");
    if (statement.find("os.") != std::string::npos) {
      replace("raft/raft.go", "\"sync\"", R"("sync"; "log"; "os")");
    }
    expect_grade("mit-raft", "a-elect", {"0 of 10 points", cause, line_of(statement)});
  }
}

}  // namespace
}  // namespace faultrig
