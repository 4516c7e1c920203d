// Programs as authors of Maelstrom's challenges write them, run as they are: those that keep what
// their challenge asks are valid, the others are told what is wrong.
#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <memory>

#include "tests/end_to_end/maelstrom_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

TEST_F(Maelstrom, solutions_run_unchanged) {
  const std::vector<std::pair<std::string, Words>> solutions = {
      {"echo.py", {"-w", "echo"}},
      {"unique_ids.py", {"-w", "unique-ids", "--faults", "kill"}},
      {"flood.py", {"-w", "broadcast", "--nodes", "1"}},
      {"broadcast.py", {"-w", "broadcast", "--faults", "partition"}},
      {"counter.py", {"-w", "g-counter", "--faults", "partition-clients"}},
      {"kafka.py", {"-w", "kafka", "--nodes", "2"}},
      {"transactions.py", {"-w", "txn-rw-register", "--nodes", "1"}},
      {"transactions.py",
       {"-w", "txn-rw-register", "--nodes", "2", "--promise", "read-uncommitted"}},
      {"proxy.py", {"-w", "lin-kv"}},
  };
  constexpr std::size_t at_once = 3;  // all nine would leave each too little of a small machine
  std::deque<ProgramRun> runs;
  const auto end_first = [&] {
    const Result result = runs.front().wait();
    EXPECT_EQ(result.exit_code, 0) << result.output;
    runs.pop_front();
  };
  for (const auto& [solution, arguments] : solutions) {
    if (runs.size() == at_once) end_first();
    runs.emplace_back(solution, arguments);
  }
  while (!runs.empty()) end_first();
}

