// Limits the steps and memory of one Lua state.
//
// Instructions are counted by a hook, and library functions that can run long pay for their work in
// advance. Both counts are the same on every machine. Only a loop of single expensive instructions,
// such as comparisons of huge strings, escapes them; it is ended by the thread's processor time.
// Once a limit is exceeded every further instruction fails, so a script cannot catch that error.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "checkers/script.hpp"

struct lua_State;
struct lua_Debug;

namespace faultrig {

class LuaLimits {
 public:
  explicit LuaLimits(const ScriptLimits& limits) : limits_(limits) {}
  LuaLimits(const LuaLimits&) = delete;
  LuaLimits& operator=(const LuaLimits&) = delete;

  // Creates a Lua state under these limits, which must outlive it. Throws std::bad_alloc.
  lua_State* new_state();
  // Returns the limits of a Lua state, which must come from `new_state`.
  static LuaLimits& of(lua_State* lua);
  // Makes the `string` and `table` libraries and `pcall` of the state observe the limits.
  static void meter_libraries(lua_State* lua);

  // Resets the step budget and the last error, and starts to enforce the limits. Call it before
  // each call of the script.
  void begin_call();
  // Stops enforcing the limits. Outside of a call nothing is limited, as Lua could not recover.
  void end_call();
  // Returns why the last call was stopped; nullptr if it was not.
  const char* exceeded() const { return exceeded_; }

  // Deducts steps from the budget, and raises a Lua error if it is used up.
  void charge(std::int64_t steps);
  // Aborts the call with a Lua error.
  void stop(const char* why);

  std::int64_t steps_left() const { return steps_left_; }
  std::int64_t bytes() const { return bytes_; }
  // Returns the size limit for the copy of a result. Shared tables are copied each time they
  // appear.
  std::int64_t max_result_bytes() const;
  // Returns a table's creation number, which unlike its address gives a reproducible order.
  std::uint64_t serial_of(const void* table) const;

  int line = 0;  // the line of the script at which the last error happened

 private:
  // Allocates, resizes or frees a block for Lua (lua_Alloc), counts the bytes, and numbers new
  // tables. During a call, it returns nullptr if growing would exceed the limits.
  static void* allocate(void* limits, void* block, std::size_t before, std::size_t wanted);
  // The instruction hook, which charges for the instructions since its last call.
  static void count(lua_State* lua, lua_Debug* event);
  // Returns whether the CPU time since the call's first such test exceeds 3 s plus 50 ns per
  // allowed step.
  bool is_out_of_time();

  ScriptLimits limits_;
  lua_State* lua_ = nullptr;
  bool is_in_call_ = false;
  const char* exceeded_ = nullptr;
  std::int64_t bytes_ = 0, steps_left_ = 0;
  std::optional<std::chrono::nanoseconds> began_;  // unknown in short calls
  std::size_t table_bytes_ = 0;
  std::uint64_t tables_ = 0;
};

// Returns the line of the user's script that is running; 0 if none is.
int current_script_line(lua_State* lua);
inline constexpr const char* user_chunk = "=script";  // the chunk name of the user's script

}  // namespace faultrig
