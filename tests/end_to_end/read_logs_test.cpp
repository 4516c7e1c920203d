#include "runner/read_logs.hpp"
#include "harness/run/run_record.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "harness/node/host_wire.hpp"
#include "harness/run/node_logs.hpp"
#include "runner/captured_messages.hpp"
#include "runner/run_messages.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

struct LogFolder {
  fs::path path =
      fs::path(::testing::TempDir()) /
      ("logs-" + std::string(::testing::UnitTest::GetInstance()->current_test_info()->name()));
  LogFolder() {
    fs::remove_all(path);
    fs::create_directories(path / "nodes/n1");
  }
  ~LogFolder() { fs::remove_all(path); }
  void write(const char* file, const std::string& text) const {
    std::ofstream(path / file, std::ios::binary) << text;
  }
};

TEST(NodeLogs, EachLineHasTheTimeAtWhichItWasThere) {
  const LogFolder folder;
  folder.write("nodes/n1/log.txt", "one\ntwo\nthree\n");
  folder.write("nodes/n1/trace.jsonl",
               R"({"t":5,"node":"n1","seq":1,"event":"raft.commit","index":9})"
               "\n");
  folder.write("log-times.jsonl", R"({"time":100,"node":"n1","file":"log.txt","bytes":4})"
                                  "\n"
                                  R"({"time":200,"node":"n1","file":"log.txt","bytes":8})"
                                  "\n"
                                  R"({"time":150,"node":"n1","file":"trace.jsonl","bytes":64})"
                                  "\n{\"time\":3");
  const NodeLogs logs = read_node_logs(folder.path);
  ASSERT_EQ(logs.lines.size(), 4u);
  EXPECT_EQ(logs.lines[0].text, "one");
  EXPECT_EQ(logs.lines[1].text, "raft.commit {\"index\":9}");
  EXPECT_EQ(logs.lines[2].at, Time(200));
  EXPECT_EQ(logs.lines[3].at, Time(200)) << "written after the last look";
  EXPECT_EQ(logs.left_out, "");
}

// Whatever a program writes there, it is text and no bug of ours.
TEST(NodeLogs, TraceLinesThatAreNoObjectsAreShownAsTheyAreAndNamed) {
  const LogFolder folder;
  const std::string strange = "null\n[]\n5\n\"x\"\n[{\"event\":1}]\n\x1b[2J\n{\"event\":7}\n";
  folder.write("nodes/n1/trace.jsonl", strange + "\n{\"t\":1,\"ev{\"event\":\"a\"}\n{\"eve");
  folder.write("log-times.jsonl", R"({"time":1,"node":"n1","file":"trace.jsonl","bytes":9999})");
  const NodeLogs logs = read_node_logs(folder.path);
  ASSERT_EQ(logs.lines.size(), 9u);
  EXPECT_EQ(logs.lines[0].text, "null");
  EXPECT_EQ(logs.lines[4].text, "[{\"event\":1}]");
  EXPECT_EQ(malformed_trace_warning(folder.path, "n1"),
            "6 lines of n1's trace are not JSON objects and were skipped, starting with: null");
  folder.write("nodes/n1/trace.jsonl", "{\"event\":\"a\"}\n{\"eve");
  EXPECT_EQ(malformed_trace_warning(folder.path, "n1"), "") << "torn by a kill";
  EXPECT_EQ(malformed_trace_warning(folder.path, "n2"), "");
}

TEST(NodeLogs, WhatIsTracedAllTheTimeGivesWay) {
  const LogFolder folder;
  std::string trace;
  for (int i = 0; i < 90; ++i) trace += "{\"event\":\"append\"}\n";
  trace += "{\"event\":\"leads\"}\n";
  folder.write("nodes/n1/trace.jsonl", trace);
  folder.write("log-times.jsonl", R"({"time":1,"node":"n1","file":"trace.jsonl","bytes":9999})");
  const NodeLogs logs = read_node_logs(folder.path, nullptr, 10);
  ASSERT_EQ(logs.lines.size(), 1u);
  EXPECT_EQ(logs.lines[0].text, "leads");
  EXPECT_EQ(logs.left_out, "90 lines are left out: append");
}

