// Rules written as Lua functions, for invariants that the one-line syntax cannot express:
//
//   local votes = {}
//   rule("one vote a term", "voted", function(event)
//     local ballot = event.node .. " in term " .. event.fields.term
//     local before = votes[ballot]
//     votes[ballot] = event.fields.candidate
//     if before and before ~= event.fields.candidate then return ballot .. ": " .. before end
//   end)
//
// An event has `name`, `node`, `time` in seconds and `fields`. The function returns a description
// of the violation, or nil. An optional second function is called when the run ends. The global
// `run` has `nodes`, and `live`, which is true if the events of different nodes may arrive out of
// order. Cost: half a microsecond for each event and rule, plus the function's own work.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/rules/rule.hpp"
#include "checkers/script.hpp"

namespace faultrig {

// Returns the rules that a script defines. Each run checks them with its own RuleScript. Throws
// ScriptError, also if the file defines none.
std::vector<Rule> read_rule_script(const ScriptFile& file);

// An instance of a rule script for one run, so that runs share no state.
class RuleScript {
 public:
  // `is_live` and `nodes` are passed to the script in `run`.
  RuleScript(const ScriptFile& file, bool is_live, std::size_t nodes);
  // Calls the script's rule number `rule` with an event. Returns the violation, or an empty string.
  // Throws ScriptError.
  std::string check_event(std::size_t rule, const NodeEvent& event);
  // Runs the rule's check for the end of the run. Returns the violation, or an empty string. Throws
  // ScriptError.
  std::string finish(std::size_t rule, Time end);

 private:
  std::string name_;
  std::unique_ptr<UserScript> script_;
  bool needs_name_ = true, needs_node_ = true, needs_time_ = true;  // the file names that field
  std::vector<std::optional<int>> holds_;  // handles of the rules' functions, set on first use
};

}  // namespace faultrig
