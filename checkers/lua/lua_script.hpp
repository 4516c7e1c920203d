// A script in Lua 5.4, whose library only this folder knows. Workloads, rules and models all get
// this one environment.
//
// It has the language, `table`, `string` and `math`, and nothing by which it could see its machine.
// A call that takes too many steps or too much memory ends with an error that names the line, as
// does any mistake. Cost: a table and some hundred nanoseconds for each value that crosses.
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
  // How tables cross the border: as lists and maps of JSON, or with every key as it was ("n:1",
  // "s:name"), so that what a script returned comes back to it unchanged.
  enum class Tables { as_json, as_they_are };
  struct Argument {
    const Value& value;
    Tables tables = Tables::as_json;
  };

  // Reads the file itself where `file` has no text. Throws ScriptError. `words` is run before it.
  // Without `words` the script is a model, whose answers are cached, so it has no math.random.
  LuaScript(const ScriptFile& file, std::string_view words, const ScriptLimits& limits);
  ~LuaScript() override;
  LuaScript(const LuaScript&) = delete;
  LuaScript& operator=(const LuaScript&) = delete;

  Value call(const char* function, std::span<const Value> arguments) override;
  Value call(const char* function, const std::vector<Argument>& arguments, Tables result);
  int keep(const char* function, std::span<const Value> arguments) override;
  Value call_kept(int kept, std::span<const ScriptField> table) override;
  bool has_function(const char* name) const override;

 private:
  struct State;
  // What `push` puts onto the stack: a function and so many arguments.
  template <typename Push>
  Value call_pushed(const char* function, std::size_t count, Tables result, const Push& push);
  void load(const ScriptFile& file);
  void run(int arguments, int results);
  std::unique_ptr<State> state_;
};

// From now on open_script() reads Lua.
void bring_lua_scripts();

}  // namespace faultrig
