// `faultrig check` on the files and folders of other tools: it needs no flags, and never says valid
// about something that it skipped.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

struct CheckImports : testing::Test {
  ScratchFolder scratch;

  void put(const std::string& file, const std::string& text) {
    std::filesystem::create_directories((scratch.path() / file).parent_path());
    scratch.write(file, text);
  }
  testing::AssertionResult gives(std::vector<std::string> arguments, int code,
                                 const std::string& words = "") {
    arguments.insert(arguments.begin(), "check");
    const Result result = faultrig(arguments, scratch.path());
    if (result.exit_code == code && result.output.find(words) != std::string::npos) {
      return testing::AssertionSuccess();
    }
    return testing::AssertionFailure() << "exit " << result.exit_code << ": " << result.output;
  }
  testing::AssertionResult text_gives(const std::string& text, int code,
                                      const std::string& words = "",
                                      std::vector<std::string> flags = {}) {
    put("text", text);
    flags.emplace_back("text");
    return gives(flags, code, words);
  }
};

std::string jepsen_call(int process, const char* f, const std::string& input,
                        const std::string& output, const char* more = "") {
  return fmt::format(
      "{{:process {0} :type :invoke :f :{1} :value {2} {4}}}\n"
      "{{:process {0} :type :ok :f :{1} :value {3} {4}}}\n",
      process, f, input, output, more);
}

std::string jepsen_log(const std::string& entries,
                       const std::vector<std::string>& operations = {}) {
  const std::string start = "2026-05-04 09:00:00,001{GMT}\tINFO\t[jepsen worker 0] ";
  std::string log =
      start + "jepsen.core: Running test:\n{:db #object[a.Db \"0x1\"]\n " + entries + "}\n";
  for (const std::string& one : operations) log += fmt::format("{}jepsen.print: {}\n", start, one);
  return log + start + "jepsen.core: Run complete, writing\n";
}

TEST_F(CheckImports, the_operations_choose_the_checker) {
  EXPECT_TRUE(
      text_gives(jepsen_call(0, "echo", "1", "{:type \"echo_ok\" :echo 1}"), 0, "--checker echo"));
  EXPECT_TRUE(text_gives(jepsen_call(0, "echo", "1", "{:type \"echo_ok\" :echo 2}"), 1));
  EXPECT_TRUE(text_gives(
      jepsen_call(0, "generate", "nil", "1") + jepsen_call(1, "generate", "nil", "1"), 1));
  const std::string late =
      jepsen_call(0, "broadcast", "1", "1") + jepsen_call(1, "read", "nil", "[]");
  EXPECT_TRUE(text_gives(late, 1, "Lost"));
  EXPECT_TRUE(text_gives(late + jepsen_call(1, "read", "nil", "[1]"), 0, "--checker set-full"));
  const std::string log = jepsen_log("", {"0\t:invoke\t:broadcast\t1", "0\t:ok\t:broadcast\t1",
                                          "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t[]"});
  put("test/jepsen.log", log);
  EXPECT_TRUE(gives({"test"}, 1));
  put("test/jepsen.log", log.substr(0, log.rfind("2026")));
  EXPECT_TRUE(gives({"test"}, 2, "interrupted"));
}

TEST_F(CheckImports, a_counter_may_lag_until_its_final_reads) {
  const std::string lags = jepsen_call(0, "add", "4", "4") + jepsen_call(1, "read", "nil", "nil") +
                           jepsen_call(1, "read", "nil", "0");
  EXPECT_TRUE(text_gives(lags, 1, "only 4 is possible"));
  EXPECT_TRUE(text_gives(lags + jepsen_call(1, "read", "nil", "4", ":final? true"), 0));
  EXPECT_TRUE(text_gives(lags + jepsen_call(1, "read", "nil", "0", ":final? true"), 1));
  put("g-counter/1/history.edn", lags);
  EXPECT_TRUE(gives({"g-counter/1"}, 2, "no final read"));
  for (const int last : {0, 4}) {
    put("test/jepsen.log",
        jepsen_log(
            ":workload :g-counter",
            {"0\t:invoke\t:add\t4", "0\t:ok\t:add\t4", "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t0",
             "1\t:invoke\t:read\tnil", fmt::format("1\t:ok\t:read\t{}", last)}));
    EXPECT_TRUE(gives({"test"}, last == 4 ? 0 : 1, "--consistency eventual"));
  }
}

