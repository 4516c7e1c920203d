#include "experiment/judge.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <ranges>
#include <set>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/crash/crash_scanner.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "reports/story/crash_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// The family that a word of the plan belongs to. A kind that this catalogue lacks has the one under
// which it struck.
std::string family_of(const std::string& word, const std::vector<FaultRecord>& struck) {
  if (const FaultDescription* known = find_fault(word)) return known->family_name();
  const auto of_kind = std::ranges::find(struck, word, &FaultRecord::kind);
  return of_kind == struck.end() ? word : of_kind->family;
}

std::set<std::string> families_asked_for(const RunRecord& record) {
  const RunPlan& plan = record.plan;
  std::set<std::string> families;
  const auto ask_for = [&](const std::string& word) {
    families.insert(family_of(word, record.faults));
  };
  if (!is_scripted(plan)) std::ranges::for_each(plan.faults, ask_for);
  for (const Options& step : plan.fault_script) {
    // Stored branches of release 0.3 have such a step in place of `scripted = true`.
    const bool is_never = step.integer("at_ms", 0, 0, day_in_ms) == day_in_ms;
    if (!is_never && step.has("fault")) ask_for(step.text("fault", ""));
  }
  return families;
}

std::string last_evidence(const FaultRecord& fault) {
  if (fault.evidence.empty()) return "no evidence";
  // A fault that damages files first kills the node, which is not the effect that is missing.
  const std::string& last = fault.evidence.back().what;
  return last.ends_with("its files are empty")
             ? last + ", or `nemesis.disk.files` or the manifest selects none"
             : evidence_words(fault);
}

// A swarm promises no family: each run has others.
bool is_swarm(const RunPlan& plan) { return std::ranges::count(plan.faults, swarm_word) > 0; }

bool has_empty_script(const RunPlan& plan) {
  return is_scripted(plan) && plan.fault_script.empty();
}

void judge_swarm(const RunRecord& record, Verdict& verdict) {
  const std::vector<FaultRecord>& faults = record.faults;
  if (faults.empty()) {
    add_doubt(verdict, {UnknownCause::fault_missed},
              "a swarm of faults was requested, but the run ended before any was injected");
  } else if (std::none_of(faults.begin(), faults.end(),
                          [](const FaultRecord& fault) { return fault.took_effect; })) {
    add_doubt(
        verdict, {UnknownCause::fault_without_effect},
        fmt::format("no fault took effect: {} injected, the last was {} ({}): {}", faults.size(),
                    faults.back().kind, faults.back().detail, last_evidence(faults.back())));
  }
}

// The partitions of a challenge cut only links between nodes, which some solutions never use.
bool cannot_be_partitioned(const RunRecord& record) {
  return !record.plan.challenge.empty() && record.messages && record.messages->nodes == 0;
}

void judge_families(const RunRecord& record, Verdict& verdict) {
  for (const std::string& family : families_asked_for(record)) {
    const FaultRecord* last = nullptr;
    std::uint64_t struck = 0;
    bool took_effect = false;
    for (const FaultRecord& fault : record.faults) {
      if (fault.family != family) continue;
      last = &fault;
      ++struck;
      took_effect = took_effect || fault.took_effect;
    }
    if (struck == 0) {
      add_doubt(verdict, {UnknownCause::fault_missed, family},
                fmt::format(
                    "faults of family {} were requested, but the run ended before any was injected",
                    family));
    } else if (!took_effect && !(family == "partition" && cannot_be_partitioned(record))) {
      add_doubt(verdict, {UnknownCause::fault_without_effect, family},
                fmt::format("no {} fault took effect: {} injected, the last was {} ({}): {}",
                            family, struck, last->kind, last->detail, last_evidence(*last)));
    }
  }
}

