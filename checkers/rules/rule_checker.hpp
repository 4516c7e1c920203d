// Checks the events of a run against rules, one event after the other.
//
// In a simulation, events arrive in the order in which they happened. In a live run only the order
// of each node's own events is known, and each arrives a little late. The verdict is then the same
// for every interleaving of the logs: whatever depends on another node is decided at the end, and
// times have some slack. A rule that skipped an event, or that only missing lines could satisfy, is
// reported by `unchecked_rules`. Cost: one hash lookup, about 100 ns, for each rule that mentions
// an event. Memory is linear in the distinct keys, and for `grows` and `then` in the events.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/rules/rule.hpp"
#include "checkers/rules/scripted_rules.hpp"

namespace faultrig {

// One of the events that together violate a rule.
struct ViolatingEvent {
  std::string node;
  Time at{};
  std::string words;  // "became_leader with term 1"
};

// The first violation of a rule.
struct BrokenRule {
  std::string rule;  // its name
  bool has_own_name = false;
  std::string what;  // a description of the events that violate it
  std::string node;  // the node whose event revealed it
  Time at{};
  // Both are empty unless the violation is a conflict between two events.
  std::string headline = {};  // "Two leaders in term 1: n1 and n3"
  std::vector<ViolatingEvent> events = {};
  std::string purpose = {};  // see Rule::purpose
};

// Checks a stream of node events against a list of rules.
class RuleJudge {
 public:
  // Describes the cluster, and how precisely its events are observed.
  struct Context {
    std::size_t nodes = 0;       // in the cluster
    bool is_ordered = true;      // the events of all nodes arrive in their true order
    Duration max_delay{};        // the maximum delay with which an event is received
    bool has_timestamps = true;  // if false, the times of events are line numbers
    // For each event that a log pattern extracts, where that pattern is defined: "target.toml:12".
    std::map<std::string, std::string> patterns = {};
    // The service of each node that is one of several replicas.
    std::map<std::string, std::string> services = {};
    std::size_t helpers = 0;  // single databases and workers, which are not part of a majority
  };
  RuleJudge(std::vector<Rule> rules, const Context& hearing);

  // Checks the next event. Times must ascend, at least within each node's log.
  void take(const NodeEvent& event);
  // Records that part of this node's log was lost.
  void note_gap(const std::string& node) { with_gaps_.insert(node); }
  // Records that a log line may have been this event, but could not be parsed. `why` completes "the
  // line ...".
  void note_unparsed(const std::string& node, const std::string& event, Time at,
                     std::string_view why);
  // Records that from this time on, the node may have kept this event in a buffer.
  void note_buffered(const std::string& node, const std::string& event, Time since);
  // Records that events arrived later than `max_delay` allows, so that their times prove nothing.
  void note_delay() { is_delayed_ = true; }
  // Records that the host did not run between these times. A deadline that was missed by no more
  // than its stalls leaves the rule unchecked.
  void note_stall(Time from, Time to) { stalls_.emplace_back(from, to); }
  // Records that a node joins or leaves the cluster, so that a majority need not count it.
  void note_absent(const std::string& node) { absent_.insert(node); }
  // Records that an empty node has replaced this one, and is not bound by its earlier events.
  void renew(const std::string& node);
  // Records that a node has stopped, so that no further events are expected of it.
  void note_end(const std::string& node) { gone_.insert(node); }
  // Records when all faults were healed. Call it before `finish`.
  void note_healed(Time at) { healed_ = at; }
  // Frees memory in a long run: `one`, and `grows` across nodes, no longer compare new events with
  // those before `time`. That can hide a violation, but never causes one.
  void forget_before(Time time);
  // Returns whether a `then ... of healing` rule is still waiting for its follow-up event.
  bool awaits_answers() const;
  // Whether any other `then` rule has a trigger from `asked_by` or earlier that has no follow-up,
  // and whose deadline has not passed.
  bool has_open_deadline(Time asked_by, Time now) const;
  // Ends the stream of events, and runs the checks that were deferred.
  void finish(Time end);

  // Returns the first violation of each rule, in the order of discovery.
  const std::vector<BrokenRule>& broken() const { return broken_; }
  // Selects all incompletely checked rules, or only those whose events or fields were not logged.
  enum class UncheckedFilter { anything, events };
  // Returns the rules that were not checked completely, each with the reason: "no node logged
  // `voted`", a skipped event, or an error in a script.
  std::vector<std::string> unchecked_rules(UncheckedFilter lack = UncheckedFilter::anything) const;

