// The pages of `faultrig serve`: the list of runs, a comparison of two, the report of each, and a
// page that follows a run in progress.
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

// Guesses whether a run is in progress: it has no report yet, and its files changed recently.
bool is_running(const std::filesystem::path& run);

// A cache of the summaries of the runs in a folder. A run is read again when it has changed. Cost:
// about a second for the first reading of a thousand runs.
class RunSummaries {
 public:
  explicit RunSummaries(std::filesystem::path runs) : runs_(std::move(runs)) {}
  // Returns all summaries, the newest first, without symbolic links such as `latest`.
  std::vector<RunSummary> all();
  // Returns the folder of the named run, or an empty path if there is none.
  std::filesystem::path folder_of(const std::string& name) const;
  // Returns the summary of a run, from the cache unless the run has changed or is in progress.
  RunSummary one(const std::filesystem::path& folder);

 private:
  // Returns the run's name in URLs: that of its folder, or "searches:SEARCH:NUMBER".
  std::string name_of(const std::filesystem::path& folder) const;

  struct Known {
    std::filesystem::file_time_type written;
    RunSummary summary;
  };
  std::filesystem::path runs_;
  std::map<std::string, Known> known_;
};

// Routes the requests of `faultrig serve` to its pages.
class RunsSite {
 public:
  explicit RunsSite(const std::filesystem::path& runs) : runs_(runs), summaries_(runs) {}
  // Serves the page for this URL: the list of runs, a comparison, a run's page or file, or a 404.
  live::WebResponse answer(const live::UrlTarget& target);

 private:
  // Serves the list of runs, filtered and paged by the URL's query.
  live::WebResponse list(const live::UrlTarget& target);
  // Serves a comparison of the runs `a` and `b` in the URL's query, or a prompt if one is missing.
  live::WebResponse compare(const live::UrlTarget& target);
  // Serves the report, the live data or a text file of a run. `path` is what follows "/run/".
  live::WebResponse part_of_run(const std::string& path);

  std::filesystem::path runs_;
  RunSummaries summaries_;
};

// Returns the report of a run, which is partial while the run is in progress.
live::WebResponse page_of(const std::filesystem::path& run, bool is_running);
// Returns the data that the page polls for during a run, or status 204 once the run has ended.
live::WebResponse live_update_of(const std::filesystem::path& run, bool is_running);
// Returns a 404 response with this message.
live::WebResponse not_found(const std::string& words);

// Returns the run folders that `faultrig list runs` and `faultrig serve` show, the oldest first:
// those in `runs`, and those that live searches have kept in searches/SEARCH/NUMBER/RUN. It leaves
// out links such as `latest`, and the records of `faultrig try`, which never get a verdict.
std::vector<std::filesystem::path> listed_runs(const std::filesystem::path& runs);

}  // namespace faultrig
