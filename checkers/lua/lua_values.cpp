#include "checkers/lua/lua_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <lua5.4/lua.hpp>
#include <span>
#include <stdexcept>
#include <string_view>
#include <tuple>
#include <utility>

#include "checkers/history/numbers/number.hpp"
#include "checkers/lua/lua_limits.hpp"

namespace faultrig {
namespace {

constexpr int deepest = 100;
constexpr std::int64_t bytes_of_copied_value = 64;

// In the registry. The tables have weak keys.
constexpr const char* nested_null = "faultrig.null";       // nil, or `null`
constexpr const char* known_objects = "faultrig.objects";  // tables that are maps even if empty
constexpr const char* known_lengths = "faultrig.lengths";  // of lists with nil for null

// An error of Lua's outside of a protected call would end the program.
void expect_room(lua_State* lua) {
  if (lua_checkstack(lua, 8) == 0) throw std::length_error("a value is nested too deeply");
}

// Notes a positive number for the table on top of the stack.
void note_in(const char* registry, lua_State* lua, lua_Integer number) {
  lua_getfield(lua, LUA_REGISTRYINDEX, registry);
  lua_pushvalue(lua, -2);
  lua_pushinteger(lua, number);
  lua_rawset(lua, -3);
  lua_pop(lua, 1);
}

// 0 if nothing was noted.
lua_Integer noted_in(const char* registry, lua_State* lua, int table) {
  lua_getfield(lua, LUA_REGISTRYINDEX, registry);
  lua_pushvalue(lua, table);
  lua_rawget(lua, -2);
  const lua_Integer number = lua_tointeger(lua, -1);
  lua_pop(lua, 2);
  return number;
}

void push_nested(lua_State* lua, const Value& value) {
  if (!value.is_nil()) return push_value(lua, value);
  lua_getfield(lua, LUA_REGISTRYINDEX, nested_null);
}

void push_list(lua_State* lua, const Value::List& items) {
  lua_Integer index = 0;
  bool has_holes = false;
  lua_createtable(lua, static_cast<int>(items.size()), 0);
  for (const Value& item : items) {
    push_nested(lua, item);
    has_holes = has_holes || lua_isnil(lua, -1);
    lua_rawseti(lua, -2, ++index);
  }
  if (has_holes) note_in(known_lengths, lua, index);
}

void push_map(lua_State* lua, const Value::Map& fields) {
  lua_createtable(lua, 0, static_cast<int>(fields.size()));
  if (fields.empty()) note_in(known_objects, lua, 1);
  for (const auto& [name, field] : fields) {
    lua_pushlstring(lua, name.data(), name.size());
    push_nested(lua, field);
    lua_rawset(lua, -3);
  }
}

int make_object(lua_State* lua) {
  lua_newtable(lua);
  note_in(known_objects, lua, 1);
  return 1;
}

int next_of_list_with_holes(lua_State* lua) {
  const lua_Integer index = luaL_intop(+, luaL_checkinteger(lua, 2), 1);
  lua_pushinteger(lua, index);
  const bool is_nil = lua_geti(lua, 1, index) == LUA_TNIL;
  return is_nil && index > lua_tointeger(lua, lua_upvalueindex(1)) ? 0 : 2;
}

// Its upvalue is Lua's ipairs.
int whole_ipairs(lua_State* lua) {
  luaL_checkany(lua, 1);
  const lua_Integer length = noted_in(known_lengths, lua, 1);
  if (length == 0) return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
  lua_pushinteger(lua, length);
  lua_pushcclosure(lua, next_of_list_with_holes, 1);
  lua_pushvalue(lua, 1);
  lua_pushinteger(lua, 0);
  return 3;
}

// Booleans, numbers, strings, tables, null.
struct SortedKey {
  int rank;
  double number;
  std::int64_t high;  // of a whole number, which `number` may round
  std::uint64_t low;
  std::string_view text;
  lua_Integer index;  // in the list of unsorted keys
  auto order() const { return std::tie(rank, number, high, low, text); }
};

SortedKey key_on_top(lua_State* lua) {
  const auto whole = [](int rank, WideInteger number) {
    return SortedKey{rank,
                     static_cast<double>(number),
                     static_cast<std::int64_t>(number >> 64),
                     static_cast<std::uint64_t>(number),
                     {},
                     0};
  };
  if (const auto wide = wide_integer_at(lua, -1)) return whole(1, *wide);
  if (lua_isinteger(lua, -1) != 0) return whole(1, lua_tointeger(lua, -1));
  if (lua_isboolean(lua, -1)) return whole(0, lua_toboolean(lua, -1));
  if (lua_istable(lua, -1)) return whole(3, LuaLimits::of(lua).serial_of(lua_topointer(lua, -1)));
  if (lua_islightuserdata(lua, -1)) return whole(4, 0);
  if (lua_type(lua, -1) == LUA_TNUMBER) return {1, lua_tonumber(lua, -1), INT64_MAX, 0, {}, 0};
  if (lua_isfunction(lua, -1)) luaL_error(lua, "a table with a function as a key has no order");
  std::size_t size = 0;
  const char* const text = lua_tolstring(lua, -1, &size);
  return {2, 0, 0, 0, {text, size}, 0};
}

// The keys of a table as a sorted list. Lua owns all memory here, since it may raise an error.
int sorted_keys(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  lua_settop(lua, 1);
  lua_newtable(lua);
  lua_Integer count = 0;
  for (lua_pushnil(lua); lua_next(lua, 1) != 0;) {
    lua_copy(lua, -2, -1);
    lua_rawseti(lua, 2, ++count);
  }
  LuaLimits::of(lua).charge(count);
  const auto size = static_cast<std::size_t>(count);
  const std::span keys(static_cast<SortedKey*>(lua_newuserdatauv(lua, size * sizeof(SortedKey), 0)),
                       size);
  lua_Integer index = 0;
  for (SortedKey& key : keys) {
    lua_rawgeti(lua, 2, ++index);
    key = key_on_top(lua);
    key.index = index;
    lua_pop(lua, 1);
  }
  std::ranges::sort(keys, {}, &SortedKey::order);
  lua_createtable(lua, static_cast<int>(count), 0);
  index = 0;
  for (const SortedKey& key : keys) {
    lua_rawgeti(lua, 2, key.index);
    lua_rawseti(lua, -2, ++index);
  }
  return 1;
}

// What a script hands out.
class Taken {
 public:
  Taken(lua_State* lua, bool is_json)
      : lua_(lua), is_json_(is_json), bytes_left_(LuaLimits::of(lua).max_result_bytes()) {}

