#include <gtest/gtest.h>

#include "checkers/invariants/applications.hpp"

namespace faultrig {
namespace {

struct ApplicationStep {
  int second;
  const char* f;
  Value input, output = {};
  EventType end = EventType::ok;
  std::optional<Value> key = {};
};

// The first violated property, or else the validity.
std::string application_verdict(const Checker& checker, const std::vector<ApplicationStep>& steps) {
  HistoryBuilder history;
  std::int64_t index = 0;
  for (const ApplicationStep& step : steps) {
    const Time time = std::chrono::seconds(step.second);
    history.add({index, time, index, EventType::invoke, step.f, step.key, step.input, {}, "api"},
                1);
    history.add({index + 1, time, index, step.end, step.f, step.key, step.output, {}, "api"}, 2);
    index += 2;
  }
  const Verdict verdict = checker.check(history.finish(), {});
  if (verdict.validity != Validity::invalid) return std::string(to_string(verdict.validity));
  return std::get<BrokenProperties>(verdict.evidence).findings.front().property;
}

TEST(ExactlyOnce, counts_the_effects_of_retried_requests) {
  const auto verdict = [](bool at_least_once, int last_read, const Value& shown) {
    return application_verdict(*make_exactly_once_checker({at_least_once, std::chrono::seconds(5)}),
                               {{0, "add", 1, {}, EventType::info},
                                {0, "add", 1},
                                {0, "add", 2, {}, EventType::info},
                                {0, "add", 3, {}, EventType::fail},
                                {1, "read", "final", Value::list({})},
                                {last_read, "read", "final", shown}});
  };
  EXPECT_EQ(verdict(false, 2, Value::list({1, "seed data"})), "valid");
  EXPECT_EQ(verdict(false, 2, Value::list({1, 2})), "valid");
  EXPECT_EQ(verdict(false, 2, Value::list({1, 2, 1})), "duplicated");
  EXPECT_EQ(verdict(true, 2, Value::list({1, 2, 1})), "valid");
  EXPECT_EQ(verdict(false, 2, Value::list({1, 3})), "applied-but-rejected");
  EXPECT_EQ(verdict(false, 6, Value::list({2})), "lost");
  EXPECT_EQ(verdict(false, 5, Value::list({2})), "unknown");
  EXPECT_EQ(verdict(false, 6, Value::list({"order-1"})), "unknown");
}

TEST(ExactlyOnce, doubts_a_stall_if_each_missing_request_has_an_unmatched_row) {
  const auto verdict = [](const Value& shown) {
    std::vector<ApplicationStep> steps = {{0, "read", {}, Value::list({})}};
    for (int element = 999; element <= 1002; ++element) steps.push_back({0, "add", element});
    steps.push_back({1, "read", "final", shown});
    steps.push_back({7, "read", "final", shown});
    return application_verdict(
        *make_exactly_once_checker({.within = std::chrono::seconds(5), .whole_reads = true}),
        steps);
  };
  EXPECT_EQ(verdict(Value::list({999, "1 000", "1 001", "1 002"})), "unknown");
  EXPECT_EQ(verdict(Value::list({999, "digest 1 of 2"})), "stalled");
  EXPECT_EQ(verdict(Value::list({999, "1 1", "1 2", "1 3", "1 4"})), "stalled");
}

TEST(ExactlyOnce, cites_the_read_that_returned_a_duplicate_first) {
  HistoryBuilder history;
  std::int64_t index = 0;
  const auto add = [&](std::int64_t process, EventType type, const char* f, const Value& value) {
    history.add({index, std::chrono::seconds(index), process, type, f, {}, value, {}, "api"}, 1);
    ++index;
  };
  add(0, EventType::invoke, "add", 1);
  add(0, EventType::ok, "add", 1);
  add(1, EventType::invoke, "read", {});
  add(2, EventType::invoke, "read", {});
  add(2, EventType::ok, "read", Value::list({1, 1}));
  add(1, EventType::ok, "read", Value::list({1, 1}));
  const Verdict verdict = make_exactly_once_checker({})->check(history.finish(), {});
  const auto& findings = std::get<BrokenProperties>(verdict.evidence).findings;
  EXPECT_EQ(findings.front().operations.back().process, 2);
}

// Each read shows the elements from `first` to `last`, once that many have been acknowledged.
std::string verdict_of_windows(const std::vector<std::pair<int, int>>& reads) {
  std::vector<ApplicationStep> steps;
  int added = 0;
  Value::List shown;
  for (const auto& [first, last] : reads) {
    while (added < last) steps.push_back({0, "add", ++added});
    shown.clear();
    for (int element = first; element <= last; ++element) shown.emplace_back(element);
    steps.push_back({0, "read", {}, shown});
  }
  steps.push_back({1, "read", "final", shown});
  steps.push_back({9, "read", "final", shown});
  return application_verdict(*make_exactly_once_checker({false, std::chrono::seconds(5)}), steps);
}

TEST(ExactlyOnce, a_page_of_the_newest_rows_may_vary_in_length) {
  EXPECT_EQ(verdict_of_windows({{1, 70}, {21, 130}, {86, 190}, {151, 250}}), "unknown");
  EXPECT_EQ(verdict_of_windows({{1, 20}, {81, 101}, {181, 199}, {281, 301}, {381, 400}}),
            "unknown");
}

TEST(ExactlyOnce, a_list_that_loses_its_oldest_rows_now_and_then_is_not_a_page) {
  EXPECT_EQ(verdict_of_windows({{1, 110}, {31, 130}}), "lost");
  EXPECT_EQ(verdict_of_windows({{1, 110}, {31, 130}, {31, 200}, {111, 210}}), "lost");
  EXPECT_EQ(verdict_of_windows({{1, 110}, {111, 215}, {216, 316}}), "lost");
  EXPECT_EQ(verdict_of_windows({{1, 99}, {100, 200}, {201, 230}, {231, 330}, {331, 428}}), "lost");
}

// Requests 1 to 5 are acknowledged, and three final reads follow.
std::string verdict_on_backlog(std::optional<Duration> within, const Value& second_shown,
                               int last_read, const Value& last_shown) {
  std::vector<ApplicationStep> steps;
  for (int element = 1; element <= 5; ++element) steps.push_back({0, "add", element});
  steps.push_back({1, "read", "final", Value::list({1})});
  steps.push_back({2, "read", "final", second_shown});
  steps.push_back({last_read, "read", "final", last_shown});
  return application_verdict(*make_exactly_once_checker({true, within}), steps);
}

TEST(ExactlyOnce, tells_late_stalled_and_lost_work_apart) {
  const std::chrono::seconds deadline(9);
  const Value one = Value::list({1}), two = Value::list({1, 2}), most = Value::list({1, 3, 4, 5});
  EXPECT_EQ(verdict_on_backlog(deadline, one, 10, two), "late");
  EXPECT_EQ(verdict_on_backlog(deadline, two, 10, two), "stalled");
  EXPECT_EQ(verdict_on_backlog(deadline, most, 10, most), "lost");
  EXPECT_EQ(verdict_on_backlog({}, one, 100, two), "unknown");
  EXPECT_EQ(verdict_on_backlog({}, two, 70, two), "unknown");
  EXPECT_EQ(verdict_on_backlog({}, two, 100, two), "stalled");
  EXPECT_EQ(verdict_on_backlog({}, most, 100, most), "lost");
}

TEST(ExactlyOnce, a_worker_whose_next_batch_is_not_due_has_not_stalled) {
  const auto verdict = [](int last_read) {
    std::vector<ApplicationStep> steps;
    for (int element = 1; element <= 9; ++element) steps.push_back({0, "add", element});
    steps.push_back({1, "read", "final", Value::list({1})});
    steps.push_back({9, "read", "final", Value::list({1, 2})});
    steps.push_back({last_read, "read", "final", Value::list({1, 2})});
    return application_verdict(*make_exactly_once_checker({true, Duration()}), steps);
  };
  EXPECT_EQ(verdict(16), "late");
  EXPECT_EQ(verdict(25), "stalled");
}

TEST(ExactlyOnce, a_page_that_moves_on_has_lost_nothing) {
  EXPECT_EQ(verdict_on_backlog(Duration(), Value::list({2, 3}), 10, Value::list({4, 5})),
            "unknown");
}

TEST(ExactlyOnce, a_list_of_a_usual_size_is_a_page_unless_it_stopped_at_an_outage) {
  const auto verdict = [](int later) {
    std::vector<ApplicationStep> steps;
    Value::List shown;
    for (int element = 1; element <= 25; ++element) {
      steps.push_back({element <= 20 ? 0 : later, "add", element});
      if (element <= 20) shown.emplace_back(element);
    }
    steps.push_back({10, "read", "final", shown});
    return application_verdict(*make_exactly_once_checker({true, Duration()}), steps);
  };
  EXPECT_EQ(verdict(1), "unknown");
  EXPECT_EQ(verdict(8), "stalled");
}

TEST(ExactlyOnce, a_list_of_a_usual_size_is_no_page_if_it_has_both_ends) {
  const auto verdict_without = [](int missing) {
    std::vector<ApplicationStep> steps;
    Value::List shown;
    for (int element = 1; element <= 21; ++element) {
      steps.push_back({0, "add", element});
      if (element != missing) shown.emplace_back(element);
    }
    steps.push_back({10, "read", "final", shown});
    return application_verdict(*make_exactly_once_checker({true, Duration()}), steps);
  };
  EXPECT_EQ(verdict_without(1), "unknown");
  EXPECT_EQ(verdict_without(12), "lost");
  EXPECT_EQ(verdict_without(20), "unknown");
}

TEST(ExactlyOnce, a_backlog_that_is_passing_a_page_size_at_the_deadline_is_late) {
  std::vector<ApplicationStep> steps;
  for (int element = 1; element <= 25; ++element) steps.push_back({0, "add", element});
  Value::List shown;
  for (int element = 1; element <= 20; ++element) {
    shown.emplace_back(element);
    if (element % 10 == 0) steps.push_back({element / 10, "read", "final", shown});
  }
  EXPECT_EQ(application_verdict(*make_exactly_once_checker({true, Duration()}), steps), "late");
}

TEST(ExactlyOnce, a_request_that_later_ones_overtook_is_not_behind_the_backlog) {
  std::vector<ApplicationStep> steps;
  for (int element = 1; element <= 9; ++element) steps.push_back({element, "add", element});
  steps.push_back({10, "read", "final", Value::list({2})});
  steps.push_back({11, "read", "final", Value::list({2, 3, 4})});
  EXPECT_EQ(application_verdict(*make_exactly_once_checker({true, Duration()}), steps), "lost");
}

TEST(ExactlyOnce, a_backlog_that_drains_newest_first_is_late) {
  std::vector<ApplicationStep> steps;
  for (int element = 1; element <= 9; ++element) steps.push_back({element, "add", element});
  steps.push_back({10, "read", "final", Value::list({8, 9})});
  steps.push_back({11, "read", "final", Value::list({5, 6, 7, 8, 9})});
  EXPECT_EQ(application_verdict(*make_exactly_once_checker({true, Duration()}), steps), "late");

  // The same holds if the newest ones also arrive during the final reads.
  steps.insert(steps.end() - 2, {10, "read", "final", Value::list({})});
  EXPECT_EQ(application_verdict(*make_exactly_once_checker({true, Duration()}), steps), "late");
}

TEST(ExactlyOnce, a_list_that_is_known_to_be_whole_has_no_pages) {
  std::vector<ApplicationStep> steps;
  for (int element = 1; element <= 8; ++element) steps.push_back({0, "add", element});
  steps.push_back({1, "read", "final", Value::list({1, 2, 3, 4, 5})});
  const auto verdict = [&](bool whole_reads) {
    return application_verdict(
        *make_exactly_once_checker({.within = Duration(), .whole_reads = whole_reads}), steps);
  };
  EXPECT_EQ(verdict(false), "unknown");
  EXPECT_EQ(verdict(true), "stalled");
}

TEST(ExactlyOnce, ignores_rows_that_were_there_before) {
  EXPECT_EQ(application_verdict(*make_exactly_once_checker({}),
                                {{0, "read", {}, Value::list({1})},
                                 {1, "add", 1},
                                 {1, "add", 2},
                                 {2, "read", "final", Value::list({1, 1, 2})}}),
            "valid");
}

TEST(ExactlyOnce, is_unknown_unless_a_copy_was_answered) {
  const auto verdict = [](EventType copy) {
    return application_verdict(
        *make_exactly_once_checker({.needs_copies = true}),
        {{0, "add", 1}, {1, "add", 1, {}, copy}, {2, "read", "final", Value::list({1})}});
  };
  EXPECT_EQ(verdict(EventType::ok), "valid");
  EXPECT_EQ(verdict(EventType::fail), "valid");
  EXPECT_EQ(verdict(EventType::info), "unknown");
}

TEST(ExactlyOnce, says_why_no_final_read_succeeded) {
  HistoryBuilder history;
  history.add({0, Time(), 0, EventType::invoke, "read", {}, "final", {}, "db"}, 1);
  history.add({1, Time(), 0, EventType::fail, "read", {}, {}, "no such column", "db"}, 2);
  const Verdict verdict = make_exactly_once_checker({})->check(history.finish(), {});
  EXPECT_NE(verdict.reasons.at(0).find("no such column"), std::string::npos);
}

TEST(Freshness, a_replaced_value_may_be_read_until_the_limit) {
  const auto verdict = [](EventType first, int read_at, int value) {
    return application_verdict(*make_freshness_checker(std::chrono::seconds(2)),
                               {{0, "write", 1, {}, first},
                                {5, "write", 2},
                                {read_at, "read", {}, value},
                                {20, "write", 3},
                                {30, "read", {}, 3}});
  };
  EXPECT_EQ(verdict(EventType::ok, 7, 1), "valid");
  EXPECT_EQ(verdict(EventType::ok, 8, 1), "stale");
  EXPECT_EQ(verdict(EventType::ok, 8, 2), "valid");
  EXPECT_EQ(verdict(EventType::info, 8, 1), "valid");
  EXPECT_EQ(verdict(EventType::fail, 8, 1), "unexpected");
}

TEST(Freshness, needs_a_late_read_of_a_key_whose_cached_value_was_replaced) {
  const auto checker = make_freshness_checker(std::chrono::seconds(2));
  EXPECT_EQ(
      application_verdict(*checker, {{0, "write", 1}, {1, "read", {}, 1}, {9, "read", {}, 1}}),
      "unknown");
  EXPECT_EQ(application_verdict(*checker, {{0, "write", 1}, {5, "write", 2}, {9, "read", {}, 2}}),
            "unknown");
  EXPECT_EQ(
      application_verdict(
          *checker, {{0, "write", 1}, {1, "read", {}, 1}, {5, "write", 2}, {6, "read", {}, 2}}),
      "unknown");
}

TEST(Freshness, a_wrong_field_that_matches_a_write_by_chance_is_no_stale_read) {
  std::vector<ApplicationStep> steps = {{0, "write", 1}, {1, "read", {}, 1}};
  for (int second = 2; second < 20; ++second) steps.push_back({second, "read", {}, 100 + second});
  EXPECT_EQ(application_verdict(*make_freshness_checker(std::chrono::seconds(2)), steps),
            "unknown");
}

TEST(Freshness, a_write_has_taken_effect_once_its_value_was_read) {
  EXPECT_EQ(application_verdict(*make_freshness_checker(std::chrono::seconds(2)),
                                {{0, "write", 1, {}, EventType::info},
                                 {1, "read", {}, 1},
                                 {5, "write", 2},
                                 {8, "read", {}, 1}}),
            "stale");
}

TEST(Freshness, a_key_that_was_missing_cannot_have_the_value_of_another) {
  const auto verdict = [](const Value& first) {
    return application_verdict(*make_freshness_checker(std::chrono::seconds(2)),
                               {{0, "read", {}, first, EventType::ok, Value("b")},
                                {0, "write", 1, {}, EventType::ok, Value("a")},
                                {1, "read", {}, 1, EventType::ok, Value("a")},
                                {2, "read", {}, 1, EventType::ok, Value("b")},
                                {3, "write", 2, {}, EventType::ok, Value("a")},
                                {9, "read", {}, 2, EventType::ok, Value("a")}});
  };
  EXPECT_EQ(verdict(Value()), "unexpected");
  EXPECT_EQ(verdict(1), "valid");
}

TEST(Freshness, an_initial_value_may_equal_a_later_write) {
  const auto verdict = [](int read_at) {
    return application_verdict(
        *make_freshness_checker(std::chrono::seconds(2)),
        {{0, "write", 1}, {read_at, "read", {}, 2}, {5, "write", 2}, {8, "read", {}, 2}});
  };
  EXPECT_EQ(verdict(1), "valid");
  EXPECT_EQ(verdict(4), "stale");
}

}  // namespace
}  // namespace faultrig