TEST_F(CheckImports, the_log_names_the_consistency_model_even_if_gzipped) {
  put("test/history.edn", jepsen_call(0, "txn", "[[:append 1 1]]", "[[:append 1 1]]") +
                              jepsen_call(1, "txn", "[[:r 1 nil]]", "[[:r 1 []]]") +
                              jepsen_call(1, "txn", "[[:r 1 nil]]", "[[:r 1 [1]]]"));
  EXPECT_TRUE(gives({"test"}, 1));
  put("test/jepsen.log", jepsen_log(":consistency-models [:made-up]"));
  EXPECT_TRUE(gives({"test"}, 2, "consistency model made-up"));
  put("test/jepsen.log", "lein run test -w txn-list-append --consistency-models serializable\n");
  EXPECT_TRUE(gives({"test"}, 0, "--consistency serializable"));
  put("test/jepsen.log", jepsen_log(":consistency-models (:read-committed)"));
  ASSERT_EQ(run({"gzip", "test/jepsen.log", "test/history.edn"}, scratch.path()).exit_code, 0);
  EXPECT_TRUE(gives({"test"}, 0, "--consistency read-committed"));
  EXPECT_TRUE(gives({"test", "--consistency", "strict-serializable"}, 1));
}

TEST_F(CheckImports, reads_a_jepsen_log_in_json) {
  std::string log;
  for (const char* message : {R"(0\t:invoke\t:write\t1)", R"(0\t:ok\t:write\t1)", R"(two\nlines)",
                              R"(1\t:invoke\t:read\tnil)", R"(1\t:ok\t:read\tnil)"}) {
    log += fmt::format(R"({{"@timestamp":"2026-05-04T09:00:00.25+02:00","message":"{}",)"
                       R"("logger_name":"jepsen.util"}})"
                       "\n",
                       message);
  }
  EXPECT_TRUE(text_gives(log, 1, "(line 4)"));
}

