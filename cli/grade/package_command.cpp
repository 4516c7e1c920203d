// `faultrig lab package`: a lab as one zip archive, for Gradescope or for students.
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

#include "campaign/grade/lab_files.hpp"
#include "campaign/grade/lab_package.hpp"
#include "cli/grade/course_secret.hpp"
#include "cli/grade/grade_command.hpp"
#include "harness/store.hpp"

namespace faultrig {

ExitCode lab_package_command(const LabFlags& flags) {
  Lab lab = find_lab(flags.lab);
  derive_hidden_seeds(lab, flags.secret);
  if (!flags.for_students) warn_of_public_seeds(lab);
  const std::string content =
      flags.for_students ? packed_for_students(lab) : packed_for_gradescope(lab);
  const std::string usual = lab.name + (flags.for_students ? "-for-students.zip" : ".zip");
  const std::string file = flags.output.empty() ? usual : flags.output;
  write_file(file, content);
  fmt::print("{} ({:.1f} MB)\n", file, static_cast<double>(content.size()) / 1e6);
  if (flags.for_students) return ExitCode::valid;
  for (const UngradedWork& work : work_without_language(lab)) {
    fmt::print("  {} will not be graded on Gradescope: none of the lab's packages provides `{}`\n",
               work.file, work.program);
  }
  if (std::ranges::any_of(lab.programs, &LabProgram::has_threads)) {
    fmt::print(
        "  submissions that need a VM (Python threads, or Go with its own sockets) will not be "
        "graded on Gradescope\n");
  }
  return ExitCode::valid;
}

}  // namespace faultrig
