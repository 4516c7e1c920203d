#include "campaign/grade/seed_look.hpp"

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "experiment/findings.hpp"
#include "harness/run/service.hpp"
#include "nemesis/waits.hpp"
#include "reports/story/story.hpp"

namespace faultrig {
namespace {

// A crash has its own finding, `node_ended`, and costs only the items that need running nodes.
std::string first_anomaly(const JudgedRun& run) {
  std::vector<Finding> findings = findings_of(run);
  std::erase_if(findings, [](const Finding& one) { return one.check == checks::crashes; });
  return findings.front().name();
}

// A run in which a node stayed down has shown nothing about safety.
Validity validity_without_crashes(const JudgedRun& run) {
  const auto is_down = [](const NodeRecord& node) { return !node.down_at_end.empty(); };
  Validity validity =
      std::ranges::any_of(run.record.nodes, is_down) ? Validity::unknown : Validity::valid;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.checker != checks::crashes) validity = worst(validity, verdict.validity);
  }
  return validity;
}

// An anomaly costs the items about safety, and what does not get on again the one about recovery:
// no defect is paid for twice. Such an item has no rules but its own, which are about recovery.
std::string failure_for(const JudgedRun& run, const LabItem& item, const NodeEnds& ends) {
  const RunRecord& record = run.record;
  if (item.guarantee != Guarantee::recovers) {
    const bool is_unsafe = std::any_of(
        run.judgement.verdicts.begin(), run.judgement.verdicts.end(), [](const Verdict& verdict) {
          return verdict.validity == Validity::invalid && verdict.checker != checks::crashes &&
                 !checks::is_about_liveness(verdict.checker);
        });
    if (is_unsafe) return first_anomaly(run);
  }
  if (ends.causes.contains(EndCause::endless_forks)) return forks_endlessly;
  if (record.stopped_by == StopCause::flood) return floods;
  if (!record.interrupted.empty() || ends.causes.contains(EndCause::too_slow)) return too_slow;
  const bool asks_for_life = item.crashes_fail || item.guarantee == Guarantee::works ||
                             item.guarantee == Guarantee::recovers;
  if (!record.ready || (asks_for_life && ends.any)) return node_ended;
  if (item.guarantee != Guarantee::recovers) return "";
  const bool has_own_rules = !record.plan.rules.empty() || has_waits(record.plan);
  if (has_own_rules && !record.broken_invariants.empty()) return first_anomaly(run);
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity == Validity::invalid && checks::is_about_liveness(verdict.checker))
      return verdict.checker;
  }
  return record.reads_at_end && !record.recovered ? "no recovery" : "";
}

}  // namespace

SeedLook look_at(const JudgedRun& run, const LabItem& item) {
  SeedLook look;
  look.seed = run.record.plan.seed.value_or(0);
  look.ends = ends_of_nodes(run.record);
  if (!look.ends.refusal.empty()) return look;
  look.failure = failure_for(run, item, look.ends);
  look.may_be_machine = !run.record.interrupted.empty() ||
                        look.ends.causes.contains(EndCause::too_slow) ||
                        look.ends.causes.contains(EndCause::killed);
  look.is_unknown = look.failure.empty() && validity_without_crashes(run) == Validity::unknown;
  for (const Operation& operation : run.history.operations()) {
    Answers& answers = look.answers[operation.f];
    ++answers.asked;
    if (is_answered(operation)) ++answers.answered;
    if (operation.outcome == Outcome::ok) ++answers.done;
  }
  if (run.record.rules && !run.record.rules->lacking_events.empty()) {
    look.untried_rule = run.record.rules->lacking_events.back();
  }
  if (run.record.simulation) {
    look.digest = run.record.simulation->digest;
  }
  return look;
}

std::string story_of_failure(const JudgedRun& run, std::string& headline) {
  std::vector<Verdict> told;
  const Validity worst_seen = run.judgement.validity;
  for (const Verdict& verdict : run.judgement.verdicts) {
    if (verdict.validity == worst_seen) told.push_back(verdict);
  }
  const Report report{&run.record, run.history.operations(), told, worst_seen, 0};
  const bool is_flood =
      run.record.stopped_by == StopCause::flood && worst_seen != Validity::invalid;
  headline = is_flood ? run.record.interrupted : lead(report);
  return story(report);
}

std::uint64_t fullest_disk_in(const std::filesystem::path& run, const RunRecord& record) {
  std::uint64_t most = 0;
  for (const NodeRecord& node : record.nodes) {
    const std::filesystem::path data = run / "nodes" / node.name / "data";
    if (!std::filesystem::is_directory(std::filesystem::symlink_status(data))) continue;
    std::uint64_t bytes = 0;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(data)) {
      if (!entry.is_symlink() && entry.is_regular_file()) bytes += entry.file_size();
    }
    most = std::max(most, bytes);
  }
  return most;
}

}  // namespace faultrig
