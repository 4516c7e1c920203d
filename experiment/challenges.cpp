#include "experiment/challenges.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/invariants/set_full.hpp"

namespace faultrig {
namespace {

// Maelstrom has a client a node, and `--concurrency 2n` two.
constexpr Challenge challenges[] = {
    {"1", "echo", 1, 1, 10, 5},
    {"2", "unique-ids", 3, 3, 30, 1000, "partition", "total"},
    {"3a", "broadcast", 1, 1, 20, 10},
    {"3b", "broadcast", 5, 5, 20, 10},
    {"3c", "broadcast", 5, 5, 20, 10, "partition"},
    {"3d", "broadcast", 25, 25, 20, 100, "none", "", "", 100, 30, 400, 600},
    {"3e", "broadcast", 25, 25, 20, 100, "none", "", "", 100, 20, 1000, 2000},
    {"4", "g-counter", 3, 3, 20, 100, "partition"},
    {"5a", "kafka", 1, 2, 20, 1000},
    {"5b", "kafka", 2, 4, 20, 1000},
    {"5c", "kafka", 2, 4, 20, 1000},
    {"6a", "txn-rw-register", 1, 2, 20, 1000, "none", "total", "read-uncommitted"},
    {"6b", "txn-rw-register", 2, 4, 20, 1000, "partition", "total", "read-uncommitted"},
    {"6c", "txn-rw-register", 2, 4, 20, 1000, "partition", "total", "read-committed"},
};

// In milliseconds.
std::optional<double> visible_after(const JudgedRun& run, std::string_view which) {
  for (const Verdict& verdict : run.judgement.verdicts) {
    const auto time = verdict.times.find(fmt::format("{}{}", which, until_visible));
    if (time == verdict.times.end()) continue;
    return std::chrono::duration<double, std::milli>(time->second).count();
  }
  return std::nullopt;
}

// One target of several: what was measured has to be below `limit`.
void judge_target(std::string_view what, std::string_view unit, std::optional<double> measured,
                  double limit, Verdict& verdict) {
  if (limit == 0) return;
  if (!measured) {
    verdict.validity = worst(verdict.validity, Validity::unknown);
    verdict.reasons.push_back(fmt::format("{} was not measured", what));
    return;
  }
  const bool is_met = *measured < limit;
  const std::string words = fmt::format("{} {:.1f}{}, must be below {:g}{}: {}", what, *measured,
                                        unit, limit, unit, is_met ? "passed" : "missed");
  verdict.procedure += (verdict.procedure.empty() ? "" : "; ") + words;
  if (is_met) return;
  verdict.validity = Validity::invalid;
  verdict.reasons.push_back(words);
}

}  // namespace

const Challenge& challenge_named(const std::string& name, const SourcePlace& place) {
  const auto* const found = std::ranges::find(challenges, name, &Challenge::name);
  if (found != std::end(challenges)) return *found;
  std::vector<std::string> known;
  for (const Challenge& challenge : challenges) known.emplace_back(challenge.name);
  throw place.error(fmt::format("unknown challenge `{}`", name),
                    fmt::format("the challenges are {}", fmt::join(known, ", ")));
}

void wait_before_final_reads(RunPlan& plan) {
  const bool reads_at_end =
      plan.workload == "set" || plan.workload == "counter" || plan.workload == "kafka";
  if (plan.challenge.empty() || !reads_at_end || plan.workload_options.has("quiet_ms")) return;
  plan.workload_options.set("quiet_ms", 10'000);
}

Verdict check_challenge(const JudgedRun& run, const Challenge& challenge) {
  Verdict verdict{fmt::format("challenge-{}", challenge.name), Validity::valid, "", {}, {}, {}};
  std::optional<double> messages;
  const std::size_t operations = operations_for_messages(
      run.history.operations(), run.record.main_ended, run.record.plan.clients);
  if (run.record.messages && operations > 0) {
    messages =
        static_cast<double>(run.record.messages->servers()) / static_cast<double>(operations);
  }
  judge_target("messages an operation", "", messages, challenge.messages, verdict);
  judge_target("median latency", " ms", visible_after(run, "median"), challenge.median_ms, verdict);
  judge_target("worst latency", " ms", visible_after(run, "worst"), challenge.worst_ms, verdict);
  if (verdict.validity == Validity::invalid) {
    BrokenProperties evidence;
    for (const std::string& reason : verdict.reasons) {
      evidence.findings.push_back({"target", reason, {}, {}});
    }
    evidence.counts = {{"target", verdict.reasons.size()}};
    verdict.evidence = std::move(evidence);
  }
  return verdict;
}

}  // namespace faultrig
