// User-defined models in Lua 5.4: `--model my_model.lua`.
//
//   function initial() return 0 end
//   function step(state, operation)       -- the state afterwards, or nil: it cannot happen
//     if operation.f == "read" then
//       if operation.known and operation.result ~= state then return nil end
//       return state
//     end
//     return state + operation.value
//   end
//
// A state is a number, a string, a boolean or a table of these. If the outcome of an operation is
// unknown, `known` is false and `result` is nil. Results are cached, so the script must be
// deterministic: it has no files, clock or random numbers. Cost: one Lua call, a few microseconds,
// for each new pair of state and operation.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/lua/lua_script.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

class LuaModel : public AccumulatingModel {
 public:
  struct Command {
    std::uint32_t number;  // equal operations have equal numbers
    friend bool operator==(const Command&, const Command&) = default;
  };

  // Loads a script. `initial` is passed to its function `initial`, which returns the first state.
  // Throws ModelMismatch if the script cannot be read or run.
  LuaModel(const std::string& script, const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command&) const { return false; }
  // Explains why the command is impossible in this state.
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return states_.bytes() + answers_.size() * 48; }

 private:
  // Returns whether `false` is a plausible next state, and not the script's mistake for nil.
  bool may_be_false(ModelState state, const Command& command) const;
  // Calls a function of the script, and returns nullopt for nil. Throws ModelMismatch.
  std::optional<Value> call(const char* function, const std::vector<LuaScript::Argument>& with);

  std::unique_ptr<LuaScript> script_;
  // Tables are stored with typed keys ("n:1", "s:name"), so that they convert back unchanged.
  ValueTable states_;
  ValueTable operations_;  // as the script sees them
  std::unordered_map<std::uint64_t, std::optional<ModelState>> answers_;
  ModelState initial_ = 0;
};

static_assert(Model<LuaModel>);

// Registers Lua models, so that `make_object_judge` treats a name that ends in .lua as a script.
void bring_lua_models();

}  // namespace faultrig