 private:
  // One occurrence of an event, with the value of the field that the rule compares.
  struct Occurrence {
    Value value;
    std::string node;
    Time at{};
    const std::string* event = nullptr;  // its name in the rule; set by compare()
  };
  // An event whose check has to wait for other events.
  struct PendingEvent {
    Value::List keys;
    Occurrence event;
    std::string name;
  };
  // The triggers of a `then` rule that have no timely follow-up yet, and the follow-ups by log.
  struct Exchange {
    std::multimap<Time, PendingEvent> questions;
    std::map<std::string, std::set<Time>> answers;
  };
  // How many events a rule could not check, and the reason for the first.
  struct Skipped {
    std::uint64_t count = 0;
    std::string first;
  };
  // For each value of a `reaches` rule's `order` field, the event with the lowest or highest value.
  using Reached = std::map<Value, PendingEvent>;
  // Pointers to the key fields of an event, so that a lookup need not copy them.
  using FoundKeys = std::vector<const Value*>;
  struct HashOfKeys {
    using is_transparent = void;
    std::size_t operator()(const Value::List& keys) const;
    std::size_t operator()(const FoundKeys& keys) const;
  };
  struct SameKeys {
    using is_transparent = void;
    bool operator()(const Value::List& a, const Value::List& b) const { return a == b; }
    bool operator()(const FoundKeys& a, const Value::List& b) const;
    bool operator()(const Value::List& a, const FoundKeys& b) const { return (*this)(b, a); }
  };
  template <typename What>
  using ByKeys = std::unordered_map<Value::List, What, HashOfKeys, SameKeys>;
  // The state of a `never_passes` rule: the highest value of `others` so far, and the highest
  // constrained event that has not been compared with it, as more may follow at the same instant.
  struct Ceiling {
    std::optional<Occurrence> reached;
    std::optional<PendingEvent> below;
  };
  // A rule and the state of its check.
  struct RuleState {
    Rule rule;
    std::set<std::string> other_services;  // that logged Rule::others; "" for a node without one
    std::uint64_t events = 0, others_heard = 0, judged = 0;
    ByKeys<Occurrence> said;
    ByKeys<std::set<std::string>> others;  // the nodes that logged one of Rule::others
    std::vector<PendingEvent> at_end;      // to be checked when the run ends
    std::vector<PendingEvent> just_now;    // to be checked when time advances
    std::map<Value::List, Exchange> exchanges;
    ByKeys<Occurrence>
        issued;  // for `grows` without a global order: by keys and value, of any node
    Skipped skipped;
    std::set<std::string> unread;          // nodes with a skipped event of Rule::others
    std::map<std::string, Time> buffered;  // by node, since when such an event may be missing
    std::string excused;                   // the first violation that missing lines may explain
    std::uint64_t unanswered = 0;          // triggers without a follow-up, counted at the end
    std::map<Value::List, std::pair<Reached, Reached>> reached;  // of its events, and of the others
    std::map<Value::List, Ceiling> ceilings;
    std::shared_ptr<RuleScript> script;
    std::string failure;  // the error of its script, which is then not called again
    bool is_broken = false;
  };

  // A rule that mentions an event, in Rule::events (`is_subject`) or in Rule::others.
  struct RuleUse {
    std::size_t rule;
    bool is_subject, is_other;
  };

