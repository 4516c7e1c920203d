// A program as a target, in place of a manifest: `faultrig run ./solution`, or with arguments,
// `faultrig run python3 echo.py`. It communicates over standard input and output, like a Maelstrom
// node.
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

// Joins the arguments into a command line, quoted for a shell.
std::string shell_words(const std::vector<std::string>& words);

// Returns the plan's `target` for this command. A program without a slash is looked up in PATH and
// taken to be an interpreter, so the first argument that names a file is made absolute. Throws
// UsageError if there is no such program.
std::string target_of_program(const std::string& program, std::vector<std::string> arguments);

// Whether the target is a program, which has no manifest.
bool names_program(const std::string& target);
// Returns whether the program uses one of the SDKs in kits/, judging by its text or its symbols.
bool is_written_with_kit(const std::string& target);
// Returns a manifest for the program, which accepts any workload. Requires `names_program(target)`.
TargetManifest manifest_of_program(const std::string& target);

// Throws a UsageError that explains why `path` cannot be run and what to do. It may be a folder, or
// a source file that needs a compiler or an interpreter.
[[noreturn]] void refuse_path(const std::string& path);

}  // namespace faultrig
