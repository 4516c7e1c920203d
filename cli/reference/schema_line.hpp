// Completion in editors for the files that `faultrig init` writes. The schemas are copied into the
// project, so the line that points to them works offline and on a colleague's computer.
#pragma once

#include <filesystem>
#include <string>

namespace faultrig {

// Returns the first line of a file in this format, which tells Taplo, Tombi and the editors that
// use them where its schema is.
std::string schema_line(const std::string& format);

// Writes or refreshes the schemas to which the files in `folder` point. Throws EnvironmentError.
void write_schemas(const std::filesystem::path& folder);

}  // namespace faultrig
