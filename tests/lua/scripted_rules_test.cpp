#include "checkers/rules/scripted_rules.hpp"

#include <gtest/gtest.h>

#include "checkers/lua/lua_script.hpp"
#include "checkers/rules/rule_checker.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

class ScriptedRules : public testing::Test {
 protected:
  void SetUp() override { bring_lua_scripts(); }

  static RuleJudge judge_of(const std::string& text, const std::vector<NodeEvent>& events) {
    RuleJudge judge(read_rule_script({"mine.lua", text}), {3, true, {}});
    for (const NodeEvent& event : events) judge.take(event);
    judge.finish(std::chrono::seconds(9));
    return judge;
  }
  static NodeEvent voted(int at, const std::string& node, int term, const std::string& candidate) {
    return {node, "voted", Value::map({{"term", term}, {"candidate", candidate}}),
            milliseconds(at)};
  }
  static std::string refusal(const std::string& text) {
    try {
      read_rule_script({"mine.lua", text});
    } catch (const ScriptError& error) {
      return error.what();
    }
    return "";
  }
};

constexpr const char* one_vote = R"(
local votes = {}
rule("one vote a term", "voted", function(event)
  local ballot = event.node .. " in term " .. event.fields.term
  local before = votes[ballot]
  votes[ballot] = event.fields.candidate
  if before and before ~= event.fields.candidate then return ballot .. " voted for " .. before end
end))";

TEST_F(ScriptedRules, remember_what_they_have_seen) {
  const auto right = judge_of(one_vote, {voted(1, "n1", 1, "n2"), voted(2, "n1", 2, "n3")});
  EXPECT_TRUE(right.broken().empty());
  EXPECT_TRUE(right.unchecked_rules().empty());
  const auto wrong = judge_of(one_vote, {voted(1, "n1", 1, "n2"), voted(20, "n1", 1, "n3")});
  ASSERT_EQ(wrong.broken().size(), 1u);
  EXPECT_EQ(wrong.broken().front().rule, "one vote a term");
  EXPECT_EQ(wrong.broken().front().what, "voted at 0.020 s (n1): n1 in term 1 voted for n2");
  EXPECT_EQ(wrong.broken().front().node, "n1");
}

TEST_F(ScriptedRules, see_every_field_of_an_event_that_they_name_or_go_through) {
  const auto said = [](const std::string& body) {
    const RuleJudge judge = judge_of("rule('one', 'voted', function(event) " + body + " end)",
                                     {voted(20, "n1", 4, "n2")});
    return judge.broken().empty() ? "" : judge.broken().front().what;
  };
  const std::string begin = "voted at 0.020 s (n1): ";
  EXPECT_EQ(said("return event.name .. event.node .. event.time"), begin + "votedn10.02");
  EXPECT_EQ(said("return 'term ' .. event.fields.term"), begin + "term 4");
  EXPECT_EQ(
      said("local all = '' for key in pairs(event) do all = all .. key .. ' ' end return all"),
      begin + "fields name node time ");
}

TEST_F(ScriptedRules, forget_it_before_the_next_run) {
  const std::vector<Rule> rules = read_rule_script({"mine.lua", one_vote});
  for (const char* candidate : {"n2", "n3"}) {
    RuleJudge judge(rules, {3, true, {}});
    judge.take(voted(1, "n1", 1, candidate));
    EXPECT_TRUE(judge.broken().empty());
  }
}

TEST_F(ScriptedRules, may_judge_when_everything_has_been_said) {
  const std::string text =
      "local votes = 0\n"
      "rule('two votes', 'voted', function() votes = votes + 1 end, function(time)\n"
      "  if votes ~= 2 then return votes .. ' of ' .. run.nodes .. ' by ' .. time end\n"
      "end)";
  EXPECT_TRUE(judge_of(text, {voted(1, "n1", 1, "n1"), voted(1, "n2", 1, "n1")}).broken().empty());
  const auto wrong = judge_of(text, {voted(1, "n1", 1, "n1")});
  ASSERT_EQ(wrong.broken().size(), 1u);
  EXPECT_EQ(wrong.broken().front().what, "1 of 3 by 9.0");
}

TEST_F(ScriptedRules, that_meet_nothing_or_fail_are_not_kept) {
  EXPECT_EQ(
      judge_of(one_vote, {}).unchecked_rules(),
      std::vector<std::string>{"rule `one vote a term` was not tried: no node logged `voted`"});
  const auto failed =
      judge_of("rule('x', 'voted', function(event)\n  return event.fields.a.b\nend)",
               {voted(1, "n1", 1, "n2"), voted(2, "n1", 1, "n3")});
  EXPECT_TRUE(failed.broken().empty());
  EXPECT_EQ(failed.unchecked_rules(),
            std::vector<std::string>{"rule `x` was not checked: its function failed, mine.lua:2: "
                                     "attempt to index a nil value (field 'a')"});
}

TEST_F(ScriptedRules, files_that_have_none_are_refused) {
  EXPECT_NE(refusal("local x = 1").find("it defines no rules"), std::string::npos);
  EXPECT_NE(refusal("\nrule('x', function() end)").find("mine.lua:2: a rule is rule("),
            std::string::npos);
  EXPECT_NE(refusal("rule(").find("mine.lua:1: "), std::string::npos);
  EXPECT_NE(refusal("while true do end").find("mine.lua:1: it does not terminate"),
            std::string::npos);
}

}  // namespace
}  // namespace faultrig
