#include "reports/story/anomaly.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/history/timeline.hpp"

namespace faultrig {
namespace {

// Recognises a drawing; rows of processes above `core_processes` belong to the history only.
Anomaly recognised(std::string_view drawing, ProcessId core_processes = 100) {
  static std::vector<History> kept;
  kept.push_back(parse_timeline(drawing).history);
  NotLinearizable evidence;
  evidence.model = "cas-register";
  for (const Operation& operation : kept.back().operations()) {
    if (operation.process < core_processes) evidence.core.push_back(operation);
  }
  return recognise(evidence, kept.back().operations());
}

std::string told(const Anomaly& anomaly) {
  std::string text;
  for (const Sentence& sentence : anomaly.sentences) text += sentence.text + "\n";
  return text;
}

TEST(Anomaly, StaleRead) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1             |-write 2-|
p2                         |-read 1-|
p9                                    |-read 2-|
)",
                                     9);
  EXPECT_EQ(anomaly.shape, Shape::stale_read) << told(anomaly);
}

// Its writer never learnt the outcome, but somebody saw it before the newer write began.
TEST(Anomaly, AStaleReadOfAnUnansweredWrite) {
  const Anomaly anomaly = recognised(R"(
p0  |--------------------write 1--------------------?
p1     |-read 1-|
p2                 |-write 2-|
p1                              |-read 1-|
)");
  EXPECT_EQ(anomaly.shape, Shape::stale_read) << told(anomaly);
  EXPECT_NE(told(anomaly).find("read 1 from the register (line 3).\nWrite 2"), std::string::npos)
      << told(anomaly);
}

TEST(Anomaly, AStaleReadOfTheInitialValue) {
  const Anomaly anomaly = recognised(R"(
p1  |-write 2-|
p2              |-read null-|
)");
  EXPECT_EQ(anomaly.shape, Shape::stale_read) << told(anomaly);
  EXPECT_NE(told(anomaly).find("as if nothing had been written"), std::string::npos);
}

TEST(Anomaly, ACompareAndSetCanBeTheNewerWrite) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1             |-cas 1->2-|
p2                           |-read 1-|
)");
  EXPECT_EQ(anomaly.shape, Shape::stale_read) << told(anomaly);
}

TEST(Anomaly, ACasMismatchIsNotAWrite) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1             |-cas 5->2 => false-|
p2                                   |-read 2-|
)");
  EXPECT_EQ(anomaly.shape, Shape::phantom_value) << told(anomaly);
  EXPECT_NE(told(anomaly).find("No client ever wrote 2"), std::string::npos) << told(anomaly);
}

TEST(Anomaly, PhantomValue) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p2              |-read 7-|
)");
  EXPECT_EQ(anomaly.shape, Shape::phantom_value) << told(anomaly);
  EXPECT_NE(told(anomaly).find("No client ever wrote 7"), std::string::npos) << told(anomaly);
}

TEST(Anomaly, AFailedWriteThatWasSeen) {
  // The core holds no failed operations: the write is found in the history.
  const Anomaly anomaly = recognised(R"(
p2              |-read 7-|
p9  |-write 7--x
)",
                                     9);
  EXPECT_EQ(anomaly.shape, Shape::failed_write) << told(anomaly);
}

TEST(Anomaly, AValueFromTheFuture) {
  const Anomaly anomaly = recognised(R"(
p2  |-read 7-|
p3             |-write 7-|
)");
  EXPECT_EQ(anomaly.shape, Shape::future_value) << told(anomaly);
}

TEST(Anomaly, TwoCompareAndSetsFromOneValue) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1             |-cas 1->2-|
p2               |-cas 1->3-|
)");
  EXPECT_EQ(anomaly.shape, Shape::double_cas) << told(anomaly);
}

TEST(Anomaly, AValueThatWentBack) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1             |---------write 2-------------?
p2              |-read 2-|
p3                         |-read 1-|
)");
  EXPECT_EQ(anomaly.shape, Shape::value_went_back) << told(anomaly);
}

TEST(Anomaly, AnythingElseIsNotGivenAName) {
  // Two concurrent writes, seen in both orders: neither is certain to be older.
  const Anomaly anomaly = recognised(R"(
p0  |--write 1--|
p1  |--write 2--|
p2   |read 1|
p2           |read 2|
p3               |read 1|
)");
  EXPECT_EQ(anomaly.shape, Shape::unexplained) << told(anomaly);
  EXPECT_FALSE(anomaly.title.empty());
}