  // Registers the rule under the name of each event that it mentions, in `concerned_`.
  void index_rule(std::size_t rule);
  std::string format_time(Time at) const;
  // Checks the event against one rule that mentions it, after that rule's deferred checks that are
  // due. Does nothing once the rule is violated.
  void take(const NodeEvent& event, const RuleUse& concerned);
  // Returns the name of the ordered stream that the event is in; empty if all events are ordered.
  std::string log_of(const NodeEvent& event) const;
  // Returns a field, or null. "node" gives the event's node, and text like "4" becomes a number.
  const Value* field_of(const NodeEvent& event, const std::string& name);
  // Returns a field as a number; null if it is missing or not numeric.
  const Value* number_of(const NodeEvent& event, const std::string& name);
  // Puts the named fields in `found_`. Returns false at the first one that is missing.
  bool find_keys(const NodeEvent& event, const std::vector<std::string>& names);
  // Returns whether the event has all that the rule needs. Fills `found_`, and on failure `lack_`.
  bool has_fields(const Rule& rule, const NodeEvent& event, bool is_subject);
  // Counts an event as unchecked, or marks its node's log as incomplete if it could only satisfy
  // the rule.
  void skip(RuleState& followed, const std::string& node, const std::string& event, Time at,
            bool is_subject, std::string_view why);
  Value::List keys() const;  // returns a copy of the keys that find_keys() found
  // Checks an event of an `after` rule, or defers it if its prerequisites may still arrive.
  void check_after(RuleState& followed, const NodeEvent& event);
  // Checks an event of a `one`, `grows` or `never_falls` rule against the earlier ones.
  void compare(RuleState& followed, const NodeEvent& event);
  // Records that two events together violate the rule, with a headline and a description of each.
  void report_conflict(RuleState& followed, const Occurrence& before, const Occurrence& now);
  // Records that the node logged a prerequisite of an `after` rule, under the current keys.
  void note_other(RuleState& followed, const NodeEvent& event);
  // Runs a Lua rule on the event, or its final check if `event` is null. `end` dates any violation.
  void call_script(RuleState& followed, const NodeEvent* event, Time end);
  // Returns whether the rule has Rule::others, but no node logged any of them.
  static bool lacks_others(const RuleState& followed);
  // Returns whether an unchecked rule is due to missing events or fields, not to timing or a script
  // error.
  bool lacks_events(const RuleState& followed) const;
  std::string why_not_checked(const RuleState& followed) const;
  // Returns the nodes whose logs have gaps, or unreadable events of Rule::others.
  std::set<std::string> incomplete_logs(const RuleState& followed) const;
  // Returns the nodes in whose buffers an event may have been that this one needs.
  static std::set<std::string> buffering_nodes(const RuleState& followed, const Occurrence& event);
  // Reports a violation that rests on the absence of an event. If some log is incomplete, it
  // records `what` as a reason why the rule is unchecked instead.
  void report_absence(RuleState& followed, const Occurrence& event, std::string what);
  // Describes the quorum that an `after` rule lacks; empty if the nodes in `heard` suffice.
  std::string missing_quorum(const RuleState& followed, const Occurrence& event,
                             const std::set<std::string>& heard) const;
  // Reports a violation of an `after` rule if too few nodes logged the event that must precede
  // `waiting`. If incomplete logs could explain that, the rule counts as unchecked instead.
  void check_prerequisites(RuleState& followed, const PendingEvent& waiting);
  // Checks the `after` events in `just_now` once time has moved past them.
  void check_deferred(RuleState& followed, Time now);

  // Records that an event of a `then` rule awaits its follow-up, unless another node's log already
  // has a timely one.
  void note_trigger(RuleState& followed, const NodeEvent& event);
  // Removes the waiting triggers of a `then` rule that this event follows in time, and keeps its
  // time if other triggers may need it.
  void note_follow_up(RuleState& followed, const NodeEvent& event);
  // Returns the time of the first follow-up after the deadline of a trigger at `asked`, if any.
  std::optional<Time> first_late_follow_up(const Rule& rule, const Exchange& exchange,
                                           Time asked) const;
  Time stalled_between(Time from, Time to) const;
  // Reports the earliest trigger of a `then` rule whose follow-up was overdue by `end`, the end of
  // the run. If logs were incomplete or read late, the rule counts as unchecked instead.
  void check_deadlines(RuleState& followed, Time end);

  // Records an event of a `reaches` rule. Reports a violation if a constrained event (`is_subject`)
  // has a lower value than one of Rule::others that comes earlier by the rule's `order` field.
  void check_reaches(RuleState& followed, const NodeEvent& event, bool is_subject);
  // Records an event of a `never_passes` rule: it raises the limit or, if `is_subject`, waits to be
  // compared with it. If events are ordered, it first checks one that waits from an earlier time.
  void check_never_passes(RuleState& followed, const NodeEvent& event, bool is_subject);
  // Removes the waiting event of a `never_passes` rule, and reports it if no event of Rule::others
  // has reached its value.
  void check_ceiling(RuleState& followed, Ceiling& ceiling);

  // Records a violation in `broken_`, after which the rule is no longer checked.
  void report(RuleState& followed, const std::string& node, Time at, std::string what);

  Context context_;
  std::vector<RuleState> rules_;
  std::unordered_map<std::string, std::vector<RuleUse>> concerned_;  // by the event's name
  std::unordered_map<std::string, Value> nodes_;                     // their names, as values
  std::map<std::string, Value> renewed_;  // the key that each replaced node now has
  FoundKeys found_;                       // the keys of the current event
  std::deque<Value> converted_;           // its numbers that were logged as text
  std::string lack_;                      // why has_fields() was false
  bool is_delayed_ = false;
  std::vector<std::pair<Time, Time>> stalls_;
  std::set<std::string> with_gaps_, gone_, absent_;
  std::optional<Time> healed_;
  std::vector<BrokenRule> broken_;
};

}  // namespace faultrig
