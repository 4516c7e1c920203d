#include "experiment/catch_up_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <string_view>

#include "checkers/strings.hpp"
#include "experiment/log_watch.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/run/setup_check.hpp"
#include "reports/words.hpp"

namespace faultrig {

CatchUpWatch::CatchUpWatch(const TargetManifest& manifest, const RunPlan& plan, bool has_logs)
    : event_(manifest.catch_up.event),
      field_(manifest.catch_up.field),
      reads_logs_(!manifest.catch_up.log.empty()),
      has_user_setup_(has_user_setup(plan, manifest)) {
  if (event_.empty()) {
    if (!manifest.catch_up.is_given() || !has_logs) return;
    event_ = position_event;
    field_ = "index";
  }
  record_ = CatchUpRecord{recovery_timeout(manifest.failures, plan)};
}

RunHooks CatchUpWatch::attach(RunParts& parts) {
  if (!record_) return {};
  for (const NodeName& node : parts.cluster.nodes()) {
    if (!parts.liars.contains(node)) replicas_.push_back(node);
  }
  cluster_ = &parts.cluster;
  driver_ = &parts.driver;
  injector_ = &parts.injector;
  return {.on_trace = true, .settle_timeout = record_->timeout};
}

void CatchUpWatch::on_trace(const TraceEvent& event) { take(event, driver_->now()); }

bool CatchUpWatch::has_settled(Duration) { return has_caught_up(*cluster_, driver_->now()); }

void CatchUpWatch::after_rest() { record_->ended = driver_->now(); }

std::vector<NodeName> CatchUpWatch::stuck_nodes() const {
  if (!record_) return {};
  std::vector<NodeName> behind;
  for (const CatchUpRecord::Replica& replica : record_->behind) behind.push_back(replica.node);
  return behind;
}

bool CatchUpWatch::may_have_restarted(const NodeName& node, Time since) const {
  return std::ranges::any_of(injector_->records(), [&](const FaultRecord& fault) {
    return fault.ended.value_or(since) + std::chrono::seconds(1) >= since &&
           std::ranges::count(fault.targets, node) > 0;
  });
}

void CatchUpWatch::take(const TraceEvent& event, Time now) {
  if (event.event == snapshot_event) snapshots_[event.node] = event.fields.integer_or("index", 0);
  if (event.event != event_) return;
  snapshots_.erase(event.node);
  const Value* const position = event.fields.find(field_);
  if (position == nullptr || !position->is_integer()) return;
  if (reads_logs_) {
    batches_[event.node].take(position->as_integer(), now);
    trails_[event.node].take(position->as_integer());
    range_ends_[event.node] = event.fields.integer_or(range_end_field, 0);
  }
  highest_ = std::max(highest_, position->as_integer());
  CatchUpRecord::Replica& known = positions_[event.node];
  if (position->as_integer() > known.position.value_or(0))
    first_advances_.try_emplace(event.node, now);
  if (known.position > position->as_integer() && !may_have_restarted(event.node, known.reported))
    ++falls_;
  if (known.position > position->as_integer()) fallen_.insert(event.node);
  has_moved_ = has_moved_ || (known.position && known.position != position->as_integer());
  if (known.position != position->as_integer()) known = {event.node, position->as_integer(), now};
}

// The goal is fixed when the wait begins, since a system may go on writing entries of its own.
bool CatchUpWatch::has_caught_up(Cluster& cluster, Time now) {
  if (!record_) return true;
  CatchUpRecord& record = *record_;
  if (!record.began) {
    record.began = now;
    std::erase_if(replicas_, [&](const NodeName& node) {
      return cluster.status(node).state != NodeState::running;
    });
    for (const NodeName& node : replicas_) {
      CatchUpRecord::Replica& replica = positions_[node];
      replica.node = node;
      if (replica.position > (record.furthest ? record.furthest->position : std::nullopt)) {
        record.furthest = replica;
      }
    }
  }
  record.behind.clear();
  for (const NodeName& node : replicas_) {
    if (record.furthest && positions_[node].position < record.furthest->position) {
      record.behind.push_back(positions_[node]);
      const auto snapshot = snapshots_.find(node);
      record.behind.back().has_logged_snapshot =
          snapshot != snapshots_.end() && snapshot->second >= record.furthest->position;
      const std::int64_t goal = record.furthest->position.value_or(0);
      const double lag =
          static_cast<double>(goal) - static_cast<double>(positions_[node].position.value_or(0));
      const bool logs_occasionally = lag <= 2 * batches_[record.furthest->node].occasional_step() &&
                                     !batches_[node].has_line_since(*record.began);
      record.behind.back().may_be_buffered = logs_occasionally || batches_[node].may_hide(goal);
    }
  }
  return record.behind.empty();
}

void CatchUpWatch::note_in(RunRecord& record) {
  record.catch_up = record_;
  if (record_ && has_user_setup_) record.catch_up->setup_doubt = setup_doubt(record);
}

// Replication that did not work before the first fault either may never have been set up.
std::string CatchUpWatch::setup_doubt(const RunRecord& record) const {
  constexpr Duration min_time_to_follow = std::chrono::milliseconds(300);
  // Such a number is an ID or the position at the start, since the clients went on writing.
  const auto& furthest = record_->furthest;
  if (!has_moved_ && furthest && record_->behind.empty() && record.main_ended &&
      furthest->reported + std::chrono::seconds(1) < *record.main_ended) {
    return fmt::format(
        "no position changed in this run, so {} may be another number; check [catch_up] in the "
        "manifest",
        furthest->position.value_or(0));
  }
  if (falls_ > 2 * replicas_.size()) {
    return "the positions keep falling while the nodes run, so [catch_up] in the manifest seems to "
           "capture another number, or only its last digits";
  }
  if (reads_logs_ && (highest_ == 9 || highest_ == 99) && furthest &&
      furthest->position < highest_) {
    return fmt::format(
        "the positions fell after reaching {}, so `catch_up.log` seems to capture only some of "
        "their digits",
        highest_);
  }
  if (std::string doubt = doubt_about_numbers(record); !doubt.empty()) return doubt;
  if (std::string doubt = doubt_about_other_lines(record); !doubt.empty()) return doubt;
  if (do_followers_await_commit()) {
    return "all followers stopped just behind the furthest node, so they may learn of a commit "
           "only "
           "with the next entry; if so, make [catch_up] read the last stored index";
  }
  const Time first_fault = record.faults.empty() ? Time::max() : record.faults.front().started;
  const bool had_time = std::ranges::any_of(first_advances_, [&](const auto& advance) {
    return advance.second + min_time_to_follow <= first_fault;
  });
  std::vector<NodeName> nodes;
  for (const CatchUpRecord::Replica& replica : record_->behind) {
    if (first_advances_.contains(replica.node)) return "";
    nodes.push_back(replica.node);
  }
  const bool never_replicated = first_advances_.size() == 1 && !has_user_script(record.plan);
  if ((!had_time && !never_replicated) || nodes.empty()) return "";
  return fmt::format(
      "{} never left position 0{}, so the setup may be wrong; check the "
      "addresses and ports by which the nodes find each other",
      listed(nodes), had_time ? ", even without faults" : "");
}

bool CatchUpWatch::do_followers_await_commit() const {
  const std::vector<CatchUpRecord::Replica>& behind = record_->behind;
  if (!record_->furthest || behind.size() < 2 || behind.size() + 1 != replicas_.size())
    return false;
  const std::int64_t goal = record_->furthest->position.value_or(0);
  return std::ranges::all_of(behind, [&](const CatchUpRecord::Replica& replica) {
    return replica.position > 0 && replica.position == goal - 1;
  });
}

// A replica that is stuck has stopped before the others, or at one of their positions.
std::string CatchUpWatch::doubt_about_numbers(const RunRecord& record) const {
  if (!reads_logs_ || record_->behind.empty() || !record_->furthest) return "";
  const CatchUpRecord::Replica& furthest = *record_->furthest;
  const auto is_at_end_of_range = [&](const CatchUpRecord::Replica& replica) {
    return replica.position && range_ends_.at(replica.node) >= furthest.position;
  };
  if (std::ranges::all_of(record_->behind, is_at_end_of_range)) {
    return fmt::format(
        "`catch_up.log` seems to capture the start of a range, which on {} ends at {}; make it "
        "capture the end",
        record_->behind.front().node, range_ends_.at(record_->behind.front().node));
  }
  const auto logs_trouble = [&](const CatchUpRecord::Replica& replica) {
    const auto node = std::ranges::find(record.nodes, replica.node, &NodeRecord::name);
    return std::ranges::any_of(node->log_tail, reports_trouble);
  };
  if (std::ranges::any_of(record_->behind, logs_trouble)) return "";
  const auto counts_otherwise = [&](const CatchUpRecord::Replica& replica) {
    return replica.position && replica.reported + std::chrono::seconds(1) >= furthest.reported &&
           trails_.at(replica.node).is_apart_from(trails_.at(furthest.node));
  };
  const auto counts_since_start = [&](const CatchUpRecord::Replica& replica) {
    constexpr std::int64_t min_lag = 10;  // less may be entries that await their commit
    return replica.position && fallen_.contains(replica.node) &&
           replica.reported + std::chrono::milliseconds(300) >= furthest.reported &&
           *replica.position < furthest.position.value_or(0) - min_lag;
  };
  if (std::ranges::all_of(record_->behind, counts_since_start)) {
    return fmt::format(
        "the position of {} fell in a restart, and then advanced for as long as that of {} did, so "
        "`catch_up.log` seems to capture a count since the start of the process",
        record_->behind.front().node, furthest.node);
  }
  if (!std::ranges::all_of(record_->behind, counts_otherwise)) return "";
  return fmt::format(
      "{} advanced for as long as {} did, but through other numbers, so `catch_up.log` seems to "
      "capture a number that each node counts for itself",
      record_->behind.front().node, furthest.node);
}

// A node may catch up in one step, and say so in a line of another kind.
std::string CatchUpWatch::doubt_about_other_lines(const RunRecord& record) const {
  constexpr std::int64_t min_goal = 20;  // smaller numbers stand in many lines
  if (!reads_logs_ || !record_->furthest || record_->furthest->position < min_goal) return "";
  const auto has_number = [](const std::string& line, std::optional<std::int64_t> number) {
    return std::ranges::any_of(strings::words(line, " \t=,;()[]{}\"'"), [&](std::string_view word) {
      return strings::trim_end(word, ".:") == std::to_string(number.value_or(-1));
    });
  };
  std::string doubt;
  for (const CatchUpRecord::Replica& replica : record_->behind) {
    const auto& tail = std::ranges::find(record.nodes, replica.node, &NodeRecord::name)->log_tail;
    const auto line = std::ranges::find_if(tail, [&](const std::string& one) {
      // A node that is stuck keeps hearing how far the others are.
      const bool is_hearsay =
          std::ranges::count(tail, line_signature(one), line_signature) > 1 ||
          strings::contains_any(strings::lower_case(one), {"heartbeat", "commit", " lag"});
      return has_number(one, record_->furthest->position) && !has_number(one, replica.position) &&
             !reports_trouble(one) && !is_hearsay;
    });
    if (line == tail.end()) return "";
    doubt = fmt::format(
        "{} has logged the furthest position in a line that `catch_up.log` does not match; if it "
        "means that the node has caught up, make the pattern match it: `{}`",
        replica.node, printable(*line, 200));
  }
  return doubt;
}

}  // namespace faultrig
