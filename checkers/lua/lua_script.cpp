#include "checkers/lua/lua_script.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <lua5.4/lua.hpp>
#include <new>
#include <utility>

#include "checkers/lua/lua_limits.hpp"
#include "checkers/lua/lua_values.hpp"

namespace faultrig {

// The part of every script's environment that is written in Lua. It replaces the functions whose
// results depend on addresses or on the clock: pairs and next go in the order of the keys, sort is
// stable, and a table is printed as "table".
inline constexpr const char* lua_words = R"lua(
local next_of_lua, text_of_lua, format_of_lua = next, tostring, string.format
local set_metatable, get_metatable, protected = setmetatable, getmetatable, pcall
local type, rawget, rawset, rawequal, select, error = type, rawget, rawset, rawequal, select, error
local keys_of, null = faultrig_keys, null
faultrig_keys = nil

local function event_of(value, name)
  local meta = get_metatable(value)
  return type(meta) == "table" and rawget(meta, name)
end

function pairs(map)
  local own = event_of(map, "__pairs")
  if own then return own(map) end
  if type(map) ~= "table" then
    error("bad argument #1 to 'pairs' (table expected, got " .. type(map) .. ")", 2)
  end
  local keys, place = keys_of(map), 0
  return function()
    local key, value
    repeat
      place = place + 1
      key = keys[place]
      if key == nil then return nil end
      value = rawget(map, key)
    until value ~= nil
    return key, value
  end
end

-- A traversal by next sorts the keys once, when it begins.
local traversals = set_metatable({}, {__mode = "k"})

function next(map, before)
  if next_of_lua(map) == nil then return nil end
  local walk = before ~= nil and traversals[map]
  if not walk or not rawequal(walk.keys[walk.place], before) then
    walk = {place = 0}
    if before == nil then
      walk.keys = keys_of(map)
    else
      -- It may have been removed since it was returned.
      local value = rawget(map, before)
      rawset(map, before, true)
      walk.keys = keys_of(map)
      rawset(map, before, value)
      repeat walk.place = walk.place + 1 until rawequal(walk.keys[walk.place], before)
    end
    traversals[map] = walk
  end
  while true do
    walk.place = walk.place + 1
    local key = walk.keys[walk.place]
    if key == nil then return nil end
    local value = rawget(map, key)
    if value ~= nil then return key, value end
  end
end

-- Lua would call the handler of an exceeded limit without any limit.
local function handled(handler, ok, ...)
  if ok then return true, ... end
  return false, (select(2, protected(handler, (...))))
end

function xpcall(body, handler, ...) return handled(handler, protected(body, ...)) end

local function merge(list, first, last, before, room)
  if first >= last then return end
  local middle = (first + last) // 2
  merge(list, first, middle, before, room)
  merge(list, middle + 1, last, before, room)
  table.move(list, first, middle, first, room)
  local left, right, to = first, middle + 1, first
  while left <= middle do
    if right <= last and before(list[right], room[left]) then
      list[to], right = list[right], right + 1
    else
      list[to], left = room[left], left + 1
    end
    to = to + 1
  end
end

function table.sort(list, before)
  merge(list, 1, #list, before or function(a, b) return a < b end, {})
end

function tostring(value)
  local kind = type(value)
  if rawequal(value, null) then return "null" end
  local is_address = kind == "function" or (kind == "table" and not event_of(value, "__tostring"))
  return is_address and kind or text_of_lua(value)
end

local find = string.find

function string.format(text, ...)
  if find(text, "p", 1, true) then
    for letter in string.gmatch(text, "%%[-+ #.%d]*(.)") do
      if letter == "p" then error("%p is not available, since addresses differ between runs", 2) end
    end
  end
  local values = table.pack(...)
  for place = 1, values.n do
    local kind = type(values[place])
    if kind == "table" or kind == "function" or kind == "userdata" then
      values[place] = tostring(values[place])
    end
  end
  return format_of_lua(text, table.unpack(values, 1, values.n))
end

-- What runs when memory is collected could not be stopped.
function setmetatable(value, meta)
  if meta and rawget(meta, "__gc") ~= nil then error("__gc is not for scripts", 2) end
  return set_metatable(value, meta)
end

math.randomseed(1, 0)
)lua";

namespace {

constexpr std::int64_t small_heap = 16 << 20;
constexpr const char* of_ours = "=faultrig";

void push_field(lua_State* lua, const ScriptField& field) {
  lua_pushstring(lua, field.name);  // a literal, which Lua knows by its address
  if (const auto* text = std::get_if<std::string_view>(&field.content)) {
    lua_pushlstring(lua, text->data(), text->size());
  } else if (const auto* number = std::get_if<double>(&field.content)) {
    lua_pushnumber(lua, *number);
  } else {
    push_value(lua, *std::get<const Value*>(field.content));
  }
  lua_rawset(lua, -3);
}

void open_pure_libraries(lua_State* lua) {
  luaL_requiref(lua, LUA_GNAME, luaopen_base, 1);
  luaL_requiref(lua, LUA_TABLIBNAME, luaopen_table, 1);
  luaL_requiref(lua, LUA_STRLIBNAME, luaopen_string, 1);
  luaL_requiref(lua, LUA_MATHLIBNAME, luaopen_math, 1);
  for (const char* name : {"dofile", "loadfile", "load", "collectgarbage", "print", "warn"}) {
    lua_pushnil(lua);
    lua_setglobal(lua, name);
  }
  LuaLimits::meter_libraries(lua);
  open_wide_integers(lua);
  open_values(lua);
  lua_settop(lua, 0);
}

void remove_randomness(lua_State* lua, std::initializer_list<const char*> names) {
  lua_getglobal(lua, LUA_MATHLIBNAME);
  for (const char* name : names) {
    lua_pushnil(lua);
    lua_setfield(lua, -2, name);
  }
  lua_settop(lua, 0);
}

std::string content_of(const std::string& path) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "r"),
                                                             std::fclose);
  std::string text;
  char part[65536];
  errno = 0;
  while (file != nullptr) {
    const std::size_t got = std::fread(part, 1, sizeof part, file.get());
    if (got == 0) break;
    text.append(part, got);
  }
  if (errno != 0) throw ScriptError(path, 0, fmt::format("cannot be read: {}", strerror(errno)));
  return text;
}

