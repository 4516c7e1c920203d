// Checks the events of a run against rules, one event after the other.
//
// In a simulation events come in the order in which they happened. In a live run only the order of
// each node's own events is known, and each is heard a little late. The verdict is then the same
// for every interleaving of the logs: what depends on another node is decided at the end, and times
// have some slack. A rule that skipped an event, or that only missing lines could satisfy, is
// reported by not_judged(). Cost: a look-up by hash for each rule that an event concerns, some
// 100 ns; memory is linear in the distinct keys, and for `grows` and `then` in the events.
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

struct BrokenRule {
  std::string rule;  // its name
  bool has_own_name = false;
  std::string what;  // the events that break it
  std::string node;  // whose event showed it
  Time at{};
  // Both are empty unless the violation is a conflict between two events.
  std::string headline = {};  // "Two leaders in term 1: n1 and n3"
  std::vector<ViolatingEvent> events = {};
  std::string purpose = {};  // the rule's
};

class RuleJudge {
 public:
  struct Hearing {
    std::size_t nodes = 0;  // in the cluster
    bool is_ordered = true;
    Duration play{};         // so late at most an event is heard
    bool tells_time = true;  // else the times of events are the numbers of their lines
    // Where an event is looked for that no node says by itself: "target.toml:12".
    std::map<std::string, std::string> patterns = {};
  };
  RuleJudge(std::vector<Rule> rules, const Hearing& hearing);

  // Times ascend, at least within the log of each node.
  void take(const NodeEvent& event);
  // Something that this node said was lost.
  void note_gap(const std::string& node) { with_gaps_.insert(node); }
  // A line of this node may have been an event of this name, and could not be read. `why` completes
  // "the line ...".
  void note_unread(const std::string& node, const std::string& event, Time at,
                   std::string_view why);
  // Events were heard later than `play` allows, so their times prove nothing.
  void note_delay() { is_delayed_ = true; }
  // It leaves the system, or joins it, so a majority may be one without it.
  void note_absent(const std::string& node) { absent_.insert(node); }
  // From now on an empty node has this name: what the one before it promised does not bind it.
  void renew(const std::string& node);
  // It runs no more, so it owes nobody an answer.
  void note_end(const std::string& node) { gone_.insert(node); }
  // When all faults were undone; known before finish.
  void note_healed(Time at) { healed_ = at; }
  // For long runs: `one`, and `grows` across nodes, no longer compare new events with those before
  // this time. That can hide a violation and never causes one.
  void forget_before(Time time);
  // Whether somebody still has time for what must follow healing.
  bool awaits_answers() const;
  // Nothing follows.
  void finish(Time end);

  // The first time that each was broken, in the order of discovery.
  const std::vector<BrokenRule>& broken() const { return broken_; }
  // Rules that were not checked completely, and why: "no node logged `voted`", a skipped event, an
  // error of a function. Lack::events: only those whose events or fields nodes did not log.
  enum class Lack { anything, events };
  std::vector<std::string> not_judged(Lack lack = Lack::anything) const;

