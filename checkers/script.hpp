// The interface through which C++ calls users' scripts: rules over events (checkers/rules) and
// workloads (workloads/lua). Only checkers/lua knows the language.
//
// A script has no access to files, clocks or the network, and its random numbers have a fixed seed.
// So the same calls return the same results on every host.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <variant>

#include "checkers/history/value.hpp"

namespace faultrig {

// An error in a user's script. what() begins with the file and line, as in "my_rules.lua:7: ".
struct ScriptError : std::runtime_error {
  ScriptError(std::string file_name, int line_number, std::string message_text);
  std::string file;
  int line;             // starts at 1; 0 if unknown
  std::string message;  // without the file and line
};

struct ScriptFile {
  std::string name;  // the name that error messages show
  std::string text;
};

struct ScriptLimits {
  std::int64_t steps = 20'000'000;  // for each call; a few tenths of a second
  std::int64_t bytes = std::int64_t{256} << 20;
};

// A field of a table that is passed to a script. It avoids the cost of building a Value.
struct ScriptField {
  const char* name;
  std::variant<std::string_view, double, const Value*> content;
};

// A loaded script. Its tables convert to lists if they are empty or their keys are 1, 2 ..., and to
// maps otherwise.
class UserScript {
 public:
  virtual ~UserScript() = default;
  // Calls a global function and returns its first result. Throws ScriptError if the call fails.
  virtual Value call(const char* function, std::span<const Value> arguments) = 0;
  // Calls a global function that returns a function, stores that, and returns a handle to it.
  virtual int store_function(const char* function, std::span<const Value> arguments) = 0;
  // Calls a function stored by `store_function` with one table as its argument. This is faster than
  // `call`.
  virtual Value call_stored(int kept, std::span<const ScriptField> table) = 0;
  virtual bool has_function(const char* name) const = 0;
};

// The factory that checkers/lua installs; null in a program without that library. `words` is a
// prelude: a script that runs first and defines the helpers that `file` may use.
inline std::unique_ptr<UserScript> (*make_script)(const ScriptFile& file, std::string_view words,
                                                  const ScriptLimits& limits) = nullptr;

// Returns false if this program was built without Lua.
bool can_run_scripts();

// Runs the prelude `words` and loads `file`. Throws ScriptError if that fails or Lua is missing.
std::unique_ptr<UserScript> open_script(const ScriptFile& file, std::string_view words,
                                        const ScriptLimits& limits = {});

}  // namespace faultrig
