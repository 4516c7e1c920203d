// The messages that describe the violation of a rule.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"
#include "checkers/rules/rule.hpp"

namespace faultrig::rule_words {

// The length in bytes beyond which messages shorten a name or value.
inline constexpr std::size_t longest_shown = 60;

// Formats a value, escaped and shortened; a string gets no quotes.
std::string of(const Value& value);
// Formats a time: "3.420 s".
std::string of(Time at);
// Formats an event with its key fields: "voted with term 4, node n2".
std::string of(const std::string& event, const std::vector<std::string>& names,
               const Value::List& keys);
// Lists alternatives in backticks: "`voted` or `stood`".
std::string quoted_alternatives(const std::vector<std::string>& words);
// Formats fields with their values: "term 3, node n2".
std::string fields(const std::vector<std::string>& names, const Value::List& keys);

// One side of a conflict: a node and the value that it logged.
struct Logged {
  std::string node, value;
};
// Returns a headline like "Two leaders in term 1: n1 and n3". `keys` are the fields that the two
// events share.
std::string conflict_headline(const Rule& rule, const std::string& keys, const Logged& first,
                              const Logged& second);

}  // namespace faultrig::rule_words
