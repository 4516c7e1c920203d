#include "experiment/log_buffering.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string_view>
#include <vector>

namespace faultrig {
namespace {

using namespace std::chrono_literals;

// The log is read once a second, and has an event in every 100 bytes.
std::optional<Time> buffered_since(const std::vector<std::size_t>& reads) {
  LogBuffering log;
  Time now{};
  for (const std::size_t bytes : reads) {
    log.note_read(bytes, now += 1s);
    for (std::size_t line = 0; line < bytes / 100; ++line) log.note_event("begun");
  }
  const auto events = log.buffered_events();
  return events.empty() ? std::nullopt : std::optional(events.at("begun"));
}

TEST(LogBuffering, blocks_after_silence_or_a_single_flush_make_all_times_uncertain) {
  EXPECT_EQ(buffered_since({0, 8192, 50, 0, 8192, 0, 3000}), Time{});
  EXPECT_EQ(buffered_since({0, 0, 4096, 0}), Time{});
  EXPECT_EQ(buffered_since({0, 0, 0, 900}), Time{});
}

TEST(LogBuffering, a_log_that_always_grows_by_blocks_is_uncertain_only_at_its_end) {
  EXPECT_EQ(buffered_since({8192, 8192, 12288, 8192, 8192, 0}), Time(4s));
}

TEST(LogBuffering, a_log_that_grows_by_lines_is_not_buffered) {
  EXPECT_EQ(buffered_since({100, 0, 900, 300, 5000, 200}), std::nullopt);
  EXPECT_EQ(buffered_since({900, 0, 0, 0, 0, 0, 0}), std::nullopt);
  EXPECT_EQ(buffered_since({0, 0, 100, 0}), std::nullopt);
}

TEST(LogBuffering, an_occasional_empty_line_after_an_event_suggests_a_shared_line) {
  const auto has_merged_lines = [](std::string_view lines) {
    LogBuffering log;
    for (const char line : lines) {
      log.note_line(line == ' ');
      if (line == 'e') log.note_event("begun");
    }
    return log.has_merged_lines();
  };
  EXPECT_TRUE(has_merged_lines("eeee eee"));
  EXPECT_TRUE(has_merged_lines("eeeex eee"));
  EXPECT_FALSE(has_merged_lines(" eeeexxx eee"));
  EXPECT_FALSE(has_merged_lines("e e e e "));
}

}  // namespace
}  // namespace faultrig
