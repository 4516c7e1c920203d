#include "reports/first_screen.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "reports/text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

const std::vector<NextStep> next = {
    {"page", "faultrig show runs/0007-raft_kv"},
    {"again", "faultrig run raft_kv --seed 4711", "It may differ."}};

std::string screen_of(const Report& report, std::size_t width = 98) {
  return first_screen(report, tell(report), {width, false, next});
}

TEST(FirstScreen, has_the_verdict_why_and_what_to_do_next) {
  StaleRun run;
  EXPECT_EQ(screen_of(run.report()), R"(INVALID: linearizable
A stale read: key 17, answered by n2

  Write 38 was acknowledged by n2 at 2.904 s (process 0, event 1).
  Write 41 was acknowledged by n4 at 3.912 s (process 3, event 3).
  0.213 s later, process 7 read 38 from key 17 on n2 at 4.125 s (event 4).
  A read that starts after write 41 was acknowledged must return 41 or a later value.

  active fault #2 partition-leader from 3.210 s to 6.000 s: n2 | n1 n3 n4 n5; the leader alone
               from its peers, in reach of every client (1203 packets dropped on 8 of 8 links)
               #1 n5 was down (killed) from 2.800 s to 4.900 s (n5: 1 process ended)
  likely cause Stale reads often come from a node that responds without consulting the others: a
               leader that does not know it was replaced, or a lagging replica.
  run          raft_kv, workload register, 5 nodes, 10 clients, 10.000 s on local, seed 4711,
               planted: raft-stale-read-from-old-leader
  operations   6: 4 ok, 1 failed, 1 unknown
  faults       3 injected, 2 took effect: 1 kill-one and 1 partition-leader

  page         faultrig show runs/0007-raft_kv
  again        faultrig run raft_kv --seed 4711
               It may differ.
)");
}

TEST(FirstScreen, of_a_valid_run_names_what_was_checked) {
  StaleRun run;
  for (Verdict& verdict : run.verdicts) verdict.validity = Validity::valid;
  Report report = run.report();
  report.validity = Validity::valid;
  const std::string text = screen_of(report);
  EXPECT_TRUE(text.starts_with("VALID  No anomalies found in ")) << text;
  EXPECT_NE(text.find("checks       linearizable and activity"), std::string::npos) << text;
}

TEST(FirstScreen, stays_one_whatever_was_found) {
  StaleRun run;
  Verdict broken;
  broken.checker = "invariants";
  broken.validity = Validity::invalid;
  broken.reasons = {std::string(5'000, 'x') + " broken"};
  run.verdicts.insert(run.verdicts.end(), 50, broken);
  run.record.warnings.assign(50, "a warning");
  const std::string text = screen_of(run.report());
  EXPECT_LE(std::ranges::count(text, '\n'), 45) << text;
}

TEST(FirstScreen, fits_the_terminal_and_breaks_no_command) {
  StaleRun run;
  std::istringstream lines(screen_of(run.report(), 60));
  for (std::string line; std::getline(lines, line);) {
    const bool is_command = line.find("faultrig ") != std::string::npos;
    EXPECT_TRUE(is_command || line.size() <= 60u) << line;
  }
}

TEST(FirstScreen, text_of_nodes_stays_text) {
  StaleRun run;
  run.record.warnings = {"n1 said \033[2J"};
  EXPECT_EQ(screen_of(run.report()).find('\033'), std::string::npos);
}

TEST(Warnings, about_the_verdict_come_before_most_routine_tracebacks) {
  RunRecord record;
  Crash routine;
  routine.message = "ConnectionResetError: Connection reset by peer";
  routine.nodes = {"api"};
  record.tracebacks.distinct.assign(8, routine);
  record.warnings = {"unknown outcomes may hide losses"};
  EXPECT_EQ(warnings_of(record).at(1), record.warnings.front());
}

}  // namespace
}  // namespace faultrig
