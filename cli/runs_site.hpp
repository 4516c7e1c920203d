// The pages of `faultrig serve`: the list of runs, two of them side by side, the page of each, and
// a page that follows a run which goes on.
//
//   /?q=WORDS&state=invalid&target=raft_kv   /compare?a=RUN&b=RUN   /run/NAME/ /run/NAME/story.txt
#pragma once

#include <filesystem>
#include <string>

#include "cli/run_summaries.hpp"
#include "live/http/web_server.hpp"

namespace faultrig {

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

}  // namespace faultrig