// Operations of a drawing, each answered by the node of its row: p1 -> n1.
Anomaly recognised_with_nodes(std::string_view drawing, std::size_t core_size) {
  const History history = parse_timeline(drawing).history;
  std::vector<Operation> operations(history.operations().begin(), history.operations().end());
  for (Operation& operation : operations) operation.node = "n" + std::to_string(operation.process);
  NotLinearizable evidence;
  evidence.model = "cas-register";
  evidence.core.assign(operations.begin(),
                       operations.begin() + static_cast<std::ptrdiff_t>(core_size));
  return recognise(evidence, operations);
}

TEST(Anomaly, AWriteIsLostWhenEveryNodeThatAnswersHasForgottenIt) {
  const Anomaly anomaly = recognised_with_nodes(R"(
p1  |-write 1-||-write 2-|            |-read 1-|
p2                         |-read 1-|
)",
                                                3);
  EXPECT_EQ(anomaly.shape, Shape::lost_write) << told(anomaly);
  EXPECT_NE(told(anomaly).find("n1 and n2 all returned older values"), std::string::npos)
      << told(anomaly);
}

// What a replica that lags behind shows is no lost write.
TEST(Anomaly, AReplicaThatIsBehindHasLostNothing) {
  const Anomaly others = recognised_with_nodes(R"(
p1  |-write 1-||-write 2-|
p2                         |-read 1-|
p3                                    |-read 1-|
)",
                                               3);
  EXPECT_EQ(others.shape, Shape::stale_read) << told(others);
  EXPECT_NE(told(others).find("n2 and n3 returned older values, so the write may have been lost"),
            std::string::npos)
      << told(others);
  const Anomaly seen = recognised_with_nodes(R"(
p1  |-write 1-||-write 2-||-read 2-|
p2                                    |-read 1-|
p3                                                |-read 1-|
)",
                                             4);
  EXPECT_EQ(seen.shape, Shape::stale_read) << told(seen);
  EXPECT_EQ(told(seen).find("lost"), std::string::npos) << told(seen);
  const Anomaly replaced = recognised_with_nodes(R"(
p1  |-write 1-||-write 2-|            |-read 1-||-write 3-|
p2                         |-read 1-|
)",
                                                 3);
  EXPECT_EQ(replaced.shape, Shape::stale_read) << told(replaced);
}

TEST(Anomaly, AStaleReadOfAValueThatWasWrittenTwice) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-||-write 1-|
p1                         |-write 2-|
p2                                     |-read 1-|
p3                                                |-write 1-|
)");
  EXPECT_EQ(anomaly.shape, Shape::stale_read) << told(anomaly);
  // Here the second write of 1 may be what was read.
  const Anomaly explained = recognised(R"(
p0  |-write 1-|
p1               |-write 2-|
p2                            |-read 1-|
p3                     |-----write 1------|
p4                                          |-read 2-|
)");
  EXPECT_NE(explained.shape, Shape::stale_read) << told(explained);
}

TEST(Anomaly, AWriteThatBeganLaterHasNoPartInARead) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 1-|
p1               |-read 7-|
p2                           |-write 7--x
)");
  EXPECT_EQ(anomaly.shape, Shape::phantom_value) << told(anomaly);
  EXPECT_NE(told(anomaly).find("At that point, no client had written 7"), std::string::npos)
      << told(anomaly);
}

TEST(Anomaly, AFirstReadMayShowTheInitialValue) {
  const char* hint = "`faultrig check --model cas-register --initial 0`";
  const Anomaly first = recognised(R"(
p1  |-read 0-|
p0               |-write 1-|
p2                           |-write 0--x
)");
  EXPECT_EQ(first.shape, Shape::phantom_value);
  EXPECT_NE(told(first).find(hint), std::string::npos) << told(first);
  const Anomaly written_later = recognised(R"(
p1  |-read 0-|
p0               |-write 0-|
)");
  EXPECT_NE(told(written_later).find(hint), std::string::npos) << told(written_later);
  const Anomaly too_late = recognised(R"(
p0  |-write 1-|
p1               |-read 0-|
)");
  EXPECT_EQ(told(too_late).find("--initial"), std::string::npos) << told(too_late);
}

