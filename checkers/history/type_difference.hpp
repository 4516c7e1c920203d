// Finds values that look equal but differ in type: "2" where 2 was written.
//
// Clients and databases often turn a number into text or a keyword into a string on the way. Then
// a read is of another value, and whoever reads the story must be told in which way it is.
#pragma once

#include <string>

#include "checkers/history/value.hpp"

namespace faultrig {

// True when the values differ, and would be equal if their types were: "2" and 2, :a and "a",
// "true" and true, "nil" or "null" and nil, "[1,2]" and [1,2]; also inside lists and maps.
bool differs_only_in_type(const Value& a, const Value& b);

// What a value is, and the value: `the number 2`, `the text "2"`, `the keyword :a`, `the list [1]`,
// `nil`, `true`.
std::string with_type(const Value& value);

}  // namespace faultrig
