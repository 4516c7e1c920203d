// Checks and measures a history with the functions of a user's Lua workload.
//
// The script may record metrics, and set limits for them. The metrics of many runs are merged
// before the limits are checked: ratios sum their numerators and denominators, and percentiles
// cover all samples. Cost: eight bytes for each sample.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/history/value.hpp"
#include "checkers/script.hpp"
#include "checkers/verdict.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// A metric that a script has recorded: either a ratio (part / whole) or a list of samples.
struct ScriptMetric {
  double part = 0, whole = 0;
  std::vector<double> samples;
};
using ScriptMetrics = std::map<std::string, ScriptMetric>;

// A bound that a metric must satisfy.
struct ScriptMetricLimit {
  std::string metric;  // the name of the metric
  // "most" or "least" bounds the ratio or every sample. A name such as "p99" bounds that
  // percentile.
  std::string kind;
  double percentile = 100;  // applies only to samples
  double bound = 0;
};

// Parses limits such as {"seconds to a ticket": {"p99": 0.5}}. Throws std::invalid_argument with
// the reason.
std::vector<ScriptMetricLimit> read_limits(const Value& limits);

// Merges the metrics in `more` into `all`.
void merge_script_metrics(const ScriptMetrics& more, ScriptMetrics& all);

// Formats a metric as its ratio, or as its median, 99th percentile and number of samples. Returns
// nullopt if nothing was measured.
std::optional<std::string> format_script_metric(const ScriptMetric& figure);

// Returns the name and formatted value of each metric, for reports.
std::vector<std::pair<std::string, std::string>> format_script_metrics(
    const ScriptMetrics& figures);

// Returns invalid if a limit is exceeded, and unknown if its metric was not measured. `is_alone`
// means that the metrics come from a single run, which is too small a sample: it gives unknown
// instead of invalid.
Verdict judge_limits(const ScriptMetrics& figures, const std::vector<ScriptMetricLimit>& limits,
                     bool is_alone);

inline constexpr const char* limits_verdict = "limits";

// Checks a history with the function `check_history` (or `judge`) of a user's script, which sees
// every operation with its times and node, and every fault with its times and targets.
//
// The function shares no state with the clients' functions. Its result depends only on the stored
// run, so `faultrig check` gives the same verdict. Cost: that of the function, and a kilobyte of
// Lua memory for each operation.
class ScriptedJudge final : public Checker {
 public:
  static constexpr const char* verdict_name = "judge";

  ScriptedJudge(ScriptFile file, std::vector<ScriptMetricLimit> limits);
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;

  // Passes the run's nodes, faults and phase times to later checks. Otherwise they see no faults.
  void learn(const RunRecord& record);
  // Returns the metrics of the last history that was checked.
  const ScriptMetrics& figures() const { return metrics_; }
  const std::vector<ScriptMetricLimit>& limits() const { return limits_; }

 private:
  ScriptFile file_;
  std::vector<ScriptMetricLimit> limits_;
  Value::Map about_run_;
  mutable ScriptMetrics metrics_;
};

// Returns the Lua checker among `checkers`, or nullptr if there is none.
ScriptedJudge* scripted_judge_of(std::span<const std::unique_ptr<Checker>> checkers);

}  // namespace faultrig
