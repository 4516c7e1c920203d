#include "checkers/lua/lua_limits.hpp"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <limits>
#include <lua5.4/lua.hpp>
#include <new>
#include <string_view>

#include "checkers/lua/lua_pattern.hpp"

namespace faultrig {
namespace {

constexpr const char* endless = "it does not terminate";
constexpr const char* out_of_memory = "not enough memory";  // as Lua says it
constexpr int steps_between_hooks = 1'000;
constexpr std::int64_t work_per_step = 8;  // characters or elements, in a library function
constexpr std::int64_t large_block = 1 << 20;

std::string_view string_argument(lua_State* lua, int index) {
  std::size_t size = 0;
  const char* const text = luaL_checklstring(lua, index, &size);
  return {text, size};
}

// Each metered function has the one of Lua's library as its upvalue.
int call_original(lua_State* lua) { return lua_tocfunction(lua, lua_upvalueindex(1))(lua); }

int charge_and_call(lua_State* lua, double work) {
  LuaLimits::of(lua).charge(static_cast<std::int64_t>(std::clamp(work / work_per_step, 0.0, 1e18)));
  return call_original(lua);
}

double integer_argument(lua_State* lua, int index, double fallback) {
  return lua_isnoneornil(lua, index) ? fallback
                                     : static_cast<double>(luaL_checkinteger(lua, index));
}

// The string and the pattern, and the position in argument `start_index`, if that is not 0.
PatternSearch search_of(lua_State* lua, int start_index) {
  PatternSearch search{string_argument(lua, 1), string_argument(lua, 2)};
  const auto size = static_cast<double>(search.subject.size());
  const double start = start_index == 0 ? 1 : integer_argument(lua, start_index, 1);
  search.start =
      static_cast<std::size_t>(std::clamp(start < 0 ? size + start : start - 1, 0.0, size + 1));
  return search;
}

int metered_search(lua_State* lua, const PatternSearch& search, double work_per_match = 0) {
  const std::int64_t steps = std::min<std::int64_t>(LuaLimits::of(lua).steps_left(), INT32_MAX);
  const PatternCost cost = pattern_cost(search, (steps + 1) * work_per_step);
  if (cost.steps > (steps + 1) * work_per_step) LuaLimits::of(lua).stop(endless);
  return charge_and_call(
      lua, static_cast<double>(cost.steps) + static_cast<double>(cost.matches) * work_per_match);
}

int metered_find(lua_State* lua) {
  PatternSearch search = search_of(lua, 3);
  search.is_plain = lua_toboolean(lua, 4) != 0 ||
                    search.pattern.find_first_of("^$*+?.([%-") == std::string_view::npos;
  return metered_search(lua, search);
}

int metered_match(lua_State* lua) { return metered_search(lua, search_of(lua, 3)); }

int metered_gmatch(lua_State* lua) {
  PatternSearch search = search_of(lua, 3);
  search.max_matches = std::numeric_limits<std::int64_t>::max();
  search.may_anchor = false;
  return metered_search(lua, search);
}

int metered_gsub(lua_State* lua) {
  PatternSearch search = search_of(lua, 0);
  search.max_matches = luaL_optinteger(lua, 4, LUA_MAXINTEGER);
  const bool is_text = lua_type(lua, 3) == LUA_TSTRING;
  return metered_search(lua, search, is_text ? static_cast<double>(lua_rawlen(lua, 3)) : 0);
}

// Memory limits it, unless the pieces are empty.
int metered_rep(lua_State* lua) {
  const bool is_empty = string_argument(lua, 1).empty() &&
                        (lua_isnoneornil(lua, 3) || string_argument(lua, 3).empty());
  return charge_and_call(lua, is_empty ? integer_argument(lua, 2, 0) : 0);
}

int constant_length(lua_State* lua) {
  lua_pushvalue(lua, lua_upvalueindex(1));
  return 1;
}

// The length of the first argument. If that has `__len`, it is replaced by a proxy, so that the
// library gets the length that was paid for.
double pinned_length(lua_State* lua) {
  if (luaL_getmetafield(lua, 1, "__len") == LUA_TNIL) {
    return static_cast<double>(lua_rawlen(lua, 1));
  }
  lua_pop(lua, 1);
  const lua_Integer length = luaL_len(lua, 1);
  lua_newtable(lua);
  lua_newtable(lua);
  for (const char* event : {"__index", "__newindex"}) {
    lua_pushvalue(lua, 1);
    lua_setfield(lua, -2, event);
  }
  lua_pushinteger(lua, length);
  lua_pushcclosure(lua, constant_length, 1);
  lua_setfield(lua, -2, "__len");
  lua_setmetatable(lua, -2);
  lua_replace(lua, 1);
  return static_cast<double>(length);
}

// Shifting elements is much cheaper than other work.
int metered_shift(lua_State* lua, int arguments_with_position) {
  if (lua_gettop(lua) < arguments_with_position) return call_original(lua);
  const double length = pinned_length(lua);
  return charge_and_call(lua, (length - integer_argument(lua, 2, length)) / 4);
}

int metered_insert(lua_State* lua) { return metered_shift(lua, 3); }
int metered_remove(lua_State* lua) { return metered_shift(lua, 2); }

int metered_concat(lua_State* lua) {
  const double length = pinned_length(lua);
  return charge_and_call(lua, integer_argument(lua, 4, length) - integer_argument(lua, 3, 1));
}

int metered_move(lua_State* lua) {
  return charge_and_call(lua, integer_argument(lua, 3, 0) - integer_argument(lua, 2, 0));
}

// The memory limit is not an error that a script may handle.
int metered_pcall(lua_State* lua) {
  const int results = call_original(lua);
  const bool has_failed = results == 2 && lua_toboolean(lua, -2) == 0;
  if (has_failed && lua_type(lua, -1) == LUA_TSTRING &&
      std::strcmp(lua_tostring(lua, -1), out_of_memory) == 0) {
    LuaLimits::of(lua).stop(out_of_memory);
  }
  return results;
}

}  // namespace

int current_script_line(lua_State* lua) {
  lua_Debug place;
  for (int level = 0; lua_getstack(lua, level, &place) != 0; ++level) {
    lua_getinfo(lua, "Sl", &place);
    if (std::strcmp(place.source, user_chunk) == 0 && place.currentline > 0) {
      return place.currentline;
    }
  }
  return 0;
}

lua_State* LuaLimits::new_state() {
  lua_ = lua_newstate(allocate, this);
  if (lua_ == nullptr) throw std::bad_alloc();
  return lua_;
}

LuaLimits& LuaLimits::of(lua_State* lua) {
  void* limits = nullptr;
  lua_getallocf(lua, &limits);
  return *static_cast<LuaLimits*>(limits);
}

void LuaLimits::meter_libraries(lua_State* lua) {
  const auto wrap = [lua](const char* library, std::initializer_list<luaL_Reg> functions) {
    lua_getglobal(lua, library);
    for (const auto& [name, function] : functions) {
      lua_getfield(lua, -1, name);
      lua_pushcclosure(lua, function, 1);
      lua_setfield(lua, -2, name);
    }
    lua_pop(lua, 1);
  };
  wrap(LUA_GNAME, {{"pcall", metered_pcall}});
  wrap(LUA_STRLIBNAME, {{"find", metered_find},
                        {"match", metered_match},
                        {"gmatch", metered_gmatch},
                        {"gsub", metered_gsub},
                        {"rep", metered_rep}});
  wrap(LUA_TABLIBNAME, {{"insert", metered_insert},
                        {"remove", metered_remove},
                        {"concat", metered_concat},
                        {"move", metered_move}});
}

// As lua_Alloc says: for a new block, `before` is the type of the object.
void* LuaLimits::allocate(void* limits, void* block, std::size_t before, std::size_t wanted) {
  auto& self = *static_cast<LuaLimits*>(limits);
  const auto more =
      static_cast<std::int64_t>(wanted) - static_cast<std::int64_t>(block == nullptr ? 0 : before);
  if (self.is_in_call_ && more > 0) {
    if (more >= large_block && self.is_out_of_time()) self.exceeded_ = endless;
    const bool is_stopped = more >= large_block && self.exceeded_ != nullptr;
    if (is_stopped || self.bytes_ + more > self.limits_.bytes) {
      self.line = current_script_line(self.lua_);
      return nullptr;
    }
  }
  if (wanted == 0) {
    std::free(block);
    self.bytes_ += more;
    return nullptr;
  }
  const bool is_table = block == nullptr && before == LUA_TTABLE;
  void* const moved = std::realloc(block, wanted + (is_table ? sizeof self.tables_ : 0));
  if (moved == nullptr) return nullptr;
  self.bytes_ += more;
  if (is_table) {
    self.table_bytes_ = wanted;
    std::memcpy(static_cast<char*>(moved) + wanted, &++self.tables_, sizeof self.tables_);
  }
  return moved;
}

std::uint64_t LuaLimits::serial_of(const void* table) const {
  std::uint64_t serial = 0;
  std::memcpy(&serial, static_cast<const char*>(table) + table_bytes_, sizeof serial);
  return serial;
}

std::int64_t LuaLimits::max_result_bytes() const {
  return std::min(limits_.bytes, ScriptLimits().bytes + 8 * bytes_);
}

void LuaLimits::begin_call() {
  line = 0;
  exceeded_ = nullptr;
  began_.reset();
  steps_left_ = limits_.steps;
  is_in_call_ = true;
  lua_sethook(lua_, count, LUA_MASKCOUNT, steps_between_hooks);
}

void LuaLimits::end_call() {
  is_in_call_ = false;
  lua_sethook(lua_, nullptr, 0, 0);
}

// Several times what the steps take, so that it ends no script which the steps would allow.
bool LuaLimits::is_out_of_time() {
  using std::chrono::nanoseconds;
  using std::chrono::seconds;
  timespec used{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
  const nanoseconds now = seconds(used.tv_sec) + nanoseconds(used.tv_nsec);
  if (!began_) began_ = now;
  return (now - *began_ - seconds(3)) / nanoseconds(50) > limits_.steps;
}

void LuaLimits::count(lua_State* lua, lua_Debug*) { of(lua).charge(steps_between_hooks); }

void LuaLimits::charge(std::int64_t steps) {
  if (exceeded_ != nullptr) return stop(exceeded_);
  const bool is_over = steps > steps_left_ || (steps >= steps_between_hooks && is_out_of_time());
  if (is_over) return stop(endless);
  steps_left_ -= steps;
}

void LuaLimits::stop(const char* why) {
  if (exceeded_ == nullptr) exceeded_ = why;
  lua_sethook(lua_, count, LUA_MASKCOUNT, 1);
  lua_pushstring(lua_, exceeded_);
  lua_error(lua_);
}

}  // namespace faultrig
