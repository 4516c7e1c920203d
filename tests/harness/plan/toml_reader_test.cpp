#include "harness/plan/toml_reader.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

std::string times(int count, const std::string& part) {
  std::string text;
  while (count-- > 0) text += part;
  return text;
}

TEST(TomlReader, refuses_nesting_that_would_overflow_the_stack) {
  const std::string key = times(100'000, "a.") + "a";
  for (const std::string& text :
       {key + " = 1", "[" + key + "]", "[[" + key + "]]", "x = {" + key + " = 1}",
        times(100'000, "\"=\" . ") + "a = 1", "s = \"\"\"a\"\"\"\"\n" + key + " = 1",
        "x = " + times(200, "{" + times(30, "a.") + "a = ") + "1" + times(200, "}")}) {
    EXPECT_THROW(read_toml(text, "deep.toml"), UsageError) << text.substr(0, 20);
  }
}

TEST(TomlReader, does_not_count_dots_outside_of_keys) {
  const std::string dots = times(100, ".");
  const std::string text = "# " + dots + "\na.b = \"\\\"" + dots + "\"\nc = '''\n'" + dots +
                           "'''\nd = [" + times(100, "1.5, ") + "]\n";
  EXPECT_EQ(read_toml(text, "dots.toml").table("a").options.text("b", ""), "\"" + dots);
}

}  // namespace
}  // namespace faultrig
