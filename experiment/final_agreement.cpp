#include "experiment/final_agreement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/findings.hpp"
#include "workloads/settings.hpp"

namespace faultrig {
namespace {

// The final reads of one node since its value last changed.
struct SteadyReads {
  const Operation* first = nullptr;
  const Operation* last = nullptr;
};

std::map<std::string, SteadyReads> steady_reads(const History& history) {
  std::map<std::string, SteadyReads> nodes;
  for (const Operation& one : history.operations()) {
    if (one.f != "read" && one.outcome != Outcome::fail) nodes.clear();
    if (one.outcome != Outcome::ok || one.f != "read" || !is_final_read(one)) continue;
    SteadyReads& reads = nodes[who_answered(one)];
    if (reads.first == nullptr || reads.first->output != one.output) reads.first = &one;
    reads.last = &one;
  }
  return nodes;
}

bool differ_for(Duration length, const SteadyReads& one, const SteadyReads& other) {
  const Time from = std::max(*one.first->complete_time, *other.first->complete_time);
  const Time to = std::min(one.last->invoke_time, other.last->invoke_time);
  return one.last->output != other.last->output && to - from >= length;
}

Told describe(const SteadyReads& one, const SteadyReads& other, Duration deadline) {
  const std::string values =
      fmt::format("{} shows {}, {} shows {}", who_answered(*one.last), one.last->output.to_string(),
                  who_answered(*other.last), other.last->output.to_string());
  return {fmt::format("final reads differ, and did not change in another {}: {}",
                      short_time(deadline), values),
          {*one.last, *other.last},
          values};
}

}  // namespace

void check_final_agreement(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  if (!compares_final_values(plan)) return;
  const std::map<std::string, SteadyReads> nodes = steady_reads(run.history);
  PropertyFindings findings;
  bool do_all_agree = true;
  for (auto one = nodes.begin(); one != nodes.end(); ++one) {
    do_all_agree = do_all_agree && one->second.last->output == nodes.begin()->second.last->output;
    const auto other = std::find_if(nodes.begin(), one, [&](const auto& node) {
      return differ_for(plan.convergence, node.second, one->second);
    });
    if (other == one) continue;
    findings.add("disagreement", std::nullopt,
                 [&] { return describe(other->second, one->second, plan.convergence); });
  }
  if (nodes.size() < 2) {
    run.record.warnings.emplace_back(
        "[convergence] was not checked: the run has no final values of two nodes to compare");
    return;
  }
  if (!do_all_agree && findings.count("disagreement") == 0) {
    findings.leave_open(
        "the nodes' final reads differ, but were still changing; an update with an unknown outcome "
        "may have arrived late");
  }
  const Verdict& verdict = run.judgement.verdicts.emplace_back(
      std::move(findings).verdict(std::string(checks::convergence), "final reads, node by node",
                                  {{"nodes compared", std::to_string(nodes.size())}}));
  run.judgement.validity = worst(run.judgement.validity, verdict.validity);
}

}  // namespace faultrig
