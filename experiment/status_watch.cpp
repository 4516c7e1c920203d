#include "experiment/status_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/run/supervisor.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr Duration between_counts = std::chrono::milliseconds(100);
constexpr Duration remote_log_delay = std::chrono::seconds(2);
// `roles.status` is asked four times a second, so an earlier result may be out of date.
constexpr Duration min_wait_for_indexes = std::chrono::milliseconds(600);
constexpr Duration max_wait_for_indexes = std::chrono::seconds(2);

}  // namespace

StatusWatch::StatusWatch(Cluster& cluster, Driver& driver, LogWatch& logs,
                         const TargetManifest& manifest, const RunPlan& plan)
    : ForwardingCluster(cluster),
      driver_(driver),
      logs_(logs),
      checker_(manifest),
      ends_run_(plan.stop_on_anomaly && plan.expected_checker.empty()),
      has_prompt_logs_(!traits_of(plan.backend).runs_in_containers &&
                       !traits_of(plan.backend).uses_remote_hosts),
      has_unseen_restarts_(!manifest.units.empty() || traits_of(plan.backend).runs_on_kubernetes) {}

RunHooks StatusWatch::attach(RunParts& parts) {
  is_active_ = !parts.is_simulated && parts.folder != nullptr && checker_.has_sources();
  if (!is_active_) return {};
  logs_.on_line([this, supervisor = parts.supervisor, liars = parts.liars](
                    const NodeName& node, const std::string& line) {
    // Damaged data may spread to any node.
    if (supervisor != nullptr && supervisor->has_corrupted_data()) return;
    if (leaving_.contains(node) || liars.contains(node)) return;
    checker_.note_sole_voter(nodes().size() <= leaving_.size() + 1);
    checker_.take(node, line, driver_.now());
  });
  codec_ = &parts.codec;
  injector_ = &parts.injector;
  RunHooks hooks{.on_event = true, .on_tick = true, .has_seen_enough = ends_run_};
  if (checker_.reads_states()) hooks.settle_timeout = max_wait_for_indexes;
  return hooks;
}

void StatusWatch::on_event(const Event& event) { note_write(event, *codec_); }

Stop StatusWatch::on_tick() {
  count_running_time(injector_->records());
  return {};
}

Stop StatusWatch::has_seen_enough() {
  return checker_.violations().empty() ? Stop() : Stop("the nodes logged a violation");
}

bool StatusWatch::has_settled(Duration waited) {
  std::set<std::optional<std::int64_t>> indexes;
  for (const NodeName& node : running_) indexes.insert(checker_.index_of(node));
  const bool is_fresh = !checker_.has_query() || waited >= min_wait_for_indexes;
  return (indexes.size() <= 1 && is_fresh) || waited >= max_wait_for_indexes;
}

void StatusWatch::note_write(const Event& event, const ClientCodec& codec) {
  if (event.type == EventType::invoke) {
    Invocation invocation;
    invocation.f = event.f;
    invocation.key = event.key;
    invocation.value = event.value;
    if (!codec.is_idempotent(invocation)) writes_[event.process] = event.time;
    return;
  }
  const auto sent = writes_.extract(event.process);
  if (!sent.empty() && event.type == EventType::ok) checker_.note_write(event.node, sent.mapped());
}

// A late look counts as a punctual one, because the node may have been starved just as we were.
void StatusWatch::count_running_time(const std::vector<FaultRecord>& faults) {
  const Time now = driver_.now();
  if (now < last_count_ + between_counts) return;
  std::set<NodeName> undisturbed = running_;
  while (ended_faults_ < faults.size() && faults[ended_faults_].ended &&
         faults[ended_faults_].ended < last_count_) {
    ++ended_faults_;
  }
  for (const FaultRecord& fault : std::span(faults).subspan(ended_faults_)) {
    const FaultDescription* const kind = find_fault(fault.kind);
    if (fault.ended && fault.ended < last_count_) continue;
    if (kind != nullptr && kind->subject == FaultSubject::links) continue;
    for (const NodeName& node : fault.targets) undisturbed.erase(node);
  }
  for (const NodeName& node : undisturbed) checker_.note_running(node, between_counts);
  last_count_ = now;
}

void StatusWatch::start(const NodeName& node) {
  if (is_active_) {
    logs_.read_to_end();
    if (joining_.erase(node) > 0) {
      leaving_.erase(node);
      checker_.forget(node);
    }
    const Time now = driver_.now();
    const Time settled = has_prompt_logs_ ? now : now + remote_log_delay;
    checker_.note_restart(node, now, has_unseen_restarts_ ? Time::max() : settled);
  }
  logs_.note_restart(node);
  ForwardingCluster::start(node);
}

NodeStatus StatusWatch::status(const NodeName& node) {
  NodeStatus status = ForwardingCluster::status(node);
  if (!is_active_) return status;
  if (status.state == NodeState::running) {
    running_.insert(node);
  } else {
    running_.erase(node);
  }
  return status;
}

// A node may clear its state as soon as it learns that it has been removed.
void StatusWatch::tell_members(const NodeName& node, MemberChange change) {
  (change == MemberChange::add ? joining_ : leaving_).insert(node);
  inner().members().tell_members(node, change);
}

int StatusWatch::begin_removal(const NodeName& node, const NodeName& other) {
  leaving_.insert(other);
  return inner().members().begin_removal(node, other);
}

void StatusWatch::note_in(RunRecord& record) {
  if (!is_active_) return;
  checker_.note_in(record);
  if (has_unseen_restarts_ && record.status && record.status->terms + record.status->votes > 0) {
    record.warnings.emplace_back(
        "only the terms of leaders were checked, because faultrig does not see every restart of "
        "these nodes");
  }
}

}  // namespace faultrig
