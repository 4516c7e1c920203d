// Converts between Values and Lua values.
//
// In JSON mode, a table with the keys 1, 2 ... is a list, and any other is a map. In lossless mode
// every key keeps its type ("n:1", "s:name"), so that a script gets back exactly what it returned.
// The conversions throw std::length_error or std::invalid_argument for an unsupported value. Cost:
// a table and a few hundred nanoseconds for each value.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/value.hpp"

struct lua_State;

namespace faultrig {

// Defines `null`, `object` and `faultrig_keys`, and makes `ipairs` visit all of a list with nulls.
// Call once for each state.
void open_values(lua_State* lua);
// Makes a null inside a list or map arrive in this state as `null`, and not as nil.
void pass_null_as_value(lua_State* lua);

// Pushes a value in JSON mode: a list is indexed from 1, a map by name, and null is nil.
void push_value(lua_State* lua, const Value& value);
// Pushes a value that was converted in lossless mode, restoring the types of its table keys.
void push_lossless(lua_State* lua, const Value& value);

// Converts the Lua value at a stack index, in JSON or lossless mode.
Value value_at(lua_State* lua, int place, bool is_json);
// Returns the string at a stack index, converting a number in place; empty for any other type.
std::string text_at(lua_State* lua, int place);

// An integer beyond Lua's signed 64 bits, such as an unsigned id or a timestamp.
//
// Lua would round these to floats, and distinct ids would become equal. So each is an interned
// 128-bit userdata, for which `==` and table keys work. They support comparison, concatenation and
// arithmetic, and `type` calls them numbers.
__extension__ using WideInteger = __int128;

// Adds wide integers to a state. Call it once, after the state's libraries are open.
void open_wide_integers(lua_State* lua);

// Pushes a value of kind real as a Lua number or a wide integer. An integer of more than 38 digits
// that no float holds becomes a string.
void push_real(lua_State* lua, const Value& number);

// Returns the wide integer at a stack index, or nullopt if there is something else.
std::optional<WideInteger> wide_integer_at(lua_State* lua, int index);
Value value_of_wide(WideInteger number);

}  // namespace faultrig
