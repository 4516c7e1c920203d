// Packs a lab into a zip archive for students or for Gradescope. The latter includes faultrig, and
// needs only the lab's languages from the host:
//
//   setup.sh run_autograder   called by Gradescope: once with a network, and once per submission
//   faultrig/bin, lib, share  this program with its libraries, and the kits
//   lab/                      lab.toml and hidden.toml
#pragma once

#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// Returns the bytes of the autograder archive, without the file `secret`. Throws EnvironmentError
// if a file cannot be read.
std::string packed_for_gradescope(const Lab& lab, const std::string& secret = "");
// Returns the bytes of the students' archive, which has no hidden seeds, solutions or grader.
std::string packed_for_students(const Lab& lab, const std::string& secret = "");

// A form of submission that the lab accepts but Gradescope cannot grade, because faultrig knows no
// package for the `program` that builds or runs it, and the lab lists no packages.
struct UngradableProgram {
  std::string file;
  std::string program;
};
// Returns the lab's forms of submission that Gradescope cannot grade, because no package is known
// for their compiler or interpreter. Returns none if the lab lists its own packages.
std::vector<UngradableProgram> ungradable_programs(const Lab& lab);

}  // namespace faultrig
