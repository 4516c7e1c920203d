// The commands `faultrig grade` and `faultrig lab`, and their flags.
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
  std::vector<std::string> work;     // the paths of the submissions
  std::vector<std::string> items;    // ids; empty: all
  std::optional<std::string> seed;   // run only this seed, and store the run with its report
  std::optional<std::string> seeds;  // "1..10000", in place of the lab's
  std::optional<std::string> time;   // the time limit per submission, in place of the lab's
  unsigned jobs = 1;
  std::string results_folder = "grades";
  std::string gradescope;  // this and the next three are extra output files; empty: none
  std::string junit, csv, html;
  // The cgroup under which each submission gets its own; empty: none. For a worker it is the
  // submission's cgroup.
  std::string control_group;
  std::string secret;  // a file from which the hidden seeds derive; may be empty
  bool quiet = false;
  bool ignores_cache = false;  // ignore cached grades
  bool live = false;           // run multithreaded submissions on the host instead of in a VM
  std::string worker;          // set only in a worker process: the grade.json that it updates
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
  bool all_items = false;              // grade incorrect solutions on all items too
  std::string output;                  // the archive that `lab package` writes; empty: NAME.zip
  std::string secret;                  // as in GradeFlags
  bool for_students = false;           // without hidden seeds, solutions and the grader itself
};

// Implements `faultrig grade`: grades students' submissions against a lab, and writes the reports.
// With --seed it only runs and shows that seed.
ExitCode grade_command(const GradeFlags& flags);
// The entry point of a worker process, which grades one submission for `grade_command`.
ExitCode grade_worker_command(const GradeFlags& flags);
// Validates a lab: grades its own solutions and compares the grades with solutions.toml.
ExitCode lab_check_command(const LabFlags& flags);
// Implements `faultrig lab package`: writes a lab as a zip file for Gradescope or for students.
ExitCode lab_package_command(const LabFlags& flags);

// Registers the subcommands. If the command line selects one, parsing sets `command`.
void add_grade_commands(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
