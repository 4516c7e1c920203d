// Values on their way into a script and out of it.
//
// Tables with 1, 2 ... as keys are lists, others maps by name; or every key keeps its type in its
// name ("n:1", "s:name"), so that what a script returned comes back to it unchanged. Throws
// std::length_error and std::invalid_argument for what cannot cross. Cost: a table and some hundred
// nanoseconds a value.
#pragma once

#include <string>

#include "checkers/history/value.hpp"

struct lua_State;

namespace faultrig {

// Defines `null`, `object` and `faultrig_keys`, and makes `ipairs` visit all of a list with nulls.
// Call once for each state.
void open_values(lua_State* lua);
// From now on a null within a list or map arrives as `null`, and not as nil.
void pass_null_as_value(lua_State* lua);

// Onto the stack: a list from 1, a map by name, null as nil.
void push_value(lua_State* lua, const Value& value);
// Back to the table that it was.
void push_as_it_was(lua_State* lua, const Value& value);

// What lies at that place of the stack.
Value value_at(lua_State* lua, int place, bool is_json);
// Empty where there is no text.
std::string text_at(lua_State* lua, int place);

}  // namespace faultrig
