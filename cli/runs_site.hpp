// The pages of `faultrig serve`: the list of runs, two of them side by side, the page of each, and
// a page that follows a run which goes on.
//
//   /?q=WORDS&state=invalid&target=raft_kv   /compare?a=RUN&b=RUN   /run/NAME/ /run/NAME/story.txt
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "live/http/web_server.hpp"
#include "reports/page/runs_page.hpp"

namespace faultrig {

// What the folders of a runs folder say of their runs, for `faultrig serve`. Read once and again
// when a run has said something new; a thousand runs take about a second the first time.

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

class RunsSite {
 public:
  explicit RunsSite(const std::filesystem::path& runs) : runs_(runs), summaries_(runs) {}
  live::WebAnswer answer(const live::UrlTarget& target);

 private:
  live::WebAnswer list(const live::UrlTarget& target);
  live::WebAnswer compare(const live::UrlTarget& target);
  live::WebAnswer part_of_run(const std::string& path);

  std::filesystem::path runs_;
  RunSummaries summaries_;
};

// The page of one run, whole or as far as it has come.
live::WebAnswer page_of(const std::filesystem::path& run, bool is_running);
// What its script asks for while the run goes on; 204 when it has ended.
live::WebAnswer news_of(const std::filesystem::path& run, bool is_running);
live::WebAnswer not_found(const std::string& words);

// The run folders that `faultrig list runs` and `faultrig serve` show: those in the runs folder,
// and those that live searches have kept in searches/SEARCH/NUMBER/RUN.

// The oldest comes first. Links such as `latest` are left out, and so is what `faultrig try` has
// recorded, which never gets a verdict.
std::vector<std::filesystem::path> listed_runs(const std::filesystem::path& runs);

}  // namespace faultrig
