// The reports of a stored run, written again when more is known of it than when it ended.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig {

// run.json, story.txt and the page get these sentences, in place of those of an earlier call.
// Throws EnvironmentError.
void add_to_reports(const std::filesystem::path& run, const std::vector<std::string>& sentences);
// Whether a file of that name has been written again so, and is no longer what the run left.
bool is_told_anew(const std::filesystem::path& run, const std::string& name);

}  // namespace faultrig
