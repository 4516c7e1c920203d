// What grading needs to build Go programs for the simulator: the kits' build tools, and Go's
// library compiled with the simulated runtime (kits/go-threads/faultrig/simulate). A stepped
// program gets only the ordinary library.
//
// The toolbox is made from faultrig's own files, once for each Go installation, and kept in the
// user's cache. Every submission is built with its own copy, so none can affect another's build.
//
// Cost: 20 to 60 s of CPU time the first time; then a copy of about 50 MB for each build.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "campaign/grade/lab.hpp"

namespace faultrig {

// The exit codes of the build tools, besides 0 and 1.
inline constexpr int needs_newer_go = 3;  // the last line of the output names the version
inline constexpr int cannot_be_simulated = 4;

// Returns whether grading first tries to build this Go program with the simulated runtime.
bool simulates_goroutines(const LabProgram& program, const Lab& lab);

// Returns the `go` in the user's PATH or the usual folders, or an empty path if there is none.
std::filesystem::path find_go();

// Whether `go` builds this program with the stepped kit.
bool is_stepped_go(const LabProgram& program);

// Returns the release that the work needs, such as "go 1.22", if that is newer than `version`, and
// otherwise "". `errors` is the output of a failed build, or empty.
std::string newer_go_needed(const std::string& version, const std::filesystem::path& work,
                            const std::string& errors);

struct GoBuild {
  std::filesystem::path goroot;      // which the confined build must see
  std::filesystem::path toolbox;     // the copy, to be removed after the build
  std::vector<std::string> command;  // to be run in the work's folder
  std::string version;               // "go1.22.3"
};

// Copies the Go build tools and the simulated runtime into `work`, and returns the command that
// builds the program; for a stepped one, append its own. Logs go to `scratch`. Requires that
// `find_go` succeeds. Throws EnvironmentError.
GoBuild prepare_go_build(const LabProgram& program, const std::filesystem::path& work,
                         const std::filesystem::path& scratch);

}  // namespace faultrig
