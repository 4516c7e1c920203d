// Scripts as rules and workloads use them: what they may, what ends them, and that they are the
// same everywhere.
#include "checkers/lua/lua_script.hpp"

#include <gtest/gtest.h>

#include <array>

#include "checkers/history/json.hpp"
#include "checkers/lua/lua_pattern.hpp"
#include "harness/random.hpp"

namespace faultrig {
namespace {

constexpr const char* no_words = "local nothing = 0";

Value result_of(const std::string& body, ScriptLimits limits = {},
                const Value& argument = Value::map({{"list", Value::list({3, 1, 2})}})) {
  bring_lua_scripts();
  const auto script =
      open_script({"mine.lua", "function try(value)\n" + body + "\nend"}, no_words, limits);
  const std::array<Value, 1> with = {argument};
  return script->call("try", with);
}

// "mine.lua:2: ..."
std::string error_of(const std::string& body, ScriptLimits limits = {}) {
  try {
    result_of(body, limits);
  } catch (const ScriptError& error) {
    return error.what();
  }
  return "";
}

TEST(UserScript, lists_and_maps_cross_as_they_are_written) {
  EXPECT_EQ(result_of("return value.list"), Value::list({3, 1, 2}));
  EXPECT_EQ(result_of("return {a = 1, b = {true, 'x', 1.5}}"),
            Value::map({{"a", 1}, {"b", Value::list({true, "x", 1.5})}}));
  EXPECT_EQ(result_of("return {[1] = 1, [3] = 3}"), Value::map({{"1", 1}, {"3", 3}}));
  EXPECT_EQ(result_of("return {}"), Value(Value::List()));
  EXPECT_EQ(result_of("return nil"), Value());
}

TEST(UserScript, what_goes_wrong_is_named_with_its_line) {
  EXPECT_EQ(error_of("local x = {}\nreturn x.y.z"),
            "mine.lua:3: attempt to index a nil value (field 'y')");
  EXPECT_EQ(error_of("error('so')"), "mine.lua:2: so");
  EXPECT_EQ(error_of("error({})"), "mine.lua:2: an error that is a table");
  EXPECT_EQ(error_of("return function() end"),
            "mine.lua: try: the return value contains a function");
  EXPECT_EQ(error_of("table.sort({3, 'a'})"), "mine.lua:2: attempt to compare string with number");
  EXPECT_NE(error_of("return = 1").find("mine.lua:2: "), std::string::npos);
}

TEST(UserScript, an_endless_loop_ends_even_where_errors_are_caught) {
  const ScriptLimits few{10'000, 1 << 20};
  EXPECT_EQ(error_of("while true do end", few), "mine.lua:2: it does not terminate");
  EXPECT_EQ(error_of("\nwhile true do pcall(function() while true do end end) end", few),
            "mine.lua:3: it does not terminate");
}

TEST(UserScript, too_much_memory_is_named_with_its_line) {
  const ScriptLimits little{1'000'000'000, 4 << 20};
  EXPECT_EQ(
      error_of("local all = {}\nwhile true do all[#all + 1] = ('x'):rep(99) .. #all end", little),
      "mine.lua:3: not enough memory");
}

TEST(UserScript, no_library_call_or_handler_escapes_the_limits) {
  const ScriptLimits few{100'000, 4 << 20};
  for (const char* body : {
           "string.find(('a'):rep(200), '.-.-.-.-.-.-.-.-b')",
           "for _ in ('a'):rep(200):gmatch('a*a*a*a*a*a*b') do end",
           "('a'):rep(200):gsub('(.*)(.*)(.*)(.*)%1b', '')",
           "string.find(('a'):rep(1e6), ('a'):rep(1e5) .. 'b', 1, true)",
           "string.rep('', math.maxinteger)",
           "table.move({}, 1, math.maxinteger - 1, 1)",
           "table.insert(setmetatable({}, {__len = function() return 1 << 60 end}), 1, 0)",
           "table.concat(setmetatable({}, {__index = table.concat}), '', 1, 1 << 60)",
           "xpcall(function() while true do end end, function() while true do end end)",
           "xpcall(error, function() while true do end end)",
           "local x <close> = setmetatable({}, {__close = function() repeat until false end})",
       }) {
    EXPECT_EQ(error_of(std::string("local _ = 0; ") + body, few),
              "mine.lua:2: it does not terminate")
        << body;
  }
  EXPECT_EQ(error_of("pcall(string.rep, 'x', 1 << 30)", few), "mine.lua:2: not enough memory");
  EXPECT_EQ(error_of("local t = {} for _ = 1, 40 do t = {t, t} end return t", few),
            "mine.lua: try: the return value is too large");
  EXPECT_EQ(result_of("return {xpcall(error, function(e) return e + 1 end, 4)}"),
            Value::list({false, 5}));
}

// The reference is Lua's own matcher.
TEST(UserScript, the_count_of_steps_follows_luas_search) {
  const std::vector<std::string> pieces = {
      "a", "b", ".", "%d", "%A",   "[a1]", "[^b]", "[]-a]", "*", "+", "-",
      "?", "(", ")", "()", "(a*)", "%1",   "%bab", "%f[a]", "^", "$", "%"};
  bring_lua_scripts();
  const auto script = open_script(
      {"count.lua", "function count(s, p) return select(-1, pcall(string.gsub, s, p, '')) end"},
      no_words);
  Random rng(1);
  std::int64_t matches = 0;
  for (int round = 0; round < 20'000; ++round) {
    std::string subject, pattern;
    for (auto size = rng.below(8); size > 0; --size) subject += "aab1]"[rng.below(5)];
    for (auto size = rng.below(6); size > 0; --size) pattern += rng.pick(pieces);
    const Value count = script->call("count", std::array<Value, 2>{subject, pattern});
    if (!count.is_integer()) continue;  // malformed
    ASSERT_EQ(pattern_cost({subject, pattern, 0, 100}, 1'000'000).matches, count.as_integer())
        << pattern << " in " << subject;
    matches += count.as_integer();
  }
  EXPECT_GT(matches, 5'000);
}

TEST(UserScript, has_null_and_empty_objects) {
  EXPECT_EQ(result_of("return {'r', 3, null, object(), {a = null}}").to_string(),
            R"(["r",3,null,{},{"a":null}])");
  EXPECT_EQ(result_of("return {1, nil, 3, name = 5}").to_string(), R"({"1":1,"3":3,"name":5})");
  const Value reply = parse_json(R"({"list":[1,null,3,null],"none":null,"empty":{}})");
  EXPECT_EQ(result_of("return value.none == null and value.list[2] == null and value", {}, reply),
            reply);
  EXPECT_EQ(result_of("local n = 0 -- a comment on null\n"
                      "for _ in ipairs(value.list) do n = n + 1 end\n"
                      "return {n, value.none == nil, value.list[2] == nil, value.list}",
                      {}, reply)
                .to_string(),
            "[4,true,true,[1,null,3,null]]")
      << "a script that does not use `null` gets nil";
}

TEST(UserScript, keeps_whole_numbers_beyond_63_bits_exact) {
  const Value ids = parse_json("[10000000000000000000,10000000000000000001,10000000000000000001]");
  EXPECT_EQ(result_of("return value", {}, ids), ids);
  EXPECT_EQ(result_of("local a, b, c = table.unpack(value)\n"
                      "return {a ~= b, b == c, a < b, 5 < a, a + 1 == b, b - a, b % 7, type(a),"
                      "        'id ' .. b, ({[b] = 'found'})[c]}",
                      {}, ids)
                .to_string(),
            R"([true,true,true,true,true,1,4,"number","id 10000000000000000001","found"])");
}

TEST(UserScript, orders_tables_as_keys_by_their_age) {
  EXPECT_EQ(result_of("local set, order = {}, {}\n"
                      "for i = 1, 5 do set[{i}] = true end\n"
                      "for key in next, set do order[#order + 1] = key[1]; set[key] = nil end\n"
                      "return order"),
            Value::list({1, 2, 3, 4, 5}));
}

TEST(UserScript, sees_nothing_of_its_machine) {
  for (const char* name : {"io", "os", "package", "require", "debug", "dofile", "loadfile", "load",
                           "print", "collectgarbage", "coroutine"}) {
    EXPECT_EQ(result_of(std::string("return ") + name + " == nil"), Value(true)) << name;
  }
  EXPECT_EQ(error_of("setmetatable({}, {__gc = function() end})"),
            "mine.lua:2: __gc is not for scripts");
  EXPECT_EQ(result_of("return tostring({}) .. string.format('%s', {}) .. tostring(try)"),
            Value("tabletablefunction"));
}

TEST(UserScript, goes_through_tables_in_the_order_of_their_keys) {
  const std::string in_order = R"(
    local text, map = "", {b = 1, a = 2, [10] = 3, [2] = 4, [true] = 5, c = 6}
    for key, item in pairs(map) do
      text = text .. tostring(key) .. item .. " "
      map.c = nil
    end
    return text .. tostring(next(map)) .. tostring(next({}))
  )";
  EXPECT_EQ(result_of(in_order), Value("true5 24 103 a2 b1 truenil"));
}

TEST(UserScript, sorts_like_its_twin_and_keeps_the_order_of_equals) {
  const std::string sorts = R"(
    local mine, twin = {}, {}
    for place = 1, 300 do
      local number = math.random(20)
      mine[place] = {number, place}
      local at = #twin + 1
      while at > 1 and twin[at - 1][1] > number do at = at - 1 end
      table.insert(twin, at, mine[place])
    end
    table.sort(mine, function(a, b) return a[1] < b[1] end)
    for place = 1, 300 do
      if mine[place] ~= twin[place] then return place end
    end
    return "equal"
  )";
  EXPECT_EQ(result_of(sorts), Value("equal"));
  EXPECT_EQ(result_of("table.sort(value.list) return value.list"), Value::list({1, 2, 3}));
}

TEST(UserScript, has_the_same_chance_every_time) {
  const std::string draws = "return {math.random(1000000), math.random()}";
  EXPECT_EQ(result_of(draws), result_of(draws));
  EXPECT_EQ(result_of("return math.randomseed == nil"), Value(true));
}

}  // namespace
}  // namespace faultrig