 private:
  // The first or last event with the same keys.
  struct Said {
    Value value;
    std::string node;
    Time at{};
    const std::string* event = nullptr;  // its name in the rule; set by compare()
  };
  struct Waiting {
    Value::List keys;
    Said event;
    std::string name;
  };
  // The questions of a `then` rule that have no timely answer yet, and the answers by their log.
  struct Exchange {
    std::multimap<Time, Waiting> questions;
    std::map<std::string, std::set<Time>> answers;
  };
  // What a rule could not check.
  struct Skipped {
    std::uint64_t count = 0;
    std::string first;
  };
  // By the field that tells the order, the lowest or the highest value and who said it.
  using Reached = std::map<Value, Waiting>;
  // Keys as they lie in an event: what is known already is found without a copy of them.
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
  // What others have reached, and the highest of those that must stay below, while it may be of the
  // same moment.
  struct Ceiling {
    std::optional<Said> reached;
    std::optional<Waiting> below;
  };
  struct Followed {
    Rule rule;
    std::uint64_t events = 0, others_heard = 0, judged = 0;
    ByKeys<Said> said;
    ByKeys<std::set<std::string>> others;  // who said one of the others
    std::vector<Waiting> at_end;           // to be looked at when everything has been said
    std::vector<Waiting> just_now;         // or everything of this moment
    std::map<Value::List, Exchange> exchanges;
    ByKeys<Said> issued;  // `grows` without a common order: by keys and value, of any node
    Skipped skipped;
    std::set<std::string> unread;  // nodes of which one of the others was skipped
    std::string excused;           // the first violation that missing lines may explain
    std::uint64_t unanswered = 0;  // questions, counted at the end
    std::map<Value::List, std::pair<Reached, Reached>> reached;  // of its events, and of the others
    std::map<Value::List, Ceiling> ceilings;
    std::shared_ptr<RuleScript> script;
    std::string failure;  // of its function; then nobody asks it again
    bool is_broken = false;
  };

  // A rule that an event concerns.
  struct Concerned {
    std::size_t rule;
    bool is_subject, is_other;
  };

  void note_concerned(std::size_t rule);
  std::string when(Time at) const;
  void take(const NodeEvent& event, const Concerned& concerned);
  std::string log_of(const NodeEvent& event) const;
  const Value* field_of(const NodeEvent& event, const std::string& name);
  const Value* number_of(const NodeEvent& event, const std::string& name);
  bool find_keys(const NodeEvent& event, const std::vector<std::string>& names);
  bool has_fields(const Rule& rule, const NodeEvent& event, bool is_subject);
  void skip(Followed& followed, const std::string& node, const std::string& event, Time at,
            bool is_subject, std::string_view why);
  Value::List keys() const;  // those that were found
  void hold(Followed& followed, const NodeEvent& event);
  void compare(Followed& followed, const NodeEvent& event);
  void report_conflict(Followed& followed, const Said& before, const Said& now);
  void note_other(Followed& followed, const NodeEvent& event);
  void ask_script(Followed& followed, const NodeEvent* event, Time end);
  static bool lacks_others(const Followed& followed);
  bool lacks_events(const Followed& followed) const;
  std::string why_not_checked(const Followed& followed) const;
  std::set<std::string> incomplete_logs(const Followed& followed) const;
  // A violation that rests on the absence of an event: certain only if no log is incomplete.
  void report_absence(Followed& followed, const Said& event, std::string what);
  std::string who_is_missing(const Rule& rule, const Said& event,
                             const std::set<std::string>& heard) const;
  void look_back(Followed& followed, const Waiting& waiting);
  void end_moment(Followed& followed, Time now);

  // rule_checker.cpp
  void ask(Followed& followed, const NodeEvent& event);
  void answer(Followed& followed, const NodeEvent& event);
  std::optional<Time> late_answer(const Rule& rule, const Exchange& exchange, Time asked) const;
  void check_deadlines(Followed& followed, Time end);

  // rule_checker.cpp
  void reach(Followed& followed, const NodeEvent& event, bool is_subject);
  void stay_below(Followed& followed, const NodeEvent& event, bool is_subject);
  void look_up(Followed& followed, Ceiling& ceiling);

  void report(Followed& followed, const std::string& node, Time at, std::string what);

  Hearing hearing_;
  std::vector<Followed> rules_;
  std::unordered_map<std::string, std::vector<Concerned>> concerned_;  // by the event's name
  std::unordered_map<std::string, Value> nodes_;                       // their names, as values
  std::map<std::string, Value> renewed_;  // as keys, the names of those that began anew
  FoundKeys found_;                       // of the event in hand
  std::deque<Value> converted_;           // its numbers that were logged as text
  std::string lack_;                      // why has_fields() was false
  bool is_delayed_ = false;
  std::set<std::string> with_gaps_, gone_, absent_;
  std::optional<Time> healed_;
  std::vector<BrokenRule> broken_;
};

}  // namespace faultrig
