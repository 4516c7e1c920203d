// A sandboxed Lua 5.4 script, as used for workloads, rules and models. Only this folder includes
// the Lua library.
//
// A script has the language, `table`, `string` and `math`, but no access to the host. A call that
// fails, or exceeds its steps or memory, ends with an error that names the line. Cost: a table and
// a few hundred nanoseconds for each value that is passed in or out.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/script.hpp"

struct lua_State;

namespace faultrig {

class LuaScript final : public UserScript {
 public:
  // How tables are converted: to JSON lists and maps, or losslessly with typed keys ("n:1",
  // "s:name"), so that a script gets back exactly what it returned.
  enum class Tables { as_json, lossless };
  struct Argument {
    const Value& value;
    Tables tables = Tables::as_json;
  };

  // Loads a script, from disk if `file` has no text. `words` is a Lua prelude that runs first.
  // Without one the script is a model, whose results are cached, so it has no math.random. Throws
  // ScriptError.
  LuaScript(const ScriptFile& file, std::string_view words, const ScriptLimits& limits);
  ~LuaScript() override;
  LuaScript(const LuaScript&) = delete;
  LuaScript& operator=(const LuaScript&) = delete;

  Value call(const char* function, std::span<const Value> arguments) override;
  Value call(const char* function, const std::vector<Argument>& arguments, Tables result);
  int store_function(const char* function, std::span<const Value> arguments) override;
  Value call_stored(int kept, std::span<const ScriptField> table) override;
  bool has_function(const char* name) const override;

 private:
  struct State;
  // Makes a call after `push` has pushed a function and `count` arguments.
  template <typename Push>
  Value call_pushed(const char* function, std::size_t count, Tables result, const Push& push);
  // Compiles the script and runs its top level. Throws ScriptError.
  void load(const ScriptFile& file);
  // Calls the function on the Lua stack under the limits, like lua_pcall. Throws ScriptError.
  void run(int arguments, int results);
  std::unique_ptr<State> state_;
};

// Registers Lua as the language that `open_script` loads.
void bring_lua_scripts();

}  // namespace faultrig
