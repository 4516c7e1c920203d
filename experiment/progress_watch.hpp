// Checks [progress] during the main phase of a live run: some client must be served in time
// whenever a majority of the nodes is healthy and connected, and the others are down or cut off
// entirely. A minority that is only slow or half reachable may keep any quorum system from serving.
//
// The time counts from the last change of the faults. A restarted node gets as long as it took to
// start at first, and a healed link as long as it was broken, since TCP backs off that far. A wait
// on an overloaded host does not count, and one on fast clocks is repeated at normal speed. A
// violation ends the main phase, so that the stacks of the nodes can be taken.
//
// Services that get no requests, such as an application's database, must all be healthy, and the
// majority is one of the others. A run that passes records its longest wait as evidence; one that
// could not measure any says so.
//
// Cost: a look at every link ten times a second.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/run/recovery.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// How the warning begins if a run has not measured any wait.
inline constexpr const char* progress_unchecked = "`progress.within` was not checked: ";

class ProgressWatch final : public RunObserver {
 public:
  // Does nothing if the plan has a progress check of its own, as a simulation has.
  ProgressWatch(const TargetManifest& manifest, const RunPlan& plan);
  RunHooks attach(RunParts& parts) override;
  // Restarts the progress deadline when a client is served, and counts each node's unserved
  // requests.
  void on_event(const Event& event) override;
  // Resumes the check during the recovery phase, until a client is served.
  void on_progress(const RunProgress& progress) override;
  // Checks the progress deadline during the recovery phase. It never stops the run.
  Stop on_tick() override;
  // Checks the progress deadline if that is due. Returns a reason to end the main phase if a
  // healthy majority has missed it, unless this run continues after violations.
  Stop has_seen_enough() override;
  // Returns the client-facing nodes of the majority that missed the deadline, if that ended the
  // run.
  std::vector<NodeName> stuck_nodes() const override;
  // Stores the missed deadline, or else the longest wait for service, in `record.progress`. Adds a
  // warning instead if progress could not be checked.
  void note_in(RunRecord& record) override;

 private:
  struct Outage {
    std::optional<Time> began;  // while it lasts
    Time recovered{};
  };
  // Whether the event counts as a client being served. An abort can count only for locks and
  // scripts.
  bool is_service(const Event& event) const;
  // Tracks the longest time for which updates kept failing while a majority was healthy.
  void note_update(const Event& event, Time invoked);
  // Returns why this run gives no evidence about the progress deadline, or "" if it does.
  std::string why_unchecked() const;
  // Adds a hint if the faults may not have tested a failover: they were too short, or the leader is
  // unknown.
  void note_short_faults(RunRecord& record) const;
  // Updates the healthy majority, and records a violation if it has served no client in time.
  void look(Time now);
  // Polls which nodes are down and which links are faulty. For each that has just come back,
  // computes the time from which it counts as recovered.
  void note_outages(Time now);
  // Returns a recovered, connected majority whose other nodes are all down or cut off, or else
  // none.
  std::vector<NodeName> healthy_majority(Time now) const;
  // Whether no fault can excuse a lack of progress: the active ones only cut off at most half of
  // the nodes or stop nodes outside `majority`, no data is corrupted and no node is waiting to
  // rejoin.
  bool are_missing_members_down() const;
  bool has_harmless_faults(const std::vector<NodeName>& majority) const;
  // Restarts the deadline by which a client must be served, and clears the counts of unserved
  // requests.
  void restart_wait(Time now);

  std::chrono::milliseconds within_{};  // 0: nothing is checked
  Duration request_timeout_;
  int speed_;
  bool ends_run_;
  bool has_services_;
  bool is_script_, has_own_manifest_, knows_leader_;
  bool has_byzantine_nodes_ = false;
  bool is_resumed_ = false, has_served_since_resuming_ = false;  // the load, after healing
  bool is_reading_ = false;                                      // the final reads are in progress
  std::set<NodeName> unasked_;
  Cluster* cluster_ = nullptr;
  Driver* driver_ = nullptr;
  const FaultInjector* injector_ = nullptr;
  Supervisor* supervisor_ = nullptr;

  std::optional<Time> ready_;
  Time last_look_{};
  std::map<NodeName, Outage> nodes_;
  std::map<std::pair<NodeName, NodeName>, Outage> links_;
  std::map<ProcessId, Time> invoked_;
  std::map<std::string, Duration> latencies_;  // of the last success of each kind of request
  Time last_event_{};

  // These describe the current wait for a client to be served.
  std::vector<NodeName> majority_;
  std::pair<std::size_t, std::size_t> faults_;  // injected, and still active
  Time began_{};
  Time changed_{};                                     // the faults or the majority
  std::map<NodeName, std::pair<int, Time>> unserved_;  // how many, and when the last one was sent
  std::optional<Time> measured_since_;                 // the host's load
  Duration stalled_{};
  NodeName serving_outside_;  // a node outside the majority that served; may be empty

  std::optional<Time> updates_failing_since_;  // on the current majority, without a success
  Duration longest_without_updates_{};
  Duration longest_minority_outage_{};  // beside a healthy majority, with no change of the faults
  std::optional<Time> slowed_down_;
  Time fast_until_{};  // no wait begins before the clocks have really slowed down
  std::optional<ProgressRecord> violation_;
  std::optional<ProgressRecord> longest_wait_;  // that ended with a client being served
  NodeName untried_;                            // it had too few requests while the time ran out
  std::string starvation_;
  std::optional<Time> last_service_;
  bool has_outage_under_stalls_ = false;  // for longer than `within_`
  bool is_raised_ = false;                // the manifest states a limit below the minimum
};

}  // namespace faultrig