void judge_named_kinds(const RunRecord& record, Verdict& verdict) {
  if (!requires_named_kinds(record.plan) || !verdict.reasons.empty()) return;
  for (const std::string& kind : record.plan.faults) {
    const auto is_of_kind = [&](const FaultRecord& fault) {
      return fault.kind == kind || fault.asked_kind == kind || fault.family == kind;
    };
    if (find_fault(kind) == nullptr || std::ranges::any_of(record.faults, is_of_kind)) continue;
    add_doubt(verdict, {UnknownCause::fault_missed, kind},
              fmt::format("{} was requested, but the run ended before it was injected", kind));
  }
}

// The manifest defines these, so one that never works is no chance that another kind makes up for.
void judge_user_defined_kinds(const RunRecord& record, Verdict& verdict) {
  if (record.simulation || is_scripted(record.plan) || !verdict.reasons.empty()) return;
  for (const char* kind : {"operator", "upgrade"}) {
    auto faults = record.faults | std::views::reverse |
                  std::views::filter([&](const FaultRecord& one) { return one.kind == kind; });
    if (std::ranges::count(record.plan.faults, kind) == 0 || faults.empty() ||
        std::ranges::any_of(faults, &FaultRecord::took_effect)) {
      continue;
    }
    add_doubt(verdict, {UnknownCause::fault_without_effect, faults.front().family},
              fmt::format("no {} fault took effect: the last was {}: {}", kind,
                          faults.front().detail, last_evidence(faults.front())));
  }
}

void judge_phases(const RunRecord& record, Verdict& verdict) {
  if (record.environment_error) {
    add_doubt(verdict, {UnknownCause::refused},
              "environment error: " + record.environment_error->message);
  }
  if (record.interrupted) {
    add_doubt(verdict, {UnknownCause::cut_short},
              "the run was cut short: " + record.interrupted.why);
  }
  if (!record.ready) {
    add_doubt(verdict, {UnknownCause::never_ready}, "the target never became ready");
    return;
  }
  if (!record.main_ended) {
    if (!verdict.reasons.empty()) return;
    add_doubt(verdict, {UnknownCause::cut_short},
              "the run ended before its main phase was complete");
    return;
  }
  if (const std::string why = why_unmeasured(record); !why.empty()) {
    add_doubt(verdict, {UnknownCause::recovery_unmeasured}, "recovery was not measured: " + why);
    return;
  }
  // Connectivity is measured only once every node is a member, and `recovery` reports those that
  // are not.
  const bool lacks_members = record.recovery && !record.recovery->pending_changes.empty();
  if (!record.connected && !lacks_members) {
    std::string gap = "connectivity was never fully restored after healing";
    if (!record.connectivity.broken.empty()) {
      const Connectivity::Broken& broken = record.connectivity.broken.front();
      gap += fmt::format(": {} of {} pairs failed, for example {} -> {}: {}",
                         record.connectivity.broken.size(), record.connectivity.pairs, broken.from,
                         broken.to, broken.why);
    }
    add_doubt(verdict, {UnknownCause::disconnected}, gap);
  }
  const bool has_own_verdict = record.recovery && record.recovery->unserved_since;
  if (!record.recovered && record.reads_at_end && !has_own_verdict) {
    add_doubt(verdict, {UnknownCause::no_recovery},
              fmt::format("no final {} succeeded after healing, within {}",
                          record.plan.workload == "lock" ? "acquire" : "read",
                          seconds(Time(record.plan.settle))));
  }
}

std::string last_sign_before_exit(const RunRecord& record, const NodeName& node) {
  for (const auto is_routine : {suggests_outage, names_lost_connection}) {
    for (const Crash& traceback : record.tracebacks.distinct) {
      if (!traceback.exit.empty() && std::ranges::count(traceback.nodes, node) > 0 &&
          !is_routine(traceback.message)) {
        return fmt::format("after it logged `{}`", printable(traceback.message));
      }
    }
  }
  return "without a crash report";
}

