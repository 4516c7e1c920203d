// `faultrig grade` and `faultrig lab`: their flags, and how they join the command line.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runner/output.hpp"

namespace CLI {
class App;
}

namespace faultrig {

struct GradeFlags {
  std::string lab;                   // a shipped name, or a folder with lab.toml
  std::vector<std::string> work;     // folders of what students handed in
  std::vector<std::string> items;    // ids; empty: all
  std::optional<std::string> seed;   // of one run, which is stored with its page
  std::optional<std::string> seeds;  // "1..10000", in place of the lab's
  std::optional<std::string> time;   // for each submission, in place of the lab's
  unsigned jobs = 1;
  std::string results_folder = "grades";
  std::string gradescope;  // files that are written as well; empty: none
  std::string junit, csv, html;
  // In which submissions get one each; empty: none. A worker's is that of its submission.
  std::string control_group;
  std::string secret;  // a file from which the hidden seeds derive; may be empty
  bool quiet = false;
  bool anew = false;   // grades again what was graded
  bool live = false;   // work with threads runs live, not in a machine
  std::string worker;  // of a process that grades one submission: the grade.json that it keeps
  bool worker_counts_cpu_time = false;
};

struct LabFlags {
  std::string lab;
  std::optional<std::string> seeds;
  std::optional<std::string> time;
  unsigned jobs = 1;
  std::string results_folder = "grades";
  std::vector<std::string> solutions;  // names; empty: all
  bool live = false;                   // as in GradeFlags
  bool all_items = false;              // also for wrong solutions
  std::string output;                  // of `package`; empty: NAME.zip
  std::string secret;                  // as in GradeFlags
  bool for_students = false;           // without hidden seeds, solutions and the grader itself
};

ExitCode grade_command(const GradeFlags& flags);
// What a process started by that one does.
ExitCode grade_one(const GradeFlags& flags);
ExitCode lab_check_command(const LabFlags& flags);
ExitCode lab_package_command(const LabFlags& flags);

// Adds the commands; the one that is chosen sets `command`.
void add_grade_commands(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
