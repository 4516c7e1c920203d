// `faultrig check` on what people have: files of any tool, pipes, run folders.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

namespace fs = std::filesystem;

struct Check : testing::Test {
  ScratchFolder scratch;
  Result call(std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), "check");
    return faultrig(arguments, scratch.path());
  }
  // A command of the shell, in which FAULTRIG stands for the program.
  Result shell(const std::string& command) {
    return run({"sh", "-c", "FAULTRIG=" + program("faultrig") + "; " + command}, scratch.path());
  }
  static bool says(const Result& result, const std::string& words) {
    return result.output.find(words) != std::string::npos;
  }
};

// A comment, names, integers beyond 64 bits and a byte-order mark at once; `read` was stale when it
// is the first of the two numbers, which are one number for whoever reads them as doubles.
std::string everything_at_once(const std::string& read) {
  return "\xEF\xBB\xBF; saved by an editor\n"
         "[{:process :ann :type :invoke :f :write :value "
         "170141183460469231731687303715884105727N}\n"
         " {:process :ann :type :ok :f :write :value 170141183460469231731687303715884105727N}\n"
         " {:process :ann :type :invoke :f :write :value "
         "170141183460469231731687303715884105728N}\n"
         " {:process :ann :type :ok :f :write :value 170141183460469231731687303715884105728N}\n"
         " {:process :bob :type :invoke :f :read :value nil}\n"
         " {:process :bob :type :ok :f :read :value " +
         read + "N}]\n";
}

TEST_F(Check, is_right_on_a_comment_a_name_a_big_integer_and_a_byte_order_mark_at_once) {
  scratch.write("right.edn", everything_at_once("170141183460469231731687303715884105728"));
  scratch.write("stale.edn", everything_at_once("170141183460469231731687303715884105727"));
  EXPECT_EQ(call({"right.edn"}).exit_code, 0);
  EXPECT_EQ(call({"stale.edn"}).exit_code, 1);
}

TEST_F(Check, reads_standard_input) {
  scratch.write("good.txt", "check linearizable model=register\np0  |--write 1--|\n");
  const Result piped = shell("gzip -c good.txt | $FAULTRIG check -");
  EXPECT_EQ(piped.exit_code, 0) << piped.output;
  EXPECT_TRUE(says(piped, "standard input: valid")) << piped.output;
  EXPECT_EQ(shell("$FAULTRIG check - good.txt < good.txt").exit_code, 0);
  EXPECT_EQ(shell("$FAULTRIG check - - < good.txt").exit_code, 254);
}

TEST_F(Check, a_history_that_does_not_fit_into_its_memory_is_unknown) {
  // A value of many small lists takes a hundred times the room of its text.
  std::string lists = "{:type :invoke :process 0 :f :write :value [";
  for (int i = 0; i < 2'000'000; ++i) lists += "[]";
  scratch.write("lists.edn", lists + "]}\n");
  scratch.write("spaces.edn", std::string(20 << 20, ' '));
  scratch.write("good.txt", "check linearizable model=register\np0  |--write 1--|\n");
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
  const Result lists_result = call({"--check-limit", "32MiB", "lists.edn", "good.txt"});
  EXPECT_EQ(lists_result.exit_code, 2) << lists_result.output;
  EXPECT_TRUE(says(lists_result, "lists.edn: unknown")) << lists_result.output;
  EXPECT_TRUE(says(lists_result, "good.txt: valid")) << "the others are judged";
#endif
  const Result long_file = call({"--check-limit", "16MiB", "spaces.edn"});
  EXPECT_EQ(long_file.exit_code, 2) << long_file.output;
  EXPECT_TRUE(says(long_file, "--check-limit")) << long_file.output;
}

// Each write is read once; the last read may be stale.
std::string writes_and_reads(int writes, bool is_stale) {
  std::string text;
  int index = 0;
  const auto event = [&](const char* type, const char* f, const std::string& value) {
    text +=
        fmt::format(R"({{"index":{0},"time":{0},"type":"{1}","process":0,"f":"{2}","value":{3}}})",
                    index++, type, f, value) +
        '\n';
  };
  for (int i = 1; i <= writes; ++i) {
    event("invoke", "write", std::to_string(i));
    event("ok", "write", std::to_string(i));
    event("invoke", "read", "null");
    event("ok", "read", std::to_string(is_stale && i == writes ? 1 : i));
  }
  return text;
}