TEST(NodeLogs, TheManifestSaysByWhichLinesANodeLeads) {
  const LogFolder folder;
  folder.write("nodes/n1/log.txt", "became leader in term 7\nnothing\n");
  folder.write("nodes/n1/trace.jsonl", "{\"event\":\"leads\",\"term\":8}\n{\"event\":\"x\"}\n");
  folder.write("log-times.jsonl", R"({"time":1,"node":"n1","file":"log.txt","bytes":99})"
                                  "\n"
                                  R"({"time":2,"node":"n1","file":"trace.jsonl","bytes":99})");
  TargetManifest manifest;
  manifest.leader_event = "leads";
  manifest.leader_log = R"(leader in term (\d+))";
  const NodeLogs logs = read_node_logs(folder.path, &manifest);
  ASSERT_EQ(logs.leaders.size(), 2u);
  EXPECT_EQ(logs.leaders[0].term, 7);
  EXPECT_EQ(logs.leaders[1].term, 8);
  EXPECT_EQ(logs.leaders[1].at, Time(2));
}

// A capture with one message that is sent at 5 ms, lost, sent again, and arrives at 9 ms.
class CaptureText {
 public:
  void add(std::uint32_t sequence, bool begins, const std::string& payload, std::int64_t time,
           bool delivered) {
    std::string packet(40, '\0');
    packet[0] = 0x45;
    packet[2] = static_cast<char>((40 + payload.size()) >> 8U);
    packet[3] = static_cast<char>(40 + payload.size());
    packet[9] = 6;
    for (unsigned i = 0; i < 4; ++i) packet[24 + i] = static_cast<char>(sequence >> (24 - 8 * i));
    packet[32] = 0x50;
    packet[33] = begins ? 2 : 16;
    packet += payload;
    std::string body = word(0) + word(static_cast<std::uint32_t>(time >> 32)) +
                       word(static_cast<std::uint32_t>(time)) +
                       word(static_cast<std::uint32_t>(packet.size())) +
                       word(static_cast<std::uint32_t>(packet.size())) + packet;
    while (body.size() % 4 != 0) body += '\0';
    body += word(2U | 4U << 16U) + word(delivered ? 1 : 2) + word(0);
    const std::string length = word(static_cast<std::uint32_t>(body.size() + 12));
    bytes += word(6) + length + body + length;
  }
  std::string bytes;

 private:
  static std::string word(std::uint32_t value) {
    return {reinterpret_cast<const char*>(&value), sizeof value};
  }
};

