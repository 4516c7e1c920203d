#include "targets/kit/fields.hpp"

#include <gtest/gtest.h>

#include <deque>
#include <variant>
#include <vector>

namespace faultrig {
namespace {

enum class Colour { red, green };
struct Spot {
  std::int64_t x = 0;
  std::int64_t y = 0;
  static constexpr auto fields = std::tuple(field("x", &Spot::x, -9, 9), field("y", &Spot::y));
};
struct Line {
  Spot from;
  std::int64_t to = 0;
  static constexpr auto fields = std::tuple(field("from", &Line::from), field("to", &Line::to));
};
struct Picture {
  std::string name;
  std::vector<Line> lines;
  Colour colour = Colour::red;
  bool is_framed = false;
  static constexpr auto fields =
      std::tuple(field("name", &Picture::name), field("lines", &Picture::lines),
                 field("colour", &Picture::colour, 0, 1), field("framed", &Picture::is_framed));
};

// Keeps the parts as they come, and gives them back.
struct Row {
  std::deque<std::variant<std::int64_t, std::string>> parts;
  bool is_good = true;

  void number(std::int64_t part) { parts.emplace_back(part); }
  void text(const std::string& part) { parts.emplace_back(part); }
  void size(std::size_t items) { number(static_cast<std::int64_t>(items)); }

  std::int64_t number(std::int64_t low, std::int64_t high) {
    const std::int64_t part = std::get<std::int64_t>(next());
    is_good = is_good && part >= low && part <= high;
    return part;
  }
  std::string text() { return std::get<std::string>(next()); }
  std::size_t size() { return static_cast<std::size_t>(number(0, 100)); }
  bool good() const { return is_good; }

 private:
  std::variant<std::int64_t, std::string> next() {
    auto part = parts.front();
    parts.pop_front();
    return part;
  }
};

TEST(Parts, are_told_in_their_order_and_make_the_same_content_again) {
  const Picture picture{"a", {{{1, 2}, 3}, {{4, 5}, 6}}, Colour::green, true};
  Row row;
  pour(picture, row);
  const decltype(row.parts) expected = {"a", 2, 1, 2, 3, 4, 5, 6, 1, 1};
  EXPECT_EQ(row.parts, expected);
  const auto again = draw<Picture>(row);
  EXPECT_TRUE(row.good());
  EXPECT_TRUE(row.parts.empty());
  Row second;
  pour(again, second);
  EXPECT_EQ(second.parts, expected);
}

TEST(Parts, a_number_out_of_its_range_is_told_to_the_source) {
  Row row;
  pour(Spot{10, 0}, row);
  draw<Spot>(row);
  EXPECT_FALSE(row.good());
}

}  // namespace
}  // namespace faultrig
