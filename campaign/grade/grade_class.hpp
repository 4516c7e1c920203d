// Grades the submissions of a class in parallel, each in its own worker process, so that no
// submission can affect another's grade.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "campaign/grade/grade_worker.hpp"
#include "campaign/grade/lab.hpp"
#include "reports/grade_results.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

// One student's submission.
struct StudentSubmission {
  std::string name;                     // unique within the class
  std::filesystem::path work;           // its folder, or its only file
  std::vector<std::string> items = {};  // the ids of the items to grade; empty: ClassOptions::items
};

// Returns a submission for each path, named after its last component, with a suffix such as "-2" if
// that name is taken. Throws UsageError if a path does not exist.
std::vector<StudentSubmission> name_submissions(const std::vector<std::string>& paths);

// The folder of a cgroup, which is removed when the last copy of the pointer is destroyed.
using CgroupFolder = std::shared_ptr<const std::filesystem::path>;

struct ClassOptions {
  std::vector<std::string> items;    // ids; empty: all
  std::chrono::milliseconds time{};  // the time limit for each submission
  bool counts_cpu_time = false;      // whether `time` limits CPU time instead of real time
  unsigned jobs = 1;                 // parallel submissions, or parallel runs if there is only one
  std::string version;               // of faultrig
  Cancellation cancellation;
  // Returns the cached grade of the named submission (kept_grades.hpp); may be empty.
  std::function<std::optional<Grade>(const std::string&)> earlier;
  // Creates the cgroup for one submission with that many parallel runs. May return nullptr.
  std::function<CgroupFolder(unsigned runs_at_once)> make_group;
  // Returns the command line of a worker process that calls `grade_submission` for this job.
  std::function<std::vector<std::string>(const GradingJob&)> command_of_worker;
};

struct ClassGrades {
  std::vector<Grade> grades;  // in the order of the submissions
  std::string interrupted;    // why the grading stopped early; empty if all grades are complete
};
// Grades all submissions. `told` is called with a submission's index and grade when the grade is
// created and whenever it changes. In the last call it is complete, unless grading was interrupted.
ClassGrades grade_class(const Lab& lab, const std::vector<StudentSubmission>& works,
                        const ClassOptions& options,
                        const std::function<void(std::size_t, const Grade&)>& told);

// Why grading ended early: the worker died, or time ran out for a program or for students' tests.
enum class GradingAbortCause { worker_ended, late, late_tests };
// Marks the grade complete, and its pending items ungraded, with `why` as a note for the staff. The
// items fail instead if time ran out for students' tests, or for a program that was already found
// to be too slow or to fork endlessly.
void abandon_remaining_items(Grade& grade, const std::string& why, GradingAbortCause how);

// Fills in `mistake`, a plain explanation, for each lost item whose finding has a known cause. The
// lab's own causes take precedence over the general ones, and replace the item's hint. A cause that
// the lab ties to some items, such as a missing sync to those with power failures, is not named if
// another item shows the same finding without their faults.
void diagnose_mistakes(const Lab& lab, Grade& grade);

}  // namespace faultrig
