#include "reports/story/story.hpp"

#include <gtest/gtest.h>

#include "checkers/history/timeline.hpp"
#include "checkers/transactions/transaction_checker.hpp"
#include "reports/story/anomaly.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

TEST(Story, AStaleReadIsToldSoThatARaftReaderUnderstandsIt) {
  StaleRun run;
  EXPECT_EQ(story(run.report()), R"(INVALID: linearizable
A stale read: key 17, answered by n2

  Write 38 was acknowledged by n2 at 2.904 s (process 0, event 1).
  Write 41 was acknowledged by n4 at 3.912 s (process 3, event 3).
  0.213 s later, process 7 read 38 from key 17 on n2 at 4.125 s (event 4).
  A read that starts after write 41 was acknowledged must return 41 or a later value.

Active faults at that time
  #2 partition-leader from 3.210 s to 6.000 s: n2 | n1 n3 n4 n5; the leader alone from its
     peers, in reach of every client (1203 packets dropped on 8 of 8 links)
     n2, which returned the impossible response, had been cut off for 0.915 s when the request was
     sent.
  #1 n5 was down (killed) from 2.800 s to 4.900 s (n5: 1 process ended)

The operations that prove it
  events  invoked  completed  process  node  operation
    0, 1  2.900 s    2.904 s        0  n2    write 38
    2, 3  3.908 s    3.912 s        3  n4    write 41
    4, 5  4.125 s    4.126 s        7  n2    read -> 38
  No order of these 3 operations explains these responses.

As a timeline that you can paste into a test file

check linearizable model=cas-register
p0  |--write 38--|
p3                   |--write 41--|
p7                                    |--read 38--|
----
invalid

Where the search gets stuck
  The longest legal order found has 2 of 6 operations; the register holds 41 then. None of these
  can come next:
    read -> 38 (process 7 on n2, event 4): the register holds 41, the read returned 38

Likely cause
  Stale reads often come from a node that responds without consulting the others: a leader that
  does not know it was replaced, or a lagging replica.

Bugs planted in this run: raft-stale-read-from-old-leader.
Reproduce with: faultrig run raft_kv --bug raft-stale-read-from-old-leader --seed 4711
)");
}

TEST(Story, WorksOnAHistoryAlone) {
  StaleRun run;
  Report report = run.report();
  report.record = nullptr;
  const std::string text = story(report);
  EXPECT_NE(text.find("A stale read: key 17, answered by n2"), std::string::npos);
  EXPECT_EQ(text.find("Active faults"), std::string::npos);
  EXPECT_EQ(text.find("Reproduce"), std::string::npos);
}

TEST(Story, AFaultWithoutEffectWasNotInForce) {
  StaleRun run;
  run.record.faults[0].took_effect = false;
  const std::string text = story(run.report());
  EXPECT_NE(text.find("#2 partition-leader from"), std::string::npos);
  EXPECT_EQ(text.find("n5 was down"), std::string::npos) << text;
  run.record.faults[1].took_effect = false;
  EXPECT_NE(story(run.report()).find("No fault was active at that time."), std::string::npos);
}

// A replay spells its cuts out; the story still knows a node that they cut off.
TEST(Story, ACutLinkByLinkCutsOffWhomItLeavesNoLink) {
  StaleRun run;
  Value::List links;
  for (const NodeRecord& node : run.record.nodes) {
    if (node.name == "n2") continue;
    links.emplace_back("n2 -> " + node.name);
    links.emplace_back(node.name + " -> n2");
  }
  FaultRecord& fault = run.record.faults[1];
  fault.kind = "partition-cut";
  fault.order = Value::map({{"links", Value(links)}});
  EXPECT_NE(story(run.report()).find("had been cut off for"), std::string::npos);
  links.pop_back();
  fault.order = Value::map({{"links", Value(links)}});
  EXPECT_EQ(story(run.report()).find("had been cut off for"), std::string::npos);
}