TEST(CapturedMessages, LeaveOnceAndArriveWhenTheirLastByteDoes) {
  const std::string line = R"({"src":"n1","dest":"n2","body":{"type":"hello"}})"
                           "\n";
  CaptureText capture;
  capture.add(99, true, "", 1'000'001, false);
  capture.add(100, false, line.substr(0, 10), 1'000'004, false);
  capture.add(110, false, line.substr(10), 1'000'005, false);
  capture.add(110, false, line.substr(10), 1'000'006, true);
  capture.add(100, false, line.substr(0, 10), 1'000'008, false);  // again
  capture.add(100, false, line.substr(0, 10), 1'000'009, true);
  capture.add(100 + static_cast<std::uint32_t>(line.size()), false, line, 1'000'010, false);
  MessageLog log(Time(1'000));
  read_captured_messages(capture.bytes, Time(1'000'000), log);
  ASSERT_EQ(log.messages().size(), 2u);
  EXPECT_EQ(log.messages()[0].sent, Time(5));
  EXPECT_EQ(log.messages()[0].arrived, Time(9));
  EXPECT_TRUE(log.messages()[1].is_lost);
  // Cut anywhere, and with any byte changed, it is still read to some end.
  for (std::size_t i = 0; i < capture.bytes.size(); ++i) {
    std::string damaged = capture.bytes;
    damaged[i] = static_cast<char>(damaged[i] ^ 0x55);
    MessageLog any(Time(1'000));
    read_captured_messages(damaged, Time(1'000'000), any);
    read_captured_messages(std::string_view(capture.bytes).substr(0, i), Time(1'000'000), any);
  }
}

TEST(CapturedMessages, AreLateByWhatTheFastestRequestSays) {
  std::vector<Operation> operations(3);
  for (std::size_t i = 0; i < operations.size(); ++i) {
    operations[i].process = i == 1 ? 2 : 1;
    operations[i].invoke_time = Time(10 + 10 * static_cast<std::int64_t>(i));
  }
  MessageLog log(Time(1'000));
  const auto send = [&](const char* from, std::int64_t at) {
    LoggedMessage message;
    message.from = from;
    message.sent = Time(at);
    log.sent(message);
  };
  send("c1", 15);
  send("n1", 16);
  send("c2", 24);
  send("c1", 37);
  EXPECT_EQ(capture_time_offset(log, operations), Time(4));
  EXPECT_EQ(capture_time_offset(log, {}), Time(0));
}

TEST(NodeLogs, TimesOfFoldersOutsideAreNotFollowed) {
  const LogFolder folder;
  folder.write("log.txt", "not a log of a node\n");
  folder.write("log-times.jsonl", R"({"time":1,"node":"..","file":"log.txt","bytes":9})");
  EXPECT_TRUE(read_node_logs(folder.path).lines.empty());
  EXPECT_TRUE(read_node_logs(folder.path / "nowhere").lines.empty());
}

TEST(RunRecord, IsReadBackAsItWasStored) {
  RunRecord record;
  record.repeat_with = "faultrig run x";
  record.ended = Time(77);
  record.convergence =
      ConvergenceRecord{Time(5), std::chrono::milliseconds(3), {}, "n1 lags", "n1"};
  record.interrupted.cause = StopCause::flood;
  record.environment_error = RunError{"n1 did not start", "n1"};
  record.rules = RulesRecord{{"a", "b"}, {"no time", "no event"}, {"no event"}};
  record.clocks.push_back({Time(9), {{"n1", std::chrono::nanoseconds(-4)}}});
  record.broken_invariants.push_back(
      {"one-vote", "n2 voted twice", {"why"}, Time(6), "n2", 12, true});
  record.simulation = SimulationRecord{"abc", 4, 5};
  record.nodes.push_back({"n1", "a", "nodes/n1/log.txt", {"last"}, {}, "exit 1"});
  note_end(record.nodes.back(), EndCause::too_slow);
  const Value stored = to_value(record);
  const Value again = to_value(run_record_from(stored));
  for (const char* name :
       {"repeat_with", "ended", "convergence", "clocks", "broken_invariants", "simulation", "nodes",
        "progress", "stopped_by", "unready", "rules", "environment_error"}) {
    EXPECT_EQ(*again.find(name), *stored.find(name)) << name;
  }
  EXPECT_FALSE(run_record_from(to_value(RunRecord())).environment_error);
  EXPECT_TRUE(run_record_from(Value()).nodes.empty());
  EXPECT_TRUE(run_record_from(Value::map({{"nodes", 7}, {"ended", "x"}})).nodes.empty());
}

TEST(RunRecord, OfBeforeCausesWereStoredSaysInWordsWhoAnsweredDifferently) {
  const std::string death = std::string("it threw: ") + answers_differ;
  const Value node = Value::map({{"name", "n1"}, {"deaths", Value::list({death})}});
  const RunRecord record = run_record_from(Value::map({{"nodes", Value::list({node})}}));
  EXPECT_EQ(record.nodes.at(0).end_causes, std::set{EndCause::differing_answers});
}

TEST(RunRecord, WordsDecideOnlyWhereNoFactWasStored) {
  RunRecord record;
  record.interrupted = "interrupted by SIGINT";
  record.broken_invariants.push_back({"stale-read", "n2 answers 4 to c7", {}, Time(6), "n2", 12});
  const RunRecord today = run_record_from(to_value(record));
  EXPECT_EQ(today.interrupted.cause, StopCause::other);
  EXPECT_FALSE(today.broken_invariants.at(0).is_about_answer);
  const Value broken = Value::list(
      {Value::map({{"what", "n2 answers 4 to c7"}}), Value::map({{"what", "n2 commits c"}})});
  const RunRecord old = run_record_from(
      Value::map({{"interrupted", record.interrupted.why}, {"broken_invariants", broken}}));
  EXPECT_EQ(old.interrupted.cause, StopCause::signal);
  EXPECT_TRUE(old.broken_invariants.at(0).is_about_answer);
  EXPECT_FALSE(old.broken_invariants.at(1).is_about_answer);
}

}  // namespace
}  // namespace faultrig
