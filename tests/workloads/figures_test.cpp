#include "workloads/lua/scripted_checker.hpp"

#include <gtest/gtest.h>

#include <stdexcept>

namespace faultrig {
namespace {

ScriptMetrics wait_of(std::vector<double> samples) {
  return {{"wait", {0, 0, std::move(samples)}}};
}

std::vector<ScriptMetricLimit> limit(const char* figure, const char* kind, Value bound) {
  return read_limits(Value::map({{figure, Value::map({{kind, std::move(bound)}})}}));
}

TEST(Figures, shares_and_samples_of_many_runs_add_up) {
  ScriptMetrics all;
  merge_script_metrics({{"refused", {1, 10, {}}}}, all);
  merge_script_metrics({{"refused", {5, 10, {}}}}, all);
  EXPECT_EQ(format_script_metric(all["refused"]), "0.3");
  EXPECT_EQ(judge_limits(all, limit("refused", "most", 0.3), false).validity, Validity::valid);
  const Verdict over = judge_limits(all, limit("refused", "most", 0.2), false);
  EXPECT_EQ(over.validity, Validity::invalid);
  EXPECT_EQ(over.reasons,
            std::vector<std::string>{"`refused` is 0.3, and its limit is at most 0.2"});
}

TEST(Figures, a_percentile_leaves_out_the_rest) {
  std::vector<double> samples(99, 0.1);
  samples.push_back(7);
  EXPECT_EQ(judge_limits(wait_of(samples), limit("wait", "p99", 0.1), false).validity,
            Validity::valid);
  EXPECT_EQ(judge_limits(wait_of(samples), limit("wait", "p99.5", 0.1), false).validity,
            Validity::invalid);
  EXPECT_EQ(judge_limits(wait_of(samples), limit("wait", "most", 6), false).validity,
            Validity::invalid);
  EXPECT_EQ(judge_limits(wait_of(samples), limit("wait", "least", 0.1), false).validity,
            Validity::valid);
}

TEST(Figures, one_run_convicts_nobody_and_silence_is_no_proof) {
  EXPECT_EQ(judge_limits(wait_of({7}), limit("wait", "most", 6), true).validity, Validity::unknown);
  for (const ScriptMetrics& none :
       {ScriptMetrics(), wait_of({}), ScriptMetrics{{"wait", {0, 0, {}}}}}) {
    EXPECT_EQ(judge_limits(none, limit("wait", "most", 6), false).validity, Validity::unknown);
  }
}

TEST(Figures, limits_that_are_none_are_refused) {
  EXPECT_TRUE(read_limits(Value()).empty());
  for (const char* kind : {"p", "p0", "p101", "99", "maximum", "p9x"}) {
    EXPECT_THROW(limit("wait", kind, 1), std::invalid_argument) << kind;
  }
  EXPECT_THROW(limit("wait", "most", "1"), std::invalid_argument);
  EXPECT_THROW(read_limits(Value::map({{"wait", 7}})), std::invalid_argument);
  EXPECT_THROW(read_limits(Value::list({1})), std::invalid_argument);
}

}  // namespace
}  // namespace faultrig
