// A rule over the events of nodes, in one line that people can read:
//
//   panicked: never
//   became_leader: one node per term
//   voted: one candidate per term, node
//   granted: token grows per lock
//   promised: ballot never falls per node
//   committed: after appended by a majority with the same index, term
//   decided: after agreed by all participants with the same transaction
//   asked: then answered within 2s with the same id
//   asked: then answered within 2s of healing with the same id
//   became_leader: last reaches index of committed with a lower term
//   read: offset never passes offset of written per partition
//
// A name may stand before it: `one-primary = became_primary: one node per view`. EVENT may be
// several (`elected or took_over`). A field is one that the node gave with the event; `node` is the
// node itself. A sentence after ` # ` says what the rule protects. A rule skips an event that lacks
// one of its fields, and reports that.
#pragma once

#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

struct ScriptFile;  // checkers/script.hpp

struct Rule {
  enum class Form {
    one,           // of the same keys, `field` always has the same value
    grows,         // of the same keys, each `field` is higher than all before
    never_falls,   // of the same keys, no `field` is lower than one before
    after,         // `speakers` have said one of `others` with the same keys
    then,          // somebody says one of `others` with the same keys within `within`
    reaches,       // `field` is not below `other_field` of `others` that have a lower `order`
    never_passes,  // no `field` is above the highest `other_field` of `others` so far
    scripted,      // what a function says: scripted_rules.hpp
    never,         // no node logs the event
  };
  enum class Speakers {
    one,             // whoever
    majority,        // of all nodes
    half_of_others,  // with the node that says the event, a majority
    listed,          // all whom the field `list` of the event names
  };
  std::string text;           // as it was written
  std::string name;           // that it was given, or has in a set; else the text
  bool has_own_name = false;  // that it was given: reports call what is broken so
  std::vector<std::string> events;
  Form form = Form::one;
  std::string field;
  std::vector<std::string> keys;
  std::vector<std::string> others;
  Speakers speakers = Speakers::one;
  std::string list;
  Duration within{};
  bool of_healing = false;  // `within` begins when all faults are undone, if that is later
  std::string other_field, order;
  std::shared_ptr<const ScriptFile> script;
  std::size_t place_in_script = 0;  // from 1
  std::string place;                // where it was written: "target.toml:3"; may be empty
  std::string purpose = {};         // what follows ` # ` in its text; may be empty
};

// what(): what is wrong with the text, and what would be right.
struct RuleError : std::invalid_argument {
  using std::invalid_argument::invalid_argument;
};

// Throws RuleError.
Rule read_rule(std::string_view text);

// The parts between semicolons: "raft; granted: token grows per lock".
std::vector<std::string> split_rules(std::string_view texts);

// An event that a node logs: its name, its fields, and when it was received.

struct NodeEvent {
  std::string node;
  std::string name;  // "became_leader"
  Value fields;      // a map: {"term":4}
  Time at{};         // on the run's clock
};

// Named sets of standard rules: "raft" stands for its rules.

// "raft", "paxos" ...
const std::vector<std::string>& rule_set_names();

// The rules of a set, or the one rule that the text is. Throws RuleError; for a word that is
// neither, it names the sets.
std::vector<Rule> rules_of(std::string_view text);

}  // namespace faultrig