TEST_F(Check, judges_registers_whose_file_is_larger_than_its_memory) {
  scratch.write("right.jsonl", writes_and_reads(60'000, false));
  scratch.write("stale.jsonl", writes_and_reads(60'000, true));
  ASSERT_GT(fs::file_size(scratch.path() / "right.jsonl"), 16U << 20);
  const Result right = call({"--check-limit", "16MiB", "--junit", "right.xml", "right.jsonl"});
  EXPECT_EQ(right.exit_code, 0) << right.output;
  EXPECT_TRUE(says(right, "valid (120000 operations, model cas-register")) << right.output;
  EXPECT_NE(read_file(scratch.path() / "right.xml").find(R"(tests="2" failures="0" errors="0")"),
            std::string::npos);
  const Result stale = call({"--check-limit", "16MiB", "stale.jsonl"});
  EXPECT_EQ(stale.exit_code, 1) << stale.output;
  EXPECT_TRUE(says(stale, "no order gets past event 239999")) << stale.output;
}

// Nobody ever writes to the pipe or closes it, so only the limit can end the check.
TEST_F(Check, a_limit_in_seconds_ends_reading_that_would_never_end) {
  const std::string check = "$FAULTRIG check --check-limit 1s --junit all.xml ";
  const Result alone = shell("mkfifo silent; " + check + "- <> silent");
  EXPECT_EQ(alone.exit_code, 2) << alone.output;
  EXPECT_TRUE(says(alone, "unknown (reading the history timed out")) << alone.output;
  EXPECT_NE(read_file(scratch.path() / "all.xml").find("timed out"), std::string::npos);
}

constexpr const char* one_write =
    R"({"index":0,"time":1000000000,"type":"invoke","process":0,"f":"write","key":1,"value":1}
{"index":1,"time":2000000000,"type":"ok","process":0,"f":"write","key":1,"value":1}
{"index":2,"time":3000000000,"type":"invoke","process":0,"f":"read","key":1,"value":null}
{"index":3,"time":4000000000,"type":"ok","process":0,"f":"read","key":1,"value":1}
{"index":4,"time":5000000000,"type":"invoke","process":0,"f":"cas","key":1,"value":[1,2]}
{"index":5,"time":6000000000,"type":"ok","process":0,"f":"cas","key":1,"value":[1,2]}
)";

// A run whose history is clean, and what it found beside that.
void make_run(const ScratchFolder& scratch, const std::string& name, const std::string& checkers) {
  fs::create_directories(scratch.path() / name);
  scratch.write(name + "/plan.toml", "[run]\ntarget = \"raft_kv\"\nworkload = \"register\"\n");
  scratch.write(name + "/history.jsonl", one_write);
  if (!checkers.empty()) {
    scratch.write(name + "/verdict.json", "{\"checkers\":[" + checkers + "]}");
  }
}

TEST_F(Check, a_run_is_no_better_than_what_it_found) {
  make_run(scratch, "good", R"({"name":"faults","validity":"valid","reasons":[]})");
  make_run(scratch, "split",
           R"({"name":"invariants","validity":"invalid","reasons":["two leaders in term 3"]})");
  make_run(scratch, "idle",
           R"({"name":"faults","validity":"unknown","reasons":["no fault took effect"]})");
  make_run(scratch, "killed", "");
  EXPECT_EQ(call({"good"}).exit_code, 0);
  const Result split = call({"split"});
  EXPECT_EQ(split.exit_code, 1);
  EXPECT_TRUE(says(split, "split/history.jsonl: invalid")) << split.output;
  EXPECT_TRUE(says(split, "two leaders in term 3")) << split.output;
  const Result idle = call({"idle"});
  EXPECT_EQ(idle.exit_code, 2);
  EXPECT_TRUE(says(idle, "no fault took effect")) << idle.output;
  EXPECT_EQ(call({"killed"}).exit_code, 2);
  // The history alone is another question.
  EXPECT_EQ(call({"split/history.jsonl"}).exit_code, 0);
  EXPECT_EQ(call({"split", "--consistency", "linearizable"}).exit_code, 0);
}

TEST_F(Check, stories_say_which_faults_were_in_force) {
  const std::string stale =
      "{:process 0 :type :invoke :f :write :value 1 :time 1000000000}\n"
      "{:process 0 :type :ok :f :write :value 1 :time 2000000000}\n"
      "{:process :nemesis :type :info :f :start-partition :value :majority :time 3000000000}\n"
      "{:process 1 :type :invoke :f :read :time 4000000000}\n"
      "{:process 1 :type :ok :f :read :value nil :time 5000000000}\n"
      "{:process :nemesis :type :info :f :stop-partition :value nil :time 6000000000}\n";
  scratch.write("stale.edn", stale);
  const Result foreign = call({"stale.edn"});
  EXPECT_EQ(foreign.exit_code, 1);
  EXPECT_TRUE(says(foreign, "start-partition from 3.000 s to 6.000 s: majority")) << foreign.output;
}

TEST_F(Check, a_folder_of_another_tool_stands_for_its_history) {
  fs::create_directories(scratch.path() / "store");
  scratch.write("store/history.txt", "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n");
  EXPECT_EQ(call({"store"}).exit_code, 0);
  const auto record = [](int client, const char* op, const char* written, const char* read,
                         int at) {
    return fmt::format(R"({{"ClientId":{},"Input":{{"Op":"{}","Key":"k","Value":"{}"}},"Call":{},)"
                       R"("Output":{{"Value":"{}"}},"Return":{}}})",
                       client, op, written, at, read, at + 5);
  };
  for (const char* client : {"report/client-1", "report/client-2"}) {
    fs::create_directories(scratch.path() / client);
  }
  scratch.write("report/client-1/operations.json", record(1, "get", "", "", 20));
  scratch.write("report/client-2/operations.json", record(2, "put", "a", "", 10));
  const Result merged = call({"report"});
  EXPECT_EQ(merged.exit_code, 1) << "the get came after the put: " << merged.output;
  EXPECT_EQ(call({"--merge", "report/client-1/operations.json", "report/client-2/operations.json"})
                .exit_code,
            1);
  EXPECT_EQ(call({"report/client-1/operations.json", "report/client-2/operations.json"}).exit_code,
            0);
}

// One operation of process 0 in EDN.
std::string edn_call(const char* f, const char* input, const char* output) {
  return fmt::format(
      "{{:process 0 :type :invoke :f :{0} :value {1}}}\n"
      "{{:process 0 :type :ok :f :{0} :value {2}}}\n",
      f, input, output);
}

TEST_F(Check, tries_the_initial_values_that_another_tools_history_suggests) {
  const auto expect = [&](const std::string& text, std::vector<std::string> flags, int code,
                          const std::string& words) {
    scratch.write("h", text);
    flags.emplace_back("h");
    const Result result = call(flags);
    EXPECT_EQ(result.exit_code, code) << text << result.output;
    EXPECT_TRUE(says(result, words)) << text << result.output;
  };
  const std::string zero = edn_call("read", "nil", "0") + edn_call("write", "0", "0");
  expect(zero, {}, 2, "--initial 0");
  expect(zero, {"--initial", "0"}, 0, "valid");
  expect(zero, {"--initial", "null"}, 1, "A value from the future");
  expect(zero, {"--model", "register"}, 1, "with --initial 0 it is valid");
  expect(zero + edn_call("write", "3", "3") + edn_call("read", "nil", "0"), {}, 1, "A stale read");
  expect(edn_call("read", "nil", "nil") + zero, {}, 1, "A value from the future");
  expect(edn_call("read", "nil", "7"), {}, 1, "with --initial 7 it is valid");
  expect(edn_call("get", "nil", "\"\"") + edn_call("put", "\"a\"", "\"a\""), {}, 0, "valid");
  const std::string counter = edn_call("read", "nil", "5") + edn_call("add", "1", "1");
  expect(counter, {"--checker", "counter"}, 1, "with --initial 5 it is valid");
  expect(counter, {"--checker", "counter", "--initial", "5"}, 0, "valid");
  const std::string transactions =
      edn_call("txn", "[[:r 1 nil] [:r 2 nil]]", "[[:r 1 0] [:r 2 0]]") +
      edn_call("txn", "[[:w 1 0]]", "[[:w 1 0]]");
  expect(transactions, {}, 2, "--initial 0");
  expect(transactions, {"--initial", "0"}, 0, "valid");
  const char* ours = R"({"index":0,"time":1,"type":"invoke","process":0,"f":"read","value":null}
{"index":1,"time":2,"type":"ok","process":0,"f":"read","value":0}
)";
  expect(ours, {}, 1, "A value that was never written");
}

TEST_F(Check, the_one_model_that_has_the_operations_is_taken) {
  scratch.write("kv.edn",
                "{:process 0 :type :invoke :f :append :key 1 :value \"a\"}\n"
                "{:process 0 :type :ok :f :append :key 1 :value \"a\"}\n"
                "{:process 0 :type :invoke :f :get :key 1 :value nil}\n"
                "{:process 0 :type :ok :f :get :key 1 :value \"a\"}\n");
  const Result taken = call({"kv.edn"});
  EXPECT_EQ(taken.exit_code, 0);
  EXPECT_TRUE(says(taken, "checked as a kv-map")) << taken.output;
  EXPECT_EQ(call({"kv.edn", "--model", "kv-map", "--initial", "\"\""}).exit_code, 0);
  scratch.write("queue.edn",
                "{:process 0 :type :invoke :f :enqueue :value 1}\n"
                "{:process 0 :type :ok :f :enqueue :value 1}\n"
                "{:process 0 :type :invoke :f :dequeue :value nil}\n"
                "{:process 0 :type :ok :f :dequeue :value 1}\n");
  const Result several = call({"queue.edn"});
  EXPECT_EQ(several.exit_code, 2);
  EXPECT_TRUE(says(several, "--model fifo-queue or unordered-queue; it starts empty"))
      << several.output;
}

// Two registers in one file, told apart by a field whose name nobody knows.
TEST_F(Check, a_verdict_that_another_reading_of_the_file_would_change_is_unknown) {
  const auto record = [](int client, const char* f, const char* value, int thing, int at) {
    return fmt::format(R"({{"client":{},"op":"{}","value":{},"thing":{},"start":{},"end":{}}})"
                       "\n",
                       client, f, value, thing, at, at + 1);
  };
  scratch.write("two.jsonl", record(1, "write", "1", 4, 1) + record(2, "read", "null", 5, 3));
  const Result open = call({"two.jsonl"});
  EXPECT_EQ(open.exit_code, 2) << open.output;
  EXPECT_TRUE(says(open, "the field \"thing\" may name the object")) << open.output;
  EXPECT_EQ(call({"two.jsonl", "--keyed", "no"}).exit_code, 1);
  // Whatever the field means, nobody wrote 7.
  scratch.write("wrong.jsonl", record(1, "write", "1", 4, 1) + record(2, "read", "7", 5, 3));
  EXPECT_EQ(call({"wrong.jsonl"}).exit_code, 1);
  scratch.write("right.jsonl", record(1, "write", "1", 4, 1) + record(2, "read", "1", 5, 3));
  EXPECT_EQ(call({"right.jsonl"}).exit_code, 0);
}

TEST_F(Check, writes_the_reports_that_a_run_writes) {
  const std::string stale =
      "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n"
      "{:process 1 :type :invoke :f :read :value nil}\n{:process 1 :type :ok :f :read :value "
      "nil}\n";
  scratch.write("stale.edn", stale);
  EXPECT_EQ(call({"stale.edn", "--html", "page.html"}).exit_code, 1);
  const std::string page = read_file(scratch.path() / "page.html");
  EXPECT_NE(page.find("A stale read"), std::string::npos);
  EXPECT_EQ(page.find("The run</h2>"), std::string::npos) << "nobody knows when anything happened";
  EXPECT_EQ(call({"stale.edn", "missing.edn", "--junit", "all.xml"}).exit_code, 1);
  const std::string suites = read_file(scratch.path() / "all.xml");
  EXPECT_NE(suites.find("<testsuite name=\"stale.edn\" tests=\"1\" failures=\"1\""),
            std::string::npos)
      << suites;
  EXPECT_NE(suites.find("<error message=\"cannot open missing.edn"), std::string::npos) << suites;
  EXPECT_EQ(call({"stale.edn", "stale.edn", "--html", "page.html"}).exit_code, 254);
}

}  // namespace
}  // namespace faultrig::end_to_end