// Empty if the text has a mistake.
std::string compiled(std::string_view text, const char* name, bool is_stripped) {
  const std::unique_ptr<lua_State, void (*)(lua_State*)> lua(luaL_newstate(), lua_close);
  if (lua == nullptr) throw std::bad_alloc();
  std::string code;
  const auto write = [](lua_State*, const void* part, std::size_t size, void* to) {
    static_cast<std::string*>(to)->append(static_cast<const char*>(part), size);
    return 0;
  };
  if (luaL_loadbufferx(lua.get(), text.data(), text.size(), name, "t") == LUA_OK) {
    lua_dump(lua.get(), write, &code, is_stripped ? 1 : 0);
  }
  return code;
}

// Whether the script reads the global `null`. Only then does a constant of that name change its
// code; a script that assigns its own `null` does not compile with one.
bool uses_null(const std::string& text) {
  if (text.find("null") == std::string::npos) return false;
  const std::string shadowed = compiled("local null <const> = 0; " + text, user_chunk, true);
  return !shadowed.empty() && shadowed != compiled(text, user_chunk, true);
}

// Without metamethods, which would run the script outside of a call.
int push_global(lua_State* lua, const char* name) {
  lua_pushglobaltable(lua);
  lua_pushstring(lua, name);
  const int type = lua_rawget(lua, -2);
  lua_remove(lua, -2);
  return type;
}

}  // namespace

struct LuaScript::State {
  State(std::string file, const ScriptLimits& allowed)
      : name(std::move(file)), limits(allowed), lua(limits.new_state()) {}

  std::string name;
  LuaLimits limits;
  lua_State* lua;
  int note_place_kept = 0;  // that function, in Lua's registry

  // Called where the error is, while the stack still tells the place.
  static int note_place(lua_State* lua) {
    LuaLimits::of(lua).line = current_script_line(lua);
    if (lua_type(lua, 1) != LUA_TSTRING && lua_type(lua, 1) != LUA_TNUMBER) {
      lua_pushfstring(lua, "an error that is a %s", luaL_typename(lua, 1));
    }
    return 1;
  }

  // Lua's own "script:7: " goes before what was noted: error() may blame a caller.
  ScriptError error(std::string text) const {
    int at = limits.line;
    for (const char* chunk : {user_chunk, of_ours}) {
      const std::string begin = fmt::format("{}:", chunk + 1);
      if (!text.starts_with(begin)) continue;
      int number = 0;
      const char* const end = text.data() + text.size();
      const char* const rest = std::from_chars(text.data() + begin.size(), end, number).ptr;
      if (chunk == user_chunk) at = number;
      text.erase(0, std::min(text.find_first_not_of(": ", rest - text.data()), text.size()));
    }
    return {name, at, text};
  }
};

LuaScript::LuaScript(const ScriptFile& file, std::string_view words, const ScriptLimits& limits)
    : state_(std::make_unique<State>(file.name, limits)) {
  lua_State* const lua = state_->lua;
  open_pure_libraries(lua);
  lua_pushcfunction(lua, State::note_place);
  state_->note_place_kept = luaL_ref(lua, LUA_REGISTRYINDEX);
  try {
    // Compiling it takes longer than all that it does.
    static const std::string common = compiled(lua_words, of_ours, false);
    if (common.empty()) throw std::logic_error("the environment of scripts cannot be compiled");
    for (const std::string_view text : {std::string_view(common), words}) {
      if (luaL_loadbufferx(lua, text.data(), text.size(), of_ours, nullptr) != LUA_OK) {
        throw state_->error(text_at(lua, -1));
      }
      run(0, 0);
    }
    remove_randomness(lua, {"randomseed"});
    if (words.empty()) remove_randomness(lua, {"random"});
    load(file);
  } catch (...) {
    lua_close(lua);
    throw;
  }
}

