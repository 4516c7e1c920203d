// Histories that tell what each session did, as tools write them that check levels of isolation.
#include <gtest/gtest.h>

#include "checkers/history/any_history.hpp"
#include "checkers/transactions/isolation_checker.hpp"

namespace faultrig {
namespace {

std::vector<std::string> sessions_in(const std::string& text) {
  const AnyHistory read = read_any_history(text, "h");
  EXPECT_EQ(read.format, HistoryFormat::sessions) << text;
  EXPECT_FALSE(read.has_real_time);
  std::vector<std::string> lines;
  for (const Operation& operation : read.history.operations()) {
    const bool has_failed = operation.outcome == Outcome::fail;
    lines.push_back(process_name(operation) + (has_failed ? " failed " : " ") +
                    (has_failed ? operation.input : operation.output).to_string());
  }
  return lines;
}

std::string session_refusal(const std::string& text) {
  try {
    read_any_history(text, "h", HistoryFormat::sessions);
  } catch (const HistoryError& error) {
    return error.what();
  }
  return "";
}

IsolationResult judged(const std::string& text, IsolationLevel level) {
  const AnyHistory read = read_any_history(text, "h");
  const TransactionHistory history =
      transaction_history(read.history.operations(), {}, true, read.has_real_time);
  return check_isolation(history, {}, {}, level);
}

using Sessions = std::vector<std::string>;

TEST(SessionHistory, four_spellings_say_the_same) {
  const Sessions expected = {R"(0 [["w",1,5],["r",2,null]])", R"(0 [["r",1,5]])",
                             R"(1 [["r",1,5],["w",2,7]])"};
  EXPECT_EQ(sessions_in("w(1,5,0,0)\nr(2,0,0,0)\nr(1,5,0,1)\nr(1,5,1,2)\nw(2,7,1,2)\n"), expected);
  EXPECT_EQ(sessions_in("w 1 5\nr 2 0\n---\nr 1 5\n===\nr 1 5\nw 2 7\n"), expected);
  EXPECT_EQ(sessions_in(R"([[{"events":[{"Write":{"variable":1,"version":5}},)"
                        R"({"Read":{"variable":2,"version":null}}],"committed":true},)"
                        R"({"events":[{"Read":{"variable":1,"version":5}}],"committed":true}],)"
                        R"([{"events":[{"Read":{"variable":1,"version":5}},)"
                        R"({"Write":{"variable":2,"version":7}}],"committed":true}]])"),
            expected);
  const Sessions by_name = {R"(0 [["w","x",5],["r","y",null]])", R"(0 [["r","x",5]])",
                            R"(1 [["r","x",5],["w","y",7]])"};
  EXPECT_EQ(sessions_in("[x:=5 y==?] [x==5]\n---\n[x==5 y:=7]\n"), by_name);
}

TEST(SessionHistory, what_failed_and_what_was_zero) {
  EXPECT_EQ(sessions_in("w(1,5,0,-1)\nr(1,5,1,0)\n"),
            (Sessions{R"(0 failed [["w",1,5]])", R"(1 [["r",1,5]])"}));
  EXPECT_EQ(sessions_in("[x:=5]! [x==?]\n"),
            (Sessions{R"(0 failed [["w","x",5]])", R"(0 [["r","x",null]])"}));
  // Where somebody wrote 0, a read of 0 saw that.
  EXPECT_EQ(sessions_in("w 1 0\n---\nr 1 0\nr 2 0\n"),
            (Sessions{R"(0 [["w",1,0]])", R"(0 [["r",1,0],["r",2,null]])"}));
  EXPECT_EQ(sessions_in(R"({"data":[[{"events":[{"write":false,"variable":3,"value":0,)"
                        R"("success":true},{"write":false,"variable":4,"value":1,)"
                        R"("success":false}],"success":true}]]})"),
            Sessions{R"(0 [["r",3,null]])"});
}

TEST(SessionHistory, what_is_none_is_refused_with_its_line) {
  const auto expect = [](const std::string& text, const std::string& words) {
    EXPECT_NE(session_refusal(text).find(words), std::string::npos) << session_refusal(text);
  };
  expect("r(1,5,0,3)\nr(1,5,0)\n", "h:2");
  expect("r 1 5\nr 1\n", "h:2");
  expect("r 1 5\nq 1 5\n", "`r key value`");
  expect("[x:=5]\n[x=5]\n", "`x=5` does not have the form");
  expect("[x:=5\n", "must be in brackets");
  expect(R"([[{"events":[{"Read":5}]}]])", "in transaction 1 is not a valid event");
  expect(R"([[{"events":[]},{"event":[]}]])", "transaction 2 is not a map");
  expect(R"([[{"events":[)", "not JSON");
  expect("hello\n", "expected sessions");
}

std::string eight_bytes(std::uint64_t number) {
  std::string bytes;
  for (int i = 0; i < 8; ++i) bytes += static_cast<char>(number >> (8 * i) & 0xFF);
  return bytes;
}

std::string bincode_text(const std::string& text) { return eight_bytes(text.size()) + text; }

std::string bincode_event(bool is_write, std::uint64_t variable, std::uint64_t value) {
  return static_cast<char>(is_write) + eight_bytes(variable) + eight_bytes(value) + '\1';
}

TEST(SessionHistory, bincode_of_dbcop) {
  const std::string time = bincode_text("2019-03-01T10:00:00.123+01:00");
  std::string content;
  for (int i = 0; i < 5; ++i) content += eight_bytes(2);
  content += bincode_text("made for this") + time + time + eight_bytes(2);
  content += eight_bytes(1) + eight_bytes(2) + bincode_event(true, 1, 5) +
             bincode_event(false, 2, 0) + '\1';
  content += eight_bytes(1) + eight_bytes(1) + bincode_event(false, 1, 5) + '\1';
  EXPECT_EQ(sessions_in(content), (Sessions{R"(0 [["w",1,5],["r",2,null]])", R"(1 [["r",1,5]])"}));
  EXPECT_THROW(read_any_history(content + "x", "h"), HistoryError);
  EXPECT_THROW(read_any_history(content.substr(0, content.size() - 1), "h"), HistoryError);
}

TEST(SessionHistory, nothing_is_said_of_real_time) {
  const std::string kept = "w 1 5\n===\nr 1 0\n";  // may have come first
  using enum IsolationLevel;
  EXPECT_EQ(judged(kept, strong_session_serializable)[strong_session_serializable],
            Validity::valid);
  const IsolationResult strict = judged(kept, strict_serializable);
  EXPECT_EQ(strict[strict_serializable], Validity::unknown);
  EXPECT_NE(strict.why_unknown.find("no real-time order"), std::string::npos);
  const std::string broken = "w 1 5\n---\nr 1 0\n";  // one session
  EXPECT_EQ(judged(broken, strict_serializable)[strict_serializable], Validity::invalid);
  EXPECT_EQ(judged(broken, strong_session_serializable)[strong_session_serializable],
            Validity::invalid);
}

TEST(SessionHistory, keys_of_other_histories_may_be_called_like_their_members) {
  const std::string text =
      R"({"index":0,"time":0,"process":0,"type":"invoke","f":"write","key":"data","value":1})"
      "\n"
      R"({"index":1,"time":1,"process":1,"type":"invoke","f":"write","key":"events","value":1})"
      "\n";
  EXPECT_EQ(read_any_history(text, "h").format, HistoryFormat::jsonl);
}

}  // namespace
}  // namespace faultrig
