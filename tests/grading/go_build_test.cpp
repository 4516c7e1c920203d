#include "campaign/grade/go_build.hpp"

#include <gtest/gtest.h>

#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

TEST(NewerGo, is_needed_for_its_library_its_loop_variables_or_by_its_own_account) {
  const end_to_end::ScratchFolder work;
  const auto needed = [&](const std::string& version, const std::string& errors) {
    return newer_go_needed(version, work.path(), errors);
  };
  EXPECT_EQ(needed("go1.19.8", "./a.go:4:2: undefined: max\n"), "go 1.22");
  EXPECT_EQ(needed("go1.19.8", "./a.go:4:2: undefined: maximum\n"), "");
  EXPECT_EQ(needed("go1.26.8", "./a.go:4:2: undefined: max\n"), "");
  EXPECT_EQ(needed("go1.26.8", "go: go.mod requires go >= 1.27.1 (running go 1.26.8)"),
            "go 1.27.1");
  work.write("go.mod", "module a\n\ngo 1.23\n");
  EXPECT_EQ(needed("go1.19.8", ""), "go 1.23");
  EXPECT_EQ(needed("go1.26.8", ""), "");
}

}  // namespace
}  // namespace faultrig
