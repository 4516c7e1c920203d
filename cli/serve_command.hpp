// The commands that serve runs to a browser: `serve` and `run --live`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "runner/output.hpp"

namespace faultrig {

struct ServeFlags {
  std::string runs_folder = "runs";
  std::uint16_t port = 8321;  // 0: any that is free
};

// Serves the stored runs to a browser on this host, until it is interrupted.
ExitCode serve_command(const ServeFlags& flags);

// `run --live`: serves a page that follows the run in progress. A separate process builds it from
// the files that the run writes anyway, so the run never waits for it. That process exits when this
// object is destroyed or faultrig dies, but first sends the final report to a watching browser.
class LivePage {
 public:
  // Prints the page's address, and follows the newest run that is created in `runs` from now on.
  // Construct it before any thread or sandbox. Throws EnvironmentError.
  explicit LivePage(const std::filesystem::path& runs);
  ~LivePage();
  LivePage(const LivePage&) = delete;
  LivePage& operator=(const LivePage&) = delete;

 private:
  int lifeline_ = -1;  // a pipe whose closing tells the server process to exit
};

}  // namespace faultrig