// Crashes and failed starts have their own verdicts, and an exit that a fault or the manifest
// explains is only a warning.
void judge_nodes(const RunRecord& record, Verdict& verdict) {
  for (const NodeRecord& node : record.nodes) {
    const bool cannot_start =
        record.recovery &&
        std::ranges::count(record.recovery->failed_starts, node.name, &FailedStart::node) > 0;
    if (has_crashed(record, node.name) || cannot_start) continue;
    if (node.down_at_end.empty() && record.recovery &&
        std::ranges::count(record.recovery->revived, node.name) > 0) {
      add_doubt(verdict, {UnknownCause::node_down, node.name},
                fmt::format("node {} exited unexpectedly{} {}; see {}, and "
                            "allow the exit with `crashes.allow_status` or "
                            "`crashes.allow_patterns` if it is deliberate",
                            node.name, node.deaths.empty() ? "" : " (" + node.deaths.front() + ")",
                            last_sign_before_exit(record, node.name), node.log_file));
    }
    if (node.down_at_end.empty()) continue;
    if (node.deaths.empty()) {
      add_doubt(
          verdict, {UnknownCause::node_down, node.name},
          fmt::format("node {} was not running at the end ({})", node.name, node.down_at_end));
    } else {
      const bool was_revived =
          record.recovery && std::ranges::count(record.recovery->revived, node.name) > 0;
      add_doubt(verdict, {UnknownCause::node_down, node.name},
                fmt::format("node {} exited unexpectedly ({}) and was not running at the end{}",
                            node.name, node.deaths.back(),
                            was_revived ? "; allow the exit with `crashes.allow_status` if it is "
                                          "deliberate"
                                        : ""));
    }
  }
}

}  // namespace

std::string unused_fault_parameter(const RunPlan& plan) {
  if (is_scripted(plan) || is_swarm(plan)) return "";
  std::set<std::string> kinds(plan.faults.begin(), plan.faults.end()), families;
  for (const std::string& word : plan.faults) {
    families.insert(family_of(word, {}));
    if (find_fault(word) == nullptr)
      std::ranges::copy(drawable_kinds(word), std::inserter(kinds, kinds.end()));
  }
  for (const Options& options : plan.fault_options) {
    for (const std::string& key : options.entries() | std::views::keys) {
      std::vector<std::string> takers;
      for (const FaultDescription& fault : fault_catalog()) {
        if (families.contains(fault.family_name()) &&
            options.table() == "nemesis." + fault.family_name() &&
            std::ranges::count(fault.parameters, key, &FaultParameter::name) > 0) {
          takers.push_back(fault.name);
        }
      }
      const auto is_chosen = [&](const std::string& kind) { return kinds.contains(kind); };
      if (takers.empty() || std::ranges::any_of(takers, is_chosen)) continue;
      return fmt::format("`{}.{}` had no effect; add `{}` to the faults", options.table(), key,
                         fmt::join(takers, "` or `"));
    }
  }
  return "";
}

Verdict judge_faults(const RunRecord& record) {
  Verdict verdict;
  verdict.checker = checks::faults;
  verdict.procedure = "evidence of every fault";
  verdict.validity = Validity::valid;
  judge_phases(record, verdict);
  judge_nodes(record, verdict);
  if (record.main_ended && is_swarm(record.plan) && !has_empty_script(record.plan)) {
    judge_swarm(record, verdict);
  } else if (record.main_ended &&
             (requires_all_faults(record.plan) ||
              std::ranges::none_of(record.faults, &FaultRecord::took_effect))) {
    judge_families(record, verdict);
    judge_named_kinds(record, verdict);
    judge_user_defined_kinds(record, verdict);
  }
  const auto took_effect = std::ranges::count_if(record.faults, &FaultRecord::took_effect);
  verdict.statistics = {{"struck", std::to_string(record.faults.size())},
                        {"took effect", std::to_string(took_effect)}};
  if (!verdict.reasons.empty()) verdict.evidence = Inactivity{verdict.reasons};
  return verdict;
}

}  // namespace faultrig
