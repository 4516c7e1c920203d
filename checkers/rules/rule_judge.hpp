// Holds the events of a run against rules, one event after the other.
//
// In a simulation events come in the order in which they happened. In a live run only the order of
// each node's own events is known, and each is heard a little late: what another node said in
// between is then asked at the end only, and times have some play. Lines may be missing: that hides
// a broken rule and never makes one. Cost: a look-up by hash for each rule that an event concerns,
// some 100 ns, and no allocation where the keys are known; memory is linear in the distinct keys.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "checkers/rules/node_event.hpp"
#include "checkers/rules/rule.hpp"
#include "checkers/rules/scripted_rules.hpp"

namespace faultrig {

struct BrokenRule {
  std::string rule;  // its name
  bool has_own_name = false;
  std::string what;  // the events that break it
  std::string node;  // whose event showed it
  Time at{};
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

  // Times ascend.
  void take(const NodeEvent& event);
  // Something that this node said was lost.
  void note_gap(const std::string& node) { with_gaps_.insert(node); }
  // It leaves the system, or joins it, so a majority may be one without it.
  void note_absent(const std::string& node) { absent_.insert(node); }
  // From now on an empty node has this name: what the one before it promised does not bind it.
  void renew(const std::string& node);
  // It runs no more, so it owes nobody an answer.
  void note_end(const std::string& node) { gone_.insert(node); }
  // When all faults were undone; known before finish.
  void note_healed(Time at) { healed_ = at; }
  // For long runs: a rule of the form `one` no longer holds new events against those before this
  // time. That hides a broken rule and never makes one.
  void forget_before(Time time);
  // Whether somebody still has time for what must follow healing.
  bool awaits_answers() const;
  // Nothing follows.
  void finish(Time end);

  // The first time that each was broken, in the order of discovery.
  const std::vector<BrokenRule>& broken() const { return broken_; }
  // Rules that nothing was held against, and why: "no node said `voted`", or what is wrong with a
  // function. Lack::events: only those whose events or fields no node has logged.
  enum class Lack { anything, events };
  std::vector<std::string> not_judged(Lack lack = Lack::anything) const;

 private:
  // The first or last event with the same keys.
  struct Said {
    Value value;
    std::string node;
    Time at{};
  };
  struct Waiting {
    Value::List keys;
    Said event;
    std::string name;
    Time until{};  // the answer came, or the run ended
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
    std::map<Value::List, Waiting> open;   // by keys the first one that nobody has answered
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
  const Value* field_of(const NodeEvent& event, const std::string& name);
  bool find_keys(const NodeEvent& event, const std::vector<std::string>& names);
  Value::List keys() const;  // those that were found
  void hold(Followed& followed, const NodeEvent& event);
  void compare(Followed& followed, const NodeEvent& event);
  void answer(Followed& followed, const NodeEvent& event);
  void ask_script(Followed& followed, const NodeEvent* event, Time end);
  static bool lacks_others(const Followed& followed);
  bool lacks_events(const Followed& followed) const;
  std::string why_not_judged(const Followed& followed) const;
  // The nodes that logged one of the others, or whose lines are missing; with `room` for the
  // answer.
  const std::set<std::string>& heard_of(const ByKeys<std::set<std::string>>::const_iterator& said,
                                        const Followed& followed,
                                        std::set<std::string>& room) const;
  std::string who_is_missing(const Rule& rule, const Said& event,
                             const std::set<std::string>& heard) const;
  void look_back(Followed& followed, const Waiting& waiting);
  void end_moment(Followed& followed, Time now);
  bool is_late(const Rule& rule, Time from, Time until) const {
    return until - from > rule.within + hearing_.play;
  }
  void report_silence(Followed& followed, const Waiting& asked);

  // rule_bounds.cpp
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
  std::set<std::string> with_gaps_, gone_, absent_;
  std::optional<Time> healed_;
  std::vector<BrokenRule> broken_;
};

}  // namespace faultrig
