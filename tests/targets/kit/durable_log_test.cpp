#include "targets/kit/durable_log.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

struct Note {
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Note::number));
};
using NoteLog = DurableLog<Note, std::string>;

const DiskWrite& only_write(const Effects& effects) {
  EXPECT_EQ(effects.all().size(), 1u);
  return std::get<DiskWrite>(effects.all().front());
}

std::vector<std::int64_t> recovered(const DiskImage& disk, Effects& effects) {
  std::vector<std::int64_t> numbers;
  NoteLog().recover(disk, effects, [&](const Note& note) { numbers.push_back(note.number); });
  return numbers;
}

TEST(DurableLog, hands_back_what_is_safe_in_order_and_once) {
  NoteLog log;
  log.add({1}, "a");
  Effects first, second;
  log.write_out(first);
  log.add({2}, "b");
  log.add({3}, "c");
  log.write_out(second);
  EXPECT_TRUE(second.all().empty());  // one write at a time
  EXPECT_TRUE(log.safe(only_write(first).id + 1).empty());
  auto safe = log.safe(only_write(first).id);
  ASSERT_EQ(safe.size(), 1u);
  EXPECT_EQ(safe[0].context, "a");
  log.write_out(second);
  safe = log.safe(only_write(second).id);
  ASSERT_EQ(safe.size(), 2u);
  EXPECT_EQ(safe[1].context, "c");
  EXPECT_TRUE(log.is_empty());
}

TEST(DurableLog, is_read_up_to_the_torn_end_which_is_cut_off) {
  NoteLog log;
  for (std::int64_t number = 1; number <= 3; ++number) log.add({number}, "");
  Effects written;
  log.write_out(written);
  const std::string bytes = only_write(written).bytes;
  for (std::size_t length = 0; length <= bytes.size(); ++length) {
    Effects effects;
    const auto numbers = recovered({{"log", bytes.substr(0, length)}}, effects);
    EXPECT_EQ(numbers.size(), length * 3 / bytes.size());
    if (effects.all().empty()) continue;
    const auto& repair = std::get<DiskWrite>(effects.all().back());
    Effects none;
    EXPECT_EQ(recovered({{"log", repair.bytes}}, none), numbers);
    EXPECT_TRUE(none.all().empty());
  }
}

TEST(DurableLog, without_syncs_hopes_for_the_best) {
  NoteLog log("log", false);
  log.add({1}, "a");
  Effects effects;
  log.write_out(effects);
  EXPECT_FALSE(only_write(effects).sync);
  EXPECT_EQ(log.take_unsynced().size(), 1u);
}

}  // namespace
}  // namespace faultrig
