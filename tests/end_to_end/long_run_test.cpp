// Runs with --keep-last, and what they count by the hour.
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/store.hpp"
#include "runner/long_run/long_run.hpp"
#include "runner/read_logs.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::end_to_end {
namespace {

TEST(LongRun, drops_what_it_has_judged_and_can_be_judged_again) {
  const ScratchFolder scratch;
  const Result result = faultrig({"run", "raft_kv", "--nodes", "3", "-w", "queue", "--faults",
                                  "none", "--rate", "100", "--duration", "6s", "--keep-last", "1s"},
                                 scratch.path());
  ASSERT_EQ(result.exit_code, 0) << result.output;
  EXPECT_NE(result.output.find("earlier operations checked and discarded"), std::string::npos);
  const std::filesystem::path run = scratch.path() / "runs/latest";
  const Value record = parse_json(read_file(run / "run.json"));
  const std::int64_t dropped = record.find("dropped")->integer_or("operations", 0);
  const History kept = read_history_jsonl(read_file(run / "history.jsonl"), "kept").history;
  const auto of_main_phase = std::ranges::count_if(kept.operations(), [&](const Operation& one) {
    return one.complete_time.value_or(Time::max()) <= Time(record.integer_or("main_ended", 0));
  });
  const Value hour = parse_json(read_file(run / "hours.jsonl"));
  // Nothing is lost unjudged. The drain follows at once, so a few of its answers may count as well.
  EXPECT_GT(dropped, 0);
  EXPECT_GE(hour.integer_or("ok", 0) + hour.integer_or("fail", 0) + hour.integer_or("info", 0),
            dropped + of_main_phase);
  EXPECT_LE(hour.integer_or("ok", 0), dropped + std::ssize(kept.operations()));
  EXPECT_EQ(read_file(run / "nodes/n1/trace.jsonl").find('\0'), std::string::npos);
  EXPECT_EQ(faultrig({"check", "runs/latest"}, scratch.path()).exit_code, 0);
}

// It would take an hour otherwise.
TEST(LongRun, ends_at_a_certain_anomaly) {
  const ScratchFolder scratch;
  const Result result = faultrig({"run", "bank_2pc", "--bug", "tpc-read-no-lock", "--faults",
                                  "none", "--duration", "1h", "--keep-last", "1s"},
                                 scratch.path());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_NE(result.output.find("ended early"), std::string::npos) << result.output;
  EXPECT_EQ(faultrig({"check", "runs/latest"}, scratch.path()).exit_code, 1);
}

TEST(TraceCutter, leaves_whole_lines_with_their_times) {
  const ScratchFolder scratch;
  std::filesystem::create_directories(scratch.path() / "nodes/n1");
  const std::filesystem::path file = scratch.path() / "nodes/n1/trace.jsonl";
  LineFile trace(file), times(scratch.path() / log_times_file);
  TraceTrimmer cutter(scratch.path());
  for (std::int64_t second = 1; second <= 9; ++second) {
    trace.append(std::to_string(second));
    times.append(to_json(Value::map({{"time", second * 1'000'000'000},
                                     {"node", "n1"},
                                     {"file", "trace.jsonl"},
                                     {"bytes", 2 * second}})));
    if (second % 3 != 0) continue;
    cutter.mark();
    cutter.cut();
  }
  cutter.close(std::chrono::seconds(6));
  std::vector<std::string> lines;
  for_each_log_line(logs_of_run(scratch.path()).at(0), 0, [&](std::string_view line, Time at) {
    lines.emplace_back(line);
    EXPECT_EQ(line, std::to_string(at / std::chrono::seconds(1)));
  });
  // A mark may fall into a line, so the first one behind it goes as well.
  EXPECT_EQ(lines, (std::vector<std::string>{"8", "9"}));
}

}  // namespace
}  // namespace faultrig::end_to_end
