#include "reports/story/advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "harness/backend_traits.hpp"
#include "reports/story/application_story.hpp"
#include "reports/story/unanswered.hpp"

namespace faultrig {
namespace {

constexpr int min_attempts = 20;
constexpr int max_attempts = 10'000;

// Without `client.answer`, an ID is the whole body, and a timestamp in it makes each one unique.
std::string repeated_id_field(const Report& report) {
  if (report.record->plan.workload != "unique_ids") return "";
  std::set<Value> ids;
  for (const Operation& operation : report.operations) {
    const Value* const id = operation.outcome == Outcome::ok && operation.output.is_map()
                                ? operation.output.find("id")
                                : nullptr;
    if (id == nullptr || ids.insert(*id).second) continue;
    return "whole responses were compared, and their field `id` has duplicates; if that field "
           "alone is the ID, set `answer = \"id\"` under [client]";
  }
  return "";
}

bool repeats_exactly(const RunRecord& record) {
  return record.simulation.has_value() || traits_of(record.plan.backend).is_deterministic;
}

constexpr const char* lost_words =
    "Losses like this often come from acknowledging too early: a node acknowledges a write before "
    "it reaches other nodes or its own disk, and a failover or power failure then loses it.";
constexpr const char* twice_words =
    "This often comes from requests that are applied twice, because a client or a node resent them "
    "after a timeout.";

}  // namespace

WayOn way_to_repeat(const Report& report) {
  const RunRecord& record = *report.record;
  if (repeats_exactly(record) && !record.simulation) {
    return {record.repeat_with,
            "The seed reproduces this run only until a program or library in the VM image changes. "
            "The command faultrig replay uses the stored image."};
  }
  if (repeats_exactly(record) || report.validity != Validity::invalid) {
    return {record.repeat_with};
  }
  // With three times as many as one failure took, another one comes with 95 % certainty.
  const int attempts = std::clamp(3 * record.plan.expected_attempts, min_attempts, max_attempts);
  std::string remark =
      record.faults.empty()
          ? "The nodes' timing varies, so it may take several attempts."
          : "The faults follow the same schedule, but the timing of a live run varies, so it may "
            "take several attempts.";
  // Services give the nodes their names, and do not run in a VM.
  const auto options = record.plan.backend_options.find(record.plan.backend);
  const bool has_services =
      is_application(record) ||
      (options != record.plan.backend_options.end() && options->second.has("names"));
  if (traits_of(record.plan.backend).runs_in_namespaces && !has_services) {
    remark += " With QEMU, --backend vm --until-anomaly finds a failing run that is deterministic.";
  }
  return {fmt::format("{} --attempts {}", record.repeat_with, attempts), std::move(remark), false};
}

std::optional<WayOn> way_to_be_surer(const Report& report) {
  if (report.record == nullptr || report.validity != Validity::valid) return std::nullopt;
  const RunRecord& record = *report.record;
  if (record.plan.expected_attempts > 1) return std::nullopt;
  const std::string seed = fmt::format(" --seed {}", record.plan.seed.value_or(0));
  if (!record.plan.bugs.empty() || !record.repeat_with.ends_with(seed)) return std::nullopt;
  const std::string like_it = record.repeat_with.substr(0, record.repeat_with.size() - seed.size());
  if (record.simulation) {
    return WayOn{like_it + " --seeds 1..1000",
                 "A single run can miss rare failures. If 1,000 runs are valid, fewer than one run "
                 "in 300 fails, with 95% confidence.",
                 false};
  }
  return WayOn{like_it + " --attempts 20",
               "A single run can miss rare failures. If 20 runs are valid, fewer than one run in 7 "
               "fails, with 95% confidence.",
               false};
}

std::vector<std::string> remarks_on_valid(const Report& report) {
  if (report.record == nullptr) return {};
  std::vector<std::string> remarks = report.record->hints;
  std::string unanswered = fault_free_timeouts_warning(report);
  if (!unanswered.empty()) remarks.insert(remarks.begin(), std::move(unanswered));
  std::string repeated = repeated_id_field(report);
  if (!repeated.empty()) remarks.insert(remarks.begin(), std::move(repeated));
  std::string untested = missing_long_faults(*report.record);
  if (!untested.empty()) remarks.push_back(std::move(untested));
  return remarks;
}

std::string likely_cause_of(Shape shape) {
  switch (shape) {
    case Shape::value_went_back:
      return "A value often goes back because a read saw a write that only a few nodes had, and "
             "did not write it back to a majority before responding. A deposed leader or a lagging "
             "replica has the same effect.";
    case Shape::stale_read:
    case Shape::said_empty:
      return "Stale reads often come from a node that responds without consulting the others: a "
             "leader that does not know it was replaced, or a lagging replica.";
    case Shape::lost_write:
    case Shape::lost_element:
      return lost_words;
    case Shape::failed_write:
      return "This often comes from a timeout that is reported as a definite failure, or from a "
             "handler that goes on after it has rejected the request.";
    case Shape::double_cas:
      return "This often comes from a comparison and a write that are not one atomic step, or from "
             "a comparison with an outdated copy.";
    case Shape::came_out_twice:
      return twice_words;
    case Shape::held_by_two:
      return "This often comes from a lease that expired while its holder was paused, or from two "
             "nodes that both believe they are the leader.";
    case Shape::phantom_value:
    case Shape::future_value:
    case Shape::came_back:
    case Shape::overtaken:
    case Shape::wrong_order:
    case Shape::stale_token:
    case Shape::unexplained:
      return "";
  }
  return "";
}

std::string likely_cause_of(const BrokenProperties& evidence, std::string_view checker) {
  if (evidence.findings.empty()) return "";
  const std::string& property = evidence.findings.front().property;
  if (property == "lost") return lost_words;
  // Ids and tokens are given out and not sent, so there it has other causes.
  const bool is_sent = checker != "unique-ids" && checker != "fencing";
  if (property == "duplicated" && is_sent) return twice_words;
  if (property == "disagreement") {
    return "Replicas often diverge because a lost update is never resent, or because the order of "
           "arrival decides which update wins.";
  }
  return "";
}

std::string likely_cause_of(const BrokenInvariant& broken) {
  if (broken.property == "monotonic-term") {
    return "A term often falls because a node adopts the term of a late reply or of a snapshot "
           "without comparing it with its current one.";
  }
  if (broken.property == "durable-term" || broken.property == "durable-vote") {
    return "This often comes from a code path that changes the term or the vote without persisting "
           "it, such as starting an election or stepping down.";
  }
  if (broken.property == "single-vote") {
    return "A node often votes twice because it clears its vote when it steps down or loads a "
           "snapshot, although the term stays the same.";
  }
  if (broken.headline.starts_with("Two leaders")) {
    return "Two leaders often come from a node that votes twice in one term, for example because "
           "it "
           "did not persist its vote before a restart, or from a candidate that counts stale or "
           "duplicate votes.";
  }
  if (broken.headline.find(" went backward") != std::string::npos) {
    return "A number often goes backward because it was not persisted before a restart, or because "
           "a new leader did not learn its latest value.";
  }
  return "";
}

std::string likely_cause_of_causal_anomaly() {
  return "This often comes from applying updates as they arrive. An update that depends on another "
         "must wait for it.";
}

std::string likely_cause_in_run(const std::string& pitfall, const RunRecord& record, Time from,
                                Time until) {
  const bool is_about_lock = pitfall == likely_cause_of(Shape::held_by_two);
  const auto had = [&](std::string_view family) {
    return std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
      if (is_about_lock && fault.ended && *fault.ended < from) return false;  // before the grant
      return fault.took_effect && fault.family == family && fault.started <= until;
    });
  };
  if (pitfall == twice_words && record.plan.workload == "queue" && (had("kill") || had("power"))) {
    return "A restart brings back elements whose removal was not stored yet. A resent enqueue "
           "has the same effect, and so has a lease that the dequeue does not acknowledge.";
  }
  if (pitfall == twice_words && !record.nodes.empty() && record.faults.empty()) return "";
  if (record.nodes.size() == 1 && is_about_lock) {
    if (had("power")) return "A power failure loses locks that were granted before an fsync.";
    if (had("kill")) {
      return "A restart loses locks that are kept only in memory. If a lock has a lease, that may "
             "have expired instead.";
    }
    return had("pause") || had("clock") ? "A lease may have expired while it was held." : "";
  }
  const bool is_about_replicas = pitfall == lost_words ||
                                 pitfall == likely_cause_of(Shape::stale_read) ||
                                 pitfall == likely_cause_of(Shape::value_went_back);
  const bool may_lack_fsync = pitfall != lost_words && record.plan.has_own_system() && had("power");
  if (record.nodes.size() > 1 && is_about_replicas && may_lack_fsync) {
    return std::string(pitfall) +
           " A power failure has the same effect on writes without an fsync.";
  }
  if (record.nodes.size() != 1 || !is_about_replicas) {
    return pitfall == lost_words && !record.nodes.empty() && record.faults.empty() ? "" : pitfall;
  }
  const bool had_disk_errors = std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    return fault.took_effect && fault.started <= until &&
           (fault.kind == "disk-error" || fault.kind == "disk-full");
  });
  const bool has_lost_writes = std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
    return fault.started <= until && std::ranges::any_of(fault.evidence, shows_lost_writes);
  });
  if (had("power") && (has_lost_writes || !had_disk_errors))
    return "A power failure loses writes that were acknowledged before an fsync.";
  if (had_disk_errors)
    return "A write may have been acknowledged although storing it had failed, or the system may "
           "have taken a disk error for missing data.";
  // A queue loses elements at many times, and few of them are shown.
  if (record.plan.workload == "queue") return "";
  const bool has_kill_in_between =
      std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
        return fault.took_effect && fault.family == "kill" && fault.started >= from &&
               fault.started <= until;
      });
  return has_kill_in_between
             ? "The node was restarted in between. Check that a write is stored before it is "
               "acknowledged, and that a start loads all stored data."
             : "";
}

std::string likely_cause_of_wrong_total() {
  return "Wrong totals often come from transfers that are seen half done, or of which only one "
         "half survived a failure.";
}

}  // namespace faultrig
