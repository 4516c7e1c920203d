// The manifest's environment in a simulation.
#include <gtest/gtest.h>

#include "harness/store.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig {
namespace {

TEST(SimulatedNode, gets_the_variables_that_are_the_same_for_all_nodes) {
  const end_to_end::ScratchFolder folder;
  ASSERT_EQ(end_to_end::faultrig({"init", "python", "work"}, folder.path()).exit_code, 0);
  const auto work = folder.path() / "work";
  write_file(work / "register.py",
             "import os\n"
             "assert os.environ['HOME'] == 'for register', os.environ['HOME']\n"
             "assert 'OWN_TRACE' not in os.environ\n" +
                 read_file(work / "register.py"));
  write_file(work / "target.toml",
             read_file(work / "target.toml") +
                 "\n[node.environment]\nHOME = 'for {workload}'\nOWN_TRACE = '{trace}'\n");
  const auto result = end_to_end::faultrig({"run", "./target.toml", "--backend", "sim", "--faults",
                                            "none", "--seed", "1", "--duration", "1s"},
                                           work);
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

}  // namespace
}  // namespace faultrig