  Value value_at(int index, int depth = 0) {
    if (depth > deepest || lua_checkstack(lua_, 8) == 0) {
      throw std::length_error("a table is nested too deeply");
    }
    spend(bytes_of_copied_value);
    switch (lua_type(lua_, index)) {
      case LUA_TNIL:
        return {};
      case LUA_TLIGHTUSERDATA:  // `null`; a state has no other lists
        return is_json_ ? Value() : Value(Value::List());
      case LUA_TBOOLEAN:
        return lua_toboolean(lua_, index) != 0;
      case LUA_TNUMBER:
        if (lua_isinteger(lua_, index) != 0) return lua_tointeger(lua_, index);
        return lua_tonumber(lua_, index);
      case LUA_TUSERDATA:
        return value_of_wide(wide_integer_at(lua_, index).value_or(0));
      case LUA_TSTRING:
        return string_at(index);
      case LUA_TTABLE:
        return table_at(index, depth);
      default:
        throw std::invalid_argument(
            fmt::format("the return value contains a {}", luaL_typename(lua_, index)));
    }
  }

 private:
  void spend(std::int64_t bytes) {
    bytes_left_ -= bytes;
    if (bytes_left_ < 0) throw std::length_error("the return value is too large");
  }

  std::string string_at(int index) {
    spend(static_cast<std::int64_t>(lua_rawlen(lua_, index)));
    return text_at(lua_, index);
  }

  std::string name_of_key() {
    if (lua_type(lua_, -2) == LUA_TSTRING) return (is_json_ ? "" : "s:") + string_at(-2);
    const auto wide = wide_integer_at(lua_, -2);
    if (wide || lua_isinteger(lua_, -2) != 0) {
      return fmt::format("{}{}", is_json_ ? "" : "n:", wide ? *wide : lua_tointeger(lua_, -2));
    }
    throw std::invalid_argument(
        "the return value has a key that is neither an integer nor a string");
  }

