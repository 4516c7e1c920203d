// Checks what nodes log against the rules of manifest and plan (checkers/rules/rule.hpp), on every
// backend. A broken rule is a broken invariant in the record.
//
// The run itself says one thing: `faultrig.healed`, when every fault has been undone.
#pragma once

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

inline constexpr const char* healed_event = "faultrig.healed";

// Those of the manifest and then those of the plan. Throws UsageError with the place of a text that
// is no rule, and of a mistake in a file of rules.
std::vector<Rule> read_rules(const TargetManifest& manifest, const RunPlan& plan);
// "raft; granted: token grows per lock; my_rules.lua". Files lie beside that of `place`.
std::vector<Rule> read_rules(const std::string& texts, const SourcePlace& place);

// The names of all events that the rules speak of.
std::vector<std::string> events_of(const std::vector<Rule>& rules);

class RuleWatch final : public RunObserver {
 public:
  // Watches nothing where there are no rules.
  // `is_live`: events of two nodes come in any order and up to a second late, as in stored logs.
  RuleWatch(const TargetManifest& manifest, const RunPlan& plan, const std::vector<Rule>& rules,
            bool is_live);
  RuleWatch(const RuleWatch&) = delete;
  RuleWatch& operator=(const RuleWatch&) = delete;

  RunHooks attach(RunParts& parts) override;
  void on_trace(const TraceEvent& event) override;
  void on_progress(const RunProgress& progress) override;
  Stop has_seen_enough() override;
  bool has_settled(Duration waited) override;
  void note_in(RunRecord& record) override;
  // For whoever has no run to follow: events in order of time, then note_in.
  void take(NodeEvent event);
  // Something that this node said was lost.
  void note_gap(const std::string& node) { checker_.note_gap(node); }
  // As in RuleJudge.
  void note_unread(const std::string& node, const std::string& event, Time at,
                   std::string_view why) {
    checker_.note_unread(node, event, at, why);
  }
  void note_delay() {
    if (reads_logs_) checker_.note_delay();
  }
  // Notes a fault that has begun, ended or gone on. Nodes that are replaced start empty.
  void note_fault(const FaultRecord& fault);

 private:
  void note_gaps(const RunRecord& record);
  void note_ends(const RunRecord& record);
  void hold_what_waits(const RunRecord& record);

  std::vector<std::string> names_;  // of the rules
  std::string warning_;             // about live rules that cannot be checked
  bool is_live_ = false;            // lines of traces are numbered, and may be missing
  bool reads_logs_ = false;         // where lines are not numbered
  bool asks_for_healing_ = false;
  bool counts_from_healing_ = false;  // a rule gives time from then on
  bool keeps_data_ = false;           // a node that joins again has what it had
  bool ends_run_ = false;             // at the first broken rule
  Duration longest_wait_{};           // of the rules
  Duration keep_last_{};              // of a long run; 0: nothing is forgotten
  Time forgotten_{};                  // up to here
  // When it is over is known at the end only: until then what nodes say waits.
  bool is_healing_ = false;
  std::vector<NodeEvent> waiting_;
  RuleJudge checker_;
  TraceContinuity continuity_;
  Driver* driver_ = nullptr;  // of the run that is followed
};

}  // namespace faultrig
