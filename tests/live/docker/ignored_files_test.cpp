#include <gtest/gtest.h>

#include <vector>

#include "live/docker/ignored_files.hpp"

namespace faultrig::live {
namespace {

// `kept` and `left_out` by a .dockerignore of these lines.
void expect(const std::string& lines, const std::vector<std::string>& left_out,
            const std::vector<std::string>& kept) {
  const IgnoredFiles ignored(lines);
  for (const std::string& path : left_out)
    EXPECT_TRUE(ignored.contain(path)) << path << " by " << lines;
  for (const std::string& path : kept)
    EXPECT_FALSE(ignored.contain(path)) << path << " by " << lines;
}

TEST(ignored_files, nothing_is_left_out_by_nothing) {
  expect("", {}, {"a"});
  expect("# a\n\n   \n.\n/\n", {}, {"a", "#", "b/c"});
}

// The examples of Docker's reference.
TEST(ignored_files, patterns_mean_what_they_mean_to_docker) {
  expect("*/temp*\n", {"somedir/temporary.txt", "somedir/temp"}, {"temp", "a/b/temp"});
  expect("*/*/temp*\n", {"somedir/subdir/temporary.txt"}, {"a/temp", "a/b/c/temp"});
  expect("temp?\n", {"tempa", "tempb"}, {"temp", "tempab", "a/tempa"});
  expect("**/*.go\n", {"main.go", "a/main.go", "a/b/c.go"}, {"main.goo"});
  expect("/foo/bar\nfoo/../baz/\n", {"foo/bar", "baz", "baz/x"}, {"foo", "a/foo/bar"});
  expect("a/**\n", {"a/b", "a/b/c"}, {"a", "b/a"});
  expect("a/**/**/z\n", {"a/z", "a/b/z", "a/b/c/z", "a/z/below"}, {"z", "a"});
  expect("[ab]\\*\n", {"a*", "b*"}, {"c*", "ab"});
}

TEST(ignored_files, a_folder_takes_its_files_along) {
  expect("build\n", {"build", "build/a", "build/a/b"}, {"a/build", "builds"});
}

TEST(ignored_files, the_last_that_fits_decides) {
  expect("*.md\n!README.md\n", {"a.md"}, {"README.md"});
  expect("*.md\n!README*.md\nREADME-secret.md\n", {"README-secret.md", "a.md"}, {"README-1.md"});
  expect("*.md\nREADME-secret.md\n!README*.md\n", {"a.md"}, {"README-secret.md"});
  expect("*\n!src\n", {"a", "b/src"}, {"src", "src/a"});
  EXPECT_TRUE(IgnoredFiles("a\n ! b \n").have_exceptions());
  EXPECT_FALSE(IgnoredFiles("a\n").have_exceptions());
}

TEST(ignored_files, files_of_other_systems_are_read) {
  expect("\xEF\xBB\xBF# mark\r\na\r\n", {"a"}, {"# mark", "b"});
}

}  // namespace
}  // namespace faultrig::live
