// Models of the user's own, in Lua 5.4: `--model my_model.lua`.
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
// A state is anything but a function: numbers, strings, booleans, tables of them. If the outcome of
// an operation is unknown, `known` is false and `result` nil. The script sees no files, no clock
// and no chance, since the same call must always give the same answer; answers are remembered.
// Cost: a call of Lua for each new pair of state and operation; some microseconds.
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

  // Throws ModelMismatch for a script that cannot be read or run. `initial` is what the script's
  // function of that name gets; its answer is the first state.
  LuaModel(const std::string& script, const Value& initial);
  Command compile(const Operation& operation);
  ModelState initial() const { return initial_; }
  std::optional<ModelState> step(ModelState state, const Command& command);
  bool is_pure(const Command&) const { return false; }
  std::string refusal(ModelState state, const Command& command) const;
  std::string describe(ModelState state) const;
  std::size_t bytes() const { return states_.bytes() + answers_.size() * 48; }

 private:
  bool may_be_false(ModelState state, const Command& command) const;
  // Nothing when it returns nil. Throws ModelMismatch.
  std::optional<Value> call(const char* function, const std::vector<LuaScript::Argument>& with);

  std::unique_ptr<LuaScript> script_;
  ValueTable states_;  // tables as maps of "n:1" and "s:name", so that they come back as they were
  ValueTable operations_;  // as the script sees them
  std::unordered_map<std::uint64_t, std::optional<ModelState>> answers_;
  ModelState initial_ = 0;
};

static_assert(Model<LuaModel>);

// From now on make_object_judge() takes names that end in .lua for scripts.
void bring_lua_models();

}  // namespace faultrig
