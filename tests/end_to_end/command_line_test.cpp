// The commands that need no cluster, as a user types them: output, messages and exit codes.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

using testing::Test;

struct CommandLine : Test {
  ScratchFolder scratch;
  Result call(const std::vector<std::string>& arguments) {
    return faultrig(arguments, scratch.path());
  }
  static bool says(const Result& result, const std::string& words) {
    return result.output.find(words) != std::string::npos;
  }
};

constexpr const char* stale_read_drawing = R"(check linearizable model=register initial=0
p0  |--write 1--|
p1                |--read 0--|
----
invalid
)";

TEST_F(CommandLine, help_and_version_exit_0) {
  EXPECT_EQ(call({"--help"}).exit_code, 0);
  EXPECT_EQ(call({"run", "--help"}).exit_code, 0);
  const Result version = call({"--version"});
  EXPECT_EQ(version.exit_code, 0);
  EXPECT_TRUE(says(version, "faultrig 0.5.0"));
}

// Only a look at all orders of sixty appends tells that none explains the read.
TEST_F(CommandLine, a_limit_in_seconds_ends_a_check_that_would_take_years) {
  std::string history;
  const auto event = [&](const char* type, int process, const char* f, const std::string& value) {
    history +=
        fmt::format("{{:type :{}, :process {}, :f :{}, :value {}}}\n", type, process, f, value);
  };
  // Every choice of additions is another sum, and none is odd.
  constexpr int clients = 60;
  const auto all_add = [&](const char* type) {
    for (int i = 0; i < clients; ++i) event(type, i, "add", std::to_string(std::int64_t{2} << i));
  };
  all_add("invoke");
  event("invoke", clients, "read", "nil");
  event("ok", clients, "read", "101");
  all_add("ok");
  scratch.write("hard.edn", history);
  const Result result = call({"check", "hard.edn", "--model", "counter", "--check-limit", "1s"});
  EXPECT_EQ(result.exit_code, 2) << result.output;
  // The search notices the limit itself, unless the watchdog of the command is earlier.
  EXPECT_TRUE(says(result, "the time limit was reached") || says(result, "the check timed out"))
      << result.output;
}

TEST_F(CommandLine, a_queue_may_hand_out_a_value_again_where_that_is_promised) {
  scratch.write("queue.txt",
                "p0  |--enqueue 1--|\n"
                "p1                  |--dequeue => 1--| |--dequeue => null--|\n"
                "p2                    |--dequeue => 1--|\n");
  EXPECT_EQ(call({"check", "queue.txt", "--checker", "total-queue"}).exit_code, 1);
  EXPECT_EQ(call({"check", "queue.txt", "--checker", "total-queue-at-least-once"}).exit_code, 0);
}

