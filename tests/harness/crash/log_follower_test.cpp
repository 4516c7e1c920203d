#include "harness/crash/log_follower.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

namespace faultrig {
namespace {

struct GrowingLog {
  GrowingLog() { std::filesystem::remove(path); }
  ~GrowingLog() { std::filesystem::remove(path); }
  GrowingLog(const GrowingLog&) = delete;
  GrowingLog& operator=(const GrowingLog&) = delete;
  void append(const std::string& text, std::uint64_t max_bytes = 1'000'000) {
    std::ofstream(path, std::ios::app) << text;
    follower.read(max_bytes, keep);
  }

  std::filesystem::path path = testing::TempDir() + "followed-" + std::to_string(::getpid());
  LogFollower follower{path, 5};
  std::vector<std::string> lines;
  LogFollower::Sink keep = [this](std::string_view line) { lines.emplace_back(line); };
};

RC_GTEST_PROP(LogFollower, gives_the_same_lines_however_the_file_grows, ()) {
  const auto pieces = *rc::gen::container<std::vector<std::string>>(
      rc::gen::container<std::string>(rc::gen::element('a', 'b', 'c', '\0', '\n')));
  GrowingLog log;
  std::stringstream whole;
  for (const std::string& piece : pieces) {
    log.append(piece);
    whole << piece;
  }
  log.follower.finish_line(log.keep);
  std::vector<std::string> expected;
  for (std::string line; std::getline(whole, line);) expected.push_back(line.substr(0, 5));
  RC_ASSERT(log.lines == expected);
}

TEST(LogFollower, skips_the_middle_of_a_backlog_and_starts_over_after_truncation) {
  GrowingLog log;
  log.append("old\nmiddle\nnew\n", 8);
  EXPECT_EQ(log.follower.skipped_bytes(), 7U);
  std::filesystem::resize_file(log.path, 0);
  log.append("again\n");
  EXPECT_EQ(log.lines, (std::vector<std::string>{"old", "new", "again"}));
}

}  // namespace
}  // namespace faultrig