// What is said of the node that answered must be true of the kind of fault.
TEST(Story, SaysOnlyWhatTheFaultDidToTheNodeThatAnswered) {
  const auto told_with = [](const std::string& family, const std::string& kind,
                            const std::string& node, double ended) {
    StaleRun run;
    run.record.faults = {
        {1, family, kind, {node}, node, at_seconds(3), at_seconds(ended), true, {}}};
    return story(run.report());
  };
  const auto says = [](const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  };
  EXPECT_TRUE(
      says(told_with("partition", "partition-one", "n2", 6), "had been cut off for 1.125 s"));
  EXPECT_TRUE(says(told_with("partition", "partition-one-way", "n2", 6), "in one direction for"));
  EXPECT_TRUE(
      says(told_with("partition", "partition-one", "n2", 4), "had been reconnected 0.125 s"));
  EXPECT_TRUE(says(told_with("kill", "kill-one", "n2", 4), "had been restarted 0.125 s before"));
  EXPECT_TRUE(says(told_with("power", "power-one", "n2", 4), "had been restarted 0.125 s before"));
  EXPECT_TRUE(says(told_with("power", "power-one", "n2", 6), "n2 was without power from"));
  EXPECT_FALSE(says(told_with("clock", "clock-jump", "n2", 6), "impossible response, had"));
  EXPECT_TRUE(says(told_with("pause", "pause-one", "n2", 4), "had resumed 0.125 s before"));
  for (const char* kind : {"partition-bridge", "partition-majorities-ring", "partition-clients"}) {
    EXPECT_FALSE(says(told_with("partition", kind, "n2", 6), "impossible response")) << kind;
  }
  EXPECT_FALSE(says(told_with("packet", "packet-loss", "n2", 4), "impossible response"));
  EXPECT_FALSE(says(told_with("partition", "partition-one", "n3", 6), "impossible response"));
}

// Two writes seen in both orders: none of the shapes that have a name.
TEST(Story, AnImpossibleOrderWithoutANameIsStillToldInWords) {
  StaleRun run;
  std::vector<Operation> core = {
      make_operation(0, "write", 1, 1, Outcome::ok, 3.0, 3.5, "n1"),
      make_operation(1, "write", 2, {}, Outcome::info, 3.01, 4.01, "n2"),
      make_operation(2, "read", {}, 1, Outcome::ok, 3.1, 3.15, "n3"),
      make_operation(3, "read", {}, 2, Outcome::ok, 3.11, 3.16, "n4"),
      make_operation(2, "read", {}, 2, Outcome::ok, 3.2, 3.25, "n3"),
      make_operation(3, "read", {}, 1, Outcome::ok, 3.21, 3.26, "n4"),
  };
  number_events(core);
  run.operations = core;
  auto& proof = std::get<NotLinearizable>(run.verdicts[0].evidence);
  proof.core = core;
  EXPECT_EQ(lead(run.report()),
            "No order of 6 operations explains the responses that clients received: key 17");
  const std::string text = story(run.report());
  const std::string told = R"(INVALID: linearizable
No order of 6 operations explains the responses that clients received: key 17

  Write 1 was acknowledged by n1 at 3.500 s (process 0, event 10).
  Write 2 was sent to n2 at 3.010 s (event 1) by process 1, and its outcome is unknown.
  Process 2 read 1 from n3 at 3.100 s (event 2).
  Process 3 read 2 from n4 at 3.110 s (event 3).
  Process 2 read 2 from n3 at 3.200 s (event 6).
  Process 3 read 1 from n4 at 3.210 s (event 7).

)";
  EXPECT_EQ(text.substr(0, told.size()), told);
}

TEST(Story, TheDrawnCoreCanBeReadBack) {
  StaleRun run;
  const auto& proof = std::get<NotLinearizable>(run.verdicts[0].evidence);
  const Timeline timeline = parse_timeline(drawn_core(proof));
  EXPECT_EQ(timeline.checker, "linearizable");
  EXPECT_EQ(timeline.options.at("model"), "cas-register");
  EXPECT_EQ(timeline.history.operations().size(), 3u);
  EXPECT_EQ(timeline.expected, "invalid");
}