TEST_F(CommandLine, usage_errors_exit_254_and_name_the_nearest_word) {
  EXPECT_EQ(call({}).exit_code, 254);
  const Result command = call({"rnu"});
  EXPECT_EQ(command.exit_code, 254);
  EXPECT_TRUE(says(command, "did you mean `run`?")) << command.output;
  for (const char* seed : {"-1", "99999999999999999999999", "7x", ""}) {
    EXPECT_EQ(call({"run", "raft_kv", "--seed", seed}).exit_code, 254) << seed;
  }
  EXPECT_EQ(call({"run", "raft_kv", "--faults", ","}).exit_code, 254);
  EXPECT_EQ(call({"run", "raft_kv", "--faults="}).exit_code, 254);
  const Result flag = call({"run", "raft_kv", "--node", "3"});
  EXPECT_EQ(flag.exit_code, 254);
  EXPECT_TRUE(says(flag, "unknown flag `--node`; did you mean `--nodes`?")) << flag.output;
  const Result script = call({"run", "raft_kv", "--set", "nemesis.script=[]"});
  EXPECT_EQ(script.exit_code, 254);
  EXPECT_TRUE(says(script, "--set cannot give a fault script")) << script.output;
  const Result two = call({"run", "raft_kv", "causal_kv"});
  EXPECT_EQ(two.exit_code, 254);
  EXPECT_TRUE(says(two, "unexpected argument `causal_kv`; see `faultrig run --help`"))
      << two.output;
  const Result target = call({"run", "raft_kb"});
  EXPECT_EQ(target.exit_code, 254);
  EXPECT_TRUE(says(target, "did you mean `raft_kv`?")) << target.output;
  const Result bug = call({"run", "raft_kv", "--bug", "raft-duoble-vote"});
  EXPECT_EQ(bug.exit_code, 254);
  EXPECT_TRUE(says(bug, "did you mean `raft-double-vote`?")) << bug.output;
  EXPECT_EQ(call({"run", "raft_kv", "--name", "a/b"}).exit_code, 254);
  const Result workload = call({"run", "causal_kv", "--workload", "queue", "--backend", "sim"});
  EXPECT_EQ(workload.exit_code, 254);
  EXPECT_TRUE(says(workload, "does not support workload `queue`")) << workload.output;
  const Result backend = call({"run", "raft_kv", "--backend", "dokcer"});
  EXPECT_EQ(backend.exit_code, 254);
  EXPECT_TRUE(says(backend, "did you mean `docker`?")) << backend.output;
  const std::string hosts = scratch.write("hosts.toml", "[[hosts]]\naddress = \"127.0.0.1\"\n");
  const Result disk = call({"run", "raft_kv", "--nodes", "1", "--backend", "ssh", "--hosts", hosts,
                            "--faults", "partition,disk"});
  EXPECT_EQ(disk.exit_code, 254);
  EXPECT_TRUE(says(disk, "fault `disk` cannot be injected on backend `ssh`")) << disk.output;
  const Result fault = call({"run", "raft_kv", "--faults", "partiton"});
  EXPECT_EQ(fault.exit_code, 254);
  EXPECT_TRUE(says(fault, "did you mean `partition`?")) << fault.output;
  const Result duration = call({"run", "raft_kv", "--duration", "30"});
  EXPECT_EQ(duration.exit_code, 254);
  EXPECT_TRUE(says(duration, "30s")) << duration.output;
  EXPECT_EQ(call({"run", "raft_kv", "--nodes", "0"}).exit_code, 254);
  EXPECT_EQ(call({"run", "raft_kv", "--check-limit", "60"}).exit_code, 254);
  EXPECT_EQ(call({"list", "targts"}).exit_code, 254);
  EXPECT_FALSE(std::filesystem::exists(scratch.path() / "runs")) << "refused runs leave no folder";
}

TEST_F(CommandLine, an_unknown_key_in_a_plan_names_file_line_column_and_the_nearest_key) {
  scratch.write("plan.toml", "[run]\ntarget = \"raft_kv\"\nduraton_ms = 5\n");
  const Result result = call({"run", "--plan", "plan.toml"});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_TRUE(says(result, "plan.toml:3:1")) << result.output;
  EXPECT_TRUE(says(result, "duration_ms")) << result.output;
}

TEST_F(CommandLine, a_wrong_word_in_the_table_of_a_backend_is_refused_whichever_runs) {
  for (const char* table : {"sim", "local", "docker", "ssh"}) {
    scratch.write("plan.toml",
                  fmt::format("[run]\ntarget = \"raft_kv\"\n[{}]\nboot_tims = 1\n", table));
    for (const char* backend : {"sim", "local"}) {
      const Result result = call({"run", "--plan", "plan.toml", "--backend", backend});
      EXPECT_EQ(result.exit_code, 254) << table;
      EXPECT_TRUE(says(result, "plan.toml:4:1")) << result.output;
      EXPECT_TRUE(says(result, "boot_tims")) << result.output;
    }
  }
}

TEST_F(CommandLine, workloads_are_listed_with_what_they_need_on_a_narrow_terminal) {
  const Result result = call({"list", "workloads"});
  EXPECT_TRUE(says(result, "needs: a deletion removes what its client wrote before"));
  EXPECT_TRUE(says(result, "faults: kill, pause, clock"));
  std::istringstream lines(result.output);
  for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80u) << line;
}

TEST_F(CommandLine, every_list_shows_something) {
  for (const char* what : {"targets", "workloads", "faults", "backends", "models", "plans"}) {
    const Result result = call({"list", what});
    EXPECT_EQ(result.exit_code, 0) << what;
    EXPECT_GT(result.output.size(), 20u) << what;
  }
  EXPECT_TRUE(says(call({"list", "targets", "raft_kv"}), "raft-no-fsync"));
  EXPECT_EQ(call({"list", "runs"}).exit_code, 4);
}

