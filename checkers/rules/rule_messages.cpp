#include "checkers/rules/rule_messages.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "checkers/history/shown_text.hpp"

namespace faultrig::rule_words {

std::string of(const Value& value) {
  return value.is_string() ? shown(value.as_string(), longest_shown)
                           : shown(value.to_string(), longest_shown);
}

std::string of(Time at) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(at).count());
}

std::string fields(const std::vector<std::string>& names, const Value::List& keys) {
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < names.size(); ++i) {
    parts.push_back(fmt::format("{} {}", names[i], of(keys[i])));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string of(const std::string& event, const std::vector<std::string>& names,
               const Value::List& keys) {
  const std::string name = shown(event, longest_shown);
  return names.empty() ? name : fmt::format("{} with {}", name, fields(names, keys));
}

std::string conflict_headline(const Rule& rule, const std::string& keys, const Logged& first,
                              const Logged& second) {
  const std::string event = shown(rule.events.front(), longest_shown);
  const std::string scope = keys.empty() ? "" : " for " + keys;
  if (rule.form != Rule::Form::one) {
    return first.value == second.value
               ? fmt::format("The same {} twice{}: {}", rule.field, scope, first.value)
               : fmt::format("The {} went backward{}: from {} on {} to {} on {}", rule.field, scope,
                             first.value, first.node, second.value, second.node);
  }
  if (rule.field == "node" && (event == "became_leader" || event == "became_primary")) {
    return fmt::format("Two {}{}: {} and {}", event == "became_leader" ? "leaders" : "primaries",
                       keys.empty() ? "" : " in " + keys, first.value, second.value);
  }
  if (rule.field == "node") {
    return fmt::format("Two nodes logged {}{}: {} and {}", event, scope, first.value, second.value);
  }
  if (first.node == second.node && event == "voted" && rule.field == "candidate") {
    return fmt::format("{} voted twice{}: for {} and for {}", first.node,
                       keys.empty() ? "" : " in " + keys, first.value, second.value);
  }
  if (first.node == second.node) {
    return fmt::format("Conflicting {0} events on {1}{2}: {3} {4}, then {3} {5}", event, first.node,
                       scope, rule.field, first.value, second.value);
  }
  return fmt::format("Conflicting {0} events{1}: {2} {3} on {4}, but {2} {5} on {6}", event, scope,
                     rule.field, first.value, first.node, second.value, second.node);
}

std::string quoted_alternatives(const std::vector<std::string>& words) {
  return fmt::format("`{}`", fmt::join(words, "` or `"));
}

}  // namespace faultrig::rule_words
