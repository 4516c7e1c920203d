#include "harness/generators/combinators.hpp"

#include <gtest/gtest.h>

#include "harness/generators/basics.hpp"
#include "tests/harness/generators/generator_support.hpp"

namespace faultrig {
namespace {

TEST(Transform, f_map_renames_what_it_knows) {
  const auto renamed = f_map({{"start", "kill"}, {"stop", "restart"}},
                             sequence({operation("start"), operation("wait"), operation("stop")}));
  EXPECT_EQ(what(simulate(renamed, perfect)), (Texts{"kill", "wait", "restart"}));
}

}  // namespace
}  // namespace faultrig