TEST_F(CommandLine, check_judges_drawings_and_tells_the_story) {
  scratch.write("stale.txt", stale_read_drawing);
  const Result result = call({"check", "stale.txt"});
  EXPECT_EQ(result.exit_code, 1);
  EXPECT_TRUE(says(result, "stale.txt: invalid")) << result.output;
  EXPECT_TRUE(says(result, "read 0")) << result.output;
}

// A queue's history: 1 went in and came out, 2 only went in, and then the queue was empty.
constexpr const char* lost_value_lines =
    R"({"index":0,"time":1,"type":"invoke","process":0,"f":"enqueue","value":1}
{"index":1,"time":2,"type":"ok","process":0,"f":"enqueue","value":1}
{"index":2,"time":3,"type":"invoke","process":0,"f":"enqueue","value":2}
{"index":3,"time":4,"type":"ok","process":0,"f":"enqueue","value":2}
{"index":4,"time":5,"type":"invoke","process":1,"f":"dequeue","value":null}
{"index":5,"time":6,"type":"ok","process":1,"f":"dequeue","value":1}
{"index":6,"time":7,"type":"invoke","process":1,"f":"dequeue","value":null}
{"index":7,"time":8,"type":"ok","process":1,"f":"dequeue","value":null}
)";

TEST_F(CommandLine, check_holds_histories_against_single_properties) {
  scratch.write("queue.jsonl", lost_value_lines);
  const Result lost = call({"check", "--checker", "total-queue", "queue.jsonl"});
  EXPECT_EQ(lost.exit_code, 1);
  EXPECT_TRUE(says(lost, "queue.jsonl: invalid (4 operations, value by value)")) << lost.output;
  EXPECT_TRUE(says(lost, "lost: 2 was acknowledged and never dequeued")) << lost.output;
  EXPECT_EQ(call({"check", "--checker", "unique-ids", "queue.jsonl"}).exit_code, 2);
  for (const auto& checker : {"set-full", "counter", "monotonic", "long-fork"}) {
    EXPECT_EQ(call({"check", "--checker", checker, "queue.jsonl"}).exit_code, 2) << checker;
  }
  // A drawing names its checker, and what it prints can be judged again.
  scratch.write("drawn.txt", lost.output.substr(lost.output.find("check total-queue")));
  EXPECT_EQ(call({"check", "drawn.txt"}).exit_code, 1);
  const Result unknown = call({"check", "--checker", "total-quee", "queue.jsonl"});
  EXPECT_EQ(unknown.exit_code, 254);
  EXPECT_TRUE(says(unknown, "did you mean `total-queue`?")) << unknown.output;
  EXPECT_EQ(call({"check", "--checker", "counter", "--ladder", "queue.jsonl"}).exit_code, 254);
  EXPECT_EQ(call({"check", "--promise", "eventual", "queue.jsonl"}).exit_code, 254);
  EXPECT_TRUE(says(call({"list", "checkers"}), "long-fork"));
}

TEST_F(CommandLine, check_judges_every_file_even_when_one_is_garbage) {
  scratch.write("garbage.jsonl", "{\"index\":0\nnonsense\n");
  scratch.write("stale.txt", stale_read_drawing);
  const Result result = call({"check", "garbage.jsonl", "stale.txt", "missing.jsonl"});
  EXPECT_EQ(result.exit_code, 1) << "an anomaly always wins";
  EXPECT_TRUE(says(result, "garbage.jsonl:1")) << result.output;
  EXPECT_TRUE(says(result, "missing.jsonl")) << result.output;
}

TEST_F(CommandLine, a_history_that_breaks_the_contract_is_refused_with_line_and_rule) {
  scratch.write("history.jsonl",
                R"({"index":0,"time":1,"type":"invoke","process":0,"f":"write","value":1})"
                "\n"
                R"({"index":1,"time":2,"type":"invoke","process":0,"f":"read","value":null})"
                "\n");
  const Result result = call({"check", "history.jsonl"});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_TRUE(says(result, "history.jsonl:2")) << result.output;
}

