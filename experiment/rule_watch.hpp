// Checks the nodes' events against the rules of the manifest and the plan
// (checkers/rules/rule.hpp), on every backend. A violated rule is recorded as a broken invariant.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/rules/rule_checker.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/run_observer.hpp"

namespace faultrig {

// The one event that comes from the run itself, when all faults have been healed.
inline constexpr const char* healed_event = "faultrig.healed";

// Parses the rules of the manifest, and then those of the plan. Throws UsageError, with a location,
// for an invalid rule or rule file.
std::vector<Rule> read_rules(const TargetManifest& manifest, const RunPlan& plan);
// Parses a list such as "raft; granted: token grows per lock; my_rules.lua". File names are
// relative to the file of `place`.
std::vector<Rule> read_rules(const std::string& texts, const SourcePlace& place);

// A `never` rule would not see a line that stays in a buffer, so this has Python write its output
// at once. It does so only if all rules are such, since threads then write to the same line more
// often.
void unbuffer_logs(const std::vector<Rule>& rules, TargetManifest& manifest);

// Returns the names of all events that the rules refer to.
std::vector<std::string> events_of(const std::vector<Rule>& rules);

class RuleWatch final : public RunObserver {
 public:
  // Does nothing if there are no rules. With `is_live`, events of different nodes may arrive in any
  // order and up to a second late, as they also do in stored logs.
  RuleWatch(const TargetManifest& manifest, const RunPlan& plan, const std::vector<Rule>& rules,
            bool is_live);
  RuleWatch(const RuleWatch&) = delete;
  RuleWatch& operator=(const RuleWatch&) = delete;

  RunHooks attach(RunParts& parts) override;
  void on_trace(const TraceEvent& event) override;
  // Starts buffering events when healing begins, if a rule refers to healing. It also notes stalls
  // of the host, and discards old events in a long run.
  void on_progress(const RunProgress& progress) override;
  // Returns a reason to end the main phase once a rule has been violated.
  Stop has_seen_enough() override;
  // Returns true if no rule is still waiting for an event that must follow an earlier one.
  bool has_settled(Duration waited) override;
  // Finishes checking, and adds the violated rules, the unchecked rules and any gaps in the traces
  // to the record.
  void note_in(RunRecord& record) override;
  // Checks one event. To check stored logs, pass their events in order of time and then call
  // `note_in`.
  void take(NodeEvent event);
  // Records that some of this node's events were lost.
  void note_gap(const std::string& node) { checker_.note_gap(node); }
  // Records that a line may have been this event, but could not be read.
  void note_unread(const std::string& node, const std::string& event, Time at,
                   std::string_view why) {
    checker_.note_unparsed(node, event, at, why);
  }
  // Records that the logs were read too late for the times of their events to prove anything.
  void note_delay() {
    if (reads_logs_) checker_.note_delay();
  }
  // Records that from this time on, the node may have kept this event in a buffer.
  void note_buffered(const std::string& node, const std::string& event, Time since) {
    checker_.note_buffered(node, event, since);
  }
  // Records when the nodes were stopped. One that outlives another may complain about that, so what
  // they log from then on breaks no `never` rule.
  void note_shutdown(Time at) { shutdown_ = at; }
  // Records that no node has logged anything.
  void note_empty_logs() { are_logs_empty_ = true; }
  // Records that a stored run has no trace, so that only log patterns can give events.
  void note_no_traces() { lacks_traces_ = true; }
  // Call this whenever a fault's record changes. A node that is replaced starts without its state.
  void note_fault(const FaultRecord& fault);

 private:
  bool watches_stalls() const { return is_live_ && (has_fixed_deadline_ || counts_from_healing_); }
  // Marks the nodes that exited or had a process fault as possibly missing events.
  void note_gaps(const RunRecord& record);
  // Tells the checker which nodes exited and when faults were healed. After an environment error,
  // any node may be missing events.
  void note_ends(const RunRecord& record);
  // Checks the events that were buffered since healing began, with `healed_event` inserted at its
  // time.
  void check_buffered_events(const RunRecord& record);
  // Says which `never` rules have passed without any line to look at.
  void note_missing_evidence(RunRecord& record) const;

  std::vector<std::string> never_logged_;    // the `never` rules that depend on [events] alone
  std::vector<std::string> without_source_;  // those whose events nothing could produce
  bool are_logs_empty_ = false, lacks_traces_ = false;
  std::vector<std::string> names_;    // the rules' names
  std::string warning_;               // about live rules that cannot be checked
  bool is_live_ = false;              // lines of traces are numbered, and may be missing
  bool reads_logs_ = false;           // some events come from logs, whose lines are not numbered
  bool asks_for_healing_ = false;     // a rule refers to `healed_event`
  bool counts_from_healing_ = false;  // a rule's deadline counts from healing
  bool has_fixed_deadline_ = false;   // another `then` rule's does not
  std::set<std::string> forbidden_events_;  // ignored after `shutdown_`; empty for a single node
  std::optional<Time> shutdown_, last_progress_;
  bool keeps_data_ = false;  // a node keeps its data when it rejoins
  bool ends_run_ = false;    // the first violation ends the main phase
  Duration longest_wait_{};  // the longest deadline of any rule
  Duration keep_last_{};     // for how long a long run keeps events; 0 means forever
  Time forgotten_{};         // earlier events have been discarded
  // The time of `healed_event` is known only at the end, so events are buffered once healing
  // begins.
  bool is_healing_ = false;
  std::vector<NodeEvent> waiting_;
  RuleJudge checker_;
  TraceContinuity continuity_;
  Driver* driver_ = nullptr;  // null unless attached to a run
};

}  // namespace faultrig
