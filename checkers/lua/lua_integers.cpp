#include "checkers/lua/lua_integers.hpp"

#include <fmt/format.h>
#include <lua5.4/lua.hpp>

#include <array>
#include <cmath>
#include <cstring>

#include "checkers/history/numbers/number.hpp"

namespace faultrig {
namespace {

constexpr const char* wide_metatable = "faultrig.integer";
constexpr const char* wide_instances = "faultrig.integers";  // by their digits; weak
constexpr std::int64_t max_wide_digits = 38;

void push_digits(lua_State* lua, WideInteger number) {
  std::array<char, 48> digits{};
  const char* const end = fmt::format_to(digits.data(), "{}", number);
  lua_pushlstring(lua, digits.data(), static_cast<std::size_t>(end - digits.data()));
}

void push_wide(lua_State* lua, WideInteger number) {
  if (number >= LUA_MININTEGER && number <= LUA_MAXINTEGER) {
    return lua_pushinteger(lua, static_cast<lua_Integer>(number));
  }
  lua_getfield(lua, LUA_REGISTRYINDEX, wide_instances);
  push_digits(lua, number);
  if (lua_rawget(lua, -2) == LUA_TNIL) {
    lua_pop(lua, 1);
    std::memcpy(lua_newuserdatauv(lua, sizeof number, 0), &number, sizeof number);
    luaL_setmetatable(lua, wide_metatable);
    push_digits(lua, number);
    lua_pushvalue(lua, -2);
    lua_rawset(lua, -4);
  }
  lua_remove(lua, -2);
}

std::optional<WideInteger> whole_operand(lua_State* lua, int index) {
  if (lua_isinteger(lua, index) != 0) return lua_tointeger(lua, index);
  return wide_integer_at(lua, index);
}

lua_Number float_operand(lua_State* lua, int index) {
  const auto wide = wide_integer_at(lua, index);
  return wide ? static_cast<lua_Number>(*wide) : luaL_checknumber(lua, index);
}

// Nothing where the result is a float, or too large.
std::optional<WideInteger> exact_result(int operation, WideInteger a, WideInteger b) {
  WideInteger result = 0;
  bool is_inexact = true;
  if (operation == LUA_OPADD) is_inexact = __builtin_add_overflow(a, b, &result);
  if (operation == LUA_OPSUB) is_inexact = __builtin_sub_overflow(a, b, &result);
  if (operation == LUA_OPMUL) is_inexact = __builtin_mul_overflow(a, b, &result);
  if (operation == LUA_OPUNM) is_inexact = __builtin_sub_overflow(0, a, &result);
  if ((operation == LUA_OPIDIV || operation == LUA_OPMOD) && b != 0) {
    if (b == -1) return operation == LUA_OPMOD ? 0 : exact_result(LUA_OPUNM, a, a);
    const bool rounds_down = a % b != 0 && (a < 0) != (b < 0);
    return operation == LUA_OPMOD ? a % b + (rounds_down ? b : 0) : a / b - (rounds_down ? 1 : 0);
  }
  return is_inexact ? std::nullopt : std::optional(result);
}

template <int operation>
int wide_arithmetic(lua_State* lua) {
  const auto a = whole_operand(lua, 1), b = whole_operand(lua, 2);
  if (const auto exact = a && b ? exact_result(operation, *a, *b) : std::nullopt) {
    push_wide(lua, *exact);
    return 1;
  }
  lua_pushnumber(lua, float_operand(lua, 1));
  lua_pushnumber(lua, float_operand(lua, 2));
  lua_arith(lua, operation);
  return 1;
}

template <bool or_equal>
int wide_less(lua_State* lua) {
  const auto is_less = [](auto a, auto b) { return or_equal ? a <= b : a < b; };
  const auto a = whole_operand(lua, 1), b = whole_operand(lua, 2);
  const bool holds =
      a && b ? is_less(*a, *b) : is_less(float_operand(lua, 1), float_operand(lua, 2));
  lua_pushboolean(lua, holds ? 1 : 0);
  return 1;
}

int wide_to_string(lua_State* lua) {
  push_digits(lua, wide_integer_at(lua, 1).value_or(0));
  return 1;
}

int wide_concat(lua_State* lua) {
  for (const int index : {1, 2}) {
    const auto wide = wide_integer_at(lua, index);
    wide ? push_digits(lua, *wide) : lua_pushvalue(lua, index);
  }
  lua_concat(lua, 2);
  return 1;
}

// Stands in for a function of the library, which is its first upvalue. For a wide integer it
// returns the second upvalue, or the integer itself if that is nil.
int with_wide_integers(lua_State* lua) {
  if (!wide_integer_at(lua, 1)) return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
  lua_pushvalue(lua, lua_isnil(lua, lua_upvalueindex(2)) ? 1 : lua_upvalueindex(2));
  return 1;
}

void teach_library(lua_State* lua, const char* library, const char* name, const char* result) {
  lua_getglobal(lua, library);
  lua_getfield(lua, -1, name);
  lua_pushstring(lua, result);
  lua_pushcclosure(lua, with_wide_integers, 2);
  lua_setfield(lua, -2, name);
  lua_pop(lua, 1);
}

}  // namespace

void open_wide_integers(lua_State* lua) {
  constexpr std::array<luaL_Reg, 13> events = {{{"__add", wide_arithmetic<LUA_OPADD>},
                                                {"__sub", wide_arithmetic<LUA_OPSUB>},
                                                {"__mul", wide_arithmetic<LUA_OPMUL>},
                                                {"__div", wide_arithmetic<LUA_OPDIV>},
                                                {"__idiv", wide_arithmetic<LUA_OPIDIV>},
                                                {"__mod", wide_arithmetic<LUA_OPMOD>},
                                                {"__pow", wide_arithmetic<LUA_OPPOW>},
                                                {"__unm", wide_arithmetic<LUA_OPUNM>},
                                                {"__lt", wide_less<false>},
                                                {"__le", wide_less<true>},
                                                {"__concat", wide_concat},
                                                {"__tostring", wide_to_string},
                                                {nullptr, nullptr}}};
  luaL_newmetatable(lua, wide_metatable);
  luaL_setfuncs(lua, events.data(), 0);
  lua_pushboolean(lua, 0);
  lua_setfield(lua, -2, "__metatable");  // a script could add `__gc`
  lua_newtable(lua);
  lua_newtable(lua);
  lua_pushliteral(lua, "v");
  lua_setfield(lua, -2, "__mode");
  lua_setmetatable(lua, -2);
  lua_setfield(lua, LUA_REGISTRYINDEX, wide_instances);
  lua_pop(lua, 1);
  teach_library(lua, LUA_GNAME, "type", "number");
  teach_library(lua, LUA_GNAME, "tonumber", nullptr);
  teach_library(lua, LUA_MATHLIBNAME, "type", "integer");
  teach_library(lua, LUA_MATHLIBNAME, "floor", nullptr);
  teach_library(lua, LUA_MATHLIBNAME, "ceil", nullptr);
}

void push_real(lua_State* lua, const Value& number) {
  const double nearest = number.as_real();
  const ExactNumber* const digits = number.as_exact();
  if (std::abs(nearest) < 0x1p63 || (digits == nullptr && !std::isfinite(nearest))) {
    return lua_pushnumber(lua, nearest);
  }
  const ExactNumber exact = digits != nullptr ? *digits : exact_of(nearest);
  const bool is_whole = !exact.is_ratio() && std::ssize(exact.digits) <= exact.exponent;
  if (!is_whole || (exact.exponent > max_wide_digits && digits == nullptr)) {
    return lua_pushnumber(lua, nearest);
  }
  if (exact.exponent > max_wide_digits) {
    lua_pushstring(lua, number.to_string().c_str());
    return;
  }
  WideInteger wide = 0;
  for (std::size_t i = 0; i < static_cast<std::size_t>(exact.exponent); ++i) {
    wide = wide * 10 + (i < exact.digits.size() ? exact.digits[i] - '0' : 0);
  }
  push_wide(lua, exact.is_negative ? -wide : wide);
}

std::optional<WideInteger> wide_integer_at(lua_State* lua, int index) {
  if (lua_type(lua, index) != LUA_TUSERDATA) return std::nullopt;  // scripts have no other userdata
  WideInteger number = 0;
  std::memcpy(&number, lua_touserdata(lua, index), sizeof number);
  return number;
}

Value value_of_wide(WideInteger number) {
  return number_from(fmt::format("{}", number)).value_or(Value());
}

}  // namespace faultrig
