// Waits after the final reads until every replica has reached the position of the furthest one. The
// manifest's [catch_up] says how to read a position. Clients that only reach the leader cannot see
// a follower that stays behind forever.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "experiment/position_batches.hpp"
#include "experiment/position_trail.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

class CatchUpWatch final : public RunObserver {
 public:
  // Does nothing if the manifest has no [catch_up], or reads it from logs that the run lacks.
  CatchUpWatch(const TargetManifest& manifest, const RunPlan& plan, bool has_logs);
  RunHooks attach(RunParts& parts) override;
  void on_trace(const TraceEvent& event) override;
  // Updates the list of lagging replicas, and returns true if all have caught up.
  bool has_settled(Duration waited) override;
  // Records the time at which the wait for lagging replicas ended.
  void after_rest() override;
  // Returns the replicas that had not caught up when they were last checked.
  std::vector<NodeName> stuck_nodes() const override;
  // Stores the outcome of the wait in `record.catch_up`, with any reason to suspect the user's
  // setup.
  void note_in(RunRecord& record) override;

 private:
  // Returns why the setup rather than the system may explain the positions, or "" if nothing does.
  std::string setup_doubt(const RunRecord& record) const;
  // Returns a message if `catch_up.log` seems to capture the wrong number, and otherwise "".
  std::string doubt_about_numbers(const RunRecord& record) const;
  // Returns a message if each lagging node has logged the furthest position in a line that the
  // pattern misses, and otherwise "".
  std::string doubt_about_other_lines(const RunRecord& record) const;
  // Whether all replicas but the furthest, and at least two, are exactly one position behind it.
  bool do_followers_await_commit() const;
  // Records the replication position or the snapshot index that a node's event reports. Other
  // events are ignored.
  void take(const TraceEvent& event, Time now);
  // Updates the list of lagging replicas, and returns whether it is empty. The first call fixes the
  // goal, and leaves out the nodes that are not running.
  bool has_caught_up(Cluster& cluster, Time now);
  // Whether any fault has targeted the node from a second before `since` on.
  bool may_have_restarted(const NodeName& node, Time since) const;

  std::string event_, field_;
  std::vector<NodeName> replicas_;
  std::map<NodeName, CatchUpRecord::Replica> positions_;
  std::map<NodeName, PositionBatches> batches_;  // only where positions come from the logs
  std::map<NodeName, PositionTrail> trails_;     // likewise
  std::map<NodeName, std::int64_t> range_ends_;  // `range_end_field` of each node's last position
  bool reads_logs_, has_user_setup_;
  bool has_moved_ = false;     // some node has reported two positions
  std::int64_t highest_ = 0;   // of all positions so far
  std::size_t falls_ = 0;      // how often a position decreased without a restart
  std::set<NodeName> fallen_;  // nodes whose position has decreased for any reason
  const FaultInjector* injector_ = nullptr;
  std::map<NodeName, Time> first_advances_;
  std::map<NodeName, std::int64_t> snapshots_;  // the latest index, since the node's last position
  std::optional<CatchUpRecord> record_;
  Cluster* cluster_ = nullptr;
  Driver* driver_ = nullptr;
};

}  // namespace faultrig
