// Converts values on their way into a Lua script and out of it, including integers beyond 64 bits.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/value.hpp"

// Values on their way into a script and out of it.
//
// Tables with 1, 2 ... as keys are lists, others maps by name; or every key keeps its type in its
// name ("n:1", "s:name"), so that what a script returned comes back to it unchanged. Throws
// std::length_error and std::invalid_argument for what cannot cross. Cost: a table and some hundred
// nanoseconds a value.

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

// Whole numbers beyond Lua's signed 64 bits, such as unsigned ids and timestamps.
//
// Lua would round them to floats, and distinct ids would become equal. Here each is a userdata of
// 128 bits, of which there is one for each value, so `==` and table keys work. They can be
// compared, concatenated and calculated with, and `type` calls them numbers.

struct lua_State;

namespace faultrig {

__extension__ using WideInteger = __int128;

// Call once for each state, after its libraries are open.
void open_wide_integers(lua_State* lua);

// Requires a value of kind real. A whole number of more than 38 digits that no float holds becomes
// its text.
void push_real(lua_State* lua, const Value& number);

// Nothing if no wide integer is at that index of the stack.
std::optional<WideInteger> wide_integer_at(lua_State* lua, int index);
Value value_of_wide(WideInteger number);

}  // namespace faultrig
