// What a history must hold to show anything: neither those that show nothing pass, nor is a small
// one that shows something called empty.
#include "checkers/invariants/shown.hpp"

#include <gtest/gtest.h>

#include <string>

#include "checkers/history/timeline.hpp"

namespace faultrig {
namespace {

std::string missing_in(const std::string& drawing) {
  return what_was_not_shown(parse_timeline(drawing).history.operations());
}

// One process after the other: "write 1", "read nil" ...
std::string missing_in_turn(const std::vector<std::string>& operations) {
  std::string row = "p0 ";
  for (const std::string& operation : operations) row += " |--" + operation + "--|";
  return missing_in(row + "\n");
}

std::vector<std::string> many(const std::string& operation, std::size_t count = 10) {
  return std::vector<std::string>(count, operation);
}

TEST(Shown, AnAnswerThatCouldHaveBeenWrongIsEnough) {
  EXPECT_EQ(missing_in_turn({"write 1", "read 1"}), "");
  EXPECT_EQ(missing_in_turn({"[1] write 5", "[1] cas 5->6"}), "") << "a cas tells what it met";
  EXPECT_EQ(missing_in_turn({"[1] write 5", "[2] read nil"}), "") << "it might have said 5";
  EXPECT_EQ(missing_in_turn({"acquire", "release", "acquire"}), "");
  EXPECT_EQ(missing_in_turn({"enqueue 1", "dequeue => 1"}), "");
  EXPECT_EQ(missing_in("p0 |--write 1--?\np1       |--read 1--|\n"), "");
  EXPECT_EQ(missing_in_turn({"txn [[\"r\",1,null],[\"w\",2,1]] => [[\"r\",1,null],[\"w\",2,1]]",
                             "txn [[\"r\",2,null],[\"w\",1,1]] => [[\"r\",2,null],[\"w\",1,1]]"}),
            "")
      << "write skew";
  EXPECT_EQ(missing_in_turn({"frobnicate 1", "frobnicate 2"}), "") << "nobody knows what it does";
}

TEST(Shown, OneOperationIsAnExample) {
  EXPECT_EQ(missing_in_turn({"write 1"}), "");
  EXPECT_EQ(missing_in_turn({"read nil"}), "");
  EXPECT_EQ(missing_in("p0 |--write 1--| |--write 2--x\n"), "");
  EXPECT_EQ(missing_in_turn({"generate => 17"}),
            "only one ID was issued, so uniqueness was not tested");
  EXPECT_EQ(missing_in_turn({"generate => 17", "generate => 18"}), "");
}

TEST(Shown, WritesThatNobodyLookedAtShowNothing) {
  const std::string unseen = "no response shows whether any write took effect";
  EXPECT_EQ(missing_in_turn({"write 1", "write 2"}), unseen);
  EXPECT_EQ(missing_in_turn({"add 1", "add 2"}), unseen);
  EXPECT_EQ(missing_in_turn({"enqueue 1", "enqueue 2"}), unseen);
  EXPECT_EQ(missing_in("p0 |--write 1--| |--read--x\np1       |--read--?\n"), unseen);
  EXPECT_EQ(missing_in_turn({"txn [[\"append\",1,1]] => [[\"append\",1,1]]",
                             "txn [[\"append\",1,2]] => [[\"append\",1,2]]"}),
            unseen);
}

TEST(Shown, AnswersWithNothingToTellOfShowNothing) {
  EXPECT_EQ(missing_in_turn({"read nil", "read nil"}),
            "nothing was written: 2 responses showed only the initial state");
  EXPECT_NE(missing_in_turn({"dequeue => nil", "dequeue => nil"}), "");
  EXPECT_NE(missing_in_turn({"txn [[\"r\",1,null]] => [[\"r\",1,null]]",
                             "txn [[\"r\",2,null]] => [[\"r\",2,null]]"}),
            "");
  EXPECT_NE(missing_in("p0 |--write 1--x |--read nil--| |--read nil--|\n"), "");
}

// Some may come before any write. So many that never show one are a store that keeps nothing.
TEST(Shown, ManyAnswersWithoutATraceOfAWriteShowNothing) {
  const auto after = [](const std::string& write, std::vector<std::string> reads) {
    reads.insert(reads.begin(), write);
    return missing_in_turn(reads);
  };
  const std::string nothing = "none of 10 responses showed any written value";
  EXPECT_EQ(after("write 1", many("read nil")), nothing);
  EXPECT_EQ(after("write 1", many("read nil", 9)), "");
  EXPECT_EQ(after("add 1", many("read []")), nothing);
  EXPECT_EQ(after("add 1", many("read 0")), nothing) << "a counter that stays where it was";
  EXPECT_EQ(after("write 0", many("read 0")), "") << "what was written may look like nothing";
  const std::string transfer = "transfer {\"from\":0,\"to\":1,\"amount\":2}";
  std::vector<std::string> balances = many("read {\"0\":10,\"1\":10}");
  EXPECT_EQ(after(transfer, balances), nothing) << "a bank that moves no money";
  balances.back() = "read {\"0\":8,\"1\":12}";
  EXPECT_EQ(after(transfer, balances), "");
  std::vector<std::string> reads = many("read [[\"r\",1,null]] => [[\"r\",1,null]]");
  reads.back() = "read [[\"r\",2,null]] => [[\"r\",2,null]]";
  EXPECT_EQ(after("write [[\"w\",1,1]] => [[\"w\",1,1]]", reads), nothing);
}

TEST(Shown, ATransactionMustSeeTheWriteOfAnother) {
  const auto repeated = [](const std::string& write, const std::string& read) {
    return missing_in_turn(
        many("txn [" + write + R"(,["r",1,null]] => [)" + write + R"(,["r",1,)" + read + "]]"));
  };
  const std::string nothing = "none of 10 responses showed any written value";
  EXPECT_EQ(repeated(R"(["w",1,5])", "0"), nothing);
  EXPECT_EQ(repeated(R"(["w",1,5])", "5"), nothing);
  EXPECT_EQ(repeated(R"(["append",1,5])", "[5]"), nothing);
  EXPECT_EQ(repeated(R"(["append",1,5])", "[4,5]"), "");
  std::vector<std::string> zeros = many(R"(txn [["r",1,null]] => [["r",1,0]])");
  zeros.emplace_back(R"(txn [["w",1,0]] => [["w",1,0]])");
  EXPECT_EQ(missing_in_turn(zeros), "");
}

}  // namespace
}  // namespace faultrig