TEST(Story, UnknownGivesItsReasonsAndValidOneLine) {
  Verdict unknown;
  unknown.checker = "activity";
  unknown.reasons = {"no read ever succeeded"};
  const std::vector<Verdict> verdicts = {unknown};
  EXPECT_EQ(story({nullptr, {}, verdicts, Validity::unknown, 2}),
            "UNKNOWN: activity\n  - no read ever succeeded\n");
  EXPECT_EQ(story({nullptr, {}, {}, Validity::valid, 0}),
            "VALID: no anomalies found in 0 answered operations.\n");
}

TEST(Lead, IsWhatEndedTheRunEarly) {
  StaleRun run;
  Verdict unknown;
  unknown.checker = "activity";
  unknown.reasons = {"the history is empty"};
  run.verdicts = {unknown};
  Report report = run.report();
  report.validity = Validity::unknown;
  EXPECT_EQ(lead(report), "The history is empty");
  run.record.interrupted = "interrupted by SIGINT";
  EXPECT_EQ(lead(report), "Interrupted by SIGINT");
  run.record.connected.reset();
  run.record.recovered.reset();
  EXPECT_EQ(recovery_words(run.record),
            "healed at 10.450 s; not measured further: the run was interrupted");
  run.record.environment_error.emplace().message =
      "cannot get the target ready: node n1 exited unexpectedly (exit 1); the last lines of "
      "nodes/n1/log.txt:\n"
      "  no such file";
  EXPECT_EQ(lead(report), "Cannot get the target ready: node n1 exited unexpectedly (exit 1)");
}

TEST(Lead, IsAViolationEvenWhenTheRunWasCutShort) {
  StaleRun run;
  run.record.interrupted = "interrupted by SIGINT";
  EXPECT_EQ(lead(run.report()), "A stale read: key 17, answered by n2");
}

TEST(Summary, SaysWhatHappenedWhatWasDoneAndHowToRepeatIt) {
  StaleRun run;
  EXPECT_EQ(terminal_summary(run.report(), false), R"(INVALID  A stale read: key 17, answered by n2
  raft_kv, workload register, 5 nodes, 10 clients, 10.000 s on local, seed 4711, planted:
  raft-stale-read-from-old-leader

  checks       linearizable   INVALID key 17: no order of its 6 operations is possible
               activity       VALID   4 succeeded
  operations                        ok    fail unknown   ok under faults
               cas                   0       1       0                 0
               read                  2       0       0                 2
               write                 2       0       1                 2
  errors       1 x timed-out: no answer within 1000 ms
  faults       3 injected, 2 took effect
    #1    2.800 s to 4.900 s     kill-one n5 (n5: 1 process ended); ok during the fault: 2 read, 2
                                write
    #2    3.210 s to 6.000 s     partition-leader n2 | n1 n3 n4 n5; the leader alone from its
                                peers, in reach of every client (1203 packets dropped on 8 of 8
                                links); ok during the fault: 2 read, 1 write
    #3    7.000 s to 7.200 s     NO EFFECT partition-majorities-ring ring n4 n1 n3 n2 n5: every
                                node hears a majority, no two the same (no packet was dropped on
                                10 links); ok during the fault: nothing
  recovery     healed at 10.450 s; all links restored 0.150 s later; first success 0.450 s after
               healing
  files        runs/0007-raft_kv/report.html
               runs/0007-raft_kv/story.txt
               runs/0007-raft_kv/history.jsonl
  reproduce    faultrig run raft_kv --bug raft-stale-read-from-old-leader --seed 4711
)");
}

