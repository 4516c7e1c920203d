#include "experiment/progress_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/invariants/shown.hpp"
#include "experiment/promises.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/node/message.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/run/service.hpp"
#include "harness/run/supervisor.hpp"
#include "nemesis/long_faults.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr Duration between_progress_looks = std::chrono::milliseconds(100);
constexpr Duration min_progress_stall = std::chrono::milliseconds(500);
// Nobody knows whether a client would have been served while none was asking.
constexpr Duration max_client_pause = std::chrono::seconds(1);
constexpr int min_unserved_requests = 3;
// Measuring the host's load is expensive, and most waits are over sooner.
constexpr Duration unmeasured_wait = std::chrono::seconds(1);

}  // namespace

ProgressWatch::ProgressWatch(const TargetManifest& manifest, const RunPlan& plan)
    : request_timeout_(plan.timeout),
      speed_(clock_speed(plan)),
      ends_run_(plan.expected_checker.empty() || plan.expected_checker == checks::progress),
      has_services_(!manifest.services.empty()),
      is_script_(has_file_ending(plan.workload, ".lua")),
      has_own_manifest_(plan.has_own_manifest()),
      knows_leader_(!manifest.leader_event.empty()) {
  if (plan.progress.count() > 0) return;
  RunPlan promised = plan;
  promise_progress(promised, manifest);
  within_ = promised.progress;
  is_raised_ = manifest.progress.fixed.count() > 0 && manifest.progress.fixed < within_;
}

RunHooks ProgressWatch::attach(RunParts& parts) {
  if (parts.is_simulated) within_ = {};
  has_byzantine_nodes_ = !has_services_ && !parts.liars.empty();
  if (within_.count() == 0 || has_byzantine_nodes_) return {};
  unasked_ = parts.liars;
  cluster_ = &parts.cluster;
  injector_ = &parts.injector;
  supervisor_ = parts.supervisor;
  driver_ = &parts.driver;
  // The last fault may end with the main phase, so the wait that follows it counts too.
  const bool resumes =
      parts.resumed_load != nullptr && parts.load_resumes == LoadResumes::before_final_reads;
  return {.on_event = true, .on_progress = resumes, .on_tick = resumes, .has_seen_enough = true};
}

void ProgressWatch::on_progress(const RunProgress& progress) {
  is_resumed_ = progress.phase == RunPhase::recovery && !has_served_since_resuming_;
  // Nothing is watched during the final reads, so that gap is no stall of faultrig.
  if (std::exchange(is_reading_, progress.phase == RunPhase::final_reads) && is_resumed_) {
    last_look_ = driver_->now();
    restart_wait(last_look_);
  }
}

Stop ProgressWatch::on_tick() {
  const Time now = driver_->now();
  if (is_resumed_ && !violation_ && now >= last_look_ + between_progress_looks) look(now);
  return {};
}

Stop ProgressWatch::has_seen_enough() {
  const Time now = driver_->now();
  if (!violation_ && now >= last_look_ + between_progress_looks) look(now);
  return violation_ && ends_run_ ? Stop("a healthy majority served no client") : Stop();
}

std::vector<NodeName> ProgressWatch::stuck_nodes() const {
  std::vector<NodeName> stuck;
  if (violation_ && ends_run_) stuck = violation_->core;
  std::erase_if(stuck, [this](const NodeName& node) { return unasked_.contains(node); });
  return stuck;
}

