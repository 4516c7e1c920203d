#include "harness/plan/plan_fields.hpp"

#include <gtest/gtest.h>

#include <set>

#include "harness/errors.hpp"

namespace faultrig {
namespace {

const PlanField& field_of(std::string_view flag) {
  for (const PlanField& field : plan_fields) {
    if (field.flag == flag) return field;
  }
  throw std::logic_error("no such flag");
}

std::string refusal(std::string_view flag, const std::string& text) {
  RunPlan plan;
  try {
    set_field(field_of(flag), text, plan);
  } catch (const UsageError& error) {
    return error.message;
  }
  return "";
}

TEST(PlanFields, have_names_of_their_own_and_a_help_for_every_flag) {
  std::set<std::string> flags, keys;
  for (const PlanField& field : plan_fields) {
    EXPECT_TRUE(keys.insert(std::string(field.table) + "." + std::string(field.key)).second);
    if (field.flag.empty()) continue;
    EXPECT_TRUE(flags.insert(std::string(field.flag)).second) << field.flag;
    EXPECT_FALSE(field.help.empty()) << field.flag;
  }
}

TEST(PlanFields, read_what_they_wrote) {
  RunPlan plan;
  for (const PlanField& field : plan_fields) {
    const std::string_view type = type_of(field);
    if (!field.flag.empty()) {
      set_field(field, type == "TIME" ? "1500ms" : type == "N" ? "7" : "word", plan);
    }
  }
  EXPECT_EQ(plan.duration, std::chrono::milliseconds(1500));
  EXPECT_TRUE(plan.capture && plan.stop_on_anomaly);
  for (const char* table : {"run", "check", "expect"}) {
    Options written("", table);
    write_fields(plan, written);
    EXPECT_EQ(written.entries().size(),
              std::size_t(std::ranges::count(plan_fields, table, &PlanField::table)));
    RunPlan read;
    read_fields(written, read);
    for (const PlanField& field : plan_fields) {
      if (field.table == table) {
        EXPECT_EQ(text_of(field, read), text_of(field, plan)) << field.key;
      }
    }
  }
}

TEST(PlanFields, refuse_what_lies_outside_by_the_name_of_the_flag) {
  EXPECT_EQ(refusal("--nodes", "100"), "--nodes is 100, but must be between 1 and 99");
  EXPECT_EQ(refusal("--nodes", "5x"), "--nodes `5x` is not an integer");
  EXPECT_EQ(refusal("--nodes", "99999999999999999999"),
            "--nodes `99999999999999999999` is not an integer");
  EXPECT_EQ(refusal("--duration", "5"),
            "--duration `5` is not a valid duration between 1 ms and one day");
  EXPECT_EQ(refusal("--duration", "1.5s"), "");
}

}  // namespace
}  // namespace faultrig
