// Finds values that look equal but differ in type: "2" where 2 was written.
//
// Clients and databases often turn a number or a keyword into a string. A read then returns a
// different value, and the report must point out how it differs.
#pragma once

#include <string>

#include "checkers/history/value.hpp"

namespace faultrig {

// Returns whether the values are equal except for their types: "2" and 2, :a and "a", "true" and
// true, "nil" or "null" and nil, "[1,2]" and [1,2]. It also looks inside lists and maps.
bool differs_only_in_type(const Value& a, const Value& b);

// Describes a value together with its type: `the number 2`, `the text "2"`, `the keyword :a`, `the
// list [1]`, `nil`, `true`.
std::string with_type(const Value& value);

}  // namespace faultrig
