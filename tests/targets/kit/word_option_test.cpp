#include "targets/kit/option_checks.hpp"

#include <gtest/gtest.h>

namespace faultrig {
namespace {

enum class Shade { red, green };

TEST(WordOption, IsAValueOfTheEnumeration) {
  Shade colour = Shade::red;
  choose(colour, "colour", "green", {"red", "green"});
  EXPECT_EQ(colour, Shade::green);
  try {
    choose(colour, "colour", "gren", {"red", "green"});
    FAIL();
  } catch (const UsageError& error) {
    EXPECT_STREQ(error.what(), "unknown colour `gren`; did you mean `green`?");
  }
  EXPECT_THROW(choose(colour, "colour", 1, {"red", "green"}), UsageError);
  EXPECT_EQ(colour, Shade::green);
}

}  // namespace
}  // namespace faultrig
