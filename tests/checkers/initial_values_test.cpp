#include "checkers/initial_values.hpp"

#include <gtest/gtest.h>

#include "checkers/history/timeline.hpp"

namespace faultrig {
namespace {

std::string guessed_initial(std::string_view model, const std::string& drawing) {
  const History history = parse_timeline(drawing).history;
  const std::vector<Value> values = likely_initial_values(history.operations(), model);
  return Value(Value::List(values.begin(), values.end())).to_string();
}

TEST(InitialValues, of_a_register_are_found_before_the_first_write_completes) {
  EXPECT_EQ(guessed_initial("register", "p0  |-read 7-| |-read 0-| |-write 0-|\n"), "[0,7]");
  EXPECT_EQ(guessed_initial("cas-register", "p0  |-cas 4->5-| |-read 5-|\n"), "[4]");
  EXPECT_EQ(guessed_initial("register", "p0  |-write 1-| |-read 0-|\n"), "[]");
  EXPECT_EQ(guessed_initial("register", "p0  |-read nil-| |-read 0-|\n"), "[]");
  EXPECT_EQ(guessed_initial("register", "p0  |-----write 3-----|\np1    |-read 3-|\n"), "[]");
}

TEST(InitialValues, of_a_counter_or_set_are_read_before_the_first_update) {
  EXPECT_EQ(guessed_initial("counter", "p0  |-read 5-| |-add 1-|\n"), "[5]");
  EXPECT_EQ(guessed_initial("counter", "p0  |-add 1-| |-read 6-|\n"), "[]");
  EXPECT_EQ(guessed_initial("set", "p0  |-read => [1,2]-| |-add 3-|\n"), "[[1,2]]");
  EXPECT_EQ(guessed_initial("versioned-register", "p0  |-read => [0,9]-|\n"), "[9]");
}

TEST(InitialValues, of_locks_follow_from_their_holders) {
  EXPECT_EQ(guessed_initial("mutex", "p0  |-release-| |-acquire-|\n"), "[true]");
  EXPECT_EQ(guessed_initial("mutex", "p0  |-acquire-| |-acquire-|\n"), "[]");
  EXPECT_EQ(guessed_initial("semaphore", "p0  |-acquire 2-| |-acquire-| |-release-|\n"), "[3]");
}

}  // namespace
}  // namespace faultrig
