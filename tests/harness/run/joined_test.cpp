#include "harness/run/run.hpp"

#include <gtest/gtest.h>

#include <string>

namespace faultrig {
namespace {

TEST(Joined, everybody_is_called_in_the_order_of_joining) {
  std::string calls;
  Joined<void(int)> told = [&](int number) { calls += "a" + std::to_string(number); };
  told.join([&](int number) { calls += "b" + std::to_string(number); });
  told(1);
  told(2);
  EXPECT_EQ(calls, "a1b1a2b2");
}

TEST(Joined, the_first_that_says_anything_counts_and_all_are_asked) {
  int asked = 0;
  Joined<std::string()> questions;
  EXPECT_EQ(questions(), "");
  for (const char* answer : {"", "enough", "too late"}) {
    questions.join([&asked, answer] {
      ++asked;
      return std::string(answer);
    });
  }
  EXPECT_EQ(questions(), "enough");
  EXPECT_EQ(asked, 3);
}

TEST(Joined, an_empty_callback_does_not_join) {
  Joined<std::string()> questions;
  questions.join(std::function<std::string()>());
  questions.join(Joined<std::string()>());
  EXPECT_FALSE(questions);
}

}  // namespace
}  // namespace faultrig
