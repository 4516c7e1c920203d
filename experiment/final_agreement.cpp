#include "experiment/final_agreement.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/findings.hpp"
#include "workloads/settings.hpp"

namespace faultrig {
namespace {

// The final reads that returned one value. A load balancer may return several.
struct Sightings {
  const Operation* first = nullptr;
  const Operation* last = nullptr;
};

// The value that was seen last comes first.
std::vector<Sightings> final_values(const History& history, std::set<std::string>& nodes) {
  std::map<Value, Sightings> by_value;
  for (const Operation& one : history.operations()) {
    if (one.f != "read" && one.outcome != Outcome::fail) by_value.clear();
    if (one.outcome != Outcome::ok || one.f != "read" || !is_final_read(one)) continue;
    by_value.try_emplace(one.output, Sightings{&one}).first->second.last = &one;
    nodes.insert(who_answered(one));
  }
  std::vector<Sightings> values;
  values.reserve(by_value.size());
  for (const auto& [value, sightings] : by_value) values.push_back(sightings);
  std::ranges::sort(values, std::greater(), [](const auto& one) { return one.last->invoked_at; });
  return values;
}

bool coexist_for(Duration length, const Sightings& one, const Sightings& other) {
  const Time from = std::max(*one.first->complete_time, *other.first->complete_time);
  return std::min(one.last->invoke_time, other.last->invoke_time) - from >= length;
}

Told describe(const Operation& one, const Operation& other, Duration deadline) {
  const std::string values = fmt::format(
      "{} shows {}, {} {}shows {}", who_answered(one), one.output.to_string(), who_answered(other),
      one.node == other.node ? "also " : "", other.output.to_string());
  return {fmt::format("final reads differ, and did not change in another {}: {}",
                      short_time(deadline), values),
          {one, other},
          values};
}

// The other workloads have their own checker, which does not know why one node got all reads.
void explain_single_reader(JudgedRun& run) {
  const auto verdict =
      std::ranges::find(run.judgement.verdicts, checks::convergence, &Verdict::checker);
  if (verdict == run.judgement.verdicts.end() || verdict->validity != Validity::unknown) return;
  std::set<std::string> nodes;
  for (const Operation& one : run.history.operations()) nodes.insert(one.node);
  nodes.erase("");
  if (nodes.size() != 1) return;
  verdict->reasons.push_back(fmt::format(
      "all clients use {}; list the replicas in `ask`, or remove [convergence]", *nodes.begin()));
}

}  // namespace

void check_final_agreement(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  if (!compares_final_values(plan)) return explain_single_reader(run);
  std::set<std::string> nodes;
  const std::vector<Sightings> values = final_values(run.history, nodes);
  PropertyFindings findings;
  for (auto one = values.begin(); one != values.end(); ++one) {
    const auto other = std::find_if(values.begin(), one, [&](const Sightings& later) {
      return coexist_for(plan.convergence, later, *one);
    });
    if (other == one) continue;
    findings.add("disagreement", std::nullopt,
                 [&] { return describe(*one->last, *other->last, plan.convergence); });
  }
  const bool ends_in_disagreement =
      values.size() > 1 &&
      values[0].last->invoke_time - values[1].last->invoke_time < plan.convergence;
  if (ends_in_disagreement) {
    findings.leave_open(
        "the final reads differ, but were still changing; an update with an unknown outcome may "
        "have arrived late");
  } else if (nodes.size() < 2 && findings.count("disagreement") == 0) {
    if (run.judgement.validity == Validity::invalid) return;
    run.record.warnings.push_back(fmt::format(
        "[convergence] was not checked: {}",
        nodes.empty() ? "there is no final read" : "only " + *nodes.begin() + " got final reads"));
    return;
  }
  const Verdict& verdict = run.judgement.verdicts.emplace_back(
      std::move(findings).verdict(std::string(checks::convergence), "final reads, value by value",
                                  {{"nodes read", std::to_string(nodes.size())}}));
  run.judgement.validity = worst(run.judgement.validity, verdict.validity);
}

}  // namespace faultrig
