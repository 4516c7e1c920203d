// The messages that describe the violation of a rule.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"
#include "checkers/rules/rule.hpp"

namespace faultrig::rule_words {

inline constexpr std::size_t longest_shown = 60;

std::string of(const Value& value);
// "3.420 s".
std::string of(Time at);
// "voted with term 4, node n2".
std::string of(const std::string& event, const std::vector<std::string>& names,
               const Value::List& keys);
// "`voted` or `stood`".
std::string ticked(const std::vector<std::string>& words);
// "term 3, node n2"
std::string fields(const std::vector<std::string>& names, const Value::List& keys);

struct Logged {
  std::string node, value;
};
// "Two leaders in term 1: n1 and n3". `keys` are the fields that the two events share.
std::string conflict_headline(const Rule& rule, const std::string& keys, const Logged& first,
                              const Logged& second);

}  // namespace faultrig::rule_words
