// The commands that show runs in a browser: `serve`, `show` and `run --live`.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "runner/output.hpp"

namespace faultrig {

// `faultrig serve`: past runs in a browser on this machine.

struct ServeFlags {
  std::string runs_folder = "runs";
  std::uint16_t port = 8321;  // 0: any that is free
};

// Until it is interrupted.
ExitCode serve_command(const ServeFlags& flags);

// `run --live`: a page that follows the run while it goes on, made by a process of its own from the
// files that the run writes anyhow. It takes no part in the run, and the run never waits for it: it
// ends when this object does, or its process, however that ends. A browser that looks on gets the
// whole page first.

class LivePage {
 public:
  // Must be made before any thread and any sandbox. Follows the runs that are made in `runs` from
  // now on, the newest, and prints the address of its page. Throws EnvironmentError.
  explicit LivePage(const std::filesystem::path& runs);
  ~LivePage();
  LivePage(const LivePage&) = delete;
  LivePage& operator=(const LivePage&) = delete;

 private:
  int lifeline_ = -1;  // the other process reads its end
};

}  // namespace faultrig
