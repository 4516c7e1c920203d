// For tests whose subject is wording: `EXPECT_TEXT(text)` compares a text with the file
// tests/expected/SUITE/TEST.txt, and `EXPECT_TEXT(text, 2)` with TEST.2.txt. A file holds the text
// and one more line break; a list of strings has one on each line.
//
// `./dev reword` rewrites the files. For a new suite, create its folder first.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <type_traits>

namespace faultrig::expected_text {

inline ::testing::AssertionResult matches_file(const std::string& text, int number) {
  const ::testing::TestInfo& test = *::testing::UnitTest::GetInstance()->current_test_info();
  const std::string name = fmt::format("tests/expected/{}/{}{}.txt", test.test_suite_name(),
                                       test.name(), number > 1 ? fmt::format(".{}", number) : "");
  const std::filesystem::path path = std::filesystem::path(FAULTRIG_SOURCE_DIR) / name;
  if (std::getenv("FAULTRIG_WRITE_STORIES") != nullptr) {
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << text << '\n';
  }
  std::ostringstream expected;
  expected << std::ifstream(path).rdbuf();
  if (expected.str() == text + '\n') return ::testing::AssertionSuccess();
  return ::testing::AssertionFailure()
         << name << " has:\n"
         << expected.str() << "\nThe text is:\n"
         << text << "\n\nIf the new wording is right, run ./dev reword.";
}

// Takes a string, an optional string or a list of strings.
template <typename Text>
::testing::AssertionResult matches(const Text& text, int number = 1) {
  if constexpr (std::is_convertible_v<const Text&, std::string_view>) {
    return matches_file(std::string(std::string_view(text)), number);
  } else if constexpr (requires { text.has_value(); }) {
    return text ? matches(*text, number) : ::testing::AssertionFailure() << "there is no text";
  } else {
    return matches_file(fmt::to_string(fmt::join(text, "\n")), number);
  }
}

}  // namespace faultrig::expected_text

#define EXPECT_TEXT(...) EXPECT_TRUE(::faultrig::expected_text::matches(__VA_ARGS__))