TEST(Anomaly, AValueThatDiffersOnlyInTypeIsNamed) {
  const Anomaly anomaly = recognised(R"(
p0  |-write 2-|
p1               |-read "2"-|
)");
  EXPECT_EQ(anomaly.shape, Shape::phantom_value);
  EXPECT_NE(told(anomaly).find("Only the type differs between the text \"2\" and the number 2"),
            std::string::npos)
      << told(anomaly);
}

Anomaly recognised_lock(const std::string& model, const std::string& drawing) {
  const History history = parse_timeline(drawing).history;
  NotLinearizable evidence;
  evidence.model = model;
  evidence.core.assign(history.operations().begin(), history.operations().end());
  return recognise(evidence, history.operations());
}

TEST(Anomaly, TwoHeldOneLock) {
  const std::string drawing =
      "p0  |--acquire \"a\"--|\n"
      "p1                      |--acquire \"b\"--|\n";
  const Anomaly mutex = recognised_lock("mutex", drawing);
  EXPECT_EQ(mutex.shape, Shape::held_by_two);
  EXPECT_NE(told(mutex).find("If \"a\" and \"b\" are different locks"), std::string::npos)
      << told(mutex);
  const Anomaly owned = recognised_lock("reentrant-lock", drawing);
  EXPECT_EQ(owned.shape, Shape::held_by_two);
  EXPECT_EQ(told(owned).find("different locks"), std::string::npos) << "there they are owners";
  const Anomaly released = recognised_lock("mutex", drawing + "p2               |--release--|\n");
  EXPECT_EQ(released.shape, Shape::unexplained);
}

TEST(Anomaly, TheFirstOfTwoHoldersMayHaveWaited) {
  const std::string waited =
      "p0  |-acquire-|    |-release-|\n"
      "p1              |----acquire----|\n";
  const std::string second = "p2                                  |-acquire-|\n";
  for (const char* model : {"mutex", "reentrant-lock", "fenced-lock", "semaphore"}) {
    const Anomaly anomaly = recognised_lock(model, waited + second);
    EXPECT_EQ(anomaly.shape, Shape::held_by_two) << model;
    ASSERT_EQ(anomaly.proof.size(), 2U) << model;
    EXPECT_EQ(anomaly.proof[0].process, 1) << model;
    EXPECT_EQ(anomaly.proof[1].process, 2) << model;
    const std::string overtaken =
        "p0  |----------------acquire----------------|\n"
        "p1      |-acquire-|  |-release-|\n";
    EXPECT_EQ(recognised_lock(model, overtaken).shape, Shape::unexplained) << model;
  }
}

TEST(Anomaly, AnotherClientsReleaseIsNamedIfItMayLieBetweenTheAcquires) {
  const auto names_release = [](const std::string& of_p2) {
    const std::string holders =
        "p0                          |--acquire--|\n"
        "p1                                                      |--acquire--|\n";
    const Anomaly anomaly = recognised_lock("fenced-lock", holders + of_p2 + "\n");
    EXPECT_EQ(anomaly.shape, Shape::held_by_two);
    return told(anomaly).find("A release by client 2") != std::string::npos;
  };
  EXPECT_TRUE(names_release("p2                                        |-release-|"));
  EXPECT_TRUE(names_release("p2                   |-release-|"));
  EXPECT_TRUE(names_release("p2" + std::string(60, ' ') + "|-release-|"));
  EXPECT_FALSE(names_release("p2  |-release-|"));
  EXPECT_FALSE(names_release("p2  |-acquire-|      |-release-|")) << "it was the previous holder";
}

TEST(Anomaly, AReentrantLockIsHeldUntilItsLastRelease) {
  const std::string twice = "p0  |-acquire-| |-acquire-| |-release-|";
  const std::string other = "\np1" + std::string(56, ' ') + "|-acquire-|\n";
  EXPECT_EQ(recognised_lock("reentrant-lock", twice + other).shape, Shape::held_by_two);
  EXPECT_EQ(recognised_lock("reentrant-lock", twice + " |-release-|" + other).shape,
            Shape::unexplained);
}

}  // namespace
}  // namespace faultrig
