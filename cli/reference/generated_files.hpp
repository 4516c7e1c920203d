// The files of the repository that the program writes from its own declarations: the reference
// pages and the JSON Schemas. `faultrig --manual PATH` prints one, and tests/docs/generated_files
// compares or rewrites them all.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace faultrig {

// Returns the paths of the generated files in the repository.
std::vector<std::string> generated_file_names();
// Returns the content of the generated file at `path`, or nothing for any other path.
std::optional<std::string> generated_file(const CLI::App& app, const std::string& path);

}  // namespace faultrig