TEST_F(Maelstrom, a_solution_in_go_runs_unchanged) {
  const ScratchFolder scratch;
  const fs::path source = fs::path(FAULTRIG_SOURCE_DIR) / "tests/end_to_end/maelstrom/echo.go";
  const Result build = run({"sh", "-c",
                            "command -v go >/dev/null || exit 77; GOCACHE=\"$PWD/cache\" go build "
                            "-o echo '" +
                                source.string() + "'"},
                           scratch.path());
  if (build.exit_code == 77) GTEST_SKIP() << "no go on this machine";
  ASSERT_EQ(build.exit_code, 0) << build.output;
  const Result result = ProgramRun({scratch.path() / "echo", "-w", "echo"}).wait();
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

// A broadcast crosses every edge of the 5 x 5 grid, and those twice that nobody was told by.
TEST_F(Maelstrom, messages_are_counted_as_authors_do) {
  ProgramRun run("flood.py", {"-w", "broadcast", "--nodes", "25", "--rate", "20"});
  const Result result = run.wait();
  ASSERT_EQ(result.exit_code, 0) << result.output;
  expect_said(result, "per operation between servers");
  expect_said(result, "until an addition is visible everywhere: median");
  const Value judged = run.verdict();
  const std::int64_t broadcasts = judged.find("operations")->find("broadcast")->integer_or("ok", 0);
  EXPECT_GT(broadcasts, 10);
  constexpr std::int64_t edges = 40, nodes = 25;
  EXPECT_EQ(judged.find("messages")->integer_or("servers", 0),
            broadcasts * (2 * edges - (nodes - 1)));
}

TEST_F(Maelstrom, what_is_lost_in_a_cut_is_found) {
  ProgramRun run("flood.py", {"-w", "broadcast", "--faults", "partition", "--duration", "8s"});
  const Result result = run.wait();
  EXPECT_EQ(result.exit_code, 1) << result.output;
  expect_said(result, "lost");
}

// A counter that sets up its key before it answers `init`, and reads that strictly.
TEST_F(Maelstrom, init_is_the_documented_one_and_services_answer_before_it_is_over) {
  ProgramRun run("early.py", {"-w", "g-counter", "--nodes", "3"});
  ProgramRun wrong("early.py", {"-w", "g-counter", "--nodes", "3", "--", "5"});
  const Result right = run.wait(), violation = wrong.wait();
  EXPECT_EQ(right.exit_code, 0) << right.output;
  EXPECT_EQ(violation.exit_code, 1) << "its argument was not there\n" << violation.output;
}

TEST_F(Maelstrom, an_interpreter_takes_the_program_as_its_argument) {
  ProgramRun run({"python3", solution("echo.py"), "-w", "echo", "--nodes", "1"});
  const Result result = run.wait();
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(Maelstrom, its_flags_are_translated) {
  const std::pair<const char*, const char*> flags[] = {{"--node-count", "--nodes"},
                                                       {"--time-limit", "--duration"},
                                                       {"--nemesis", "--faults"},
                                                       {"--bin", "faultrig run ./solution"}};
  const ScratchFolder scratch;
  for (const auto& [theirs, ours] : flags) {
    const Result result = faultrig({"run", solution("echo.py"), theirs, "5"}, scratch.path());
    EXPECT_EQ(result.exit_code, 254);
    expect_said(result, ours);
  }
}

struct WrongProgram {
  std::string script;
  std::string said;    // in the report, of what is wrong with it
  bool stays = false;  // and never recovers, so nobody waits for that
};

void expect_all_told(const std::vector<WrongProgram>& programs, const Words& arguments,
                     const std::function<void(const Result&)>& expect_more) {
  std::vector<std::unique_ptr<ProgramRun>> runs;
  for (const WrongProgram& wrong : programs) {
    Words all = arguments;
    if (wrong.stays) all.insert(all.end(), {"--settle", "1s"});
    runs.push_back(ProgramRun::of_script(wrong.script, all));
  }
  for (std::size_t i = 0; i < runs.size(); ++i) {
    SCOPED_TRACE(programs[i].script);
    const Result result = runs[i]->wait();
    expect_said(result, programs[i].said);
    expect_more(result);
    EXPECT_TRUE(runs[i]->processes().empty());
  }
}

TEST_F(Maelstrom, programs_that_do_not_start_are_told_why) {
  const std::vector<WrongProgram> programs = {
      {"echo hello; cat", "`hello`"},
      {"echo no module >&2; exit 3", "it ended with exit code 3"},
      {"sleep 1000", "the program has printed nothing for 5 s"},
      {"read line; echo '{\"src\":\"n1\",\"dest\":\"faultrig\",\"body\":{\"type\":\"init_ok\","
       "\"in_reply_to\":7}}'; cat",
       "its in_reply_to is not the msg_id of `init`"},
  };
  expect_all_told(programs, {"--ready", "8s"},
                  [](const Result& result) { EXPECT_EQ(result.exit_code, 3) << result.output; });
}

// What a program does with its first request, when it has answered `init` as it should.
std::string after_hello(const std::string& script) {
  return "read line; echo '{\"src\":\"n1\",\"dest\":\"faultrig\",\"body\":{\"type\":\"init_ok\","
         "\"in_reply_to\":1}}'\nread line\n" +
         script;
}

TEST_F(Maelstrom, programs_that_go_wrong_later_are_told_why) {
  const std::vector<WrongProgram> programs = {
      {after_hello("echo received; cat >/dev/null"), "cannot understand `received`"},
      {after_hello("exit 4"), "it ended with exit code 4"},
      {after_hello("exec <&-; sleep 1000"), "closed its standard input"},
      {after_hello("cat >/dev/null"), "it has answered none of", true},
      {after_hello("tr '\\0' x </dev/zero"), "without an end of line"},
      {after_hello("while read line; do echo '{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":"
                   "\"echo_ok\",\"in_reply_to\":9999999,\"echo\":1}}'; done"),
       "which is the msg_id of no request", true},
      {after_hello("echo '{\"src\":\"n1\",\"dest\":\"n7\",\"body\":{\"type\":\"hello\"}}'; cat "
                   ">/dev/null"),
       "it sends hello to n7, which is no node", true},
      {after_hello(
           "while sleep 3; do number=${line##*msg_id\\\":}\n"
           "echo '{\"src\":\"n1\",\"dest\":\"c0\",\"body\":{\"type\":\"echo_ok\",\"echo\":1,"
           "\"in_reply_to\":'${number%%[,\\}]*}'}}'\nread line; done"),
       "it is slow: of", true},
  };
  expect_all_told(programs, {"--duration", "7s"}, [](const Result& result) {
    EXPECT_EQ(result.exit_code, 2) << result.output;
    expect_said(result, "no faults were injected");
  });
}

// Where the machine is busy, 2000 processes take their time.
TEST_F(Maelstrom, a_program_that_forks_without_end_is_told_so) {
  const auto run = ProgramRun::of_script(
      after_hello("exec sh -c 'mkfifo never; exec 3<>never; while :; do read x <&3 & done'"),
      {"--duration", "10m"});
  const Result result = run->interrupt_once_said("it started more than 2000 processes");
  expect_said(result, "n1: it started more than 2000 processes");
  EXPECT_TRUE(run->processes().empty());
}

}  // namespace
}  // namespace faultrig::end_to_end
