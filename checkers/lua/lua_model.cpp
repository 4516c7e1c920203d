#include "checkers/lua/lua_model.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/model_checker.hpp"

namespace faultrig {
namespace {

// A state as people write tables.
std::string words_of_state(const Value& state) {
  if (state.is_list()) return "null";
  if (!state.is_map()) return state.to_string();
  std::string text;
  for (const auto& [name, field] : state.as_map()) {
    text +=
        fmt::format("{}{} = {}", text.empty() ? "" : ", ", name.substr(2), words_of_state(field));
  }
  return "{" + text + "}";
}

// In the value or the result of an operation.
bool has_false(const Value& value) {
  if (value.is_list()) return std::ranges::any_of(value.as_list(), has_false);
  if (!value.is_map()) return value == Value(false);
  return std::ranges::any_of(value.as_map(), [](const Value::Field& field) {
    return field.first != "known" && has_false(field.second);
  });
}

}  // namespace

LuaModel::LuaModel(const std::string& script, const Value& initial) {
  try {
    script_ = std::make_unique<LuaScript>(ScriptFile{script, ""}, "", ScriptLimits{});
  } catch (const ScriptError& error) {
    throw ModelMismatch(error.what());
  }
  for (const char* name : {"initial", "step"}) {
    if (!script_->has_function(name)) {
      throw ModelMismatch(fmt::format("{} has no function `{}`", script, name));
    }
  }
  const std::optional<Value> first = call("initial", {{initial}});
  if (!first) throw ModelMismatch(fmt::format("{}: `initial` returned nil", script));
  initial_ = states_.number_of(*first);
}

LuaModel::Command LuaModel::compile(const Operation& operation) {
  const bool is_known = operation.outcome == Outcome::ok;
  Value::Map seen = {{"f", operation.f}, {"value", operation.input}, {"known", is_known}};
  if (is_known) seen.emplace_back("result", operation.output);
  return {operations_.number_of(Value(std::move(seen)))};
}

std::optional<ModelState> LuaModel::step(ModelState state, const Command& command) {
  const std::uint64_t question = (std::uint64_t{state} << 32) | command.number;
  if (const auto known = answers_.find(question); known != answers_.end()) return known->second;
  const std::optional<Value> next =
      call("step", {{states_.value_of(state), LuaScript::Tables::lossless},
                    {operations_.value_of(command.number)}});
  if (next == Value(false) && !may_be_false(state, command)) {
    throw ModelMismatch(
        "`step` returned false, but this model's states are not booleans; return nil to refuse "
        "an operation");
  }
  const auto answer = next ? std::optional(states_.number_of(*next)) : std::nullopt;
  answers_.emplace(question, answer);
  return answer;
}

// `return result == state and state` is a common mistake, and would make every history valid.
bool LuaModel::may_be_false(ModelState state, const Command& command) const {
  return states_.value_of(initial_).kind() == Value::Kind::boolean ||
         states_.value_of(state).kind() == Value::Kind::boolean ||
         has_false(operations_.value_of(command.number));
}

std::optional<Value> LuaModel::call(const char* function,
                                    const std::vector<LuaScript::Argument>& with) {
  try {
    Value result = script_->call(function, with, LuaScript::Tables::lossless);
    return result.is_nil() ? std::nullopt : std::optional(std::move(result));
  } catch (const ScriptError& error) {
    throw ModelMismatch(error.what());
  }
}

std::string LuaModel::refusal(ModelState state, const Command& command) const {
  return fmt::format("the model refuses {} in state {}",
                     operations_.value_of(command.number).to_string(), describe(state));
}

std::string LuaModel::describe(ModelState state) const {
  return words_of_state(states_.value_of(state));
}

void bring_lua_models() {
  make_scripted_judge = [](const std::string& name, Value initial) -> std::unique_ptr<ObjectJudge> {
    const LuaModel runs(name, initial);  // or throws
    return make_model_judge({name, std::move(initial), make_model<LuaModel>});
  };
}

}  // namespace faultrig
