// Rules that are functions in a file, for what no line of words can say:
//
//   local votes = {}
//   rule("one vote a term", "voted", function(event)
//     local ballot = event.node .. " in term " .. event.fields.term
//     local before = votes[ballot]
//     votes[ballot] = event.fields.candidate
//     if before and before ~= event.fields.candidate then return ballot .. ": " .. before end
//   end)
//
// An event has `name`, `node`, `time` in seconds and `fields`. What the function returns is what is
// wrong; nil: it holds. A second function is called when the run has ended. `run` has `nodes`, and
// `live` where events of two nodes may come in another order than they happened.
// Cost: half a microsecond an event and rule, beside what the function does.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/rules/rule.hpp"
#include "checkers/script.hpp"

namespace faultrig {

// The rules that the file makes, to be checked by a RuleScript each run. Throws ScriptError, also
// for a file that makes none.
std::vector<Rule> read_rule_script(const ScriptFile& file);

// One run of such a file: what its functions remember is of this run alone.
class RuleScript {
 public:
  // `is_live`, `nodes`: what the script is told.
  RuleScript(const ScriptFile& file, bool is_live, std::size_t nodes);
  // What is wrong by the rule at that place of the file; empty when nothing is. Throw ScriptError.
  std::string take(std::size_t rule, const NodeEvent& event);
  std::string finish(std::size_t rule, Time end);

 private:
  std::string name_;
  std::unique_ptr<UserScript> script_;
  bool needs_name_ = true, needs_node_ = true, needs_time_ = true;  // the file names that field
  std::vector<std::optional<int>> holds_;  // the functions of the rules, once they were asked
};

}  // namespace faultrig
