// Finds a user's target again after its run folder has moved, as from CI to a laptop. The stored
// plan names the target by absolute paths. Each is looked up in a bundle's copy, at its old
// location, and then in the folders above the run, by the longest suffix of the path that exists
// there. A wrong match cannot pass unnoticed, since replay compares digests.
//
// Cost: a few hundred stat calls at most.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig {

// The subfolder of a run in which a bundle keeps the target's files, under their old absolute
// paths.
inline constexpr const char* bundled_target_folder = "bundled-target";

// `target` is a manifest, a program or a command, as a stored plan names it. Returns it with every
// path replaced that was found elsewhere. `run` is the canonical path of the run folder.
std::string locate_target(const std::string& target, const std::filesystem::path& run);

// The files that such a target names: its manifest or program, and absolute paths among arguments.
std::vector<std::filesystem::path> paths_in_target(const std::string& target);
// Returns where the file `old` is now, or an empty path if it was not found.
std::filesystem::path locate_file(const std::filesystem::path& old,
                                  const std::filesystem::path& run);

}  // namespace faultrig
