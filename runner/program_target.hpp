// A program where others name a manifest: `faultrig run ./solution`, also with arguments of its
// own, `faultrig run python3 echo.py`. It speaks over its standard input and output, as Maelstrom's
// do.
//
// In a plan the target is then the command as a shell would read it: target = "./solution --fast".
#pragma once

#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"

namespace faultrig {

// The first executable file of that name in `folders`, which is written like PATH and defaults to
// it. Empty if there is none.
std::string find_in_path(const std::string& name, const char* folders = nullptr);

// The words of a command, as a shell reads them back.
std::string shell_words(const std::vector<std::string>& words);

// The target that `program` with these arguments is. One without a slash is looked up in PATH; it
// is an interpreter, so the first argument that is a file here is named by its whole path. Throws
// UsageError when there is no such program.
std::string target_of_program(const std::string& program, std::vector<std::string> arguments);

// Whether the target is a program, which has no manifest.
bool names_program(const std::string& target);
// Whether a kit of ours (kits/) carries it: its text or its symbols name the kit.
bool is_written_with_kit(const std::string& target);
// It serves whatever it is asked. Requires names_program.
TargetManifest manifest_of_program(const std::string& target);

// Why a path is no program, where there is something else: a folder, a source that is to be built
// or has an interpreter. Throws UsageError that says so and what to do.
[[noreturn]] void refuse_path(const std::string& path);

}  // namespace faultrig
