#include "harness/stored_files.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "checkers/history/json.hpp"
#include "checkers/history/jsonl.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/run_watch.hpp"
#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

std::string refusal_of(const std::function<void()>& read) {
  try {
    read();
  } catch (const std::exception& error) {
    return error.what();
  }
  return "";
}

const char* const plan_body = "[run]\ntarget = \"raft_kv\"\n";

TEST(formats, a_plan_names_its_format_where_the_first_release_does_not_look) {
  const RunPlan plan = read_plan(plan_body, "plan.toml");
  const std::string stored = to_toml(plan);
  EXPECT_TRUE(stored.starts_with("# faultrig plan, format 1\n")) << stored;
  EXPECT_EQ(to_toml(read_plan(stored, "plan.toml")), stored);
}

TEST(formats, a_plan_of_a_newer_format_is_refused_and_one_without_is_not) {
  const auto refused = [](const std::string& head) {
    return refusal_of([&] { read_plan(head + plan_body, "plan.toml"); });
  };
  for (const char* head : {"", "# mine\n", "#\n\n", "# faultrig plan, format 1\n",
                           "# faultrig plan, format x\n", "[check]\n# faultrig plan, format 9\n"}) {
    EXPECT_EQ(refused(head), "") << head;
  }
  EXPECT_TEXT(refused("# mine\n# faultrig plan, format 9\n"));
}

TEST(formats, an_object_of_a_newer_format_is_refused_and_one_without_is_not) {
  reject_newer_format(parse_json("{}"), 1, "run.json");
  reject_newer_format(parse_json(R"({"format":1})"), 1, "run.json");
  EXPECT_TEXT(
      refusal_of([] { reject_newer_format(parse_json(R"({"format":2})"), 1, "run.json"); }));
  EXPECT_EQ(to_value(RunRecord()).integer_or("format", 0), run_format);
}

TEST(formats, every_fault_is_stored_with_its_format) {
  FaultRecord fault;
  fault.kind = "cut";
  const Value stored = parse_json(to_stored_line(fault));
  EXPECT_EQ(stored.integer_or("format", 0), faults_format);
  EXPECT_EQ(fault_record_from(stored).kind, "cut");
}

TEST(formats, a_history_names_its_format_in_the_first_event_and_nowhere_else) {
  Event event;
  event.f = "read";
  const std::string first = to_stored_line(event);
  EXPECT_EQ(parse_json(first).integer_or("format", 0), history_format);
  EXPECT_EQ(event_from_json_line(first), event);
  event.index = 1;
  EXPECT_EQ(to_stored_line(event), to_json_line(event));
}

TEST(formats, a_history_of_a_newer_format_is_refused) {
  const auto refused = [](int format) {
    const std::string line = fmt::format(
        R"({{"index":0,"time":1,"type":"invoke","process":0,"f":"read","value":null,"format":{}}})"
        "\n",
        format);
    return refusal_of([&] { read_history_jsonl(line, "history.jsonl"); });
  };
  EXPECT_EQ(refused(1), "");
  EXPECT_TRUE(refused(2).starts_with("history.jsonl:1: format 2 is newer")) << refused(2);
}

}  // namespace
}  // namespace faultrig
