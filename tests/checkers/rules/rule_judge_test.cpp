#include "checkers/rules/rule_checker.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <optional>

#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const RuleJudge::Context simulated{3, true, {}};
const RuleJudge::Context live{3, false, milliseconds(200)};

NodeEvent event(int at_ms, const std::string& node, const std::string& name, Value::Map fields) {
  return {node, name, Value(std::move(fields)), milliseconds(at_ms)};
}

RuleJudge judge_of(const std::string& rule, const RuleJudge::Context& hearing,
                   const std::vector<NodeEvent>& events, Time end = seconds(60)) {
  RuleJudge judge({read_rule(rule)}, hearing);
  for (const NodeEvent& one : events) judge.take(one);
  judge.finish(end);
  return judge;
}

// Empty where the rule holds.
std::string broken_by(const std::string& rule, const RuleJudge::Context& hearing,
                      const std::vector<NodeEvent>& events, Time end = seconds(60)) {
  const RuleJudge judge = judge_of(rule, hearing, events, end);
  return judge.broken().empty() ? "" : judge.broken().front().what;
}

TEST(RuleJudge, two_leaders_of_one_term_are_named_with_their_times) {
  const std::vector<NodeEvent> events = {event(3'201, "n1", "became_leader", {{"term", 4}}),
                                         event(3'300, "n2", "became_leader", {{"term", 5}}),
                                         event(3'420, "n3", "became_leader", {{"term", 4}})};
  for (const auto& hearing : {simulated, live}) {
    EXPECT_EQ(broken_by("became_leader: one node per term", hearing, events),
              "became_leader with term 4: n1 at 3.201 s, then n3 at 3.420 s");
  }
}

TEST(RuleJudge, who_says_the_same_again_breaks_nothing) {
  EXPECT_EQ(broken_by("voted: one candidate per term, node", simulated,
                      {event(1, "n1", "voted", {{"term", 1}, {"candidate", "n2"}}),
                       event(2, "n1", "voted", {{"term", 1}, {"candidate", "n2"}}),
                       event(3, "n2", "voted", {{"term", 1}, {"candidate", "n3"}}),
                       event(4, "n1", "voted", {{"term", 2}, {"candidate", "n3"}})}),
            "");
}

TEST(RuleJudge, a_token_grows_and_a_ballot_may_stay) {
  const std::vector<NodeEvent> same = {event(1, "n1", "said", {{"number", 7}}),
                                       event(2, "n1", "said", {{"number", 7}})};
  EXPECT_NE(broken_by("said: number grows", simulated, same), "");
  EXPECT_EQ(broken_by("said: number never falls", simulated, same), "");
  const std::vector<NodeEvent> lower = {event(1, "n1", "said", {{"number", 7}}),
                                        event(2, "n2", "said", {{"number", 6}})};
  EXPECT_NE(broken_by("said: number never falls", simulated, lower), "");
  EXPECT_EQ(broken_by("said: number never falls", live, lower), "")
      << "live nobody knows which of two nodes was first";
  EXPECT_NE(
      broken_by("said: number grows", live,
                {event(1, "n1", "said", {{"number", 7}}), event(2, "n2", "said", {{"number", 7}})}),
      "")
      << "in whatever order";
}

TEST(RuleJudge, a_majority_must_have_said_it_before) {
  const std::string rule = "committed: after appended by a majority with the same index";
  const NodeEvent first = event(1, "n1", "appended", {{"index", 1}});
  const NodeEvent second = event(3, "n2", "appended", {{"index", 1}});
  const NodeEvent commit = event(2, "n1", "committed", {{"index", 1}});
  EXPECT_TEXT(broken_by(rule, simulated, {first, commit, second}));
  EXPECT_EQ(broken_by(rule, live, {first, commit, second}), "") << "it may have come in time";
  EXPECT_NE(broken_by(rule, live, {first, commit}), "");
  EXPECT_EQ(broken_by(rule, simulated, {first, second, commit}), "");
}

TEST(RuleJudge, a_majority_is_one_of_the_replicas_that_log_the_event) {
  const std::string rule = "committed: after appended by a majority";
  RuleJudge::Context context{7, false, {}};
  context.services = {{"kv-1", "kv"}, {"kv-2", "kv"}, {"kv-3", "kv"}};
  const NodeEvent first = event(1, "kv-1", "appended", {}),
                  commit = event(3, "api", "committed", {});
  EXPECT_EQ(broken_by(rule, context, {first, event(2, "kv-2", "appended", {}), commit}), "");
  EXPECT_TRUE(broken_by(rule, context, {first, commit}).ends_with("2 of 3 should have"));
}

TEST(RuleJudge, what_a_node_says_in_one_moment_may_stand_in_any_order) {
  const std::string rule = "proposed: after elected with the same node";
  const NodeEvent other = event(1, "n2", "elected", {});
  const NodeEvent elected = event(5, "n1", "elected", {}), late = event(6, "n1", "elected", {});
  const NodeEvent proposed = event(5, "n1", "proposed", {});
  EXPECT_EQ(broken_by(rule, simulated, {other, proposed, elected}), "");
  EXPECT_NE(broken_by(rule, simulated, {other, proposed, late}), "");
  EXPECT_NE(broken_by(rule, simulated, {other, proposed}), "");
}

TEST(RuleJudge, half_of_the_others_make_a_majority_with_the_one_that_speaks) {
  const std::string rule = "counted: after appended by half of the others with the same index";
  const auto appended = [](const char* node) { return event(1, node, "appended", {{"index", 1}}); };
  const NodeEvent counted = event(2, "n1", "counted", {{"index", 1}});
  for (const auto& hearing : {simulated, live}) {
    EXPECT_EQ(broken_by(rule, hearing, {appended("n2"), counted}), "");
    EXPECT_TEXT(broken_by(rule, hearing, {appended("n1"), counted}));
  }
}

TEST(RuleJudge, all_whom_the_event_names_must_have_spoken) {
  const std::string rule = "decided: after agreed by all members with the same id";
  const auto agreed = [](const char* node) { return event(1, node, "agreed", {{"id", 7}}); };
  const auto decided = [](Value::List members) {
    return event(2, "n3", "decided", {{"id", 7}, {"members", Value(std::move(members))}});
  };
  for (const auto& hearing : {simulated, live}) {
    EXPECT_EQ(broken_by(rule, hearing, {agreed("n1"), agreed("n2"), decided({"n1", "n2"})}), "");
    EXPECT_TEXT(broken_by(rule, hearing, {agreed("n1"), decided({"n1", "n2"})}));
    EXPECT_EQ(broken_by(rule, hearing, {agreed("n1"), event(2, "n3", "decided", {{"id", 7}})}), "")
        << "it names nobody";
  }
  EXPECT_EQ(judge_of(rule, simulated, {agreed("n1"), event(2, "n3", "decided", {{"id", 7}})})
                .unchecked_rules(),
            std::vector<std::string>{"rule `" + rule +
                                     "` was not tried: no `decided` had id and members"});
}

TEST(RuleJudge, time_may_begin_with_healing) {
  const std::vector<Rule> rules = {
      read_rule("asked: then answered within 1s of healing with the same id")};
  const auto asked = [](int at, int id) { return event(at, "n1", "asked", {{"id", id}}); };
  const auto answered = [](int at, int id) { return event(at, "n2", "answered", {{"id", id}}); };
  const auto is_broken = [&](const std::vector<NodeEvent>& events, const char* gone = "") {
    RuleJudge judge(rules, simulated);
    for (const NodeEvent& one : events) judge.take(one);
    judge.note_end(gone);
    judge.note_healed(seconds(10));
    judge.finish(seconds(12));
    return !judge.broken().empty();
  };
  EXPECT_FALSE(is_broken({asked(100, 1), answered(10'900, 1)}));
  EXPECT_TRUE(is_broken({asked(100, 1), answered(11'100, 1)}));
  EXPECT_TRUE(is_broken({asked(100, 1), asked(100, 2), answered(200, 2)}));
  EXPECT_FALSE(is_broken({asked(100, 1), asked(100, 2), answered(200, 2)}, "n1"));
  EXPECT_FALSE(is_broken({asked(11'500, 1), asked(100, 2), answered(200, 2)})) << "it has time";
}

TEST(RuleJudge, a_stall_of_the_host_excuses_only_as_much_delay_as_it_lasted) {
  const auto asked = [](int at, int id) { return event(at, "n1", "asked", {{"id", id}}); };
  const auto answered = [](int at, int id) { return event(at, "n1", "answered", {{"id", id}}); };
  const auto checked = [](const std::vector<NodeEvent>& events) {
    RuleJudge judge({read_rule("asked: then answered within 1s with the same id")}, live);
    judge.note_stall(seconds(1), seconds(4));
    for (const NodeEvent& one : events) judge.take(one);
    judge.finish(seconds(20));
    return judge;
  };
  const RuleJudge stalled = checked({asked(500, 1), answered(4'100, 1)});
  EXPECT_TRUE(stalled.broken().empty());
  ASSERT_EQ(stalled.unchecked_rules().size(), 1U);
  EXPECT_NE(stalled.unchecked_rules().front().find("did not run"), std::string::npos);
  EXPECT_EQ(checked({asked(500, 1), answered(5'000, 1)}).broken().size(), 1U);
  EXPECT_EQ(checked({asked(500, 1), answered(600, 2)}).broken().size(), 1U);
  const RuleJudge later = checked({asked(500, 1), answered(4'100, 1), asked(6'000, 2)});
  ASSERT_EQ(later.broken().size(), 1U);
  EXPECT_EQ(later.broken().front().at, seconds(6));
}

TEST(RuleJudge, nothing_passes_what_others_have_reached) {
  const std::string rule = "read: offset never passes end of written";
  const auto read = [](int at, int offset) {
    return event(at, "n1", "read", {{"offset", offset}});
  };
  const auto written = [](int at, int end) { return event(at, "n2", "written", {{"end", end}}); };
  EXPECT_EQ(broken_by(rule, simulated, {written(1, 5), read(2, 5), written(3, 7)}), "");
  EXPECT_TEXT(broken_by(rule, simulated, {written(1, 5), read(2, 6), written(3, 7)}));
  EXPECT_EQ(broken_by(rule, simulated, {written(1, 5), read(2, 6), written(2, 7)}), "")
      << "in one moment";
  EXPECT_EQ(broken_by(rule, live, {written(1, 5), read(2, 6), written(3, 7)}), "")
      << "it may have been written before";
  EXPECT_NE(broken_by(rule, live, {written(1, 5), read(2, 8), written(3, 7)}), "");
  EXPECT_EQ(judge_of(rule, simulated, {read(1, 5)}).unchecked_rules().size(), 1u);
}

TEST(RuleJudge, an_empty_node_is_not_bound_by_the_one_before_it) {
  RuleJudge judge(
      {read_rule("voted: one candidate per term, node"), read_rule("elected: one node per term")},
      simulated);
  judge.take(event(1, "n1", "voted", {{"term", 1}, {"candidate", "n2"}}));
  judge.take(event(1, "n1", "elected", {{"term", 3}}));
  judge.renew("n1");
  judge.take(event(2, "n1", "voted", {{"term", 1}, {"candidate", "n3"}}));
  judge.take(event(2, "n1", "elected", {{"term", 3}}));
  EXPECT_TRUE(judge.broken().empty());
  judge.take(event(3, "n1", "voted", {{"term", 1}, {"candidate", "n1"}}));
  EXPECT_EQ(judge.broken().size(), 1u);
}

TEST(RuleJudge, an_answer_must_come_in_time) {
  const std::string rule = "asked: then answered within 1s with the same id";
  const NodeEvent asked = event(100, "n1", "asked", {{"id", 7}});
  const auto answered = [](int at, int id) { return event(at, "n2", "answered", {{"id", id}}); };
  EXPECT_EQ(broken_by(rule, simulated, {asked, answered(1'100, 7)}), "");
  EXPECT_EQ(broken_by(rule, simulated, {asked, answered(1'101, 7)}),
            "asked with id 7 at 0.100 s (n1), and no `answered` within 1.000 s");
  EXPECT_EQ(broken_by(rule, live, {asked, answered(1'250, 7)}), "") << "events are heard late";
  EXPECT_NE(broken_by(rule, simulated, {asked, answered(300, 8)}), "");
  EXPECT_EQ(broken_by(rule, simulated, {asked}, milliseconds(900)), "") << "time was not up";
  EXPECT_EQ(judge_of(rule, simulated, {asked}, milliseconds(900)).unchecked_rules().size(), 1u);
}

TEST(RuleJudge, what_was_lost_accuses_nobody) {
  const std::string rules[] = {"committed: after appended by a majority with the same index",
                               "committed: then applied within 1s with the same index"};
  for (const std::string& rule : rules) {
    RuleJudge judge({read_rule(rule)}, live);
    judge.note_gap("n2");
    judge.take(event(1, "n1", "appended", {{"index", 1}}));
    judge.take(event(2, "n1", "committed", {{"index", 1}}));
    judge.finish(seconds(9));
    EXPECT_TRUE(judge.broken().empty()) << rule;
  }
}

TEST(RuleJudge, a_rule_that_met_nothing_says_so) {
  const std::string rule = "voted: one candidate per term, node";
  EXPECT_EQ(judge_of(rule, simulated, {event(1, "n1", "elected", {})}).unchecked_rules(),
            std::vector<std::string>{"rule `" + rule + "` was not tried: no node logged `voted`"});
  EXPECT_EQ(judge_of(rule, simulated, {event(1, "n1", "voted", {{"term", 1}})}).unchecked_rules(),
            std::vector<std::string>{"rule `" + rule +
                                     "` was not tried: no `voted` had candidate and term"});
  EXPECT_TRUE(
      judge_of(rule, simulated, {event(1, "n1", "voted", {{"term", 1}, {"candidate", "n2"}})})
          .unchecked_rules()
          .empty());
}

constexpr const char* complete_leaders =
    "became_leader: last reaches index of committed with a lower term";

NodeEvent elected(int at, const std::string& node, int term, int last) {
  return event(at, node, "became_leader", {{"term", term}, {"last", last}});
}
NodeEvent committed(int at, const std::string& node, int term, int index) {
  return event(at, node, "committed", {{"term", term}, {"index", index}});
}

TEST(RuleJudge, a_leader_has_what_was_committed_in_lower_terms) {
  const std::vector<NodeEvent> events = {elected(1, "n1", 1, 0), committed(5, "n1", 1, 4),
                                         elected(9, "n2", 3, 3)};
  for (const auto& hearing : {simulated, live}) {
    EXPECT_TEXT(broken_by(complete_leaders, hearing, events));
  }
  EXPECT_EQ(broken_by(complete_leaders, live, {events[0], events[2], events[1]}),
            broken_by(complete_leaders, live, events))
      << "whoever is heard first";
  EXPECT_EQ(broken_by(complete_leaders, live, {events[1], elected(9, "n2", 3, 4)}), "");
  EXPECT_EQ(broken_by(complete_leaders, live, {committed(5, "n1", 3, 4), elected(9, "n2", 3, 3)}),
            "")
      << "of the same term";
  EXPECT_EQ(judge_of(complete_leaders, live, {events[0]}).unchecked_rules(),
            std::vector<std::string>{"rule `" + std::string(complete_leaders) +
                                     "` was not tried: no node logged `committed`"});
}

RC_GTEST_PROP(RuleJudge, misses_no_leader_without_what_was_committed, ()) {
  std::vector<NodeEvent> events;
  const int count = *rc::gen::inRange(0, 9);
  for (int i = 0; i < count; ++i) {
    const int term = *rc::gen::inRange(1, 5), index = *rc::gen::inRange(0, 5);
    events.push_back(*rc::gen::arbitrary<bool>() ? elected(i, "n1", term, index)
                                                 : committed(i, "n2", term, index));
  }
  bool is_broken = false;
  for (const NodeEvent& leader : events) {
    for (const NodeEvent& other : events) {
      is_broken = is_broken || (leader.name == "became_leader" && other.name == "committed" &&
                                *other.fields.find("term") < *leader.fields.find("term") &&
                                *other.fields.find("index") > *leader.fields.find("last"));
    }
  }
  RC_ASSERT(broken_by(complete_leaders, simulated, events).empty() != is_broken);
}

TEST(RuleJudge, nobody_is_accused_where_no_node_ever_logs_the_other_event) {
  for (const std::string rule : {"asked: then answered within 1s", "asked: after invited"}) {
    for (const auto& hearing : {simulated, live}) {
      const RuleJudge judge = judge_of(rule, hearing, {event(1, "n1", "asked", {})});
      EXPECT_TRUE(judge.broken().empty()) << rule;
      ASSERT_EQ(judge.unchecked_rules().size(), 1u) << rule;
      EXPECT_NE(judge.unchecked_rules().front().find("no node logged"), std::string::npos);
    }
  }
}

TEST(RuleJudge, where_a_pattern_finds_nothing_is_told) {
  RuleJudge::Context hearing = live;
  hearing.patterns = {{"elected", "target.toml:12"}};
  EXPECT_TEXT(judge_of("elected: one node per term", hearing, {}).unchecked_rules());
}

// The stupid twin: all pairs of events.
bool is_broken(const Rule& rule, const std::vector<NodeEvent>& events) {
  const auto field = [](const NodeEvent& one, const std::string& name) {
    return name == "node" ? Value(one.node) : *one.fields.find(name);
  };
  for (std::size_t b = 0; b < events.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) {
      bool are_alike = true;
      for (const std::string& key : rule.keys) {
        are_alike = are_alike && field(events[a], key) == field(events[b], key);
      }
      if (!are_alike) continue;
      const Value before = field(events[a], rule.field), now = field(events[b], rule.field);
      if (rule.form == Rule::Form::one && now != before) return true;
      if (rule.form == Rule::Form::grows && now <= before) return true;
      if (rule.form == Rule::Form::never_falls && now < before) return true;
    }
  }
  return false;
}

RC_GTEST_PROP(RuleJudge, finds_what_all_pairs_of_events_show, ()) {
  const std::string text = *rc::gen::element<std::string>(
      "said: one x per y", "said: x grows per y, node", "said: x never falls per y",
      "said: one x per y, node", "said: one node per x");
  std::vector<NodeEvent> events;
  const int count = *rc::gen::inRange(0, 8);
  for (int i = 0; i < count; ++i) {
    const std::string node = *rc::gen::element<std::string>("n1", "n2");
    events.push_back(
        event(i, node, "said", {{"x", *rc::gen::inRange(0, 4)}, {"y", *rc::gen::inRange(0, 2)}}));
  }
  RC_ASSERT(broken_by(text, simulated, events).empty() != is_broken(read_rule(text), events));
}

}  // namespace
}  // namespace faultrig
