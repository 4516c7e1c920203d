// A lab as one zip archive: for Gradescope, with a faultrig inside that needs nothing of the
// machine but the languages of the lab, or for students.
//
//   setup.sh run_autograder   what Gradescope calls, once with a network and for every submission
//   faultrig/bin, lib, share  this program with its libraries, and the kits
//   lab/                      lab.toml and hidden.toml
#pragma once

#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// The content of the archives. Throws EnvironmentError for a file that cannot be read.
std::string packed_for_gradescope(const Lab& lab);
// Without hidden seeds, solutions and the grader itself.
std::string packed_for_students(const Lab& lab);

// Work that the lab takes and Gradescope cannot grade: no package of the lab has the program that
// builds or runs it.
struct UngradedWork {
  std::string file;
  std::string program;
};
std::vector<UngradedWork> work_without_language(const Lab& lab);

}  // namespace faultrig
