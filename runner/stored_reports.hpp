// Rewrites the reports of a stored run when more has been learned about it.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

namespace faultrig {

// Adds these sentences to run.json, story.txt and the HTML page, replacing those of an earlier
// call. Throws EnvironmentError.
void add_to_reports(const std::filesystem::path& run, const std::vector<std::string>& sentences);
// Returns whether `add_to_reports` has rewritten this file, so that it differs from the original.
bool was_report_rewritten(const std::filesystem::path& run, const std::string& name);

}  // namespace faultrig
