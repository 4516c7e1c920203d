// Parses rules, which are one-line invariants over the events that nodes log:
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
// A name may precede the rule: `one-primary = became_primary: one node per view`. It may list
// several events (`elected or took_over`). A field is one that the node logged with the event, and
// `node` is the node itself. Text after ` # ` states the rule's purpose. A rule skips an event that
// lacks one of its fields, and reports that.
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
  // What the rule requires of the events that agree in all `keys`.
  enum class Form {
    one,           // `field` always has the same value
    grows,         // `field` strictly increases
    never_falls,   // `field` never decreases
    after,         // `quorum` have already logged one of `others`
    then,          // some node logs one of `others` within `within`
    reaches,       // `field` is not below `other_field` of `others` that have a lower `order`
    never_passes,  // no `field` is above the highest `other_field` of `others` so far
    scripted,      // a Lua function decides (scripted_rules.hpp)
    never,         // no node logs the event
  };
  // Which nodes must have logged the earlier event of an `after` rule.
  enum class Quorum {
    one,             // any node
    majority,        // of all nodes
    half_of_others,  // enough to form a majority with the node that logs the event
    listed,          // all nodes named in the event's field `list`
  };
  std::string text;                 // as it was written
  std::string name;                 // its explicit name or its name in a rule set; otherwise `text`
  bool has_own_name = false;        // the user named it, so reports use that name
  std::vector<std::string> events;  // the names of the events that it constrains
  Form form = Form::one;
  std::string field;
  std::vector<std::string> keys;    // the fields after `per` or `with the same`
  std::vector<std::string> others;  // the events that `events` are compared with
  Quorum quorum = Quorum::one;
  std::string list;
  Duration within{};
  bool counts_from_healing = false;  // `within` starts when all faults are healed, if that is later
  std::string other_field, order;
  std::shared_ptr<const ScriptFile> script;
  std::size_t number_in_script = 0;  // its number among the script's rules, from 1
  std::string location;              // where it was written: "target.toml:3"; may be empty
  std::string purpose = {};          // what follows ` # ` in its text; may be empty
};

// A syntax error in a rule. The message also says what was expected.
struct RuleError : std::invalid_argument {
  using std::invalid_argument::invalid_argument;
};

// Parses one rule. Throws RuleError.
Rule read_rule(std::string_view text);

// Splits a list of rules at semicolons: "raft; granted: token grows per lock".
std::vector<std::string> split_rules(std::string_view texts);

// An event that a node logs: its name, its fields, and when it was received.
struct NodeEvent {
  std::string node;
  std::string name;  // "became_leader"
  Value fields;      // a map: {"term":4}
  Time at{};         // on the run's clock
};

// Returns the names of the built-in rule sets: "raft", "paxos" ...
const std::vector<std::string>& rule_set_names();

// Returns the rules of the set that `text` names, or else parses it as one rule. Throws RuleError,
// which lists the sets if the text is an unknown name.
std::vector<Rule> rules_of(std::string_view text);

}  // namespace faultrig
