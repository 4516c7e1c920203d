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

// Runs a student's tests against the target with the item's planted bug, and without it.
struct StudentTestRunners {
  std::unique_ptr<Runner> planted;
  std::unique_ptr<Runner> clean;
  std::function<Validity(const JudgedRun&)> verdict;  // invalid means that the tests failed
};

// Grades a student's tests. They find the bug if they fail with it for at least one seed, and never
// fail without it, so tests that raise false alarms earn nothing.
ItemGrade grade_tests(const LabItem& item, const StudentTestRunners& tests,
                      const std::vector<std::uint64_t>& seeds, const ItemGrading& judging);

// Returns the submission's test file that the lab asks for, or an empty path if it is missing.
std::filesystem::path file_of_tests(const Lab& lab, const std::filesystem::path& work);
// Prepares the tests in `file`: either the student's plan, or the student's model, which checks the
// lab's plan. The model is the only student code that runs, in Lua without files or clocks. Throws
// UsageError with the location of a mistake in the file.
StudentTestRunners make_student_test_runners(const Lab& lab, const LabItem& item,
                                             const std::filesystem::path& file);

}  // namespace faultrig
