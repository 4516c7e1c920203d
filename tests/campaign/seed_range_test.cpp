// Seeds as people write them, in flags and in files.
#include "campaign/seeds.hpp"

#include <gtest/gtest.h>

#include "tests/expected_text.hpp"

namespace faultrig {
namespace {

std::string refusal_of(std::string_view text, std::uint64_t most = 1000) {
  try {
    read_seed_range(text, "--seeds", most);
  } catch (const UsageError& error) {
    return error.message;
  }
  return "";
}

TEST(SeedRanges, have_both_their_ends) {
  EXPECT_EQ(read_seed_range("7", "--seeds", 1).all(), (std::vector<std::uint64_t>{7}));
  EXPECT_EQ(read_seed_range("3..5", "--seeds", 3).all(), (std::vector<std::uint64_t>{3, 4, 5}));
  const std::string highest = "18446744073709551615";
  EXPECT_EQ(read_seed_range(highest + ".." + highest, "--seeds", 1).all().size(), 1u);
}

TEST(SeedRanges, that_are_none_are_refused_as_they_were_written) {
  for (const char* text :
       {"", "x", "1..", "..3", "5..3", "1...3", "1-3", " 1", "-1", "18446744073709551616"}) {
    EXPECT_EQ(refusal_of(text),
              "--seeds `" + std::string(text) + "` is not a valid seed or range of seeds");
  }
  EXPECT_EQ(refusal_of("1..1000"), "");
  EXPECT_EQ(refusal_of("0..1000"),
            "--seeds `0..1000` is too large a range: the maximum is 1000 seeds");
  EXPECT_EQ(refusal_of("0..18446744073709551615"),
            "--seeds `0..18446744073709551615` is too large a range: the maximum is 1000 seeds");
}

TEST(SeedRanges, of_a_file_are_numbers_texts_or_a_list_of_both) {
  Options options("suite.toml", "matrix", 3, 1);
  EXPECT_TRUE(read_seed_ranges(options, "seeds", 10).empty());
  options.set("seeds", Value(Value::List{Value("1..3"), Value(7)}), 4, 9);
  const std::vector<SeedRange> ranges = read_seed_ranges(options, "seeds", 10);
  ASSERT_EQ(ranges.size(), 2u);
  EXPECT_EQ(ranges[0].count(), 3u);
  EXPECT_EQ(ranges[1].first, 7u);
  options.set("seeds", Value("3..1"), 4, 9);
  try {
    read_seed_ranges(options, "seeds", 10);
    FAIL() << "it is no range";
  } catch (const UsageError& error) {
    EXPECT_TEXT(std::string(error.what()));
  }
}

}  // namespace
}  // namespace faultrig