void ProgressWatch::on_event(const Event& event) {
  const Duration pause = event.time - std::exchange(last_event_, event.time);
  if (event.type == EventType::invoke) {
    if (invoked_.empty() && pause > max_client_pause) restart_wait(event.time);
    invoked_[event.process] = event.time;
    return;
  }
  const auto invoked = invoked_.extract(event.process);
  // A request that went straight to the database says nothing about the application.
  if (invoked.empty() || unasked_.contains(event.node)) return;
  // A server may listen long before it serves, and needs that time again after a restart.
  if (event.type == EventType::ok && latencies_.empty() && ready_) ready_ = event.time;
  if (event.type == EventType::ok) latencies_[event.f] = event.time - invoked.mapped();
  // A leader that is cut off may go on serving, which says nothing about the majority.
  const bool is_outside =
      has_own_manifest_ && !majority_.empty() && std::ranges::count(majority_, event.node) == 0;
  if (!is_outside && role_of(event.f).changes) note_update(event, invoked.mapped());
  if (is_service(event) && is_outside) {
    if (!violation_) serving_outside_ = event.node;
    return;
  }
  if (is_service(event)) {
    last_service_ = event.time;
    has_served_since_resuming_ = has_served_since_resuming_ || std::exchange(is_resumed_, false);
    const bool is_longest =
        !longest_wait_ || event.time - began_ > *longest_wait_->reached - longest_wait_->begun;
    if (!majority_.empty() && event.time >= began_ && is_longest) {
      longest_wait_ = ProgressRecord{majority_, began_, within_, event.time};
    }
    return restart_wait(event.time);
  }
  // A request that was already slow may simply have outgrown the clients' timeout.
  const auto latency = latencies_.find(event.f);
  const bool timed_out = is_timeout(event.error.value_or(""));
  if (timed_out && (latency == latencies_.end() || latency->second * 2 > request_timeout_)) return;
  auto& [count, sent] = unserved_[event.node];
  ++count;
  sent = std::max(sent, invoked.mapped());
}

void ProgressWatch::note_update(const Event& event, Time invoked) {
  if (is_service(event) || majority_.empty() || invoked < changed_) {
    return updates_failing_since_.reset();
  }
  if (updates_failing_since_ < changed_) updates_failing_since_ = invoked;
  longest_without_updates_ =
      std::max(longest_without_updates_, invoked - updates_failing_since_.value_or(invoked));
}

// The built-in clients report every refusal as `abort`. Only for a script's own requests and for a
// lock that is taken can that be the system's answer.
bool ProgressWatch::is_service(const Event& event) const {
  const bool is_aborted =
      event.error &&
      error_prefix(*event.error) == error_name(static_cast<std::int64_t>(ErrorCode::abort));
  if (is_aborted && is_unavailable_error(*event.error)) return false;
  if (event.error && defers_request(*event.error)) return false;
  if (is_aborted) return is_script_ || event.f == "acquire" || event.f == "release";
  return shows_service(event);
}

void ProgressWatch::restart_wait(Time now) {
  began_ = std::max(now, fast_until_);
  measured_since_.reset();
  stalled_ = {};
  unserved_.clear();
  if (!violation_) serving_outside_.clear();
}

void ProgressWatch::look(Time now) {
  if (!ready_) ready_ = last_look_ = now;
  if (now - last_look_ > min_progress_stall) stalled_ += now - last_look_;
  last_look_ = now;
  note_outages(now);
  const std::vector<FaultRecord>& records = injector_->records();
  const auto active = std::ranges::count(records, std::optional<Time>(), &FaultRecord::ended);
  const std::pair faults(records.size(), static_cast<std::size_t>(active));
  const auto is_active_stall = [](const FaultRecord& one) {
    return one.kind == "stall" && !one.ended;
  };
  const bool is_unserved = last_service_ && now > *last_service_ + within_ && !unserved_.empty();
  has_outage_under_stalls_ =
      has_outage_under_stalls_ || (is_unserved && std::ranges::any_of(records, is_active_stall));
  const std::vector<NodeName> majority = healthy_majority(now);
  const bool has_changed = faults != faults_ || majority != majority_;
  if (has_changed) changed_ = now;
  if (!majority.empty() && majority.size() < cluster_->nodes().size()) {
    longest_minority_outage_ = std::max(longest_minority_outage_, now - changed_);
  }
  faults_ = faults;
  majority_ = majority;
  if (has_changed || majority.empty() || latencies_.empty()) return restart_wait(now);
  if (!measured_since_ && now >= began_ + unmeasured_wait) {
    cluster_->diagnostics().longest_cpu_wait();
    measured_since_ = now;
  }
  // Every node must have failed several requests, the last of them sent after the time was up.
  const auto has_failed = [&](const NodeName& node) {
    if (unasked_.contains(node)) return true;
    const auto& [count, sent] = unserved_[node];
    return count >= min_unserved_requests && sent >= began_ + within_;
  };
  if (!measured_since_) return;
  if (const auto untried = std::ranges::find_if_not(majority, has_failed);
      untried != majority.end()) {
    if (now >= began_ + within_ + 2 * request_timeout_) untried_ = *untried;
    return;
  }
  if (supervisor_ != nullptr && supervisor_->restart_after_disk_errors()) {
    for (const NodeName& node : majority) nodes_[node].recovered = now + *ready_;
    return restart_wait(now);
  }
  ClockControl* const clocks = cluster_->controls().clocks;
  if (clocks != nullptr && clocks->slow_down()) {
    slowed_down_ = now;
    fast_until_ = now + slow_down_notice * speed_;
    return restart_wait(now);
  }
  const std::string starvation = starvation_during(
      now - *measured_since_, cluster_->diagnostics().longest_cpu_wait(), stalled_);
  if (starvation.empty()) {
    violation_ = ProgressRecord{majority, began_, within_, std::nullopt};
  } else {
    starvation_ = starvation;
    restart_wait(now);
  }
}

