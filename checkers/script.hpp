// Functions that users write in a file of their own, as C++ calls them: rules over events
// (checkers/rules) and workloads (workloads/lua). The language is known to checkers/lua alone, and
// a program that has no such library has no make_script.
//
// A script sees no files, no clock, no network and no chance but a stream that always begins the
// same, so equal calls have equal answers on every machine.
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

// what() names file and line: "my_rules.lua:7: it does not end".
struct ScriptError : std::runtime_error {
  ScriptError(std::string file_name, int line_number, std::string message_text);
  std::string file;
  int line;             // from 1; 0 where there is none
  std::string message;  // without them
};

struct ScriptFile {
  std::string name;  // as errors call it
  std::string text;
};

struct ScriptLimits {
  std::int64_t steps = 20'000'000;  // of one call; some tenths of a second
  std::int64_t bytes = std::int64_t{256} << 20;
};

// A field of a table, made without a Value for it.
struct ScriptField {
  const char* name;
  std::variant<std::string_view, double, const Value*> content;
};

// Tables with 1, 2 ... as keys are lists, others maps by name; an empty one is a list.
class UserScript {
 public:
  virtual ~UserScript() = default;
  // Calls a global function and returns its first result. Throws ScriptError for whatever goes
  // wrong in it.
  virtual Value call(const char* function, std::span<const Value> arguments) = 0;
  // Keeps the function that a global function returns; gives its number.
  virtual int keep(const char* function, std::span<const Value> arguments) = 0;
  // Calls a kept function with one table: the quick way for frequent calls.
  virtual Value call_kept(int kept, std::span<const ScriptField> table) = 0;
  virtual bool has_function(const char* name) const = 0;
};

// `words` is a script that is run first: what the file may use beside the language.
inline std::unique_ptr<UserScript> (*make_script)(const ScriptFile& file, std::string_view words,
                                                  const ScriptLimits& limits) = nullptr;

// False if this program was built without Lua.
bool can_run_scripts();

// Throws ScriptError, also where there is no make_script.
std::unique_ptr<UserScript> open_script(const ScriptFile& file, std::string_view words,
                                        const ScriptLimits& limits = {});

}  // namespace faultrig
