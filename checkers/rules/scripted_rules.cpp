#include "checkers/rules/scripted_rules.hpp"

#include <fmt/format.h>

#include <array>
#include <span>
#include <utility>

namespace faultrig {
namespace {

constexpr const char* words_of_rules = R"lua(
local rules = {}

function rule(name, events, holds, at_end)
  if type(events) == "string" then events = {events} end
  local has_events = type(events) == "table" and type(events[1]) == "string"
  if type(name) ~= "string" or not has_events or type(holds) ~= "function" then
    error('a rule is rule("its name", "event", function(event) ... end)', 2)
  end
  rules[#rules + 1] = {name = name, events = events, holds = holds, at_end = at_end}
end

function faultrig_rules()
  local all = {}
  for place, one in ipairs(rules) do all[place] = {name = one.name, events = one.events} end
  return all
end

function faultrig_begin(about) run = about end
function faultrig_holds(place) return rules[place].holds end
function faultrig_end(place, time)
  local at_end = rules[place].at_end
  return at_end and at_end(time)
end
)lua";

double seconds_of(Time at) { return std::chrono::duration<double>(at).count(); }

// What is wrong, as a function said it.
std::string complaint(const std::string& file, const Value& found) {
  if (found.is_nil() || found == Value(false)) return "";
  if (found.is_string()) return found.as_string();
  const char* const kind = found.is_number()                   ? "number"
                           : found.is_list() || found.is_map() ? "table"
                                                               : "boolean";
  throw ScriptError(file, 0,
                    fmt::format("a rule must return nil or a string that describes the violation, "
                                "but this one returned a {}",
                                kind));
}

}  // namespace

std::vector<Rule> read_rule_script(const ScriptFile& file) {
  const Value made = open_script(file, words_of_rules)->call("faultrig_rules", {});
  const auto shared = std::make_shared<const ScriptFile>(file);
  std::vector<Rule> rules;
  if (made.is_list()) {
    for (const Value& one : made.as_list()) {
      Rule rule;
      rule.name = one.string_or("name", "");
      rule.text = file.name;
      rule.form = Rule::Form::scripted;
      for (const Value& event : one.find("events")->as_list()) {
        if (event.is_string()) rule.events.push_back(event.as_string());
      }
      rule.script = shared;
      rule.number_in_script = rules.size() + 1;
      rules.push_back(std::move(rule));
    }
  }
  if (!rules.empty()) return rules;
  throw ScriptError(file.name, 0,
                    "it defines no rules; define one with rule(\"its name\", \"event\", "
                    "function(event) ... end)");
}

RuleScript::RuleScript(const ScriptFile& file, bool is_live, std::size_t nodes)
    : name_(file.name), script_(open_script(file, words_of_rules)) {
  // Most rules ask for few of them, and each costs as much as a line of the rule.
  const auto may_ask_for = [&](const char* field) {
    const auto has = [&](const char* word) { return file.text.find(word) != std::string::npos; };
    return file.text.empty() || has(field) || has("pairs") || has("next");
  };
  needs_name_ = may_ask_for("name");
  needs_node_ = may_ask_for("node");
  needs_time_ = may_ask_for("time");
  const std::array<Value, 1> about = {Value::map({{"live", is_live}, {"nodes", nodes}})};
  script_->call("faultrig_begin", about);
}

std::string RuleScript::check_event(std::size_t rule, const NodeEvent& event) {
  if (holds_.size() < rule) holds_.resize(rule);
  std::optional<int>& holds = holds_[rule - 1];
  if (!holds) {
    const std::array<Value, 1> place = {Value(rule)};
    holds = script_->store_function("faultrig_holds", place);
  }
  std::array<ScriptField, 4> told = {{{"fields", &event.fields}}};
  std::size_t count = 1;
  if (needs_name_) told.at(count++) = {"name", event.name};
  if (needs_node_) told.at(count++) = {"node", event.node};
  if (needs_time_) told.at(count++) = {"time", seconds_of(event.at)};
  return complaint(name_, script_->call_stored(*holds, std::span(told.data(), count)));
}

std::string RuleScript::finish(std::size_t rule, Time end) {
  const std::array<Value, 2> what = {Value(rule), Value(seconds_of(end))};
  return complaint(name_, script_->call("faultrig_end", what));
}

}  // namespace faultrig
