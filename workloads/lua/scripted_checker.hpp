// Checks and measures a history with the functions of a user's workload file.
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

// What a workload in a file measures of a run, and limits for it: rates, shares and percentiles.
//
// Figures of many runs add up before they are checked against a limit: the share is that of all
// parts in all wholes, and percentiles are those of all samples. One run alone convicts nobody.
// Cost: eight bytes a sample.

// A share (part / whole), or samples.
struct Figure {
  double part = 0, whole = 0;
  std::vector<double> samples;
};
using Figures = std::map<std::string, Figure>;

struct FigureLimit {
  std::string figure;
  // "most" and "least": of the share, or of every sample. "p99": of so many per cent of the
  // samples.
  std::string kind;
  double percentile = 100;  // of samples
  double bound = 0;
};

// {"seconds to a ticket": {"p99": 0.5}}. Throws std::invalid_argument, saying what is wrong.
std::vector<FigureLimit> read_limits(const Value& limits);

void add_figures(const Figures& more, Figures& all);

// "0.25", "99 % within 0.31, 231 samples"; nothing where there is no whole and no sample.
std::optional<std::string> words_of_figure(const Figure& figure);

// Name and words of each, as reports show them.
std::vector<std::pair<std::string, std::string>> words_of_figures(const Figures& figures);

// Invalid where a limit is exceeded, unknown where nothing was measured for one. One run alone is
// never invalid.
Verdict judge_limits(const Figures& figures, const std::vector<FigureLimit>& limits, bool is_alone);

inline constexpr const char* limits_verdict = "limits";

// Checks a history with the function `judge` of a user's file, which sees every operation with its
// times and its node, and what the nemesis did to whom and when.
//
// The function begins with nothing that the clients' functions remember: what it says follows from
// the stored run alone, so `faultrig check` comes to the same. Cost: that of the function; a
// kilobyte of Lua's memory for each operation.

class ScriptedJudge final : public Checker {
 public:
  static constexpr const char* verdict_name = "judge";

  ScriptedJudge(ScriptFile file, std::vector<FigureLimit> limits);
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;

  // What the function is told beside the history; without it there were no faults.
  void learn(const RunRecord& record);
  // The figures of the last history that was checked.
  const Figures& figures() const { return figures_; }
  const std::vector<FigureLimit>& limits() const { return limits_; }

 private:
  ScriptFile file_;
  std::vector<FigureLimit> limits_;
  Value::Map about_run_;
  mutable Figures figures_;
};

// The one among these; nullptr where there is none.
ScriptedJudge* scripted_judge_of(std::span<const std::unique_ptr<Checker>> checkers);

}  // namespace faultrig
