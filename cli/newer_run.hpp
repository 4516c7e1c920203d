// A run folder that a newer faultrig wrote is rejected, since its formats may have changed. Its web
// page says so, and shows the contents of the files whose format is known.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace faultrig {

// Returns an HTML page that says that a newer faultrig wrote this run folder or history file, and
// shows what can still be read. Returns nullopt if all its formats are known. Throws
// EnvironmentError if a file cannot be read. Cost: linear in the files, but if nothing is newer,
// only the history's first line is read.
std::optional<std::string> page_of_newer_run(const std::filesystem::path& run);

}  // namespace faultrig