TEST_F(CheckImports, versions_are_checked_or_named_as_skipped) {
  const auto record = [](int at, const char* input, const char* output) {
    return fmt::format(
        R"({{"ClientId":0,"Input":{{"Key":"k",{}}},"Call":{},"Output":{{{}}},"Return":{}}})"
        "\n",
        input, at, output, at + 1);
  };
  const char* first_put = R"("Op":1,"Value":"a","Version":0)";
  const char* get = R"("Op":0,"Version":0)";
  const std::string created = record(1, first_put, R"("Version":0,"Err":"OK")");
  EXPECT_TRUE(text_gives(created + record(3, first_put, R"("Version":0,"Err":"OK")"), 1,
                         "both succeeded on version 0"));
  EXPECT_TRUE(
      text_gives(created + record(3, get, R"("Version":0,"Err":"ErrNoKey")"), 1, "stale version"));
  EXPECT_TRUE(text_gives(
      created + record(3, R"("Op":1,"Value":"b","Version":1)", R"("Err":"ErrVersion")"), 1));
  EXPECT_TRUE(text_gives(created + record(3, first_put, R"("Err":"ErrVersion")") +
                             record(5, R"("Op":1,"Value":"b","Version":1)", R"("Err":"ErrMaybe")") +
                             record(7, get, R"("Value":"b","Version":2,"Err":"OK")"),
                         0));
  EXPECT_TRUE(text_gives(created + R"({"ClientId":1,"Inp)", 2, "a truncated record (line 2)"));
  const std::string written = jepsen_call(0, "write", "[7 [nil 3]]", "[7 [1 3]]");
  EXPECT_TRUE(text_gives(written + jepsen_call(1, "read", "[7 [nil nil]]", "[7 [1 3]]"), 0));
  EXPECT_TRUE(text_gives(written + jepsen_call(1, "read", "[7 [nil nil]]", "[7 [2 3]]"), 1));
  EXPECT_TRUE(text_gives(R"({"index":0,"time":0,"type":"invoke","process":0,"f":"write","value":1,)"
                         R"("version":0})"
                         "\n"
                         R"({"index":1,"time":1,"type":"ok","process":0,"f":"write","value":1,)"
                         R"("version":1})"
                         "\n",
                         2, "not checked"));
  const std::string unclear = jepsen_call(0, "write", "1", "1", ":version 2") +
                              jepsen_call(0, "read", "nil", "1", ":version 1");
  EXPECT_TRUE(text_gives(unclear, 2, "not checked: the field \"version\""));
  EXPECT_TRUE(text_gives(unclear, 0, "", {"--model", "register"}));
}

TEST_F(CheckImports, a_skipped_operation_leaves_the_verdict_open) {
  const std::string fine = jepsen_call(0, "add", "1", "1") + jepsen_call(0, "read", "nil", "[1]");
  EXPECT_TRUE(
      text_gives(fine + "{:process :auditor :type :ok :f :read :value []}\n", 2, "never invoke"));
  EXPECT_TRUE(text_gives("Output:\n" + fine + "{:f :read :value []}\n", 2,
                         "no process or outcome (line 6)"));
  EXPECT_TRUE(text_gives(fine + jepsen_call(0, "contains", "1", "false"), 2, "results of contains",
                         {"--checker", "set-full"}));
}

TEST_F(CheckImports, reads_the_requests_and_watches_of_an_etcd_report) {
  const auto request = [](int at, const std::string& input, const std::string& output) {
    return fmt::format(
        R"({{"ClientId":1,"Input":{{{}}},"Call":{},"Output":{{{},"Error":""}},"Return":{}}})"
        "\n",
        input, at, output, at + 1);
  };
  const auto create = [&](int revision, const std::string& value) {
    return request(10 * revision,
                   R"("Type":"txn","Txn":{"Conditions":[{"Key":"/a","ExpectedRevision":0}],)"
                   R"("OperationsOnSuccess":)"
                   R"([{"Type":"put-operation","Put":{"Key":"/a","Value":{"Value":")" +
                       value + R"("}}}]})",
                   fmt::format(R"("Txn":{{"Results":[{{}}]}},"Revision":{})", revision));
  };
  const auto list = [&](const std::string& option, const std::string& value) {
    return request(50, R"("Type":"range","Range":{"Start":"/","End":"0",)" + option + "}",
                   R"("Range":{"KVs":[{"Key":"/a","Value":{)" + value +
                       R"(},"ModRevision":2}],"Count":1},"Revision":2)");
  };
  const std::string other = "report/client-2/operations.json";
  put("report/client-1/operations.json", create(2, "aaaaaaaaaaaaaaaaaaaa"));
  put(other, list(R"("KeysOnly":false)", R"("Hash":932493001)"));
  EXPECT_TRUE(gives({"report"}, 0));
  put(other, create(3, "b"));
  EXPECT_TRUE(gives({"report"}, 1, "succeeded on the condition"));
  EXPECT_TRUE(gives({"report", "--model", "kv-map"}, 2, "not checked: the revisions"));
  put(other, list(R"("SortOrder":2)", ""));
  EXPECT_TRUE(gives({"report"}, 2, "not checked: requests with the option SortOrder"));
  put(other, list(R"("KeysOnly":true)", ""));
  EXPECT_TRUE(gives({"report"}, 0));
  put("report/client-3/watch.json", R"({"Request":{"Key":"/","Revision":1,"WithPrefix":true},)"
                                    R"("Responses":[{"IsProgressNotify":true,"Revision":2}]})");
  EXPECT_TRUE(gives({"report"}, 1, "missing watch event"));
  EXPECT_TRUE(text_gives(create(2, "a") + create(4, "b"), 2, "is missing some revisions"));
}

TEST_F(CheckImports, reads_the_events_of_porcupine) {
  const std::string calls = R"([{"Kind":false,"Value":{"op":"put","value":1},"Id":0},)"
                            R"({"Kind":false,"Value":{"op":"get"},"Id":1},)";
  const auto answer = [](int value, int id) {
    return fmt::format(R"({{"Kind":true,"Value":{{"value":{}}},"Id":{}}}])", value, id);
  };
  EXPECT_TRUE(text_gives(calls + answer(1, 1), 0));
  EXPECT_TRUE(text_gives(calls + answer(2, 1), 1));
  EXPECT_TRUE(text_gives(calls + answer(1, 5), 254, "Id 5 has no call"));
}

