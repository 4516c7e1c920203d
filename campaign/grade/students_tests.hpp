// Prepares the tests that students hand in, and grades them against planted bugs.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "campaign/grade/check_item.hpp"
#include "campaign/grade/lab.hpp"
#include "reports/grade_results.hpp"

namespace faultrig {

// Students' tests, graded by a planted bug: it is found when the tests fail with it for one seed at
// least, and without it for none. So whoever cries wolf now and then finds nothing.

// The students' tests on the target with the item's bug, and on the target as it should be.
struct TriedTests {
  std::unique_ptr<Runner> planted;
  std::unique_ptr<Runner> clean;
  std::function<Validity(const JudgedRun&)> verdict;  // of the tests; invalid: they fail
};

ItemGrade grade_tests(const LabItem& item, const TriedTests& tests,
                      const std::vector<std::uint64_t>& seeds, const ItemGrading& judging);

// Tests that students hand in, made ready to be tried on a lab's target: a plan of theirs, or the
// lab's plan graded by a model of theirs. Neither runs anything of theirs but the model, in Lua
// without files or clocks.

// The file that the lab asks for, in what was handed in; empty when it is not there.
std::filesystem::path file_of_tests(const Lab& lab, const std::filesystem::path& work);
// Throws UsageError for what is wrong in it, with its place.
TriedTests ready_tests(const Lab& lab, const LabItem& item, const std::filesystem::path& file);

}  // namespace faultrig
