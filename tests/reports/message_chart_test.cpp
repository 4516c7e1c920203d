#include "reports/page/message_chart.hpp"

#include <gtest/gtest.h>

#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

// n2 votes for n1 and for n3 in term 6, between heartbeats and an older election.
struct Election {
  MessageLog log{at_seconds(3)};

  Election() {
    log.topics = [](std::string_view type, const Value& body) -> std::vector<std::string> {
      if (type == "heartbeat") return {};
      return {"term " + std::to_string(body.integer_or("term", 0))};
    };
    say("n1", "n2", "request_vote", 5, 0.1);
    for (int i = 0; i < 50; ++i) say("n1", "n2", "heartbeat", 6, 0.2 + 0.01 * i);
    say("n1", "n2", "request_vote", 6, 1.0);
    say("n2", "n1", "vote_reply", 6, 1.01);
    say("n3", "n2", "request_vote", 6, 2.0);
    say("n2", "n3", "vote_reply", 6, 2.01);
    log.lost(say("n1", "n3", "request_vote", 6, 2.02, false));
    log.mark({at_seconds(1.005), "n2", "raft.vote_granted", Value::map({{"term", 6}})});
  }
  MessageLog::Number say(const char* from, const char* to, const char* type, int term, double at,
                         bool arrives = true) {
    const Message message{from, to, Value::map({{"type", type}, {"term", term}})};
    const auto number = log.sent({from, to, at_seconds(at), std::nullopt, false, message});
    if (arrives) log.arrived(number, at_seconds(at + 0.002));
    return number;
  }
  MessageChoice choose() { return choose_messages(log, subject); }
  MessageSubject subject{"n2 voted for n1 and for n3 in term 6", "n2", at_seconds(2.1), {}};
};

TEST(MessageChart, FindsBothVotesOfAUsersProgramByTheirFields) {
  Election election;
  election.log.topics = nullptr;
  std::vector<std::string> drawn;
  for (const ChosenMessage& each : election.choose().messages) {
    drawn.push_back(each.message->from + " " + each.message->to + " " + each.label);
  }
  EXPECT_EQ(drawn,
            (std::vector<std::string>{"n1 n2 heartbeat, term 6", "n1 n2 request vote, term 6",
                                      "n2 n1 vote reply, term 6", "n3 n2 request vote, term 6",
                                      "n2 n3 vote reply, term 6", "n1 n3 request vote, term 6"}));
}

TEST(MessageChart, DrawsWhatWasSaidOfTheMatterAndNothingElse) {
  Election election;
  const MessageChoice choice = election.choose();
  ASSERT_EQ(choice.messages.size(), 5u);
  EXPECT_EQ(choice.messages[1].label, "vote reply, term 6");
  ASSERT_EQ(choice.marks.size(), 1u);
  EXPECT_EQ(choice.marks[0].label, "vote granted, term 6");
  const std::string chart = message_chart(choice, election.subject, "one-vote is broken");
  EXPECT_NE(chart.find("n2 to n1: vote reply, term 6"), std::string::npos);
  EXPECT_NE(chart.find("n2 to n3: vote reply, term 6"), std::string::npos);
  EXPECT_NE(chart.find("message lost"), std::string::npos);
  EXPECT_NE(chart.find("one-vote is broken"), std::string::npos);
  EXPECT_NE(chart.find("0.988 s later"), std::string::npos) << "the quiet second is folded";
}

TEST(MessageChart, KeepsTheLatestOfMany) {
  Election election;
  for (int i = 0; i < 40; ++i) election.say("n1", "n2", "request_vote", 6, 2.03 + 0.001 * i);
  const MessageChoice choice = election.choose();
  EXPECT_EQ(choice.messages.size(), 16u);
  EXPECT_EQ(choice.left_out, 29u);
  EXPECT_EQ(choice.messages.back().message->sent, at_seconds(2.069));
}

TEST(MessageChart, WordsThatNameNothingAreExplainedByTheStepItself) {
  Election election;
  election.subject.description = "n2 is in a state that cannot be";
  election.subject.until = at_seconds(2.002);  // when n2 took the second request
  const MessageChoice choice = election.choose();
  EXPECT_EQ(choice.messages.size(), 3u);
}

TEST(MessageChart, OperationsAreFollowedFromNodeToNode) {
  MessageLog log(at_seconds(9));
  const auto say = [&](const char* from, const char* to, Value body, double at) {
    log.arrived(log.sent({from, to, at_seconds(at), std::nullopt, false, {from, to, body}}),
                at_seconds(at + 0.001));
  };
  const StaleRun run;
  say("c3", "n4", Value::map({{"type", "write"}, {"key", 17}, {"value", 41}}), 3.909);
  say("n4", "n1", Value::map({{"type", "copy"}, {"key", 17}, {"value", 41}}), 3.910);
  say("n4", "n1", Value::map({{"type", "copy"}, {"key", 18}, {"value", 41}}), 3.911);
  say("c7", "n2", Value::map({{"type", "read"}, {"key", 17}}), 4.1251);
  const MessageSubject subject{"", "n2", at_seconds(4.2), {run.operations[1], run.operations[2]}};
  const MessageChoice choice = choose_messages(log, subject);
  ASSERT_EQ(choice.messages.size(), 3u);
  EXPECT_EQ(choice.messages[1].label, "copy, key 17, value 41");
}

TEST(MessageLog, KeepsTheLastOnesUpToItsEnd) {
  MessageLog log(at_seconds(10), 3);
  MessageLog::Number first = 0;
  for (int i = 0; i < 5; ++i) {
    const auto number = log.sent({"n1", "n2", at_seconds(i), std::nullopt, false, {}});
    if (i == 0) first = number;
  }
  EXPECT_EQ(log.sent({"n1", "n2", at_seconds(11), std::nullopt, false, {}}), 0u);
  log.arrived(first, at_seconds(1));  // no longer there
  log.lost(0);
  ASSERT_EQ(log.messages().size(), 3u);
  EXPECT_EQ(log.messages().front().sent, at_seconds(2));
  EXPECT_FALSE(log.messages().front().arrived);
}

}  // namespace
}  // namespace faultrig
