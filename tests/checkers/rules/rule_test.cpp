// How rules are read, and what is said of texts that are none.
#include "checkers/rules/rule.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using Words = std::vector<std::string>;

std::string rule_error(const std::string& text) {
  try {
    rules_of(text);
  } catch (const RuleError& error) {
    return error.what();
  }
  return "";
}

TEST(Rule, one_value_for_each_combination_of_keys) {
  const Rule rule = read_rule("voted or stood: one candidate per term, node");
  EXPECT_EQ(rule.form, Rule::Form::one);
  EXPECT_EQ(rule.events, (Words{"voted", "stood"}));
  EXPECT_EQ(rule.field, "candidate");
  EXPECT_EQ(rule.keys, (Words{"term", "node"}));
  EXPECT_EQ(rule.name, "voted or stood: one candidate per term, node");
  EXPECT_EQ(read_rule("voted: one candidate per term and node").keys, rule.keys);
  EXPECT_TRUE(read_rule("elected: one node").keys.empty());
}

TEST(Rule, a_sentence_may_say_what_it_protects) {
  const Rule rule = read_rule("one-vote = voted: one candidate per term # Two leaders: never.");
  EXPECT_EQ(rule.name, "one-vote");
  EXPECT_EQ(rule.keys, Words{"term"});
  EXPECT_EQ(rule.purpose, "Two leaders: never.");
}

TEST(Rule, numbers_that_go_one_way) {
  EXPECT_EQ(read_rule("granted: token grows per lock").form, Rule::Form::grows);
  const Rule rule = read_rule("promised: ballot never falls");
  EXPECT_EQ(rule.form, Rule::Form::never_falls);
  EXPECT_EQ(rule.field, "ballot");
}

TEST(Rule, what_others_said_before_and_after) {
  const Rule after = read_rule("committed: after appended by a majority with the same index, term");
  EXPECT_EQ(after.form, Rule::Form::after);
  EXPECT_EQ(after.quorum, Rule::Quorum::majority);
  EXPECT_EQ(after.others, Words{"appended"});
  EXPECT_EQ(after.keys, (Words{"index", "term"}));
  EXPECT_EQ(read_rule("read: after written with the same key").quorum, Rule::Quorum::one);
  EXPECT_EQ(read_rule("counted: after appended by half of the others").quorum,
            Rule::Quorum::half_of_others);
  const Rule all = read_rule("decided: after agreed by all members with the same id");
  EXPECT_EQ(all.quorum, Rule::Quorum::listed);
  EXPECT_EQ(all.list, "members");
  EXPECT_EQ(all.keys, Words{"id"});
  const Rule then = read_rule("asked: then answered or refused within 500ms with the same id");
  EXPECT_EQ(then.within, milliseconds(500));
  EXPECT_EQ(then.others, (Words{"answered", "refused"}));
  EXPECT_EQ(read_rule("healed: then elected within 2s").within, seconds(2));
  EXPECT_FALSE(then.counts_from_healing);
  const Rule healed = read_rule("asked: then answered within 2s of healing with the same id");
  EXPECT_TRUE(healed.counts_from_healing);
  EXPECT_EQ(healed.keys, Words{"id"});
}

TEST(Rule, what_reaches_what_was_said_before_it) {
  const Rule rule =
      read_rule("became_leader: last reaches index of committed with a lower term per group");
  EXPECT_EQ(rule.form, Rule::Form::reaches);
  EXPECT_EQ(rule.field, "last");
  EXPECT_EQ(rule.other_field, "index");
  EXPECT_EQ(rule.others, Words{"committed"});
  EXPECT_EQ(rule.order, "term");
  EXPECT_EQ(rule.keys, Words{"group"});
}

TEST(Rule, what_never_passes_what_others_have_reached) {
  const Rule rule = read_rule("read: offset never passes end of written per partition");
  EXPECT_EQ(rule.form, Rule::Form::never_passes);
  EXPECT_EQ(rule.field, "offset");
  EXPECT_EQ(rule.other_field, "end");
  EXPECT_EQ(rule.others, Words{"written"});
  EXPECT_EQ(rule.keys, Words{"partition"});
}

TEST(Rule, may_have_a_name) {
  const Rule rule = read_rule("one-primary = promoted: one node per view");
  EXPECT_EQ(rule.name, "one-primary");
  EXPECT_TRUE(rule.has_own_name);
  EXPECT_EQ(rule.events, Words{"promoted"});
  EXPECT_FALSE(read_rule("promoted: one node per view").has_own_name);
  EXPECT_FALSE(rule_error(" = promoted: one node per view").empty());
}

TEST(Rule, several_stand_between_semicolons) {
  EXPECT_EQ(split_rules(" raft ; granted: token grows;; my.lua "),
            (Words{"raft", "granted: token grows", "my.lua"}));
  EXPECT_TRUE(split_rules("").empty());
}

TEST(Rule, a_text_that_is_none_is_refused_with_what_is_wrong) {
  for (const char* text : {"",
                           ":",
                           "elected",
                           "elected:",
                           "elected: ",
                           "elected: node",
                           "elected: one",
                           "elected: one node per",
                           "elected: one node for term",
                           ": one node per term",
                           "elected led: one node per term",
                           "asked: then answered",
                           "asked: then answered within",
                           "asked: then answered within soon",
                           "asked: then answered within 0s",
                           "asked: then answered within 99999999s",
                           "asked: then answered within 9223372036854775807ms",
                           "committed: after",
                           "committed: after agreed by all",
                           "committed: after agreed by half",
                           "read: offset never passes",
                           "read: offset never passes end",
                           "asked: then answered within 2s of",
                           "granted: token grows lock",
                           "granted: token never",
                           "elected: last reaches index",
                           "elected: last reaches index of committed",
                           "elected: last reaches index of committed with a lower"}) {
    EXPECT_FALSE(rule_error(text).empty()) << text;
  }
  EXPECT_NE(rule_error("rafft").find("raft, paxos"), std::string::npos);
  EXPECT_NE(rule_error("granted: token shrinks").find("token grows per lock"), std::string::npos);
}

TEST(RuleSets, each_holds_rules_with_names_of_their_own) {
  for (const std::string& set : rule_set_names()) {
    const std::vector<Rule> rules = rules_of(set);
    EXPECT_FALSE(rules.empty()) << set;
    for (const Rule& rule : rules) EXPECT_EQ(rule.name.find(set + ": "), 0u) << rule.name;
  }
  EXPECT_EQ(rules_of("elected: one node per term").size(), 1u);
}

}  // namespace
}  // namespace faultrig