void ProgressWatch::note_outages(Time now) {
  const auto note = [&](Outage& outage, bool is_broken, std::optional<Duration> to_recover) {
    if (is_broken && !outage.began) outage.began = now;
    if (is_broken || !outage.began) return;
    outage.recovered = std::max(outage.recovered, now) + to_recover.value_or(now - *outage.began);
    outage.began.reset();
  };
  for (const NodeName& node : cluster_->nodes()) {
    note(nodes_[node], cluster_->status(node).state != NodeState::running, ready_);
    // A rolling restart or a crash point may replace the process between two polls.
    if (const auto restart =
            supervisor_ != nullptr ? supervisor_->last_restart(node) : std::nullopt) {
      nodes_[node].recovered = std::max(nodes_[node].recovered, *restart + ready_.value_or(Time{}));
    }
    for (const NodeName& other : cluster_->nodes()) {
      if (other != node)
        note(links_[{node, other}], !cluster_->links().link(node, other).is_clear(), {});
    }
  }
}

// Empty if there is none.
std::vector<NodeName> ProgressWatch::healthy_majority(Time now) const {
  const auto is_sound = [&](const Outage& outage) {
    return !outage.began && now >= outage.recovered;
  };
  const auto is_cut = [&](const NodeName& from, const NodeName& to) {
    return cluster_->links().link(from, to).block != LinkRule::Block::none;
  };
  const std::vector<NodeName>& all = cluster_->nodes();
  for (const NodeName& first : all) {
    std::vector<NodeName> part;
    for (const NodeName& node : all) {
      if (!nodes_.at(node).began && (node == first || !is_cut(first, node))) part.push_back(node);
    }
    const auto unasked = static_cast<std::size_t>(
        std::ranges::count_if(part, [&](const NodeName& node) { return unasked_.contains(node); }));
    bool is_healthy =
        unasked == unasked_.size() && (part.size() - unasked) * 2 > all.size() - unasked;
    for (const NodeName& node : part) {
      is_healthy = is_healthy && is_sound(nodes_.at(node));
      for (const NodeName& other : all) {
        if (other == node || nodes_.at(other).began) continue;
        is_healthy = is_healthy && (std::ranges::count(part, other) > 0
                                        ? is_sound(links_.at({node, other}))
                                        : is_cut(node, other) && is_cut(other, node));
      }
    }
    if (is_healthy && has_harmless_faults(part)) return part;
  }
  return {};
}

// A node that has left and stopped is like one that is down: a majority of all nodes is still a
// majority of the members. After `leave-isolated`, nobody knows who the members are.
bool ProgressWatch::are_missing_members_down() const {
  const auto is_running = [this](const NodeName& node) {
    return cluster_->status(node).state == NodeState::running;
  };
  return std::ranges::none_of(injector_->outside(), is_running) &&
         std::ranges::count(injector_->records(), "leave-isolated", &FaultRecord::kind) == 0;
}

