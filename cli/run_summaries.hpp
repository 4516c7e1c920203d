// What the folders of a runs folder say of their runs, for `faultrig serve`. Read once and again
// when a run has said something new; a thousand runs take about a second the first time.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "reports/page/runs_page.hpp"

namespace faultrig {

// Whether somebody still writes there and the run has no page yet.
bool is_running(const std::filesystem::path& run);

class RunSummaries {
 public:
  explicit RunSummaries(std::filesystem::path runs) : runs_(std::move(runs)) {}
  // The newest first. Links, such as `latest`, are no runs.
  std::vector<RunSummary> all();
  // The folder of that name; empty when there is none such.
  std::filesystem::path folder_of(const std::string& name) const;
  RunSummary one(const std::filesystem::path& folder);

 private:
  std::string name_of(const std::filesystem::path& folder) const;

  struct Known {
    std::filesystem::file_time_type written;
    RunSummary summary;
  };
  std::filesystem::path runs_;
  std::map<std::string, Known> known_;
};

}  // namespace faultrig
