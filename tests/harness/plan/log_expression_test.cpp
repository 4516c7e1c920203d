#include "harness/plan/log_expression.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <regex>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/random.hpp"

namespace faultrig {
namespace {

TEST(LogExpression, FindsTheNumberOfItsFirstGroup) {
  const LogExpression expression("became leader at term (\\w+)");
  EXPECT_EQ(expression.number_in("raft: became leader at term 17", 3), 17);
  EXPECT_EQ(expression.number_in("raft: became leader at term unknown", 3), 3);
  EXPECT_EQ(expression.number_in("raft: became follower at term 17", 3), std::nullopt);
}

TEST(LogExpression, WithoutANumberSaysWhatItWasTold) {
  EXPECT_EQ(LogExpression("leader").number_in("the leader", 3), 3);
  EXPECT_EQ(LogExpression("leader(, term (\\d+))?").number_in("the leader", 3), 3);
}

TEST(LogExpression, SearchesWhatATerminalShows) {
  const LogExpression expression(R"(^leader at term (\d+)$)");
  for (const char* line : {"leader at term 7\r", "leader at term 7\r\r", "\uFEFFleader at term 7",
                           "\033[1;32mleader\033[0m at term \033[36m7\033(B\033[m\r",
                           "\033]8;;file:///raft.go\033\\leader\033]8;;\a at term 7\033"}) {
    EXPECT_EQ(expression.exact_integer_in(line), 7) << line;
  }
  EXPECT_EQ(LogExpression(R"(term\D*(\d+))").exact_integer_in("term=\033[36m7"), 7);
  EXPECT_EQ(LogExpression("voted (?<for>[^ ]+)").fields_in("voted n2\r"),
            Value::map({{"for", "n2"}}));
}

TEST(LogExpression, ReadsNumbersWithThousandsSeparators) {
  for (const char* pattern : {R"(index (\d+))", R"(index ([\d,]+))"}) {
    EXPECT_EQ(LogExpression(pattern).exact_integer_in("12:00:01,500 index 1,088 of 9"), 1088);
    EXPECT_EQ(LogExpression(pattern).exact_integer_in("index 12,345,678"), 12'345'678);
  }
  const LogExpression expression(R"(index (\d+))");
  EXPECT_EQ(expression.exact_integer_in("index 1,08"), 1);
  EXPECT_EQ(expression.exact_integer_in("index 1,0888"), 1);
  EXPECT_EQ(expression.exact_integer_in("index 1088,123"), 1088);
}

TEST(LogExpression, MaySpellOutControlCharacters) {
  EXPECT_EQ(LogExpression(R"(term \x1b\[36m(\d+)\r$)").exact_integer_in("term \033[36m7\r"), 7);
}

TEST(LogExpression, SearchesLinesOfAnyLength) {
  const std::string line = std::string(1'000'000, '.') + "term 7";
  EXPECT_EQ(LogExpression(R"(.*term (\d+))").exact_integer_in(line), 7);
  EXPECT_EQ(LogExpression(R"(term (?!0)(\d+))").exact_integer_in(line), 7);
}

TEST(LogExpression, DoesNotBacktrack) {
  const std::string line = "snapshot of the state machine was written to the disk in time.";
  for (const char* pattern : {R"(^(\w+\s?)+ leads)", R"(^(?!debug)(\w+\s?)+ leads)"}) {
    const LogExpression::Search search = LogExpression(pattern).search(line);
    EXPECT_FALSE(search.fields || search.gave_up) << pattern;
  }
}

TEST(LogExpression, SaysWhenBacktrackingGivesUp) {
  EXPECT_TRUE(LogExpression("^.*(?=x)").search(std::string(1'000'000, 'a')).gave_up);
  EXPECT_EQ(LogExpression(R"((?<who>\w+) votes for \1)").fields_in("n2 votes for n2"),
            Value::map({{"who", "n2"}}));
}

// The reference is std::regex, which matched all patterns in earlier releases.
TEST(LogExpression, MatchesAsEcmaScriptDoes) {
  const std::vector<std::string> atoms = {
      "a",    "b",   " ",   ".",           "\\d",     "\\s",  "\\W",      "[^a]", "[]",      "[^]",
      "[a-]", "\\.", "\\z", "[[:alpha:]]", "\\u0061", "\xc3", "[\\b\\v]", "]",    "(?:a|ab)"};
  const std::vector<std::string> repeats = {"", "", "", "*", "+", "?", "*?", "{02}", "{1,2}?"};
  const std::vector<std::string> others = {"^", "$", "\\b", "\\B", "(?=a)", "(?!b)", "(?=[ab]1)"};
  constexpr std::string_view bytes = "aaabb1 .z]-\r\v\xc3";
  Random rng(1);
  const auto piece = [&] {
    return rng.below(6) == 0 ? rng.pick(others) : rng.pick(atoms) + rng.pick(repeats);
  };
  int matches = 0;
  for (int round = 0; round < 400; ++round) {
    const std::string before = piece(), inside = piece() + piece();
    const std::string after = ")" + (rng.below(8) == 0 ? "\\1" : piece());
    const LogExpression expression(fmt::format("{}(?<g>{}{}", before, inside, after));
    const std::regex reference(fmt::format("{}({}{}", before, inside, after));
    for (int lines = 0; lines < 30; ++lines) {
      std::string line;
      for (auto size = rng.below(9); size > 0; --size) line += bytes[rng.below(bytes.size())];
      std::smatch groups;
      const std::optional<Value> fields = expression.fields_in(line);
      const std::string plain = line.substr(0, line.find_last_not_of('\r') + 1);
      ASSERT_EQ(fields.has_value(), std::regex_search(plain, groups, reference) ||
                                        std::regex_search(line, groups, reference))
          << before << "(" << inside << after << " in " << line;
      if (!fields || !fields->find("g")->is_string()) continue;
      ASSERT_EQ(fields->find("g")->as_string(), groups[1].str())
          << before << "(" << inside << after << " in " << line;
      ++matches;
    }
  }
  EXPECT_GT(matches, 1'000);
}

TEST(LogExpression, NamesItsGroups) {
  const LogExpression expression(
      R"((\w+): (?:node )?(?<who>\w+) \(at (?<term>\d+)\)(, for (?<candidate>n[(?<1-9]+))?)");
  EXPECT_EQ(expression.fields_in("raft: node n1 (at 17), for n2"),
            Value::map({{"who", "n1"}, {"term", 17}, {"candidate", "n2"}}));
  EXPECT_EQ(expression.fields_in("raft: n1 (at 17)"), Value::map({{"who", "n1"}, {"term", 17}}));
  EXPECT_EQ(expression.fields_in("raft: n1"), std::nullopt);
  EXPECT_EQ(LogExpression("became leader").fields_in("n1 became leader"), Value::map({}));
}

TEST(LogExpression, RefusesWhatIsNone) {
  EXPECT_THROW(LogExpression("leader ("), std::invalid_argument);
  EXPECT_THROW(LogExpression("(?<=term )(?<term>1)"), std::invalid_argument);
  EXPECT_THROW(LogExpression(std::string(9'000, '(') + std::string(9'000, ')')),
               std::invalid_argument);
}

}  // namespace
}  // namespace faultrig
