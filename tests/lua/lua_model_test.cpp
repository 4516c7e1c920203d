#include "checkers/lua/lua_model.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "checkers/linearizability/object_judge.hpp"
#include "checkers/models/counter.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

class LuaScript : public testing::Test {
 protected:
  std::string write(const std::string& text) {
    const auto path = std::filesystem::temp_directory_path() /
                      ("faultrig_lua_" + std::to_string(::getpid()) + ".lua");
    std::ofstream(path) << text;
    files_.push_back(path);
    return path;
  }
  void TearDown() override {
    for (const auto& file : files_) std::filesystem::remove(file);
  }
  std::string complaint(const std::string& text) {
    try {
      LuaModel(write(text), Value());
    } catch (const ModelMismatch& error) {
      return error.what();
    }
    return "";
  }
  std::vector<std::filesystem::path> files_;
};

constexpr const char* counting = R"(
function initial(value) return value or 0 end
function step(state, operation)
  if operation.f ~= "read" then return state + operation.value end
  if operation.known and operation.result ~= state then return nil end
  return state
end)";

Operation operation(const std::string& f, Value input, Value output,
                    Outcome outcome = Outcome::ok) {
  Operation made;
  made.f = f;
  made.input = std::move(input);
  made.output = std::move(output);
  made.outcome = outcome;
  return made;
}

TEST_F(LuaScript, has_so_much_memory_and_no_more) {
  const std::string hungry = "local all = string.rep('x', 1 << 30)\n";
  EXPECT_NE(complaint(hungry + counting).find("not enough memory"), std::string::npos);
}

TEST_F(LuaScript, may_keep_what_it_is_given_until_its_memory_is_full) {
  LuaModel model(write("local seen = {}\n"
                       "function initial() return 0 end\n"
                       "function step(state, op) seen[#seen + 1] = op; return #seen end\n"),
                 0);
  const auto keep = [&] {
    ModelState state = model.initial();
    for (int i = 0; i < 100; ++i) {
      std::string text(4 << 20, 'x');
      text += std::to_string(i);
      state = *model.step(state, model.compile(operation("write", text, {})));
    }
  };
  EXPECT_THROW(keep(), ModelMismatch);
}

// The same steps by the built-in counter.
TEST_F(LuaScript, does_what_its_twin_does) {
  LuaModel scripted(write(counting), 5);
  CounterModel built_in(5);
  Random random(1);
  ModelState a = scripted.initial(), b = built_in.initial();
  for (int i = 0; i < 2'000; ++i) {
    const bool reads = random.below(3) == 0;
    const Value amount = static_cast<std::int64_t>(random.below(7)) - 3;
    const Operation next =
        reads ? operation("read", Value(), amount) : operation("add", amount, amount);
    const auto x = scripted.step(a, scripted.compile(next));
    const auto y = built_in.step(b, built_in.compile(next));
    ASSERT_EQ(x.has_value(), y.has_value());
    if (x) a = *x, b = *y;
  }
}

TEST_F(LuaScript, keeps_tables_as_they_were) {
  LuaModel model(write(R"(
function initial() return { list = {1, "a", {}}, [7] = true } end
function step(state, operation)
  if #state.list ~= 3 or state.list[2] ~= "a" or state[7] ~= true then return nil end
  return state
end)"),
                 Value());
  EXPECT_EQ(model.step(model.initial(), model.compile(operation("any", Value(), Value()))),
            model.initial());
}

TEST_F(LuaScript, does_not_know_what_nobody_knows) {
  LuaModel model(write(counting), 5);
  const auto lost = model.compile(operation("read", Value(), 9, Outcome::info));
  EXPECT_EQ(model.step(model.initial(), lost), model.initial());
}

TEST_F(LuaScript, that_cannot_run_is_refused_in_words) {
  EXPECT_NE(complaint("function initial() return 0 end").find("no function `step`"),
            std::string::npos);
  EXPECT_NE(complaint("while true do end").find("it does not terminate"), std::string::npos);
  EXPECT_NE(complaint("x = ").find("unexpected symbol"), std::string::npos);
  EXPECT_NE(complaint("os.exit(1)").find("attempt to index a nil value (global 'os')"),
            std::string::npos);
  EXPECT_NE(
      complaint("function initial() return print end function step() end").find("returned nil"),
      std::string::npos);
  EXPECT_NE(complaint("function initial() return function() end end function step() end")
                .find("contains a function"),
            std::string::npos);
}

TEST_F(LuaScript, has_the_environment_of_all_scripts) {
  LuaModel model(write("function initial() return {pear = 2, apple = 1, fig = null} end\n"
                       "function step(state) return state.fig == null and (next(state)) end"),
                 Value());
  const auto next = model.step(model.initial(), model.compile(operation("any", {}, {})));
  EXPECT_EQ(model.describe(next.value_or(model.initial())), "\"apple\"");
  EXPECT_NE(complaint("setmetatable({}, {__gc = type})").find("__gc"), std::string::npos);
  EXPECT_NE(complaint("math.random()").find("nil value"), std::string::npos);
  EXPECT_NE(complaint("setmetatable(_G, {__index = error})").find("no function"),
            std::string::npos);
}

TEST_F(LuaScript, does_not_take_false_for_a_state_by_mistake) {
  LuaModel model(write("function initial() return 0 end\n"
                       "function step(state, op)\n"
                       "  if op.f == 'write' then return op.value end\n"
                       "  return op.result == state and state\n"
                       "end"),
                 Value());
  EXPECT_THROW(model.step(model.initial(), model.compile(operation("read", {}, 7))), ModelMismatch);
  EXPECT_TRUE(model.step(model.initial(), model.compile(operation("write", false, {}))));
}

TEST_F(LuaScript, is_judged_like_any_model) {
  bring_lua_models();
  EXPECT_NO_THROW(make_object_judge(write(counting), Value()));
  EXPECT_THROW(make_object_judge("/no/such.lua", Value()), ModelMismatch);
}

}  // namespace
}  // namespace faultrig