TEST_F(CommandLine, a_history_in_which_nothing_succeeded_is_unknown) {
  scratch.write("empty.jsonl", "");
  scratch.write("unanswered.jsonl",
                R"({"index":0,"time":1,"type":"invoke","process":0,"f":"write","value":1})"
                "\n");
  EXPECT_EQ(call({"check", "empty.jsonl"}).exit_code, 2);
  EXPECT_EQ(call({"check", "unanswered.jsonl"}).exit_code, 2);
}

TEST_F(CommandLine, check_holds_a_history_against_weaker_promises) {
  scratch.write("stale.txt", stale_read_drawing);
  const Result ladder = call({"check", "stale.txt", "--ladder", "--quiet"});
  EXPECT_EQ(ladder.exit_code, 1) << "linearizable is what was asked for";
  EXPECT_TRUE(says(ladder, "strongest model that holds: sequential")) << ladder.output;
  EXPECT_EQ(call({"check", "stale.txt", "--consistency", "causal-memory"}).exit_code, 0);
  scratch.write("own.txt",
                "check linearizable model=register initial=0\n"
                "p0  |--write 1--|  |--read 0--|\n");
  const Result own = call({"check", "own.txt", "--consistency", "causal"});
  EXPECT_EQ(own.exit_code, 1) << own.output;
  EXPECT_TRUE(says(own, "read your writes")) << own.output;
  EXPECT_EQ(call({"check", "own.txt", "--consistency", "casual"}).exit_code, 254);
  // What a violation prints can be pasted: its head says what it was drawn for.
  scratch.write("drawn.txt",
                "check pram\n"
                "p0  |--write 1--|\n"
                "p1                |--read null--|\n");
  EXPECT_EQ(call({"check", "drawn.txt"}).exit_code, 0);
  EXPECT_EQ(call({"check", "drawn.txt", "--consistency", "linearizable"}).exit_code, 1);
}

TEST_F(CommandLine, output_that_cannot_be_written_is_an_environment_error) {
  if (!std::filesystem::exists("/dev/full")) GTEST_SKIP() << "no /dev/full here";
  scratch.write("good.txt", "check linearizable model=register\np0  |--write 1--|\n");
  const Result unheard =
      run({"sh", "-c", program("faultrig") + " check good.txt > /dev/full"}, scratch.path());
  EXPECT_EQ(unheard.exit_code, 3) << unheard.output;
  EXPECT_TRUE(says(unheard, "cannot write to standard output")) << unheard.output;
  EXPECT_EQ(call({"check", "good.txt", "--order", "/dev/full"}).exit_code, 3);
  EXPECT_TRUE(std::filesystem::is_character_file("/dev/full"));
}

TEST_F(CommandLine, doctor_prints_a_line_for_every_probe) {
  const Result result = call({"doctor"});
  EXPECT_TRUE(result.exit_code == 0 || result.exit_code == 3) << result.output;
  EXPECT_TRUE(says(result, "ok ")) << result.output;
}

TEST_F(CommandLine, a_missing_program_is_named_with_its_remedy_before_anything_starts) {
  const std::filesystem::path alone = scratch.path() / "bin/faultrig";
  std::filesystem::create_directory(alone.parent_path());
  std::filesystem::copy(program("faultrig"), alone);
  std::filesystem::copy(program("raft_kv"), alone.parent_path());
  std::filesystem::create_directory_symlink(std::filesystem::path(FAULTRIG_BINARY_DIR) / "share",
                                            scratch.path() / "share");
  std::filesystem::permissions(scratch.write("node", "#!/bin/sh\n"),
                               std::filesystem::perms::owner_all);
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{alone, "run", "postgres"}, "faultrig_agent"},
      {{alone, "run", "./node", "--workload", "echo"}, "faultrig_stdio"},
      {{alone, "run", "dynamo"}, "faultrig_nodes"},
      {{alone, "doctor"}, "faultrig_holder"}};
  for (const auto& [command, missing] : cases) {
    const Result result = run(command, scratch.path());
    EXPECT_EQ(result.exit_code, 3) << result.output;
    EXPECT_TRUE(says(result, missing)) << result.output;
    EXPECT_TRUE(says(result, "`./dev build`")) << result.output;
    EXPECT_FALSE(says(result, "fetching")) << result.output;
    EXPECT_FALSE(std::filesystem::exists(scratch.path() / "runs"));
  }
}

