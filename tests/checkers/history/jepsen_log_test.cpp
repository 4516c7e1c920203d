// Jepsen's and Maelstrom's lines: history.txt, the console, jepsen.log.
#include "checkers/history/imports/jepsen_log.hpp"

#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"

namespace faultrig {
namespace {

using Said = std::vector<std::string>;

Said said(const AnyHistory& read) {
  Said lines;
  for (const Operation& operation : read.history.operations()) lines.push_back(describe(operation));
  return lines;
}

std::string why_not(std::string_view text) {
  try {
    read_any_history(text, "h");
  } catch (const HistoryError& error) {
    return error.what();
  }
  return "";
}

TEST(JepsenLog, history_txt_with_tabs_or_what_became_of_them) {
  std::string text =
      "0\t:invoke\t:write\t[3 \"a b\"]\n"
      ":nemesis\t:info\t:start-partition\t:majority\n"
      "0\t:info\t:write\t[3 \"a b\"]\t:timeout\n"
      "1\t:invoke\t:read\t[3 nil]\n"
      "1\t:ok\t:read\t[3 \"a b\"]\n"
      "1\t:invoke\t:read\t[3 nil]\n"
      "1\t:fail\t:read\t[3 nil]\tconnection refused\n  at node n1\n"
      "1\t:invoke\t:read\t[3 nil]\n";
  const Said expected = {"[3] write \"a b\" (unknown)", "[3] read -> \"a b\"", "[3] read (failed)",
                         "[3] read (unknown)"};
  const AnyHistory read = read_any_history(text, "h");
  EXPECT_EQ(read.format, HistoryFormat::jepsen_log);
  EXPECT_EQ(said(read), expected);
  EXPECT_EQ(read.history.operations()[2].error, "connection refused");
  EXPECT_EQ(read.nemesis.size(), 1U);
  EXPECT_FALSE(has_times(read.history.operations()[0]));
  EXPECT_EQ(invocation_place(read.history.operations()[1]), "line 4");
  for (char& c : text) c = c == '\t' ? ' ' : c;
  EXPECT_EQ(said(read_any_history(text, "h")), expected);
}

TEST(JepsenLog, the_console_and_its_file_among_everything_else) {
  const std::string console =
      "INFO [2021-04-13 23:32:28,900] jepsen test runner - jepsen.core Running test:\n {:nodes 5}\n"
      "INFO [2021-04-13 23:32:29,000] jepsen worker 0 - jepsen.util 0\t:invoke\t:cas\t[0 1]\n"
      "INFO [2021-04-13 23:32:29,001] n1 - maelstrom.db Tearing down n1\n"
      "INFO [2021-04-13 23:32:29,250] jepsen worker 0 - jepsen.util 0\t:fail\t:cas\t[0 1]\n";
  const std::string file =
      "2021-04-13 23:32:28,900{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running test:\n"
      "2021-04-13 23:32:29,000{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:cas\t[0 1]\n"
      "2021-04-13 23:32:29,250{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:fail\t:cas\t[0 1]\n";
  for (const std::string& text : {console, file}) {
    const AnyHistory read = read_any_history(text, "h");
    EXPECT_EQ(read.format, HistoryFormat::jepsen_log);
    EXPECT_EQ(said(read), Said{"cas 0 -> 1 (failed)"}) << "what failed says nothing of the value";
    const Operation& cas = read.history.operations()[0];
    EXPECT_TRUE(has_times(cas));
    EXPECT_EQ(cas.invoke_time, Time(0));
    EXPECT_EQ(cas.complete_time, std::chrono::milliseconds(250));
  }
}

TEST(JepsenLog, refuses_what_is_no_operation_and_survives_a_cut_off_end) {
  const std::string invocation = "0\t:invoke\t:read\tnil\n";
  EXPECT_NE(why_not(invocation + "0\t:okay\t:read\t1\n").find("h:2:"), std::string::npos);
  EXPECT_NE(why_not(invocation + "0\t:ok\t:read\t[1\n").find("h:2: the value is not valid EDN"),
            std::string::npos);
  for (const char* end : {"0\t:ok\t:read\t[1", "0\t:ok\t:re", "0\t:o"}) {
    const AnyHistory torn = read_any_history(invocation + end, "h");
    EXPECT_EQ(said(torn), Said{"read (unknown)"}) << end;
    EXPECT_EQ(torn.warnings.size(), 1U) << end;
  }
}

TEST(LimoLog, a_stack_that_says_add_and_remove_is_a_stack) {
  const std::string calls = "[1] call add(5)\n[1] return\n[2] call remove\n[2] return 5\n";
  EXPECT_EQ(said(read_any_history("# @object atomic-stack\n" + calls, "h")),
            (Said{"push 5", "pop -> 5"}));
  EXPECT_EQ(said(read_any_history(calls, "h", ReadOptions{{}, Keyed::find_out, "stack"})),
            (Said{"push 5", "pop -> 5"}));
  EXPECT_EQ(said(read_any_history("# @object atomic-queue\n" + calls, "h")),
            (Said{"enqueue 5", "dequeue -> 5"}));
}

}  // namespace
}  // namespace faultrig
