#include "checkers/lua/lua_values.hpp"

#include <fmt/format.h>
#include <lua5.4/lua.hpp>

#include <algorithm>
#include <span>
#include <stdexcept>
#include <string_view>
#include <tuple>
#include <utility>

#include "checkers/history/numbers/number.hpp"
#include "checkers/lua/lua_integers.hpp"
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
void push_as_it_was(lua_State* lua, const Value& value) {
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
    push_as_it_was(lua, field);
    lua_rawset(lua, -3);
  }
}

Value value_at(lua_State* lua, int place, bool is_json) {
  return Taken(lua, is_json).value_at(place);
}

}  // namespace faultrig