// Whether the active faults do nothing but keep other nodes away from the majority.
bool ProgressWatch::has_harmless_faults(const std::vector<NodeName>& majority) const {
  if (!injector_->unsettled().empty() && !are_missing_members_down()) return false;
  if (supervisor_ != nullptr && supervisor_->has_corrupted_data()) return false;
  return std::ranges::all_of(injector_->records(), [&](const FaultRecord& fault) {
    const FaultDescription* const kind = fault.ended ? nullptr : find_fault(fault.kind);
    if (kind == nullptr) return fault.ended.has_value();
    if (kind->subject == FaultSubject::links) {
      return kind->quorum == QuorumEffect::minority || kind->quorum == QuorumEffect::half;
    }
    return kind->subject == FaultSubject::processes &&
           std::ranges::find_first_of(fault.targets, majority) == fault.targets.end();
  });
}

// Empty if the run has shown that clients were served in time.
std::string ProgressWatch::why_unchecked() const {
  if (has_byzantine_nodes_) return "a Byzantine node may delay the others";
  if (!starvation_.empty()) {
    return fmt::format("a healthy majority served no client for {} ms, but {}: {}", within_.count(),
                       host_overloaded, starvation_);
  }
  if (!untried_.empty()) {
    return fmt::format(
        "no client was served for {} ms, but {} got too few requests, or only slow ones; try more "
        "--clients or a longer --timeout",
        within_.count(), untried_);
  }
  if (has_outage_under_stalls_) {
    return fmt::format("no client was served for {} ms, but thread stalls may explain that",
                       within_.count());
  }
  if (!longest_wait_)
    return "no client was served while a majority was healthy and connected, and past its time to "
           "recover";
  if (*longest_wait_->reached - longest_wait_->begun > within_) {
    return fmt::format("one wait took longer than {} ms, but too few requests were sent during it",
                       within_.count());
  }
  return "";
}

// A cluster that never fails over passes as long as its leader is back in time.
void ProgressWatch::note_short_faults(RunRecord& record) const {
  if (has_services_ || record.nodes.size() < 3 || record.faults.empty() || !has_own_manifest_) {
    return;
  }
  if (longest_minority_outage_ > within_) {
    if (knows_leader_) return;
    record.hints.emplace_back(
        "the manifest does not identify a leader ([roles]), so this run may not have tested a "
        "failover against `progress.within`");
    return;
  }
  const auto length = time_to_test_failover(
      within_, std::chrono::ceil<std::chrono::milliseconds>(request_timeout_));
  record.hints.push_back(
      fmt::format("no healthy majority was on its own for the {} ms of `progress.within`, so this "
                  "run could not "
                  "show a failover that takes longer; try --faults partition --duration {}s",
                  within_.count(), std::chrono::ceil<std::chrono::seconds>(2 * length).count()));
}

void ProgressWatch::note_in(RunRecord& record) {
  if (slowed_down_) record.slowed_down = slowed_down_;
  if (within_.count() == 0 || !record.main_ended) return;
  if (is_raised_) {
    record.warnings.push_back(
        fmt::format("`progress.within` was raised to its minimum of {} ms", within_.count()));
  }
  const std::string why = why_unchecked();
  if (violation_ || why.empty()) {
    record.progress = violation_ ? violation_ : longest_wait_;
    if (!violation_) note_short_faults(record);
    if (!violation_ && has_own_manifest_ && speed_ == 1 && longest_without_updates_ > within_) {
      record.warnings.push_back(fmt::format(
          "a healthy majority served only reads for {}; `progress.within` allows that, but updates "
          "may not fail over",
          seconds(longest_without_updates_)));
    }
    if (violation_ && !serving_outside_.empty()) {
      record.warnings.push_back(fmt::format(
          "{} served clients while it was cut off, but `progress` counts only the majority",
          serving_outside_));
    }
  } else {
    record.warnings.push_back(progress_unchecked + why);
  }
}

}  // namespace faultrig
