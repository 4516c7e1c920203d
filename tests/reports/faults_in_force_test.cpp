#include "reports/story/active_faults.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "reports/first_screen.hpp"
#include "reports/page/story_card.hpp"
#include "reports/words.hpp"
#include "tests/expected_text.hpp"
#include "tests/reports/run_support.hpp"

namespace faultrig {
namespace {

// A run on n1 whose faults and operations each test supplies.
struct FaultyRun : StaleRun {
  FaultyRun() { record.faults.clear(); }
  void inject(const std::string& kind, double from, double to, const std::string& node = "n1") {
    const int id = static_cast<int>(record.faults.size()) + 1;
    record.faults.push_back({id,
                             kind.substr(0, kind.find('-')),
                             kind,
                             {node},
                             node,
                             at_seconds(from),
                             at_seconds(to),
                             true,
                             {}});
  }
  void pause_every_second(int from, int to) {
    for (int at = from; at <= to; ++at) inject("pause-one", at, at + 0.1);
  }
  void violate(const std::string& property, std::vector<Operation> cited, bool are_projected) {
    BrokenProperties evidence;
    evidence.reads_are_projected = are_projected;
    evidence.findings = {{property, "it happened", {}, std::move(cited)}};
    evidence.counts = {{property, 1}};
    verdicts = {{"set-full", Validity::invalid, "", {property}, evidence, {}}};
  }
  std::vector<int> ranking() const {
    std::vector<int> ids;
    const Story told = tell(report());
    for (const ActiveFault& fault : told.chapters.at(0).faults.value_or(ActiveFaults())) {
      ids.push_back(fault.record->id);
    }
    return ids;
  }
};

void expect_part(const std::string& text, const std::string& part) {
  EXPECT_NE(text.find(part), std::string::npos) << part << "\n" << text;
}

TEST(ActiveFaults, the_one_that_overlaps_a_cited_operation_leads_in_every_report) {
  FaultyRun run;
  run.inject("partition-one", 1, 1.5);
  run.pause_every_second(2, 11);
  run.operations = {make_operation(0, "add", 5, {}, Outcome::ok, 1.1, 1.2, "n1"),
                    make_operation(1, "read", "final", {}, Outcome::ok, 12, 12.1, "n1")};
  number_events(run.operations);
  run.violate("duplicated", run.operations, false);
  const Report report = run.report();
  const Story told = tell(report);
  EXPECT_TEXT(told.chapters.at(0).when);
  const std::string screen = first_screen(report, told, {});
  expect_part(screen, "active fault #1 partition-one");
  expect_part(screen, "... and 8 more\n");
  expect_part(story(report), "Active faults at that time\n  #1 partition-one");
  expect_part(story(report), "  ... and 3 more\n");
  const std::string card = story_card(report, told.chapters.at(0), true);
  expect_part(card, "<h3>Active faults</h3>\n<ul><li>#1 partition-one");
  expect_part(card, "<summary>8 more</summary>");
  expect_part(card, ">#1 partition-one</text>");
  expect_part(card, ">7 more faults</text>");
}

TEST(ActiveFaults, a_loss_is_blamed_on_what_lies_between_the_last_good_read_and_the_first_bad_one) {
  FaultyRun run;
  run.inject("kill-one", 2, 2.5);  // the element survived it
  run.pause_every_second(3, 5);
  run.inject("packet-jitter", 5.9, 6.2);
  run.inject("kill-one", 6.3, 6.5);
  run.inject("kill-one", 8, 8.5);  // the element was already gone
  run.inject("partition-one", 8.9, 9.5);
  run.operations = {make_operation(0, "add", 5, {}, Outcome::ok, 1, 1.1, "n1"),
                    make_operation(1, "read", {}, Value::list({5}), Outcome::ok, 6, 6.1, "n1"),
                    make_operation(1, "read", {}, Value::list({}), Outcome::ok, 7, 7.1, "n1"),
                    make_operation(1, "read", {}, Value::list({}), Outcome::ok, 9, 9.1, "n1")};
  number_events(run.operations);
  run.violate("lost", {run.operations[0], run.operations[1], run.operations[3]}, true);
  EXPECT_EQ(run.ranking(), (std::vector{6, 5, 8, 7, 1, 4, 3, 2}));
}

TEST(ActiveFaults, a_good_read_counts_although_the_counterexample_leaves_it_out) {
  FaultyRun run;
  run.inject("kill-one", 2, 2.5);
  run.inject("kill-one", 4, 4.5);
  run.operations = {make_operation(0, "write", 5, 5, Outcome::ok, 1, 1.1, "n1"),
                    make_operation(1, "read", {}, 5, Outcome::ok, 3, 3.1, "n1"),
                    make_operation(1, "read", {}, {}, Outcome::ok, 5, 5.1, "n1")};
  number_events(run.operations);
  std::get<NotLinearizable>(run.verdicts.at(0).evidence).core = {run.operations[0],
                                                                 run.operations[2]};
  EXPECT_EQ(run.ranking(), (std::vector{2, 1}));
}

TEST(ActiveFaults, a_wrong_total_is_blamed_on_what_came_after_the_last_right_one) {
  FaultyRun run;
  run.inject("kill-one", 1, 1.5);
  run.inject("kill-one", 3, 3.5);
  run.operations = {make_operation(1, "read", {}, {}, Outcome::ok, 2, 2.1, "n1"),
                    make_operation(1, "read", {}, {}, Outcome::ok, 4, 4.1, "n1")};
  number_events(run.operations);
  BrokenBank evidence;
  evidence.first.read = run.operations[1];
  evidence.worst = evidence.last = evidence.first;
  run.verdicts = {{"bank", Validity::invalid, "", {"a wrong total"}, evidence, {}}};
  EXPECT_EQ(run.ranking(), std::vector{2});
}

TEST(ActiveFaults, a_node_that_cannot_start_is_shown_with_the_faults_that_came_before) {
  FaultyRun run;
  run.inject("power-one", 1, 1.5, "n3");
  run.inject("pause-one", 2, 2.5, "n3");
  run.inject("kill-one", 3, 3.5, "n2");
  run.inject("kill-one", 4, 4.5, "n3");
  run.operations = {make_operation(0, "read", {}, {}, Outcome::ok, 0.5, 0.6, "n3")};
  run.verdicts = {
      {std::string(checks::recovery), Validity::invalid, "", {"n3 cannot start"}, {}, {}}};
  EXPECT_EQ(run.ranking(), (std::vector{1, 4, 2, 3}));
  expect_part(story(run.report()), "Faults before that\n  #1 n3 was without power");
  expect_part(first_screen(run.report(), tell(run.report()), {}), "prior fault  #1 n3");
}

// Comparing each fault with all others would take hours here.
TEST(ActiveFaults, only_the_last_of_very_many_ended_faults_gets_a_remark) {
  FaultyRun run;
  constexpr int count = 100'000;
  for (int at = 1; at <= count; ++at) run.inject("clock-jump", at, at + 0.1);
  run.pause_every_second(count + 1, count + 2);
  const std::vector cited = {
      make_operation(0, "write", 1, 1, Outcome::ok, 0, 0.1, "n1"),
      make_operation(0, "read", {}, 0, Outcome::ok, count + 3, count + 4, "n1")};
  const ActiveFaults faults = active_faults(run.record, cited, std::nullopt, &cited[1]);
  ASSERT_EQ(std::ssize(faults), count + 2);
  expect_part(faults[0].remark, "had resumed 0.900 s before");
  EXPECT_EQ(std::ranges::count(faults, "", &ActiveFault::remark), count + 1);
}

TEST(ActiveFaults, of_a_counter_are_those_of_the_time_when_it_went_wrong) {
  FaultyRun run;
  run.inject("kill-one", 1.5, 1.6);
  run.inject("kill-one", 3, 3.1);
  run.inject("kill-one", 5, 5.1);
  run.operations = {make_operation(0, "add", 5, {}, Outcome::ok, 1, 1.1, "n1"),
                    make_operation(0, "add", -1, {}, Outcome::ok, 1.2, 1.3, "n1"),
                    make_operation(1, "read", {}, 4, Outcome::ok, 2, 2.1, "n1"),
                    make_operation(1, "read", {}, 0, Outcome::ok, 4, 4.1, "n1"),
                    make_operation(1, "read", "final", 0, Outcome::ok, 9, 9.1, "n1")};
  number_events(run.operations);
  run.violate("out of bounds", {run.operations.back()}, false);
  EXPECT_EQ(run.ranking(), std::vector{2});
  expect_part(tell(run.report()).chapters.at(0).steps.back().text,
              "showed 4 at 2.000 s. The next showed 0 at 4.000 s");
  run.operations[2].output = 0;  // no read was ever right
  EXPECT_EQ(run.ranking(), (std::vector{3, 2, 1}));
}

TEST(ActiveFaults, of_a_duplicate_id_are_those_before_its_second_use) {
  FaultyRun run;
  run.inject("kill-one", 2, 2.1);
  run.inject("clock-drift", 2.5, 3.5);
  run.inject("kill-one", 4, 5);
  for (const int at : {1, 3, 5}) {
    run.operations.push_back(make_operation(0, "generate", {}, 1, Outcome::ok, at, at + 0.1, "n1"));
  }
  number_events(run.operations);
  run.violate("duplicated", run.operations, false);
  run.verdicts.front().checker = "unique-ids";
  EXPECT_EQ(run.ranking(), (std::vector{1, 2}));
}

TEST(ActiveFaults, of_stalled_work_end_soon_after_its_last_progress) {
  FaultyRun run;
  run.inject("pause-one", 1.2, 1.5);
  run.inject("kill-one", 20, 21);
  run.operations = {make_operation(0, "add", 1, {}, Outcome::ok, 1, 1.1, "n1"),
                    make_operation(0, "add", 2, {}, Outcome::ok, 1.6, 1.7, "n1"),
                    make_operation(1, "read", {}, Value::list({1}), Outcome::ok, 2, 2.1, "n1"),
                    make_operation(1, "read", {}, Value::list({1}), Outcome::ok, 40, 40.1, "n1")};
  number_events(run.operations);
  Operation last_read = run.operations.back();
  last_read.output = Value::list({});
  run.violate("stalled", {run.operations[1], last_read}, true);
  run.verdicts.front().checker = "exactly-once";
  EXPECT_EQ(run.ranking(), std::vector{1});
}

TEST(ActiveFaults, one_that_ended_just_before_a_crash_is_not_called_active) {
  FaultyRun run;
  run.inject("pause-one", 3, 4.5);
  run.record.crashes = CrashList{{{"x", "x", {}, {}, "SIGABRT", "n1", at_seconds(5)}}};
  run.verdicts = {{std::string(checks::crashes), Validity::invalid, "", {"n1 crashed"}, {}, {}}};
  expect_part(story(run.report()), "Faults before that\n  #1 ");
  run.record.faults.front().ended = at_seconds(6);
  expect_part(story(run.report()), "Active faults at that time\n  #1 ");
}

RC_GTEST_PROP(ActiveFaults, those_that_overlap_a_cited_operation_come_first, ()) {
  FaultyRun run;
  std::vector<Operation> cited;
  for (int i = *rc::gen::inRange(1, 6); i > 0; --i) {
    const int start = *rc::gen::inRange(0, 40);
    cited.push_back(make_operation(i, "read", {}, {}, Outcome::ok, start,
                                   start + *rc::gen::inRange(0, 9), "n1"));
  }
  for (int start = 0; start < 50; start += *rc::gen::inRange(1, 5)) {
    run.inject(*rc::gen::element("kill-one", "pause-one"), start, start + *rc::gen::inRange(0, 4),
               *rc::gen::element("n1", "n2"));
  }
  const auto overlaps = [&](const FaultRecord& fault) {
    return std::ranges::any_of(cited, [&](const Operation& operation) {
      return in_force(fault, operation.invoke_time, ended_at(operation));
    });
  };
  const ActiveFaults faults = active_faults(run.record, cited);
  const auto other = std::ranges::find_if_not(
      faults, [&](const ActiveFault& fault) { return overlaps(*fault.record); });
  RC_ASSERT(other - faults.begin() == std::ranges::count_if(run.record.faults, overlaps));
}

}  // namespace
}  // namespace faultrig
