// The submissions of a class: a process for each, so many at a time, and their results as they
// come. Whatever one of them does, the others' grades do not change.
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

struct ClassWork {
  std::string name;  // of the submission, unique among all
  std::filesystem::path work;
  std::vector<std::string> items = {};  // ids; empty: those of the class
};

// By the last parts of their paths. Throws UsageError for what is not there.
std::vector<ClassWork> name_work(const std::vector<std::string>& paths);

// The folder of a control group, which ends with the last owner of this.
using GroupFolder = std::shared_ptr<const std::filesystem::path>;

struct ClassOptions {
  std::vector<std::string> items;    // ids; empty: all
  std::chrono::milliseconds time{};  // for each submission
  bool counts_cpu_time = false;      // against `time`, and not real time
  unsigned jobs = 1;                 // submissions at a time; runs of a single one
  std::string version;               // of faultrig
  Cancellation cancellation;
  // What was graded of a submission before, by its name; may be empty (kept_grades.hpp).
  std::function<std::optional<Grade>(const std::string&)> earlier;
  // For one submission, of which so many runs go on at once. May return nullptr.
  std::function<GroupFolder(unsigned runs_at_once)> make_group;
  // The program that carries this out (grade_work), and its arguments.
  std::function<std::vector<std::string>(const WorkerOrder&)> command_of_worker;
};

// In the order of `works`. `told` is called with each grade when it is made and whenever it has
// changed; the last time it is complete, or `interrupted` says why not.
struct ClassGrades {
  std::vector<Grade> grades;
  std::string interrupted;
};
ClassGrades grade_class(const Lab& lab, const std::vector<ClassWork>& works,
                        const ClassOptions& options,
                        const std::function<void(std::size_t, const Grade&)>& told);

// The end of a grading whose items have not all been graded. Nobody loses them for that, unless the
// time was up for work that is known to be what takes so long, or for tests: what they try is
// quick.

enum class GivenUp { worker_ended, late, late_tests };
void give_up_rest(Grade& grade, const std::string& why, GivenUp how);

// What a lost item says of the program, in plain words: first those of the lab, which knows what
// students write, then those that hold for every lab.

// Fills in the `mistake` of each lost item whose finding has a known cause. A cause that the lab
// ties to some items, such as a missing sync to those with power failures, is not named if another
// item shows the same finding without their faults. A cause of the lab replaces the item's hint.
void name_mistakes(const Lab& lab, Grade& grade);

}  // namespace faultrig
