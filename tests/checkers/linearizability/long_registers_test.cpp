// Registers that are read in pieces, against the usual reader and checkers: on right and wrong
// histories, and on damaged ones.
#include "checkers/linearizability/long_registers.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/any_history.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/linearizability/linearizability_checker.hpp"
#include "tests/checkers/linearizability/random_history_support.hpp"

namespace faultrig {
namespace {

std::optional<Verdict> judged_in_pieces(const std::string& text,
                                        std::size_t* operations = nullptr) {
  std::size_t at = 0;
  const auto lines = [&](std::span<char> room) {
    const std::size_t got = text.copy(room.data(), room.size(), at);
    at += got;
    return got;
  };
  const auto history = read_long_registers(lines, "cas-register", Value(0));
  if (!history) return std::nullopt;
  if (operations != nullptr) *operations = history->operations;
  return check_long_registers(*history, {.threads = 1}, {});
}

// `keys`: 0 for none; else each operation is about one of so many.
std::vector<std::string> lines_of_registers(std::vector<Operation> operations, std::uint64_t keys,
                                            testing::Dice& dice) {
  for (Operation& operation : operations) {
    if (keys > 0) operation.key = Value(dice.below(keys));
    if (operation.outcome == Outcome::fail) operation.error = "caf\u00e9 \"closed\"";
  }
  std::vector<std::string> lines;
  for (const Event& event : events_of(operations)) lines.push_back(to_json_line(event) + '\n');
  return lines;
}

void damage_lines(std::vector<std::string>& lines, testing::Dice& dice) {
  const auto at = lines.begin() + static_cast<std::ptrdiff_t>(dice.below(lines.size()));
  const auto replace = [&](const std::string& old, const std::string& with) {
    if (const auto place = at->find(old); place != std::string::npos) {
      at->replace(place, old.size(), with);
    }
  };
  constexpr std::string_view letters = "0123456789-\",:[]{}x\n";
  switch (dice.below(8)) {
    case 0:
      lines.erase(at);
      return;
    case 1:
      lines.insert(at, to_json_line(Time(0), "kill", Value("n1")) + '\n');
      return;
    case 2:
      return replace("\"ok\"", dice.chance(1, 2) ? "\"info\"" : "\"invoke\"");
    case 3:
      return replace("\"write\"", "\"read\"");
    case 4:
      return replace("\"value\"", "\"result\"");
    case 5:
      lines.back().resize(dice.below(lines.back().size()));
      return;
    default:
      (*at)[dice.below(at->size())] = letters[dice.below(letters.size())];
  }
}

TEST(LongRegisters, are_never_of_another_opinion) {
  const auto checker = make_linearizability_checker("cas-register", Value(0));
  int valid = 0, invalid = 0, left = 0;
  for (std::uint64_t seed = 0; seed < 6'000; ++seed) {
    testing::Dice dice(seed);
    const testing::RandomHistory shape{.operations = 6 + static_cast<int>(dice.below(20)),
                                       .unique_values = dice.chance(1, 2),
                                       .unknown_percent = static_cast<int>(dice.below(2)) * 10,
                                       .failed_percent = static_cast<int>(dice.below(2)) * 10};
    std::vector<std::string> lines =
        lines_of_registers(testing::linearizable_history(shape, seed), dice.below(3), dice);
    if (dice.chance(2, 3)) damage_lines(lines, dice);
    std::string text;
    for (const std::string& line : lines) text += line;
    std::size_t operations = 0;
    const std::optional<Verdict> verdict = judged_in_pieces(text, &operations);
    ++(!verdict ? left : verdict->validity == Validity::valid ? valid : invalid);
    if (!verdict) continue;
    const AnyHistory read = read_any_history(text, "history.jsonl");
    ASSERT_EQ(read.history.operations().size(), operations) << text;
    ASSERT_TRUE(read.warnings.empty()) << text;
    ASSERT_EQ(ActivityChecker().check(read.history, {}).validity, Validity::valid) << text;
    ASSERT_EQ(checker->check(read.history, {.threads = 1}).validity, verdict->validity) << text;
  }
  EXPECT_GT(valid, 500);
  EXPECT_GT(invalid, 200);
  EXPECT_GT(left, 500);
}

TEST(LongRegisters, read_lines_that_cross_the_end_of_a_piece) {
  testing::Dice dice(1);
  std::string text;
  for (const std::string& line : lines_of_registers(
           testing::linearizable_history({.operations = 10'000, .clients = 5}, 1), 0, dice)) {
    text += line;
  }
  ASSERT_GT(text.size(), 1'000'000U);
  std::size_t operations = 0;
  EXPECT_EQ(judged_in_pieces(text, &operations).value().validity, Validity::valid);
  EXPECT_EQ(operations, 10'000U);
  EXPECT_FALSE(judged_in_pieces(text + std::string(1'000'000, ' ')).has_value());
}

}  // namespace
}  // namespace faultrig