TEST(Summary, SaysInTheLineOfACheckWhatItsJudgeAssumed) {
  StaleRun run;
  run.verdicts = {make_transaction_checker(IsolationLevel::serializable)
                      ->check(parse_timeline("check serializable\n"
                                             "p0  |--txn [[\"r\",1,0]]--|\n"
                                             "p1                        |--txn [[\"w\",1,2]]--|\n")
                                  .history,
                              {})};
  const std::string text = terminal_summary(run.report(), false);
  EXPECT_NE(text.find("; assuming "), std::string::npos) << text;
}

TEST(Errors, AreCountedByWhatTheySay) {
  std::vector<Operation> operations(8);
  for (Operation& operation : operations) operation.outcome = Outcome::fail;
  operations[0].outcome = Outcome::ok;
  operations[0].error = "not a failure";
  operations[1].error = "b: had 7";
  operations[2].error = "a: no leader is known";
  operations[3].error = "b: had 12";
  operations[4].error = "a: no leader is known";
  operations[5].error = "b: had 3";
  operations[6].error = std::string(70, 'c');
  operations[7].error = "d\033[2J";
  EXPECT_EQ(frequent_errors(operations),
            (std::vector<std::string>{"3 x b: had 7 (numbers vary)", "2 x a: no leader is known",
                                      "1 x " + std::string(70, 'c'), "and 1 with other errors"}));
  EXPECT_TRUE(frequent_errors({}).empty());
  operations[1].error = "request 9f2c-ab01 failed";
  operations[2].error = "request c4e7-50dd failed";
  EXPECT_EQ(frequent_errors(std::span(operations).first(3)),
            std::vector<std::string>{"2 x request 9f2c-ab01 failed (numbers vary)"});
}

TEST(Errors, AreToldWhereTooLittleSucceeded) {
  StaleRun run;
  Verdict unknown;
  unknown.checker = "activity";
  unknown.reasons = {"no cas succeeded"};
  run.verdicts = {unknown};
  Report report{nullptr, run.operations, run.verdicts, Validity::unknown, 2};
  EXPECT_EQ(story(report),
            "UNKNOWN: activity\n"
            "  - no cas succeeded\n"
            "\n"
            "Why operations failed or had an unknown outcome\n"
            "  1 x timed-out: no answer within 1000 ms\n");
}

TEST(Summary, ColoursOnlyWhenAsked) {
  StaleRun run;
  EXPECT_EQ(terminal_summary(run.report(), false).find('\033'), std::string::npos);
  EXPECT_TRUE(terminal_summary(run.report(), true).starts_with("\033[1;31mINVALID\033[0m"));
}

TEST(Words, EvidenceOfEveryNodeInShort) {
  FaultRecord fault;
  EXPECT_EQ(evidence_words(fault), "");
  fault.targets = {"n1", "n2", "n3"};
  fault.evidence = {
      {"n1", "1 process ended"}, {"n2", "1 process ended"}, {"n3", "1 process ended"}};
  EXPECT_EQ(evidence_words(fault), "3 nodes: 1 process ended each");
  fault.evidence[2].what = "was running at the end";
  EXPECT_EQ(evidence_words(fault), "n1: 1 process ended; and 2 more");
  fault.evidence = {
      {"", "9 packets dropped on 2 of 2 links"}, {"n1 -> n2", "5"}, {"n2 -> n1", "4"}};
  EXPECT_EQ(evidence_words(fault), "9 packets dropped on 2 of 2 links");
}

TEST(Words, TimesListsAndWrapping) {
  EXPECT_EQ(seconds(at_seconds(1.2346)), "1.235 s");
  EXPECT_EQ(seconds(at_seconds(-0.2)), "-0.200 s");
  EXPECT_EQ(listed({"n1", "n2", "n3"}), "n1, n2 and n3");
  EXPECT_EQ(wrapped("aa bb cc", "  ", 7), "  aa bb\n  cc\n");
  EXPECT_EQ(wrapped("a-word-longer-than-the-line", " ", 7), " a-word-longer-than-the-line\n");
}

}  // namespace
}  // namespace faultrig