TEST_F(CheckImports, reads_the_tables_of_lincheck) {
  const auto table = [](const std::string& rows) {
    return "= Invalid execution results =\n| --- |\n| Thread 1 | Thread 2 |\n| --- |\n" + rows +
           "| --- |\n";
  };
  const std::vector<std::string> queue = {"--model", "fifo-queue"};
  const std::string offers = "| offer(1): true | poll(): null |\n";
  EXPECT_TRUE(text_gives(table(offers + "| poll(): 1 | |\n"), 0, "", queue));
  EXPECT_TRUE(text_gives(table(offers + "| poll(): null | |\n"), 1, "no interleaving", queue));
  EXPECT_TRUE(text_gives(table("| offer(1): true | poll(): null [1,0] |\n"), 1, "", queue));
  EXPECT_TRUE(
      text_gives(table("| offer(1): true | |\n| --- |\n| | poll(): null |\n"), 1, "", queue));
  EXPECT_TRUE(
      text_gives(table(offers + "| offer(2): false | |\n"), 2, "results of offer()", queue));
  EXPECT_TRUE(text_gives("| Thread 1 | Thread 2 |\n| --- |\n" + offers + "and so on\n", 2,
                         "ends without a rule", queue));
  EXPECT_TRUE(
      text_gives("| client | op | value | start | end |\n| Thread 1 | write | 1 | 1 | 2 |\n", 0))
      << "a plain table";
  EXPECT_TRUE(text_gives(table("| inc(): 1 | inc(): 1 |\n"), 1));
  EXPECT_TRUE(
      text_gives("Init part:\n[inc(): 1, inc(): 2]\nParallel part:\n| get(): 2 | inc(): 3 |\n", 0));
}

TEST_F(CheckImports, reads_tables_as_spreadsheets_save_them) {
  // The read returns nil, so the history is invalid exactly if the read starts after the write
  // ends.
  const auto times = [&](char mark, const std::vector<std::string>& cells, int code,
                         const char* words = "") {
    return text_gives(
        fmt::format("\"client\"{0}\"op\"{0}\"value\"{0}\"start\"{0}\"end\"{0}\"note\"\r\n"
                    "1{0}write{0}7{0}\"{1}\"{0}\"{2}\"{0}\"two\r\n\"\"lines\"\"\"\r\n"
                    "2{0}read{0}nil{0}\"{3}\"{0}\"{4}\"{0}\r\n",
                    mark, cells[0], cells[1], cells[2], cells[3]),
        code, words);
  };
  EXPECT_TRUE(times(';', {"0,5", "1,25", "1,5", "2"}, 1, "line 4"));
  EXPECT_TRUE(times(';', {"0,5", "1,5", "1,25", "2"}, 0));
  EXPECT_TRUE(times(';', {"1", "900", "1.250", "1.250.000"}, 1));
  EXPECT_TRUE(times(',', {"1", "900", "1,250", "1,250.5"}, 1));
  EXPECT_TRUE(times(',', {"1", "900", "1,250", "1,500"}, 254, "decimals or thousands"));
  EXPECT_TRUE(times(
      ';', {"01.02.2024 9:00:00", "02.02.2024 9:00:00", "01.03.2024 9:00:00,5", "01.03.2024 10:00"},
      1));
  EXPECT_TRUE(times(',',
                    {"1/2/2024 12:00:00 AM", "1/2/2024 11:00:00 AM", "1/2/2024 1:00:00 PM",
                     "1/2/2024 2:00:00 PM"},
                    1));
  EXPECT_TRUE(
      times(',', {"1/2/2024", "1/2/2024", "2/1/2024", "2/1/2024"}, 254, "day or the month"));
  EXPECT_TRUE(
      times(',', {"30 Apr 2024", "30-Apr-24 23:00", "May 1, 2024 1:00 AM", "1 May 2024 2:00"}, 1));
  EXPECT_TRUE(times(',', {"May 1", "May 2", "May 3", "May 4"}, 254, "is not a valid time"));
}

}  // namespace
}  // namespace faultrig::end_to_end