LuaScript::~LuaScript() { lua_close(state_->lua); }

void LuaScript::load(const ScriptFile& file) {
  std::string text = file.text.empty() ? content_of(file.name) : file.text;
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  if (text.starts_with('#')) text.insert(0, "--");  // "#!/usr/bin/lua"
  if (uses_null(text)) pass_null_as_value(state_->lua);
  if (luaL_loadbufferx(state_->lua, text.data(), text.size(), user_chunk, "t") != LUA_OK) {
    throw state_->error(text_at(state_->lua, -1));
  }
  run(0, 0);
}

// The function with what lies above it on the stack.
void LuaScript::run(int arguments, int results) {
  lua_State* const lua = state_->lua;
  const int function = lua_gettop(lua) - arguments;
  lua_rawgeti(lua, LUA_REGISTRYINDEX, state_->note_place_kept);
  lua_insert(lua, function);
  state_->limits.begin_call();
  const int outcome = lua_pcall(lua, arguments, results, function);
  state_->limits.end_call();
  const char* const exceeded = state_->limits.exceeded();
  if (outcome != LUA_OK || exceeded != nullptr) {
    const std::string text = exceeded != nullptr ? exceeded : text_at(lua, -1);
    lua_settop(lua, 0);
    throw state_->error(text);
  }
  lua_remove(lua, function);
}

bool LuaScript::has_function(const char* name) const {
  const bool has = push_global(state_->lua, name) == LUA_TFUNCTION;
  lua_settop(state_->lua, 0);
  return has;
}

template <typename Push>
Value LuaScript::call_pushed(const char* function, std::size_t count, Tables result,
                             const Push& push) {
  lua_State* const lua = state_->lua;
  try {
    push();
    run(static_cast<int>(count), 1);
    if (lua_isnil(lua, -1)) {
      lua_settop(lua, 0);
      return {};
    }
    Value taken = value_at(lua, lua_gettop(lua), result == Tables::as_json);
    lua_settop(lua, 0);
    return taken;
  } catch (const std::logic_error& error) {  // a value that cannot cross
    lua_settop(lua, 0);
    throw ScriptError(state_->name, 0, fmt::format("{}: {}", function, error.what()));
  }
}

Value LuaScript::call(const char* function, std::span<const Value> arguments) {
  lua_gc(state_->lua, LUA_GCRESTART);
  return call_pushed(function, arguments.size(), Tables::as_json, [&] {
    push_global(state_->lua, function);
    for (const Value& value : arguments) push_value(state_->lua, value);
  });
}

Value LuaScript::call(const char* function, const std::vector<Argument>& arguments, Tables result) {
  return call_pushed(function, arguments.size(), result, [&] {
    push_global(state_->lua, function);
    for (const auto& [value, tables] : arguments) {
      tables == Tables::as_json ? push_value(state_->lua, value)
                                : push_lossless(state_->lua, value);
    }
  });
}

int LuaScript::store_function(const char* function, std::span<const Value> arguments) {
  push_global(state_->lua, function);
  for (const Value& value : arguments) push_value(state_->lua, value);
  run(static_cast<int>(arguments.size()), 1);
  const int kept = luaL_ref(state_->lua, LUA_REGISTRYINDEX);
  lua_settop(state_->lua, 0);
  return kept;
}

// Such calls leave little behind, and a run of some seconds is over before it is worth looking for.
Value LuaScript::call_stored(int kept, std::span<const ScriptField> table) {
  const bool is_small = state_->limits.bytes() < small_heap;
  if (is_small == (lua_gc(state_->lua, LUA_GCISRUNNING) != 0)) {
    lua_gc(state_->lua, is_small ? LUA_GCSTOP : LUA_GCRESTART);
  }
  return call_pushed("it", 1, Tables::as_json, [&] {
    lua_rawgeti(state_->lua, LUA_REGISTRYINDEX, kept);
    lua_createtable(state_->lua, 0, static_cast<int>(table.size()));
    for (const ScriptField& field : table) push_field(state_->lua, field);
  });
}

void bring_lua_scripts() {
  make_script = [](const ScriptFile& file, std::string_view words,
                   const ScriptLimits& limits) -> std::unique_ptr<UserScript> {
    return std::make_unique<LuaScript>(file, words, limits);
  };
}

}  // namespace faultrig
