// The run folders that `faultrig list runs` and `faultrig serve` show: those in the runs folder,
// and those that live searches have kept in searches/SEARCH/NUMBER/RUN.
#pragma once

#include <filesystem>
#include <vector>

namespace faultrig {

// The oldest comes first. Links such as `latest` are left out, and so is what `faultrig try` has
// recorded, which never gets a verdict.
std::vector<std::filesystem::path> listed_runs(const std::filesystem::path& runs);

}  // namespace faultrig
