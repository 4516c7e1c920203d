// Checks a history with the function `judge` of a user's file, which sees every operation with its
// times and its node, and what the nemesis did to whom and when.
//
// The function begins with nothing that the clients' functions remember: what it says follows from
// the stored run alone, so `faultrig check` comes to the same. Cost: that of the function; a
// kilobyte of Lua's memory for each operation.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/script.hpp"
#include "harness/run/run_record.hpp"
#include "workloads/lua/figures.hpp"

namespace faultrig {

class ScriptedJudge final : public Checker {
 public:
  static constexpr const char* verdict_name = "judge";

  ScriptedJudge(ScriptFile file, std::vector<FigureLimit> limits);
  std::string name() const override { return verdict_name; }
  Verdict check(const History& history, const CheckBudget& budget) const override;

  // What the function is told beside the history; without it there were no faults.
  void learn(const RunRecord& record);
  // The figures of the last history that was judged.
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
