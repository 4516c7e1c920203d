#include "harness/stored_fields.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "checkers/history/json.hpp"

namespace faultrig::stored_example {

struct Example {
  std::string name = "default";
  std::uint64_t count = 7;
  std::optional<std::chrono::milliseconds> timeout;
  std::map<std::string, std::vector<int>> lists;
  bool is_nested = false;
  friend bool operator==(const Example&, const Example&) = default;
};

static void list_fields(StoredFields& fields, Example& example) {
  fields("name", example.name);
  fields("count", example.count);
  fields.unless_empty("timeout_ms", example.timeout);
  fields.unless_empty("lists", example.lists);
  fields.group("group", [&](StoredFields& group) { group("flag", example.is_nested); });
  fields.write_only("twice", 2 * example.count);
}

static Example example_from(const std::string& json) {
  Example example;
  EXPECT_TRUE(from_stored(parse_json(json), example));
  return example;
}

TEST(StoredFields, one_list_writes_and_reads) {
  const Example example{"a", 2, std::chrono::milliseconds(0), {{"k", {1, 2}}}, true};
  const std::string json = R"({"count":2,"group":{"flag":true},"lists":{"k":[1,2]},)"
                           R"("name":"a","timeout_ms":0,"twice":4})";
  EXPECT_EQ(to_stored(example).to_string(), json);
  EXPECT_EQ(example_from(json), example);
}

TEST(StoredFields, empty_fields_may_be_left_out) {
  EXPECT_EQ(to_stored(Example()).to_string(),
            R"({"count":7,"group":{"flag":false},"name":"default","twice":14})");
}

TEST(StoredFields, a_missing_or_damaged_field_keeps_its_default) {
  EXPECT_EQ(example_from("{}"), Example());
  EXPECT_EQ(example_from(R"({"name":1,"count":-1,"timeout_ms":"x","lists":[],"group":3,"new":1})"),
            Example());
  const std::map<std::string, std::vector<int>> sound = {{"k", {1, 3}}};
  EXPECT_EQ(example_from(R"({"lists":{"k":[1,"x",3],"l":5}})").lists, sound);
}

}  // namespace faultrig::stored_example