TEST_F(CommandLine, old_names_of_flags_work_and_are_not_in_the_help) {
  const std::string help = call({"run", "--help"}).output;
  for (const char* flag : {"--promise", "--consistency"}) {
    const Result result = call({"run", "raft_kv", "--backend", "sim", "--seed", "1", "--duration",
                                "1s", "--faults", "none", flag, "sequential"});
    EXPECT_TRUE(says(result, "sequential")) << result.output;
    EXPECT_EQ(result.exit_code, 0) << result.output;
  }
  EXPECT_EQ(help.find("--promise"), std::string::npos);
  scratch.write("stale.txt", "p0  |-write 1-|\np1               |-read nil-|\n");
  EXPECT_EQ(call({"check", "--promise", "linearizable", "stale.txt"}).exit_code, 1);
  EXPECT_EQ(call({"check", "--promise", "sequential", "stale.txt"}).exit_code, 0);
  EXPECT_EQ(call({"check", "--help"}).output.find("--promise"), std::string::npos);
  EXPECT_EQ(help.find("--most-runs"), std::string::npos);
  EXPECT_LT(help.find("Common options:"), help.find("--max-runs"));
}

TEST_F(CommandLine, without_a_command_the_help_is_shown) {
  const Result result = call({});
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_TRUE(says(result, "Start a cluster")) << result.output;
}

TEST_F(CommandLine, help_has_an_example_of_each_command_and_no_long_lines) {
  for (const char* command : {"run", "check", "grade", "suite", "show", "lab", "client"}) {
    const Result result = call({command, "--help"});
    EXPECT_TRUE(says(result, fmt::format("Examples:\n  faultrig {}", command))) << result.output;
    std::istringstream lines(result.output);
    for (std::string line; std::getline(lines, line);) EXPECT_LE(line.size(), 80u) << line;
  }
}

TEST_F(CommandLine, shells_are_told_the_words_of_a_value) {
  EXPECT_TRUE(says(call({"--words", "targets"}), "raft_kv\n"));
  EXPECT_TRUE(says(call({"--words", "bugs", "raft_kv"}), "raft-double-vote\n"));
  EXPECT_TRUE(says(call({"--words", "faults"}), "partition\n"));
  EXPECT_TRUE(says(call({"--words", "labs"}), "raft\n"));
  EXPECT_EQ(call({"--words", "bugs", "./missing.toml"}).output, "\n");
}

TEST_F(CommandLine, show_hands_the_page_to_the_browser) {
  scratch.write("runs/0001-x/report.html", "<html></html>");
  const Result opened =
      run({"env", "BROWSER=cat", program("faultrig"), "show", "runs/0001-x"}, scratch.path());
  EXPECT_EQ(opened.exit_code, 0);
  EXPECT_TRUE(says(opened, "runs/0001-x/report.html\n<html></html>")) << opened.output;
  const Result failed =
      run({"env", "BROWSER=false", program("faultrig"), "show", "runs/0001-x"}, scratch.path());
  EXPECT_EQ(failed.exit_code, 3) << failed.output;
  EXPECT_EQ(call({"show"}).exit_code, 254) << "there is no runs/latest";
}

// Clients see these only with another workload than the usual one.
TEST_F(CommandLine, a_planted_bug_brings_the_settings_that_show_it) {
  for (const auto& [target, bug] : {std::pair("crdt_store", "opcrdt-no-dedup"),
                                    std::pair("crdt_store", "crdt-delete-forgets")}) {
    const Result result =
        call({"run", target, "--bug", bug, "--backend", "sim", "--seeds", "1..20", "--quiet"});
    EXPECT_EQ(result.exit_code, 1) << bug << "\n" << result.output;
  }
}

TEST_F(CommandLine, clean_on_nothing_says_so) {
  const Result result = call({"clean"});
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_TRUE(says(result, "nothing to clean")) << result.output;
}

}  // namespace
}  // namespace faultrig::end_to_end
