#include "targets/kit/fields.hpp"

#include <gtest/gtest.h>

#include "checkers/history/json.hpp"

namespace faultrig {
namespace {

// Said as a list of one.
class Boxed {
 public:
  explicit Boxed(std::int64_t content = 0) : content_(content) {}
  Value to_value() const { return Value::list({content_}); }
  static std::optional<Boxed> from_value(const Value& value) {
    if (!value.is_list() || value.as_list().size() != 1) return std::nullopt;
    return Boxed(value.as_list().front().as_integer());
  }
  std::uint64_t digest() const { return static_cast<std::uint64_t>(content_) + 100; }

 private:
  std::int64_t content_;
};

struct Parcel {
  Boxed box;
  std::vector<Boxed> more;
  static constexpr auto fields =
      std::tuple(field("box", &Parcel::box), field("more", &Parcel::more));
};

TEST(ValueClass, IsAFieldLikeAnyOther) {
  const Value said = field_value(Parcel{Boxed(7), {Boxed(8)}});
  EXPECT_EQ(said.to_string(), R"({"box":[7],"more":[[8]]})");
  const std::optional<Parcel> read = field_from<Parcel>(said);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(field_value(*read), said);
  EXPECT_EQ(field_digest(read->box), 107u);
  EXPECT_FALSE(field_from<Parcel>(Value::map({{"box", 7}, {"more", Value::List()}})).has_value());
}

TEST(TupleField, IsAListOfItsParts) {
  using Row = std::tuple<std::int64_t, std::string, std::vector<Value>>;
  const Row row(3, "x", {Value(5)});
  EXPECT_EQ(field_value(row).to_string(), R"([3,"x",[5]])");
  EXPECT_EQ(field_from<Row>(field_value(row)), row);
  EXPECT_NE(field_digest(row), field_digest(Row(3, "y", {Value(5)})));
  EXPECT_FALSE(field_from<Row>(Value::list({3, "x"})).has_value());
  EXPECT_FALSE(field_from<Row>(Value::list({"x", 3, Value::List()})).has_value());
  EXPECT_FALSE(field_from<Row>(field_value(row), 4, 9).has_value());
}

struct Label {
  std::int64_t x = 0;
  std::string name;
  static constexpr bool is_row = true;
  static constexpr auto fields =
      std::tuple(field("x", &Label::x, -9, 9), field("name", &Label::name));
};

TEST(RowField, IsAListOfItsFields) {
  const Value said = field_value(std::vector<Label>{{-9, "a"}, {2, "b"}});
  EXPECT_EQ(said.to_string(), R"([[-9,"a"],[2,"b"]])");
  const auto read = field_from<std::vector<Label>>(said);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(field_value(*read), said);
  EXPECT_EQ(field_digest(read->front()), field_digest(Label{-9, "a"}));
  EXPECT_NE(field_digest(read->front()), field_digest(Label{-9, "b"}));
}

TEST(RowField, WhateverIsNotExactlyARowIsNone) {
  for (const char* text : {"[]", "[1]", R"([1,"a",2])", R"([10,"a"])", R"([-10,"a"])", "[1,2]",
                           R"([0.5,"a"])", R"({"x":1,"name":"a"})", "null", "3"}) {
    EXPECT_FALSE(field_from<Label>(parse_json(text)).has_value()) << text;
  }
}

}  // namespace
}  // namespace faultrig
