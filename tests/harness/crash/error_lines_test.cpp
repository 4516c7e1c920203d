#include "harness/crash/error_lines.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <string>

namespace faultrig {
namespace {

TEST(ErrorLines, have_the_level_of_a_usual_logger) {
  for (const char* line :
       {"2024-05-01T10:00:00Z|00007|raft|ERR|gap", "ERROR:root:gap", "E0501 10:00:00.1 a.go:3] gap",
        R"({"ts":1.5,"level":"error","msg":"gap"})", "10:00:00 [7] FATAL:  gap", "fatal: gap"}) {
    EXPECT_TRUE(has_error_level(line)) << line;
  }
  for (const char* line : {"", "INFO the peer sent ERROR", "0 errors", "INTERRUPTED", "E12"}) {
    EXPECT_FALSE(has_error_level(line)) << line;
  }
}

TEST(ErrorLines, are_equal_across_nodes_folders_and_months) {
  EXPECT_EQ(line_signature("7:M 31 Dec 23:59:01.120 # Bad entry 4 in /a/nodes/n1/data/log.aof"),
            "Bad entry # in log.aof");
  EXPECT_EQ(line_signature("902:S 01 Jan 00:00:01.003 # Bad entry 71 in /b/c/log.aof"),
            "Bad entry # in log.aof");
}

TEST(ErrorLines, explain_an_exit_unless_a_healthy_start_has_them_too) {
  const std::string routine = "cannot set limit 1024";
  EXPECT_EQ(cause_of_exit({routine, "corrupt config", "bye"}, {line_signature(routine)}),
            "corrupt config");
  EXPECT_EQ(cause_of_exit({"loading", "short read"}, {}), "short read");
  EXPECT_EQ(cause_of_exit({routine}, {line_signature(routine)}), "");
}

RC_GTEST_PROP(ErrorLines, of_any_bytes_are_safe_to_print, (const std::string& text)) {
  ErrorLines lines;
  note_error_line("ERROR " + text, lines);
  RC_ASSERT(lines.size() == 1U);
  const std::string all = lines.begin()->first + lines.begin()->second + line_signature(text);
  RC_ASSERT(all.find_first_of("\x1b\n\r") == std::string::npos);
}

}  // namespace
}  // namespace faultrig