  // Whether its keys are 1 ... `length` and nothing else. `may_have_holes`: some may be missing.
  bool is_list(int table, lua_Integer length, bool may_have_holes) const {
    lua_Integer keys = 0;
    for (lua_pushnil(lua_); lua_next(lua_, table) != 0; ++keys) {
      lua_pop(lua_, 1);
      const lua_Integer key = lua_isinteger(lua_, -1) != 0 ? lua_tointeger(lua_, -1) : 0;
      if (key >= 1 && key <= length) continue;
      lua_pop(lua_, 1);
      return false;
    }
    if (length == 0) return noted_in(known_objects, lua_, table) == 0;
    return keys == length || may_have_holes;
  }

  Value table_at(int table, int depth) {
    if (is_json_) {
      const lua_Integer noted = noted_in(known_lengths, lua_, table);
      const auto length = std::max(noted, static_cast<lua_Integer>(lua_rawlen(lua_, table)));
      if (is_list(table, length, noted > 0)) return list_at(table, length, depth);
    }
    Value::Map fields;
    for (lua_pushnil(lua_); lua_next(lua_, table) != 0; lua_pop(lua_, 1)) {
      std::string name = name_of_key();
      fields.emplace_back(std::move(name), value_at(lua_gettop(lua_), depth + 1));
    }
    const std::size_t count = fields.size();
    Value map(std::move(fields));
    if (map.as_map().size() == count) return map;
    throw std::invalid_argument("the return value has a key both as a number and as a string");
  }

  Value list_at(int table, lua_Integer length, int depth) {
    Value::List items;
    for (lua_Integer i = 1; i <= length; ++i) {
      lua_rawgeti(lua_, table, i);
      items.push_back(value_at(lua_gettop(lua_), depth + 1));
      lua_pop(lua_, 1);
    }
    return Value(std::move(items));
  }

  lua_State* lua_;
  bool is_json_;
  std::int64_t bytes_left_;
};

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

void open_values(lua_State* lua) {
  for (const char* name : {known_objects, known_lengths}) {
    lua_newtable(lua);
    lua_newtable(lua);
    lua_pushliteral(lua, "k");
    lua_setfield(lua, -2, "__mode");
    lua_setmetatable(lua, -2);
    lua_setfield(lua, LUA_REGISTRYINDEX, name);
  }
  lua_pushlightuserdata(lua, nullptr);
  lua_setglobal(lua, "null");
  lua_register(lua, "object", make_object);
  lua_register(lua, "faultrig_keys", sorted_keys);
  lua_getglobal(lua, "ipairs");
  lua_pushcclosure(lua, whole_ipairs, 1);
  lua_setglobal(lua, "ipairs");
}

void pass_null_as_value(lua_State* lua) {
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, LUA_REGISTRYINDEX, nested_null);
}

std::string text_at(lua_State* lua, int place) {
  std::size_t size = 0;
  const char* const text = lua_tolstring(lua, place, &size);
  return text == nullptr ? std::string() : std::string(text, size);
}

// As a history has it: a list from 1, a map by name, null as nil.
void push_value(lua_State* lua, const Value& value) {
  expect_room(lua);
  switch (value.kind()) {
    case Value::Kind::nil:
      return lua_pushnil(lua);
    case Value::Kind::boolean:
      return lua_pushboolean(lua, value.as_boolean() ? 1 : 0);
    case Value::Kind::integer:
      return lua_pushinteger(lua, value.as_integer());
    case Value::Kind::real:
      return push_real(lua, value);
    case Value::Kind::string:
      lua_pushlstring(lua, value.as_string().data(), value.as_string().size());
      return;
    case Value::Kind::list:
      return push_list(lua, value.as_list());
    case Value::Kind::map:
      return push_map(lua, value.as_map());
  }
}

// Back to the table that it was.
void push_lossless(lua_State* lua, const Value& value) {
  expect_room(lua);
  if (value.is_list()) return lua_pushlightuserdata(lua, nullptr);
  if (!value.is_map()) return push_value(lua, value);
  lua_newtable(lua);
  for (const auto& [name, field] : value.as_map()) {
    if (name.starts_with("n:")) {
      push_value(lua, number_from(name.substr(2)).value_or(0));
    } else {
      lua_pushlstring(lua, name.data() + 2, name.size() - 2);
    }
    push_lossless(lua, field);
    lua_rawset(lua, -3);
  }
}

Value value_at(lua_State* lua, int place, bool is_json) {
  return Taken(lua, is_json).value_at(place);
}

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
