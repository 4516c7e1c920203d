// Whole numbers beyond Lua's signed 64 bits, such as unsigned ids and timestamps.
//
// Lua would round them to floats, and distinct ids would become equal. Here each is a userdata of
// 128 bits, of which there is one for each value, so `==` and table keys work. They can be
// compared, concatenated and calculated with, and `type` calls them numbers.
#pragma once

#include <optional>

#include "checkers/history/value.hpp"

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
